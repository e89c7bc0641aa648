package dev.steppe.sim.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.base.OperatingFault;
import dev.steppe.check.InvariantViolated;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.keyvalue.QueueSettings;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.model.placement.QueueStatus.Reserved;
import dev.steppe.model.placement.QueueStatus.WaitingJob;
import dev.steppe.model.placement.Waiting;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.server.SteppedRegion;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The states that no mutant reaches. The regions have no planners, so the tests write the conclusions. */
class QueueCheckerTest {
    private final Findings findings = new Findings();
    private final QueueChecker checker = new QueueChecker(findings);

    @AutoClose
    private final SteppedRegion region = SteppedRegion.builder().planners(0).open();

    QueueCheckerTest() throws OperatingFault {
        region.write(new Command.RegisterNodes(List.of(Node.of("a", "dc1", new Resources(1_000, 1_000, 1_000)))));
    }

    @Test
    void excusesLostRacesForAMinute() {
        block(job("web", 100), Waiting.FOR_CALM);
        checker.check(region.view(), 0, region.server()::queue);
        checker.check(region.view(), 61_000, region.server()::queue);
        assertFalse(findings.hasViolation());
        checker.check(region.view(), 64_000, region.server()::queue);
        assertEquals(
                "PL13",
                assertThrows(InvariantViolated.class, findings::throwViolation).invariant());
    }

    @ParameterizedTest
    @CsvSource({"900, ''", "901, PL20"})
    void excusesAReservationOnlyIfItsJobFitsBesideSystemJobs(int cpuMhz, String rule) {
        region.write(new Command.WriteKeyValues(
                List.of(QueueSettings.OF_REGION.put("", new ReservationConfig(0, false), Command.ANY_INDEX))));
        Job logs = job("logs", 100).withType(JobType.SYSTEM);
        Plan plan = new Planner(PlannerConfig.DEFAULT)
                .attempt(submit(logs), region.view())
                .plan();
        region.commit(List.of(plan));
        Waiting forCapacity = new Waiting(Blockage.NONE, "", Evaluation.Trigger.QUEUED_ALLOCS);
        block(job("large", cpuMhz), forCapacity);
        block(job("small", 100), forCapacity);

        List<WaitingJob> holders = region.server().queue().jobs().stream()
                .map(job -> new WaitingJob(
                        job.job(), job.priority(), job.place(), 0, 1, List.of(), new Reserved(List.of("a"), 0)))
                .toList();
        QueueChecker.Unused unused = checker.unused(
                region.view(), JobKey.of("small"), region.nowMs(), () -> new QueueStatus(0, holders, List.of()));
        assertEquals(rule, unused == null ? "" : unused.rule());
    }

    private static Job job(String id, int cpuMhz) {
        return Job.of(id, TaskGroup.of("web", 1, Task.of("main", "exec", cpuMhz, 100)));
    }

    private Evaluation submit(Job job) {
        region.write(new Command.SubmitJob(job, Command.ANY_INDEX, 0));
        return region.view().evaluationsOfJob(job.key()).get(0);
    }

    private void block(Job job, Waiting waiting) {
        long evalId = submit(job).id();
        Conclusion end =
                new Conclusion(evalId, Evaluation.Status.FAILED, region.view().index(), List.of(), waiting);
        region.write(new Command.ConcludeEvaluations(region.term(), List.of(end)));
    }
}
