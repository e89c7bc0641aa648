package dev.steppe.planner;

import dev.steppe.model.job.Resources;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The verdict of one node on one more allocation of a group.
 *
 * @param reason the first of {@code reasons}: a constraint or a missing resource; null if the allocation fits
 * @param reasons all constraints that filter the node out, or all resources that it lacks
 * @param requested what one allocation would take from the node
 * @param free the node's free capacity
 * @param isClaimed whether the node has room, but a job ahead in the queue has claimed it
 */
public record NodeVerdict(
        String nodeId,
        Kind kind,
        @Nullable String reason,
        List<String> reasons,
        Resources requested,
        Resources free,
        boolean isClaimed) {
    /** Takes an ordered copy. */
    public NodeVerdict {
        reasons = List.copyOf(reasons);
    }

    /** The verdict of a node that no other job has claimed. */
    public NodeVerdict(
            String nodeId,
            Kind kind,
            @Nullable String reason,
            List<String> reasons,
            Resources requested,
            Resources free) {
        this(nodeId, kind, reason, reasons, requested, free, false);
    }

    /** The kinds of verdicts. */
    public enum Kind {
        FITS,
        /** A constraint excludes the node, whatever its free capacity. */
        FILTERED,
        /** The node lacks free capacity. */
        EXHAUSTED
    }
}
