package dev.steppe.agent.http;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the memory of transfers in flight. Each transfer has a lease; small and large leases have a pool each, and a
 * pool exceeds its capacity by one lease at most. A full pool revokes the leases whose peers have been silent longest,
 * so that stalled peers cannot keep others out. Small leases overflow into the large pool. Thread-safe.
 *
 * <p>A large lease is revoked only after a second without progress. Its upload then gets status 503, and its reader is
 * disconnected.
 */
public final class MemoryBudget {
    /** Largest lease of the small pool. */
    public static final int SMALL_MAX_BYTES = 64 << 10;
    /** The same for a pinned lease: an ordinary job takes this much once it is parsed, but only for a moment. */
    private static final int PINNED_SMALL_MAX_BYTES = 512 << 10;
    /** How long a large lease is safe without progress. A small transfer has no reason to last, and no such time. */
    static final long STALL_NS = TimeUnit.SECONDS.toNanos(1);

    private final Pool small;
    private final Pool large;
    private final LongSupplier nanoClock;
    /** How many leases refer to each shared content. */
    private final IdentityHashMap<Content, Integer> shareCounts = new IdentityHashMap<>();

    MemoryBudget(long smallCapacityBytes, long largeCapacityBytes, LongSupplier nanoClock) {
        small = new Pool(smallCapacityBytes, 0);
        large = new Pool(largeCapacityBytes, STALL_NS);
        this.nanoClock = nanoClock;
    }

    /** 1/32 of the heap for small transfers, and 1/16 for large ones. */
    static MemoryBudget ofHeap() {
        long heapBytes = Runtime.getRuntime().maxMemory();
        return new MemoryBudget(heapBytes / 32, heapBytes / 16, System::nanoTime);
    }

    /** An empty lease. {@code onRevoked} must free its memory, and runs on the thread that needs the room. */
    Lease lease(Runnable onRevoked) {
        return new Lease(null, onRevoked);
    }

    /** The same for a part of {@code shared}, whose own bytes count once however many leases refer to it. */
    Lease lease(Content shared, Runnable onRevoked) {
        return new Lease(shared, onRevoked);
    }

    synchronized long usedBytes() {
        return small.usedBytes + large.usedBytes;
    }

    private static final class Pool {
        private final long capacityBytes;
        private final long stallNs;
        /** The longest without progress first. */
        private final Set<Lease> revocable = new LinkedHashSet<>();

        private long usedBytes;

        private Pool(long capacityBytes, long stallNs) {
            this.capacityBytes = capacityBytes;
            this.stallNs = stallNs;
        }

        /** Releases stalled leases until there is room, and adds them to {@code revoked}. */
        private boolean makeRoom(long nowNs, List<Lease> revoked) {
            while (usedBytes >= capacityBytes) {
                Lease oldest = revocable.isEmpty() ? null : revocable.iterator().next();
                if (oldest == null || nowNs - oldest.progressNs < stallNs) {
                    return false;
                }
                oldest.release();
                revoked.add(oldest);
            }
            return true;
        }
    }

    /** The memory of one transfer. */
    final class Lease {
        private final @Nullable Content shared;
        private final Runnable onRevoked;
        private @Nullable Pool pool;
        private long bytes;
        private long progressNs;
        private boolean isReleased;

        private Lease(@Nullable Content shared, Runnable onRevoked) {
            this.shared = shared;
            this.onRevoked = onRevoked;
        }

        /** Sets the size, which counts as progress. False if there is no room, or the lease has ended. */
        boolean resize(long newBytes) {
            return resize(newBytes, true);
        }

        /** The same for memory that no peer can hold up any more: the lease is not revoked from now on. */
        boolean pin(long newBytes) {
            return resize(newBytes, false);
        }

        private boolean resize(long newBytes, boolean isRevocable) {
            List<Lease> revoked = new ArrayList<>();
            boolean isGranted;
            synchronized (MemoryBudget.this) {
                leave();
                progressNs = nanoClock.getAsLong();
                boolean isSmall =
                        shared == null && newBytes <= (isRevocable ? SMALL_MAX_BYTES : PINNED_SMALL_MAX_BYTES);
                Pool target = !isReleased && isSmall && small.makeRoom(progressNs, revoked) ? small : large;
                isGranted = !isReleased && target.makeRoom(progressNs, revoked);
                if (isGranted) {
                    enter(target, newBytes, isRevocable);
                }
                isReleased = !isGranted;
            }
            revoked.forEach(lease -> lease.onRevoked.run());
            return isGranted;
        }

        /** The peer has sent or taken more. */
        void onProgress() {
            synchronized (MemoryBudget.this) {
                if (pool != null && pool.revocable.remove(this)) {
                    progressNs = nanoClock.getAsLong();
                    pool.revocable.add(this);
                }
            }
        }

        /** Ends the lease; may be repeated. */
        void release() {
            synchronized (MemoryBudget.this) {
                leave();
                isReleased = true;
            }
        }

        private void enter(Pool target, long newBytes, boolean isRevocable) {
            pool = target;
            bytes = newBytes;
            target.usedBytes += newBytes;
            if (shared != null && shareCounts.merge(shared, 1, Integer::sum) == 1) {
                target.usedBytes += shared.bytes().length;
            }
            if (isRevocable) {
                target.revocable.add(this);
            }
        }

        private void leave() {
            if (pool == null) {
                return;
            }
            pool.usedBytes -= bytes;
            if (shared != null && shareCounts.merge(shared, -1, Integer::sum) == 0) {
                shareCounts.remove(shared);
                pool.usedBytes -= shared.bytes().length;
            }
            pool.revocable.remove(this);
            pool = null;
        }
    }
}
