package dev.steppe.model.placement;

import dev.steppe.base.Internal;

/**
 * The two wordings for a feasible node with too few free devices. Rows and the Nomad API have Nomad's, which reads as
 * if the node had no such device. Such a node is infeasible instead, so messages to people name the real cause.
 */
@Internal
public final class DeviceShortage {
    /** The key in {@link GroupFailure#exhaustedBy}; a remark may follow. Stored, so another wording needs a level. */
    public static final String STORED = "devices: no devices match request";

    private static final String IN_USE = "devices: matching devices are in use";

    private DeviceShortage() {}

    /** The reason as people read it. Any reason but a shortage of devices is returned unchanged. */
    public static String reword(String reason) {
        return reason.startsWith(STORED) ? IN_USE + reason.substring(STORED.length()) : reason;
    }
}
