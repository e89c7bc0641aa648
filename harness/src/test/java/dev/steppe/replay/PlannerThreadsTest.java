package dev.steppe.replay;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.planner.EvaluationRun;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class PlannerThreadsTest {
    @Test
    @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void rethrowsExceptionOfPlanner() {
        try (UnloggedRegion region = new UnloggedRegion();
                PlannerThreads plannerThreads = new PlannerThreads(region, 1)) {
            Job job = Job.of("job", TaskGroup.of("web", 1, Task.of("server", "exec", 100, 100)));
            List<CommandOutcome> outcomes = region.write(List.of(new Command.SubmitJob(job, Command.ANY_INDEX, 0)));
            var registered = assertInstanceOf(CommandOutcome.JobRegistered.class, outcomes.get(0));
            Evaluation evaluation = region.view().evaluation(registered.evalId());
            EvaluationInProgress evaluationInProgress = new EvaluationInProgress(
                    0, EvaluationRun.pipelined(new Planner(PlannerConfig.DEFAULT), evaluation, 0));
            plannerThreads.plan(List.of(evaluationInProgress), null); // Planning fails without a view.
            assertThrows(IllegalStateException.class, evaluationInProgress::await);
        }
    }
}
