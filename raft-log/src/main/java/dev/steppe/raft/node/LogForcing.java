package dev.steppe.raft.node;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.core.BroadcastTimer;
import dev.steppe.raft.core.LatencyWindows;
import dev.steppe.raft.log.AsyncForce;
import dev.steppe.raft.log.RaftLog;
import dev.steppe.raft.node.flight.MemberEvents;
import dev.steppe.runtime.BlockingAgent;
import dev.steppe.runtime.Mailbox;
import dev.steppe.runtime.WakeableAgent;
import dev.steppe.runtime.WakeupSignal;
import java.util.function.Consumer;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Decides when and on which thread the log is forced, and measures how long that takes. Owned by the log agent, which
 * waits for the disk itself, unless it shares its thread with others and there is much to force: then a
 * {@link ForceAgent} waits, while messages are processed and further entries written. Small forces are not worth two
 * thread switches.
 */
final class LogForcing {
    /**
     * The smallest force, in bytes, that is delegated. Below it, the two thread switches to the force agent and back
     * cost more than they save: if that agent performed every force, a single request would take half as long again,
     * and the throughput under load would fall.
     */
    static final int DELEGATED_MIN_BYTES = 96 * 1024;

    private final RaftLog log;
    private final NanoClock clock;
    private final MemberEvents events;
    private final LatencyWindows forces = new LatencyWindows(BroadcastTimer.WINDOW_NS, 0);
    private final long originNs;
    private final Consumer<AsyncForce> takingBack = this::takeBack;
    private @Nullable ForceAgent forceAgent;
    private @Nullable OperatingFault fault;
    private boolean isDelegated;
    private long delegatedStartNs;
    private long unforcedBytes;
    private long windowOrdinal;

    LogForcing(RaftLog log, NanoClock clock, MemberEvents notes) {
        this.log = log;
        this.clock = clock;
        this.events = notes;
        originNs = clock.nanoTime();
    }

    /** Lets {@code newForceAgent} perform the forces that take long. Must be called before the first duty cycle. */
    void delegateTo(ForceAgent newForceAgent) {
        forceAgent = newForceAgent;
    }

    /** Whether a force is under way on the other thread. */
    boolean isDelegated() {
        return isDelegated;
    }

    /** {@code byteCount} more bytes were written. */
    void wrote(int byteCount) {
        unforcedBytes += byteCount;
    }

    /** Forces what was written, or has it forced, and records completed forces; returns the work count. */
    int work() throws OperatingFault {
        ForceAgent helping = forceAgent;
        int workCount = helping == null ? 0 : helping.done.drain(takingBack, 1);
        if (fault != null) {
            throw fault;
        }
        if (isDelegated || log.forcedIndex() >= log.lastIndex()) {
            return workCount;
        }
        if (helping != null && unforcedBytes >= DELEGATED_MIN_BYTES) {
            AsyncForce next = log.beginForce();
            if (next != null) {
                delegatedStartNs = clock.nanoTime();
                isDelegated = true;
                unforcedBytes = 0;
                helping.wanted.offer(next);
                return workCount + 1;
            }
        }
        long startNs = clock.nanoTime();
        log.force();
        unforcedBytes = 0;
        measure(startNs);
        return workCount + 1;
    }

    private void takeBack(AsyncForce done) {
        isDelegated = false;
        measure(delegatedStartNs);
        try {
            log.endForce(done);
        } catch (OperatingFault first) {
            fault = first;
        }
    }

    private void measure(long startNs) {
        long endNs = clock.nanoTime();
        long ordinal = forces.windowOrdinal(endNs - originNs);
        if (ordinal != windowOrdinal) {
            windowOrdinal = ordinal;
            events.force(forces.lastEnded(endNs - originNs));
        }
        forces.record(endNs - startNs, endNs - originNs);
        events.forced(endNs - startNs);
    }

    /** Waits for the disk in place of the log agent; owns no state and handles one force at a time. */
    static final class ForceAgent implements WakeableAgent, BlockingAgent {
        private final WakeupSignal signal = new WakeupSignal();
        private final Mailbox<AsyncForce> wanted = new Mailbox<>(2, signal);
        private final Mailbox<AsyncForce> done;
        private final Mailbox<OperatingFault> faults;
        private final Consumer<AsyncForce> performing = this::perform;

        /** Reports faults through {@code faults}, and signals {@code logSignal} when a force is done. */
        ForceAgent(Mailbox<OperatingFault> faults, WakeupSignal logSignal) {
            this.faults = faults;
            done = new Mailbox<>(2, logSignal);
        }

        @Override
        public int doWork() {
            return wanted.drain(performing, 1);
        }

        @Override
        public WakeupSignal wakeupSignal() {
            return signal;
        }

        @Override
        public boolean isDormant() {
            return true;
        }

        @Override
        public String roleName() {
            return "force";
        }

        private void perform(AsyncForce force) {
            try {
                force.perform();
                done.offer(force);
            } catch (OperatingFault fault) {
                faults.offer(fault);
            }
        }
    }
}
