package dev.steppe.command;

import dev.steppe.base.Required;
import dev.steppe.model.field.Field;
import dev.steppe.model.field.FieldSet;
import dev.steppe.model.field.FieldType;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.FieldTypes;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Preservation;
import java.util.List;

/**
 * One job of a {@link Command.Submit}.
 *
 * @param checkIndex {@link Command#ANY_INDEX}, 0 = the job must not exist, else its JobModifyIndex must be this
 * @param submitTimeMs wall clock, for people only
 */
public record Submission(Job job, long checkIndex, long submitTimeMs, Fields fields) {
    /** The declarations of the {@link #fields}. */
    public static final FieldSet FIELDS = new FieldSet("a submission");

    /**
     * The jobs that this job awaits and that were submitted with it. This job begins a new run, even if it is
     * unchanged, if one of those jobs has begun a new run since the dependency was met.
     */
    public static final Field<List<String>> TOGETHER_IDS =
            FIELDS.declare(1, FieldType.TEXTS, List.of(), 4, "submit the steps of a pipeline");

    /** The values that the job keeps from the version that it replaces. */
    public static final Field<Preservation> PRESERVATION = FIELDS.declare(
            2,
            FieldType.oneOf(List.of(
                    Preservation.NONE,
                    new Preservation(true, false),
                    new Preservation(false, true),
                    new Preservation(true, true))),
            Preservation.NONE,
            3,
            "do that");

    /** The priority of the evaluation; 0 = the job's. */
    public static final Field<Integer> EVAL_PRIORITY =
            FIELDS.declare(3, FieldType.NUMBER, 0, 2, "set the priority of an evaluation");

    /** The file that the job was parsed from, as a value of the table of job sources. It is stored if the job is. */
    public static final Field<Opaque> SOURCE = FIELDS.declare(4, FieldTypes.OPAQUE, Opaque.NONE, 2, "do that");

    /** The tasks that are submitted in place of the job. The job is then that of any task with their shape. */
    public static final Field<List<WaitingTask>> TASKS =
            FIELDS.declare(5, WaitingTask.TYPE.list(), List.of(), Field.TAGGED_LEVEL, "run tasks");

    /** Refuses null. */
    public Submission {
        Required.value("Submission.job", job);
        Required.value("Submission.fields", fields);
    }

    /** Without optional fields. */
    public Submission(Job job, long checkIndex, long submitTimeMs) {
        this(job, checkIndex, submitTimeMs, Fields.NONE);
    }

    /** A copy with another value of a field. */
    public <T> Submission with(Field<T> field, T value) {
        return value.equals(fields.get(field))
                ? this
                : new Submission(job, checkIndex, submitTimeMs, fields.with(field, value));
    }

    /** Whether it has other fields than a {@link #SOURCE}. */
    public boolean hasOptions() {
        return fields.size() > (fields.has(SOURCE) ? 1 : 0);
    }

    public List<String> togetherIds() {
        return fields.get(TOGETHER_IDS);
    }

    public Preservation preservation() {
        return fields.get(PRESERVATION);
    }

    public int evalPriority() {
        return fields.get(EVAL_PRIORITY);
    }

    public Opaque source() {
        return fields.get(SOURCE);
    }

    public List<WaitingTask> tasks() {
        return fields.get(TASKS);
    }
}
