package dev.steppe.jobspec;

import dev.steppe.jobspec.JobBlocks.BlockType;

/**
 * A field of a job that clients would refuse or ignore.
 *
 * @param group empty for a field of the job itself
 * @param task empty for a field of the job or the group
 * @param field its path in JSON within the job, group or task, such as {@code Templates[0].Wait}
 * @param message what is wrong and what to do; continues after the field's name
 */
public record JobFinding(Severity severity, String group, String task, String field, String message) {
    /** What the field does to the job. */
    public enum Severity {
        /** It is wrong, whatever runs the job. */
        INVALID,
        /** Steppe's client cannot run the job on any node. */
        UNSUPPORTED,
        /** The job runs, but not as the field says. */
        IGNORED,
        /** The field works only with Consul. The message is for a region in which no node has it. */
        NEEDS_CONSUL
    }

    /** The whole message. It names the field as a file in HCL has it, and as one in JSON. */
    public String text() {
        BlockType owner = group.isEmpty() ? JobBlocks.JOB : task.isEmpty() ? JobBlocks.GROUP : JobBlocks.TASK;
        String written = owner.written(field);
        String where =
                (group.isEmpty() ? "" : "group \"" + group + "\"") + (task.isEmpty() ? "" : ", task \"" + task + "\"");
        return (where.isEmpty() ? "" : where + ": ")
                + (written.equalsIgnoreCase(field) ? written : written + " (" + field + ")")
                + (message.startsWith(":") ? "" : " ")
                + message;
    }
}
