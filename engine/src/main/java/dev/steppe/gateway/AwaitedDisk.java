package dev.steppe.gateway;

import dev.steppe.base.Required;
import dev.steppe.model.placement.AllocationId;

/**
 * An ended allocation whose ephemeral disk a replacement has yet to take over.
 *
 * @param client the number in the certificate of the replacement's client, as text; empty if there is no replacement
 *     yet, or no certificate
 */
public record AwaitedDisk(AllocationId id, String client) {
    /** Refuses null. */
    public AwaitedDisk {
        Required.value("AwaitedDisk.id", id);
        Required.value("AwaitedDisk.client", client);
    }
}
