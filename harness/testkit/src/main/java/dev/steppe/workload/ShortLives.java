package dev.steppe.workload;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.retention.Retention;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of a {@link Workload} with lives so short that a measurement covers them whole. Batch work runs for 2 s. A
 * service is healthy after 0.3 s, and two of five are updated after 2 s. Jobs that do not end by themselves are stopped
 * after 7 s. Under {@link #RETENTION}, their rows are collected 10 s later. Owned by one thread.
 */
public final class ShortLives {
    /** The first ordinal behind the workload's first system jobs, which would dominate a short run. */
    public static final int AFTER_SYSTEM_JOBS = 300;

    /** Collects rows after 10 s, and looks for them every 2 s. */
    public static final Retention RETENTION =
            new Retention(2_000, 10_000, 10_000, 10_000, 10_000, Retention.DEFAULT.nodeMs());

    /** From the submission of a job that does not wait until its collection. */
    public static final long LIFE_MAX_MS = 22_000;

    private static final String RUN_SECONDS = "2";
    private static final long HEALTHY_AFTER_MS = 300;
    private static final long UPDATE_AFTER_MS = 2_000;
    private static final long STOP_AFTER_MS = 7_000;

    private final Workload workload;
    private final UnaryOperator<Job> mark;
    private final PriorityQueue<Due> queue =
            new PriorityQueue<>(Comparator.comparingLong(Due::atMs).thenComparingLong(Due::ordinal));
    private long nextOrdinal;

    /** The stop of {@code job}, or else its next version. */
    public record Change(Job job, boolean isStop) {}

    private record Due(long atMs, long ordinal, Job job, boolean isStop) {}

    /** {@code mark} changes each job last, for instance its name. */
    public ShortLives(Workload workload, long firstOrdinal, UnaryOperator<Job> mark) {
        this.workload = workload;
        this.mark = mark;
        nextOrdinal = firstOrdinal;
    }

    /** The next job, which the caller submits at {@code nowMs}. */
    public Job next(long nowMs) {
        long ordinal = nextOrdinal++;
        Job drawn = workload.job(ordinal);
        boolean isService = drawn.type() == JobType.SERVICE;
        Job job = mark.apply(drawn.withGroups(drawn.groups().stream()
                .map(group -> shortened(group, isService))
                .toList()));
        if (isService && ordinal % 5 < 2) {
            queue.add(new Due(nowMs + UPDATE_AFTER_MS, ordinal, job, false));
        } else if (job.lineage().isParent() || !job.type().runsToCompletion()) {
            queue.add(new Due(nowMs + STOP_AFTER_MS, ordinal, job, true));
        }
        return job;
    }

    private static TaskGroup shortened(TaskGroup group, boolean isService) {
        TaskGroup shorter = group.withTasks(
                group.tasks().stream().map(ShortLives::shortened).toList());
        return isService
                ? shorter.withUpdate(group.update().toBuilder()
                        .minHealthyTimeMs(HEALTHY_AFTER_MS)
                        .build())
                : shorter;
    }

    private static Task shortened(Task task) {
        TreeMap<String, String> environment = new TreeMap<>(task.env());
        environment.replace(JobDraw.RUN_SECONDS, RUN_SECONDS);
        return task.withEnv(environment);
    }

    /**
     * The next change that the caller must send; null if none is due. The change of a job that {@code isPending} is
     * postponed, so that it cannot overtake the submission.
     */
    public @Nullable Change poll(long nowMs, Predicate<JobKey> isPending) {
        while (!queue.isEmpty() && queue.peek().atMs() <= nowMs) {
            Due due = queue.remove();
            if (isPending.test(due.job().key())) {
                queue.add(new Due(nowMs + UPDATE_AFTER_MS, due.ordinal(), due.job(), due.isStop()));
            } else if (due.isStop()) {
                return new Change(due.job(), true);
            } else {
                queue.add(new Due(nowMs + STOP_AFTER_MS - UPDATE_AFTER_MS, due.ordinal(), due.job(), true));
                return new Change(workload.update(due.job(), 1), false);
            }
        }
        return null;
    }
}
