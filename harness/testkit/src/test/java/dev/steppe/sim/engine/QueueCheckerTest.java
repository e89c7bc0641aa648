package dev.steppe.sim.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.base.OperatingFault;
import dev.steppe.check.InvariantViolated;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Waiting;
import dev.steppe.server.SteppedRegion;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueueCheckerTest {
    /** No scene makes a planner lose its races, so the test writes that conclusion itself. */
    @Test
    void excusesLostRacesForAMinute() throws OperatingFault {
        try (SteppedRegion region = SteppedRegion.builder().planners(0).open()) {
            Job job = Job.of("web", TaskGroup.of("web", 1, Task.of("main", "exec", 100, 100)));
            region.write(new Command.RegisterNodes(List.of(Node.of("a", "dc1", new Resources(1_000, 1_000, 1_000)))));
            region.write(new Command.SubmitJob(job, Command.ANY_INDEX, 0));
            long evalId = region.view().evaluationsOfJob(job.key()).get(0).id();
            Conclusion lost = new Conclusion(
                    evalId, Evaluation.Status.FAILED, region.view().index(), List.of(), Waiting.FOR_CALM);
            region.write(new Command.ConcludeEvaluations(region.term(), List.of(lost)));

            Findings findings = new Findings();
            QueueChecker checker = new QueueChecker(findings);
            checker.check(region.view(), 0, region.server()::queue);
            checker.check(region.view(), 61_000, region.server()::queue);
            assertFalse(findings.hasViolation());
            checker.check(region.view(), 64_000, region.server()::queue);
            assertEquals(
                    "PL13",
                    assertThrows(InvariantViolated.class, findings::throwViolation)
                            .invariant());
        }
    }
}
