package dev.steppe.command;

import dev.steppe.model.field.FieldType;
import dev.steppe.model.job.FieldTypes;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Meta;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.SpecSettings;

/**
 * The fields in which a task differs from the other tasks of its shape.
 *
 * @param name the id of its job without {@link #PREFIX}
 * @param startMs the task does not start before this time of the leader's wall clock; 0 = at once
 */
public record WaitingTask(String name, Opaque input, long startMs) {
    /** The id of each task's job begins with this. */
    public static final String PREFIX = "task/";

    /** The most tasks of one submission. */
    public static final int LISTED_MAX = 1_024;

    /**
     * The most tasks of one submission if they have start times. Starting one task reads all tasks that wait with it.
     */
    public static final int TIMED_MAX = 128;

    private static final int NAME_MAX_CHARS = 128;

    static final FieldType<WaitingTask> TYPE = FieldType.of(
            (task, out) -> {
                FieldTypes.OPAQUE.put(task.input(), out.text(task.name()));
                FieldType.LONG.put(task.startMs(), out);
            },
            in -> new WaitingTask(in.text(), FieldTypes.OPAQUE.take(in), FieldType.LONG.take(in)));

    /** A task without a start time. */
    public WaitingTask(String name, Opaque input) {
        this(name, input, 0);
    }

    /** The task whose job is {@code job}, if its id has the prefix. */
    public static WaitingTask of(Job job) {
        return new WaitingTask(
                job.key().id().substring(PREFIX.length()),
                job.settings().valueOf(SpecSettings.INPUT),
                job.settings().valueOf(SpecSettings.START_MS));
    }

    public boolean hasStartTime() {
        return startMs != 0;
    }

    /** A copy without the start time, for use once that time has come. */
    public WaitingTask withoutStartTime() {
        return new WaitingTask(name, input);
    }

    /** Whether the name is short, and has only ASCII letters, digits and {@code -_./}. */
    public boolean hasValidName() {
        boolean isValid = !name.isEmpty() && name.length() <= NAME_MAX_CHARS;
        for (int i = 0; isValid && i < name.length(); i++) {
            char next = name.charAt(i);
            isValid = next < 0x80 && (Character.isLetterOrDigit(next) || "-_./".indexOf(next) >= 0);
        }
        return isValid;
    }

    public JobKey keyIn(String namespace) {
        return new JobKey(namespace, PREFIX + name);
    }

    /** The task's job, which shares the template of {@code shape}, the job of another task. */
    public Job jobLike(Job shape) {
        JobKey key = keyIn(shape.key().namespace());
        Meta settings = shape.settings().withBytes(SpecSettings.INPUT, input);
        boolean hasSameTime = settings.valueOf(SpecSettings.START_MS) == startMs;
        return shape.instanceAsSpelled(
                key, key.id(), hasSameTime ? settings : settings.with(SpecSettings.START_MS, startMs));
    }
}
