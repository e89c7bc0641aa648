package dev.steppe.raft.node;

import dev.steppe.raft.log.RaftLog;
import dev.steppe.raft.log.SegmentRemoval;
import dev.steppe.raft.storage.PrepareVerdict;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.NanoClock;

/**
 * Keeps a prepared segment after the one being written, and gives it up where a snapshot needs its space. Owned by the
 * log agent; the supply agent does the work, one job at a time.
 */
final class SegmentSupply {
    private static final int NONE = -1;
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long HELD_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** How often the snapshot agent checks the disk while one segment is filled. */
    private static final int CHECKS_PER_SEGMENT = 8;

    private final RaftLog log;
    private final NodeMailboxes mailboxes;
    private final SupplyAgent supply;
    private final NanoClock clock;
    private final Consumer<SupplyAgent.Supplied> supplying = this::onSupplied;
    private final Consumer<SegmentRemoval> removing = this::onRemoved;
    /** Bytes of records that wait for a segment in which they fit, or {@link #NONE}. */
    private int waitingBytes = NONE;

    private boolean isBusy;
    private boolean isRefused;
    /** The next segment waits for a snapshot, which gets the space first. */
    private boolean isHeld;

    private long heldNs;
    private boolean isSurplusDue;
    /** The last removal freed space for a snapshot, which must not be used before the snapshot is written. */
    private boolean isSpaceGiven;

    private boolean isReportDue = true;
    private int unreportedBytes;
    private long retryNs;

    SegmentSupply(RaftLog log, NodeMailboxes mailboxes, SupplyAgent supply, NanoClock clock) {
        this.log = log;
        this.mailboxes = mailboxes;
        this.supply = supply;
        this.clock = clock;
        retryNs = clock.nanoTime();
    }

    /**
     * Whether there is no space for the next segment, or it was given to a snapshot, or has been reserved for the next
     * snapshot for a second.
     */
    boolean isRefused() {
        return isRefused || (isHeld && clock.nanoTime() - heldNs >= RETRY_NS);
    }

    /** When the agent must run although nothing arrives, as a reading of the clock. */
    long nextDeadlineNs() {
        return !isBusy && lacksSegment() ? retryNs : Long.MAX_VALUE;
    }

    /** {@code recordBytes} of records do not fit into the available segments, and wait for another one. */
    void await(int recordBytes) {
        waitingBytes = recordBytes;
    }

    /** Whether records still wait for a segment in which they fit. */
    boolean isAwaited() {
        if (waitingBytes != NONE && log.hasSpaceFor(waitingBytes)) {
            waitingBytes = NONE;
        }
        return waitingBytes != NONE;
    }

    /**
     * Whether the log needs another segment. A prepared segment may be too short: it was created under other limits, or
     * another member has higher limits.
     */
    private boolean lacksSegment() {
        return !log.isNextPrepared() || isAwaited();
    }

    /** The log has grown. */
    void wrote(int byteCount) {
        unreportedBytes += byteCount;
        isReportDue |= unreportedBytes >= log.segmentBytes() / CHECKS_PER_SEGMENT;
    }

    /**
     * The beginning of the log was deleted: its blocks are free for the next segment, and surplus files are to be
     * removed.
     */
    void prefixWent() {
        retryNs = clock.nanoTime();
        isSurplusDue = true;
    }

    int work() {
        int workCount = supply.supplied().drain(supplying, 1) + supply.removed().drain(removing, 1);
        if (!isBusy) {
            beginNext();
            workCount += isBusy ? 1 : 0;
        }
        if (isReportDue) {
            reportCapacity();
        }
        return workCount;
    }

    private void beginNext() {
        if (mailboxes.areSparesWanted.getAndSet(false)) {
            isSpaceGiven = true;
            isRefused = true;
            remove(log.spareRemoval());
        } else if (lacksSegment()) {
            prepareIfDue();
        } else if (isSurplusDue) {
            remove(log.surplusRemoval());
        }
    }

    private void remove(SegmentRemoval removal) {
        isSurplusDue = false;
        isBusy = true;
        supply.remove(removal);
    }

    private void prepareIfDue() {
        long nowNs = clock.nanoTime();
        if (nowNs - retryNs < 0) {
            return;
        }
        if (isSpaceGiven && mailboxes.isSnapshotUnderWay.get()) {
            retryNs = nowNs + HELD_RETRY_NS;
            return;
        }
        isBusy = true;
        // With nothing before the current segment a snapshot would free nothing, so no space is reserved for one.
        boolean isReserved = log.fullIndex() > log.base().index();
        supply.want(
                log.nextPreparation(Math.max(waitingBytes, 0), isReserved ? mailboxes.snapshotReserveBytes.get() : 0));
    }

    private void onSupplied(SupplyAgent.Supplied supplied) {
        isBusy = false;
        isSpaceGiven = false;
        isReportDue = true;
        if (supplied.verdict() == PrepareVerdict.PREPARED) {
            isRefused = false;
            isHeld = false;
            log.adopt(supplied.preparation());
        } else if (supplied.preparation().hasKeptReserve()) {
            isRefused = false;
            heldNs = isHeld ? heldNs : clock.nanoTime();
            isHeld = true;
            retryNs = clock.nanoTime() + HELD_RETRY_NS;
        } else {
            // The rest of the last segment is still used; then nothing is accepted until there is space again.
            isRefused = true;
            isHeld = false;
            retryNs = clock.nanoTime() + RETRY_NS;
        }
    }

    private void onRemoved(SegmentRemoval removed) {
        isBusy = false;
        isReportDue = true;
        if (isSpaceGiven) {
            retryNs = clock.nanoTime() + RETRY_NS;
        }
    }

    private void reportCapacity() {
        // If the mailbox is full it contains an earlier report; the next one follows with the next entries.
        mailboxes.logSpace.offer(new LogCapacity(
                log.fullIndex(), log.segmentBytes(), log.lengthBytes(), log.isNextPrepared(), isRefused || isHeld));
        isReportDue = false;
        unreportedBytes = 0;
    }
}
