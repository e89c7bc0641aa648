package dev.steppe.raft.node;

import dev.steppe.base.Api;
import dev.steppe.base.Entropy;
import dev.steppe.raft.node.flight.EntryWatch;
import dev.steppe.runtime.FailStop;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.SteadyClock;
import dev.steppe.runtime.SystemClocks;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.Transport;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * The environment of a node.
 *
 * @param clock monotonic, never the wall clock; if it goes backwards all the same, the node continues from the latest
 *     time that it has seen
 * @param entropy for the timeouts and for the id of a new directory; used only by the thread that opens the node
 * @param haltSwitch triggered after a fault of the disk or a broken invariant, when the node has stopped for good. If
 *     the process continues, close the node then, on another thread: that completes waiting requests and releases the
 *     directory. A {@link FailStop} stops the node together with everything else that uses the same one
 * @param transports creates the node's own transport, once its incarnation is known; the node closes it. Null for a
 *     permanently single voter: it does not listen, and no server can join it
 * @param entries is notified of how far entries have progressed
 * @param wallClock used to detect that the machine was suspended, when {@code clock} may have stood still; null if
 *     there is none
 */
@Api
public record NodeWorld(
        NanoClock clock,
        Entropy entropy,
        HaltSwitch haltSwitch,
        @Nullable TransportMaker transports,
        EntryWatch entries,
        @Nullable EpochClock wallClock) {

    /** Uses the platform's wall clock if {@code clock} is the platform's, and otherwise none. */
    public NodeWorld(
            NanoClock clock,
            Entropy entropy,
            HaltSwitch haltSwitch,
            @Nullable TransportMaker transports,
            EntryWatch entries) {
        this(
                clock,
                entropy,
                haltSwitch,
                transports,
                entries,
                clock == SystemClocks.nano() ? SystemClocks.epoch() : null);
    }

    /** An environment without an {@link EntryWatch}. */
    public NodeWorld(NanoClock clock, Entropy entropy, HaltSwitch haltSwitch, @Nullable TransportMaker transports) {
        this(clock, entropy, haltSwitch, transports, EntryWatch.NONE);
    }

    /**
     * Returns a copy of this environment with a switch that makes the node fail-stop, and a clock that never goes
     * backwards.
     */
    NodeWorld guarded() {
        return new NodeWorld(SteadyClock.of(clock), entropy, FailStop.of(haltSwitch), transports, entries, wallClock);
    }

    /** An environment without peers, for a group of one voter. */
    public static NodeWorld alone(NanoClock clock, Entropy entropy, HaltSwitch haltSwitch) {
        return new NodeWorld(clock, entropy, haltSwitch, null);
    }

    /** Creates the transport of one member. */
    @FunctionalInterface
    public interface TransportMaker {
        /** A transport for Raft messages that presents {@code self} to every peer. */
        Transport make(PeerIdentity self);
    }
}
