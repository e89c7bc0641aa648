package dev.steppe.client;

import dev.steppe.client.machine.EventLoop;
import java.util.Collection;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stops allocations whose jobs want that when no server has answered for a while, so that a replacement elsewhere is
 * never the second one. All others go on. Owned by the client's thread.
 */
final class ContactWatch {
    /** A shorter silence is no sign of a lost connection. The servers wait longer than this for a replacement. */
    private static final long SILENCE_MIN_MS = 2_000;

    private static final int CONTACTS_PER_SILENCE = 4;

    private final EventLoop loop;
    private final Supplier<Collection<AllocationRunner>> runners;
    private long contactMs;
    private volatile long intervalMs = Long.MAX_VALUE;
    private EventLoop.@Nullable Timer timer;

    ContactWatch(EventLoop loop, Supplier<Collection<AllocationRunner>> runners) {
        this.loop = loop;
        this.runners = runners;
        contactMs = loop.nowMs();
    }

    /** A server has answered. */
    void contacted() {
        contactMs = loop.nowMs();
        look();
    }

    /** How often a server must be contacted; {@code Long.MAX_VALUE} if no allocation cares. Any thread. */
    long intervalMs() {
        return intervalMs;
    }

    /** Stops what is due, and looks again when the next one is. */
    void look() {
        loop.cancel(timer);
        timer = null;
        long silentMs = loop.nowMs() - contactMs;
        long nextMs = Long.MAX_VALUE;
        long shortestMs = Long.MAX_VALUE;
        for (AllocationRunner runner : runners.get()) {
            long stopAfterMs =
                    runner.allocation().group().policies().disconnect().stopOnClientAfterMs();
            if (stopAfterMs == 0 || runner.isDead()) {
                continue;
            }
            long silenceMaxMs = Math.max(SILENCE_MIN_MS, stopAfterMs);
            if (silentMs >= silenceMaxMs) {
                runner.stopUnasked("no server has answered for " + silentMs / 1_000 + " s");
            } else {
                nextMs = Math.min(nextMs, silenceMaxMs - silentMs);
                shortestMs = Math.min(shortestMs, silenceMaxMs / CONTACTS_PER_SILENCE);
            }
        }
        intervalMs = shortestMs;
        if (nextMs < Long.MAX_VALUE) {
            timer = loop.after(nextMs, this::look);
        }
    }
}
