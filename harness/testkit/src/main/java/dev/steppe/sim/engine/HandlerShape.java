package dev.steppe.sim.engine;

import dev.steppe.api.TaskShape;
import dev.steppe.command.WaitingTask;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.workload.Workload;
import java.util.List;

/**
 * The shape of simulated tasks with a handler. Their inputs, start times and results follow from their names.
 *
 * @param startAfterMs their earliest start time, counted from the origin of the wall clock; 0 = none
 */
record HandlerShape(String namespace, int priority, int memoryMb, int licenceCount, int retryCount, long startAfterMs) {
    static final HandlerShape DEFAULT = new HandlerShape(Namespace.DEFAULT, 50, 100, 0, 0, 0);

    private static final String HANDLER = "render";
    /** Every worker has this attribute. */
    static final String ATTRIBUTE = TaskShape.ATTRIBUTE_PREFIX + HANDLER;

    private static final long RETRY_DELAY_MS = 1_000;
    /** A few inputs fill a chunk of a backlog. */
    private static final int PADDING_MAX_BYTES = 600;

    /** Some tasks share a start time, and their order is not that of their names. */
    private static final List<Long> START_DELAYS_MS = List.of(1_500L, 0L, 1L, 4_000L, 300L);

    WaitingTask taskOf(String name) {
        long delayMs = START_DELAYS_MS.get(Math.floorMod(name.hashCode(), START_DELAYS_MS.size()));
        long startMs = startAfterMs == 0 ? 0 : EngineWorld.WALL_CLOCK_ORIGIN_MS + startAfterMs + delayMs;
        return new WaitingTask(name, inputOf(name), startMs);
    }

    static Opaque inputOf(String name) {
        return Opaque.of(name + ".".repeat(Math.floorMod(name.hashCode() * 97, PADDING_MAX_BYTES)));
    }

    static Opaque resultOf(String name) {
        return Opaque.of("result of " + name);
    }

    JobKey keyOf(String name) {
        return new JobKey(namespace, WaitingTask.PREFIX + name);
    }

    /** The job of one task, as {@code Engine.tasks} builds it. */
    Job jobOf(WaitingTask task) {
        Task run = Task.of(HANDLER, TaskShape.DRIVER, 100, memoryMb);
        Reschedule retries = retryCount == 0
                ? Reschedule.NEVER
                : new Reschedule(
                        retryCount,
                        JobRules.TIME_MAX_MS,
                        RETRY_DELAY_MS,
                        Reschedule.Growth.CONSTANT,
                        RETRY_DELAY_MS,
                        false);
        TaskGroup group =
                TaskGroup.of(HANDLER, 1, licenceCount == 0 ? run : run.withLimit(Workload.LICENCES, licenceCount));
        Job job = Job.batch(HANDLER, group.withReschedule(retries))
                .withKey(new JobKey(namespace, HANDLER))
                .withPriority(priority)
                .withConstraints(List.of(new Constraint("${attr." + ATTRIBUTE + "}", "=", TaskShape.ATTRIBUTE_VALUE)));
        return task.jobLike(job.withSettings(job.settings().with(SpecSettings.HANDLER, HANDLER)));
    }
}
