package dev.steppe.transport.memory;

import dev.steppe.base.Entropy;
import dev.steppe.base.Invariant;
import dev.steppe.transport.PeerIdentity;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The faults of a network, decided for each packet when it is sent: how long it is delayed, whether it is lost,
 * duplicated or reordered, and whether an old packet is replayed with it, even one from before a restart of its sender.
 * Each direction between two members has a {@link Nature} of its own.
 *
 * <p>All randomness comes from the given entropy, in whole numbers, so that one seed produces the same history on every
 * platform. Owned by the thread that drives the network. For the kinds and ranges see
 * {@code raft-log/FAULTS.md#network}.
 */
public final class PacketModel {
    private static final long PERMILLE = 1_000;
    private static final int KEPT_COUNT = 8;
    private static final int KEPT_MAX_BYTES = 16 * 1024;
    /** A copy arrives up to this many mean delays later. */
    private static final int LATE_COPY_FACTOR = 32;

    private final NanoClock clock;
    private final Entropy entropy;
    private final Nature everyNature;
    private final Map<Long, Direction> directions = new TreeMap<>();
    private long lostCount;
    private long copiedCount;
    private long replayedCount;
    private long overflowCount;
    private boolean isCalm;

    /**
     * The fault rates of one direction between two members.
     *
     * @param lossPermille share of packets that never arrive
     * @param copyPermille share of packets that arrive a second time, later
     * @param replayPermille share of packets that trigger the replay of an old one of the same direction
     * @param delayMinNs shortest delay
     * @param delayMeanNs mean of the additional delay; a few packets take ten times as long
     * @param keepsOrder whether a packet never overtakes an earlier one, as on a connection; copies and replays do
     * @param capacityBytes most bytes under way; a packet beyond it is lost
     */
    public record Nature(
            int lossPermille,
            int copyPermille,
            int replayPermille,
            long delayMinNs,
            long delayMeanNs,
            boolean keepsOrder,
            int capacityBytes) {
        /** Rejects rates and times out of range. */
        public Nature {
            boolean sharesFit = isShare(lossPermille) && isShare(copyPermille) && isShare(replayPermille);
            if (!sharesFit || delayMinNs < 0 || delayMeanNs < 1 || capacityBytes < 1) {
                throw new IllegalArgumentException(
                        "the fault rates, delays or capacity of a network are out of range: loss " + lossPermille
                                + ", copies "
                                + copyPermille + ", replays " + replayPermille + ", delay " + delayMinNs + " + "
                                + delayMeanNs
                                + " ns, capacity " + capacityBytes);
            }
        }

        /** A healthy network: everything arrives once, in order, after {@code delayNs} and a little. */
        public static Nature healthy(long delayNs) {
            return new Nature(0, 0, 0, delayNs, Math.max(1, delayNs / 4), true, Integer.MAX_VALUE);
        }

        private static boolean isShare(int permille) {
            return permille >= 0 && permille <= PERMILLE;
        }
    }

    /** One direction between two members, across their restarts. */
    private static final class Direction {
        private Nature nature;
        private long clogUntilNs = Long.MIN_VALUE;
        private long lastArrivalNs = Long.MIN_VALUE;
        private final byte[][] kept = new byte[KEPT_COUNT][];
        private int keptNext;

        Direction(Nature nature) {
            this.nature = nature;
        }
    }

    /** Every direction has {@code everyNature}. */
    public PacketModel(NanoClock clock, Entropy entropy, Nature everyNature) {
        this.clock = clock;
        this.entropy = entropy;
        this.everyNature = everyNature;
    }

    /** Everything sent from one member to another before {@code untilNs} arrives only then. */
    public void clog(PeerIdentity from, PeerIdentity to, long untilNs) {
        direction(from, to).clogUntilNs = untilNs;
    }

    /** Makes every direction healthy and ends every clog, permanently. */
    public void calm(long delayNs) {
        isCalm = true;
        Nature healthy = Nature.healthy(delayNs);
        for (Direction direction : directions.values()) {
            direction.nature = healthy;
            direction.clogUntilNs = Long.MIN_VALUE;
        }
    }

    /** Packets lost by chance so far. */
    public long lostCount() {
        return lostCount;
    }

    /** Packets that are delivered a second time. */
    public long copiedCount() {
        return copiedCount;
    }

    /** Old packets that were sent once more. */
    public long replayedCount() {
        return replayedCount;
    }

    /** Packets lost because too many bytes were under way. */
    public long overflowCount() {
        return overflowCount;
    }

    long nowNs() {
        return clock.nanoTime();
    }

    /** Draws the faults of one packet, and enqueues the copies that will arrive at {@code receiver}. */
    void send(MemoryLink receiver, DirectBuffer buffer, int offset, int length) {
        Direction direction = direction(receiver.peer(), receiver.self());
        Nature nature = direction.nature;
        if (isHit(nature.replayPermille())) {
            replay(direction, receiver);
        }
        keep(direction, nature, buffer, offset, length);
        if (receiver.inboxBytes() + (long) length > nature.capacityBytes()) {
            overflowCount++;
            return;
        }
        if (isHit(nature.lossPermille())) {
            lostCount++;
            return;
        }
        long arrivalNs = arrivalNs(direction, nature);
        if (nature.keepsOrder()) {
            arrivalNs = Math.max(arrivalNs, direction.lastArrivalNs);
        }
        direction.lastArrivalNs = Math.max(direction.lastArrivalNs, arrivalNs);
        receiver.enqueue(buffer, offset, length, arrivalNs);
        if (isHit(nature.copyPermille())) {
            copiedCount++;
            receiver.enqueue(buffer, offset, length, arrivalNs + lateByNs(nature));
        }
    }

    private long arrivalNs(Direction direction, Nature nature) {
        long spreadNs = entropy.nextBelow(2 * nature.delayMeanNs());
        long delayNs = nature.delayMinNs() + (entropy.nextBelow(64) == 0 ? 10 * spreadNs : spreadNs);
        return Math.max(clock.nanoTime(), direction.clogUntilNs) + delayNs;
    }

    private long lateByNs(Nature nature) {
        return entropy.nextBelow(LATE_COPY_FACTOR * nature.delayMeanNs());
    }

    private void replay(Direction direction, MemoryLink receiver) {
        byte[] old = direction.kept[(int) entropy.nextBelow(KEPT_COUNT)];
        if (old != null && receiver.inboxBytes() + (long) old.length <= direction.nature.capacityBytes()) {
            replayedCount++;
            receiver.enqueue(new UnsafeBuffer(old), 0, old.length, clock.nanoTime() + lateByNs(direction.nature));
        }
    }

    private void keep(Direction direction, Nature nature, DirectBuffer buffer, int offset, int length) {
        if (nature.replayPermille() == 0 || length > KEPT_MAX_BYTES) {
            return;
        }
        // Not every packet is kept, because older packets make more interesting replays.
        if (direction.kept[direction.keptNext] == null || entropy.nextBelow(16) == 0) {
            byte[] copy = new byte[length];
            buffer.getBytes(offset, copy);
            direction.kept[direction.keptNext] = copy;
            direction.keptNext = (direction.keptNext + 1) % KEPT_COUNT;
        }
    }

    private boolean isHit(int permille) {
        return permille > 0 && entropy.nextBelow(PERMILLE) < permille;
    }

    private Direction direction(PeerIdentity from, PeerIdentity to) {
        long key = from.memberId() << Integer.SIZE | to.memberId();
        Direction direction = directions.get(key);
        if (direction == null) {
            if (from.memberId() > Integer.MAX_VALUE || to.memberId() > Integer.MAX_VALUE) {
                throw Invariant.broken("members out of range: from, to", from.memberId(), to.memberId());
            }
            direction = new Direction(isCalm ? Nature.healthy(everyNature.delayMinNs()) : everyNature);
            directions.put(key, direction);
        }
        return direction;
    }
}
