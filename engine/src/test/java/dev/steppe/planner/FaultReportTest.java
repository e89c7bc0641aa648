package dev.steppe.planner;

import static dev.steppe.planner.PlannerFixture.service;
import static dev.steppe.planner.SteppedFleet.group;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.command.Command;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Waiting;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.rank.Scorer;
import dev.steppe.rank.ScorerException;
import dev.steppe.rank.Wish;
import dev.steppe.state.proposal.ProposedState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** How an evaluation ends whose planning has thrown. Three of four nodes are ready. */
final class FaultReportTest {
    private static final Throwable CAUSE = new IllegalStateException("broken");
    private static final String REASON = "planning threw java.lang.IllegalStateException: broken";

    private final PlannerFixture region = new PlannerFixture();

    FaultReportTest() {
        region.nodes(8, 8, 8, 8);
        region.world.status(NodeStatus.DOWN, "n1");
    }

    private Step.@Nullable Conclude report(Evaluation evaluation, Throwable cause) {
        return new EvaluationRun(region.planner, evaluation, 0).failed(region.view(), cause);
    }

    private static GroupFailure failure(String group, int unplacedCount) {
        return new GroupFailure(group, unplacedCount, 3, 3, 0, new TreeMap<>(Map.of(REASON, 3)), new TreeMap<>());
    }

    @Test
    void eachGroupFailsWithWhatItLacksAndTheJobIsTriedAgain() {
        List<Allocation> running = region.run(Job.of("web", group("a", 3, 1), group("b", 4, 1)));
        region.report(running.get(0), ClientStatus.FAILED);
        Evaluation evaluation = region.world.submit(Job.of("web", group("a", 7, 1), group("b", 1, 1)));

        assertEquals(
                new Step.Conclude(
                        Evaluation.Status.COMPLETE,
                        region.view().index(),
                        List.of(failure("a", 5), failure("b", 0)),
                        Waiting.FOR_CALM),
                report(evaluation, CAUSE));
    }

    @Test
    void aBlockedSystemJobStaysBlockedAndLacksEveryReadyNode() {
        Evaluation blocked = region.world.submit(service("agent", 1, 1).withType(JobType.SYSTEM)).toBuilder()
                .status(Evaluation.Status.BLOCKED)
                .build();

        assertEquals(
                new Step.Conclude(
                        Evaluation.Status.BLOCKED, region.view().index(), List.of(failure("g", 3)), Waiting.NONE),
                report(blocked, CAUSE));
    }

    @Test
    void aStoppedOrPurgedJobHasNothingToReport() {
        Evaluation evaluation = region.world.submit(service("web", 1, 1));
        region.write(new Command.StopJob(evaluation.job()));

        assertNull(report(evaluation, CAUSE));
        assertEquals(
                PlanAttempt.nothing(region.view().index()),
                FaultReport.tooLong(evaluation, region.view().job(evaluation.job()), region.view(), 2, 1));
        region.write(new Command.PurgeJob(evaluation.job(), 0));
        assertNull(report(evaluation, CAUSE));
    }

    @Test
    void cutsALongReason() {
        Step.Conclude end = report(region.world.submit(service("web", 1, 1)), new AssertionError("x".repeat(900)));
        assertEquals(500, end.failures().get(0).reasons().firstKey().length());
    }

    @Test
    void namesAScorerThatThrew() {
        Evaluation evaluation = region.world.submit(service("web", 1, 1));
        Planner planner = new Planner(PlannerConfig.DEFAULT, List.of(new Broken())).renewed();
        Throwable thrown = assertThrows(ScorerException.class, () -> planner.attempt(evaluation, region.view()));

        assertEquals(
                "scorer " + Broken.class.getName() + " threw java.lang.IllegalStateException: broken",
                report(evaluation, thrown).failures().get(0).reasons().firstKey());
    }

    private static final class Broken implements Scorer {
        @Override
        public String name() {
            return "broken";
        }

        @Override
        public int score(Wish request, NodeRow node, ProposedState proposal) {
            throw new IllegalStateException("broken");
        }
    }
}
