package dev.steppe.server;

import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.api.AllocationReport;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.rollout.DeploymentStatus;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A paused deployment cannot fail and roll back, so it has to repair its version. */
final class PausedDeploymentTest {
    @AutoClose
    private final ManualEngine manual = new ManualEngine();

    @ParameterizedTest
    @ValueSource(longs = {0, 600_000})
    void replacesAnAllocationThatCrashes(long progressDeadlineMs) {
        Update update = Update.DEFAULT.toBuilder()
                .progressDeadlineMs(progressDeadlineMs)
                .build();
        Job web = Job.of("web", TaskGroup.of("g", 1, task()).withUpdate(update));
        manual.register(node("a"), node("b"));
        manual.submit(web);
        manual.must(manual.engine.pause(web.key()));

        manual.report(manual.live("web"), id -> AllocationReport.failed(id, "killed"));
        for (int seconds = 0; seconds < 60; seconds++) {
            manual.pass(1_000);
        }

        assertEquals(1, manual.live("web").size());
        assertEquals(
                DeploymentStatus.PAUSED,
                manual.engine.view().deployments(web.key()).getLast().status());
    }
}
