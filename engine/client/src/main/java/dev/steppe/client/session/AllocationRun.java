package dev.steppe.client.session;

import dev.steppe.client.AllocationUpdate;
import dev.steppe.gateway.GatewayMessage.Assignment;
import org.jspecify.annotations.Nullable;

/** What a {@link ClientSession} knows of an allocation. Owned by the thread of that session. */
final class AllocationRun {
    /** -1 = found after a restart. */
    long jobVersion = -1;
    /** What the servers want; the spec of another version may still be on its way. */
    @Nullable
    Assignment wanted;

    long specHash;
    long deploymentId;
    boolean isCanary;
    boolean isRequested;
    boolean isStopping;
    boolean hasEnded;
    /** Whether an earlier client may have started it. */
    boolean awaitsComparison;
    /** Reports name no deployment, so health is repeated only while the servers are known to await it. */
    boolean withholdsHealth;
    /** The newest report that was sent. */
    @Nullable
    AllocationUpdate reported;
    /** The index of the entry with its first report. */
    long reportedIndex = Long.MAX_VALUE;

    boolean takesSpec() {
        return !isRequested && !hasEnded && !awaitsComparison;
    }

    void reportedAt(long index) {
        reportedIndex = Math.min(reportedIndex, index);
    }
}
