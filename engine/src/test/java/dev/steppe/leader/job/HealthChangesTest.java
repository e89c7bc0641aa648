package dev.steppe.leader.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Status;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a change of health in deployment 7 needs an evaluation. Views count from index 1. */
final class HealthChangesTest {
    private static final JobKey WEB = JobKey.of("web");
    private static final long DEPLOYMENT = 7;
    private static final Map<JobKey, Long> DUE = Map.of(WEB, DEPLOYMENT);

    private final StateStore store = new StateStore();
    private final HealthChanges changes = new HealthChanges();
    private long index;

    @ParameterizedTest
    @CsvSource({"1, true", "2, false"})
    void waitsForAPendingEvaluationAndNeedsAnotherOnlyIfThatMissedTheChange(long snapshotIndex, boolean isDue) {
        put(1, Status.PENDING, 0);
        changes.take(commit());
        assertEquals(Map.of(), change());

        put(1, Status.COMPLETE, snapshotIndex);

        assertEquals(isDue ? DUE : Map.of(), changes.take(commit()));
    }

    @Test
    void needsOneEvaluationForOneChange() {
        assertEquals(DUE, change());

        put(2, Status.COMPLETE, 0);

        assertEquals(Map.of(), changes.take(commit()));
        assertEquals(1, changes.visitedCount());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void proposesAgainOnlyAfterItsEvaluationHasAppearedAlsoInAMissedView(boolean isMissed) {
        change();
        assertEquals(Map.of(), change());

        put(3, Status.COMPLETE, 1);
        if (isMissed) {
            commit();
        }

        assertEquals(DUE, changes.take(commit()));
    }

    @Test
    void doesNotMistakeAnEarlierEvaluationForTheOneThatItProposed() {
        put(1, Status.COMPLETE, 0);
        assertEquals(DUE, change());

        put(1, Status.CANCELED, 0);

        assertEquals(Map.of(), change());
    }

    @Test
    void goesOnWaitingForOneDeploymentWhenAnotherOfTheJobIsForgotten() {
        put(1, Status.PENDING, 0);
        StateView view = commit();
        changes.note(DEPLOYMENT, WEB, view);
        changes.note(DEPLOYMENT + 1, WEB, view);
        changes.take(view);

        changes.forget(DEPLOYMENT + 1);
        put(1, Status.COMPLETE, 0);

        assertEquals(DUE, changes.take(commit()));
    }

    @Test
    void forgetsAllChangesWhenItIsCleared() {
        changes.note(DEPLOYMENT + 1, WEB, commit());

        changes.clear();
        put(2, Status.COMPLETE, 0);

        assertEquals(DUE, change());
        assertEquals(1, changes.visitedCount());
    }

    private Map<JobKey, Long> change() {
        StateView view = commit();
        changes.note(DEPLOYMENT, WEB, view);
        return changes.take(view);
    }

    private void put(long createIndex, Status status, long snapshotIndex) {
        store.tx()
                .putEvaluation(new Evaluation(
                        Evaluation.idAt(createIndex, 0),
                        WEB,
                        50,
                        Trigger.DEPLOYMENT_WATCHER,
                        status,
                        0,
                        DEPLOYMENT,
                        snapshotIndex,
                        List.of(),
                        createIndex,
                        index + 1));
    }

    private StateView commit() {
        return store.commit(++index, 0);
    }
}
