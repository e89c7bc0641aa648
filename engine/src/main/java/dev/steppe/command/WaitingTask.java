package dev.steppe.command;

import dev.steppe.model.field.FieldType;
import dev.steppe.model.job.FieldTypes;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.SpecSettings;

/**
 * What tells a task from the others of its shape.
 *
 * @param name the id of its job without {@link #PREFIX}
 */
public record WaitingTask(String name, Opaque input) {
    /** The id of each task's job begins with this. */
    public static final String PREFIX = "task/";

    /** The most tasks of one submission. */
    public static final int LISTED_MAX = 1_024;

    private static final int NAME_MAX_CHARS = 128;

    static final FieldType<WaitingTask> TYPE = FieldType.of(
            (task, out) -> FieldTypes.OPAQUE.put(task.input(), out.text(task.name())),
            in -> new WaitingTask(in.text(), FieldTypes.OPAQUE.take(in)));

    /** The task whose job is {@code job}, if its id has the prefix. */
    public static WaitingTask of(Job job) {
        return new WaitingTask(
                job.key().id().substring(PREFIX.length()), job.settings().valueOf(SpecSettings.INPUT));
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

    /** Its job, which shares the template of {@code shape}, a job of another task. */
    public Job jobLike(Job shape) {
        JobKey key = keyIn(shape.key().namespace());
        return shape.instanceAsSpelled(key, key.id(), shape.settings().withBytes(SpecSettings.INPUT, input));
    }
}
