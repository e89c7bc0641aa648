package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.DependencyStatus;
import dev.steppe.model.placement.Progress;
import java.util.List;
import java.util.Locale;

/** What a job awaits, how far its run has come, and how that has ended. The counts are of names, not of attempts. */
@Schema("JobProgress")
public record ApiJobProgress(
        String id,
        String namespace,

        @JsonPropertyDescription("the job was purged or collected, and only its outcome is left")
        boolean gone,

        @JsonPropertyDescription("unfinished, succeeded, failed, drained, stopped or canceled")
        String outcome,

        @JsonPropertyDescription("why it has not succeeded; empty while it is unfinished, and after a success")
        String message,

        int waiting,
        int running,
        int succeeded,
        int failed,
        int drained,
        boolean held,

        @JsonPropertyDescription("how many dependencies are not met")
        int awaitedCount,

        @JsonPropertyDescription("up to 100 of them") List<Awaited> awaited,

        @JsonPropertyDescription("the job because of which this one was canceled; empty if it was not")
        String failedDependency) {
    /** A dependency that is not met. */
    public record Awaited(
            String jobId,
            @JsonPropertyDescription("success or end") String kind) {}

    /** A canceled job waits for nothing. */
    public static ApiJobProgress of(JobKey job, boolean isGone, Progress progress, DependencyStatus dependencies) {
        boolean isCanceled = progress.outcome() == Progress.Outcome.CANCELED;
        List<DependencyStatus.Awaited> open = isCanceled ? List.of() : dependencies.awaited();
        return new ApiJobProgress(
                job.id(),
                job.namespace(),
                isGone,
                text(progress.outcome()),
                progress.message(),
                isCanceled ? 0 : progress.waitingCount(),
                progress.runningCount(),
                progress.succeededCount(),
                progress.failed().size(),
                progress.drained().size(),
                dependencies.isHeld(),
                isCanceled ? 0 : dependencies.awaitedCount(),
                open.stream()
                        .map(each -> new Awaited(each.jobId(), text(each.kind())))
                        .toList(),
                progress.failedDependency());
    }

    private static String text(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    public boolean has(Progress.Outcome wanted) {
        return outcome.equals(text(wanted));
    }

    /** Whether the run has ended with work undone, although nobody has stopped the job. */
    public boolean isUnsuccessful() {
        return has(Progress.Outcome.FAILED) || has(Progress.Outcome.DRAINED) || has(Progress.Outcome.CANCELED);
    }
}
