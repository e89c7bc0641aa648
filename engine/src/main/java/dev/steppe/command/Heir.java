package dev.steppe.command;

import dev.steppe.model.field.FieldType;
import dev.steppe.model.job.JobKey;

/**
 * A waiting job to which the leader gives the capacity that one entry's ended allocations free on a node.
 *
 * @param jobModifyIndex the job modify index of the version that waits
 * @param count the most allocations that it gets
 */
public record Heir(String nodeId, JobKey job, long jobModifyIndex, int count) {
    static final FieldType<Heir> TYPE = FieldType.of(
            (heir, out) -> out.text(heir.nodeId())
                    .text(heir.job().namespace())
                    .text(heir.job().id())
                    .var(heir.jobModifyIndex())
                    .var(heir.count()),
            in -> new Heir(in.text(), new JobKey(in.text(), in.text()), in.var(), in.number()));
}
