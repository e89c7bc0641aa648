package dev.steppe.multiregion;

import dev.steppe.model.job.JobKey;
import dev.steppe.region.spi.RolloutEvent.Answered;
import dev.steppe.region.spi.RolloutEvent.Looked;
import dev.steppe.region.spi.RolloutIntent;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * The regions that a submission does not list: they may run an earlier version of the job, or another submission may be
 * under way there. They need not answer, as a submission must not depend on them. Owned by its submission.
 */
final class OtherRegions implements IntentOutbox.ResponseHandler {
    /** How much longer than for the listed regions a submission waits for the others. */
    private static final long GRACE_MS = 1_000;

    private final IntentOutbox intentOutbox;
    private final JobKey job;
    private final List<String> regions;
    private final LongConsumer settled;
    private Probe probe = new Probe();
    private long awaitedId;
    private long untilMs = Long.MAX_VALUE;

    /**
     * Creates the reader of these regions.
     *
     * @param settled called with the log time when all regions have answered
     */
    OtherRegions(IntentOutbox intentOutbox, JobKey job, List<String> regions, LongConsumer settled) {
        this.intentOutbox = intentOutbox;
        this.job = job;
        this.regions = List.copyOf(regions);
        this.settled = settled;
    }

    /** Reads all of these regions anew. */
    void look() {
        if (!regions.isEmpty()) {
            probe = new Probe();
            awaitedId = intentOutbox.request(this, id -> new RolloutIntent.Look(id, job, "", regions));
        }
    }

    /**
     * Whether a response is still awaited. The first call that finds it missing starts a grace period, after which the
     * wait ends.
     */
    boolean isAwaited(long nowMs) {
        if (awaitedId != 0 && untilMs == Long.MAX_VALUE) {
            untilMs = nowMs + GRACE_MS;
        }
        if (nowMs >= untilMs) {
            awaitedId = 0;
            untilMs = Long.MAX_VALUE;
        }
        return awaitedId != 0;
    }

    /** When to stop waiting; {@code Long.MAX_VALUE} = not yet, or no longer. */
    long untilMs() {
        return untilMs;
    }

    /** The views of the regions that have answered. */
    Probe probe() {
        return probe;
    }

    @Override
    public void looked(Looked looked, long nowMs) {
        if (looked.requestId() == awaitedId) {
            probe.add(looked);
            awaitedId = 0;
            untilMs = Long.MAX_VALUE;
            settled.accept(nowMs);
        }
    }

    @Override
    public void answered(Answered response, long nowMs) {
        // These regions are only read, and never get a request to change.
    }
}
