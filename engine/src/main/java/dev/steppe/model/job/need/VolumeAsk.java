package dev.steppe.model.job.need;

import dev.steppe.base.Required;

/**
 * A request of a group for a volume ({@code engine/docs/reference/feasibility.md#host-volumes}).
 *
 * @param name unique in the group
 * @param source name of the host volume, or id of the CSI volume
 * @param accessMode how it is shared, such as {@code single-node-writer}; empty = derived from {@code readOnly}
 * @param attachmentMode {@code file-system} or {@code block-device}; empty = {@code file-system}
 * @param perAllocation whether {@code [ordinal]} of the allocation is appended to the source
 * @param sticky whether a replacement must use the same volume
 */
public record VolumeAsk(
        String name,
        Kind kind,
        String source,
        boolean readOnly,
        String accessMode,
        String attachmentMode,
        boolean perAllocation,
        boolean sticky) {
    /** Refuses null. */
    public VolumeAsk {
        Required.value("VolumeAsk.name", name);
        Required.value("VolumeAsk.kind", kind);
        Required.value("VolumeAsk.source", source);
        Required.value("VolumeAsk.accessMode", accessMode);
        Required.value("VolumeAsk.attachmentMode", attachmentMode);
    }

    /** The source for the allocation with this ordinal: each allocation may have a volume of its own. */
    public String sourceOf(int ordinal) {
        return perAllocation ? source + "[" + ordinal + "]" : source;
    }

    /** Who provides the volume. */
    public enum Kind {
        HOST,
        CSI
    }
}
