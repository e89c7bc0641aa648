package dev.steppe.agent.object;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.DependencyStatus;
import dev.steppe.model.placement.Progress;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ApiJobProgressTest {
    @Test
    void aCanceledJobNamesItsCauseAndWaitsForNothing() {
        assertEquals(List.of(2, 1, 1, ""), shown(Progress.Outcome.UNFINISHED, ""));
        assertEquals(List.of(0, 0, 0, "render"), shown(Progress.Outcome.CANCELED, "render"));
    }

    private static List<Object> shown(Progress.Outcome outcome, String cause) {
        ApiJobProgress run = ApiJobProgress.of(
                new JobKey("default", "encode"),
                false,
                new Progress(outcome, 2, 0, 0, List.of(), List.of(), cause),
                new DependencyStatus(
                        false, 1, List.of(new DependencyStatus.Awaited("render", Dependency.SUCCESS)), cause));
        return List.of(run.waiting(), run.awaitedCount(), run.awaited().size(), run.failedDependency());
    }
}
