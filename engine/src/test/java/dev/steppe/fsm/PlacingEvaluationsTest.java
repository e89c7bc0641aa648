package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.state.StateSamples;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which evaluation placed an allocation: the first to end of those that were open at its entry. */
final class PlacingEvaluationsTest {
    private static final Job WEB = StateSamples.job("web", 1, 100);

    @ParameterizedTest
    @CsvSource({"10, 0", "11, 10", "20, 10", "21, 15", "30, 15", "31, 0", "40, 0", "41, 40", "50, 40", "51, 45"})
    void findsTheEvaluationThatWasOpenAtTheEntry(long placedIndex, long createIndex) {
        PlacingEvaluations evaluations = new PlacingEvaluations(List.of(
                evaluation(45, 45, Evaluation.Status.PENDING),
                evaluation(15, 30, Evaluation.Status.FAILED),
                evaluation(5, 35, Evaluation.Status.CANCELED),
                evaluation(40, 50, Evaluation.Status.COMPLETE),
                evaluation(10, 20, Evaluation.Status.COMPLETE)));
        Allocation row = StateSamples.allocation(AllocationId.of(1, 1, 0), WEB, 0, "n1", placedIndex);

        assertEquals(createIndex == 0 ? 0 : Evaluation.idAt(createIndex, 0), evaluations.of(row));
    }

    private static Evaluation evaluation(long createIndex, long modifyIndex, Evaluation.Status status) {
        return StateSamples.evaluation(createIndex, 0, WEB.key()).withStatus(status, 0, List.of(), modifyIndex);
    }
}
