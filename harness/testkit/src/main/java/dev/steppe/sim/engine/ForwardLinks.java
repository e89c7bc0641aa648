package dev.steppe.sim.engine;

import dev.steppe.codec.MalformedBytes;
import dev.steppe.gateway.GatewayCodec;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.LeaderRequests;
import dev.steppe.gateway.LinkEvent;
import dev.steppe.leader.MemberLinks;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.transport.Link;
import dev.steppe.transport.OfferVerdict;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerRole;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * The connections over which one server forwards requests to its leader. Each keeps its order, and may stall or break.
 * They fail independently of the connections of the log, as they do in production.
 */
final class ForwardLinks implements MemberLinks {
    private static final LeaderRequests.Timeouts TIMEOUT = new LeaderRequests.Timeouts(10_000, 30_000, false);
    private static final long LATENCY_MS = 1;
    private static final long STALL_MS = 2_500;
    /** A call forwards several requests. */
    private static final int RARER = 10;

    private enum Fate {
        PROMPT,
        STALLED,
        /** The connection breaks for the sender, and the request arrives late all the same. */
        BROKEN;

        static final List<Fate> ALL = List.of(values());
    }

    private final EngineWorld world;
    private final EngineServer own;
    private final NanoClock clock;
    private final GatewayCodec codec = new GatewayCodec();
    private final Set<Integer> connected = new HashSet<>(); // look-up only

    ForwardLinks(EngineWorld world, EngineServer own, NanoClock clock) {
        this.world = world;
        this.own = own;
        this.clock = clock;
    }

    @Override
    public LeaderRequests.Timeouts timeout() {
        return TIMEOUT;
    }

    @Override
    public long clockMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }

    @Override
    public void connect(int memberId) {
        EngineServer peer = world.server(memberId);
        if (peer.isAlive() && connected.add(memberId)) {
            own.onLinkEvent(new LinkEvent.Up(memberId, new Connection(peer)));
        }
    }

    private final class Connection implements Link {
        private final EngineServer peer;
        private final ArrayDeque<Ask> inbound = new ArrayDeque<>();
        private long lastArrivalMs;
        private boolean isClosed;

        Connection(EngineServer peer) {
            this.peer = peer;
        }

        @Override
        public OfferVerdict offer(DirectBuffer buffer, int offset, int length) {
            if (isClosed || !peer.isAlive()) {
                close();
                return OfferVerdict.CLOSED;
            }
            Ask request = decode(buffer, offset, length);
            Fate fate =
                    world.course().choose("forwarded request", world.faults().callPermille() / RARER, Fate.ALL);
            lastArrivalMs = Math.max(lastArrivalMs, world.nowMs() + (fate == Fate.PROMPT ? LATENCY_MS : STALL_MS));
            inbound.add(request);
            world.after(lastArrivalMs - world.nowMs(), () -> peer.post(inbound.removeFirst(), this::respond));
            if (fate == Fate.BROKEN) {
                close();
            }
            return OfferVerdict.SENT;
        }

        private Ask decode(DirectBuffer buffer, int offset, int length) {
            try {
                return (Ask) codec.decode(buffer, offset, length);
            } catch (MalformedBytes malformed) {
                throw new IllegalStateException("a forwarded request cannot be decoded", malformed);
            }
        }

        private void respond(Answer response) {
            world.after(LATENCY_MS, () -> {
                if (!isClosed) {
                    own.onLinkEvent(new LinkEvent.Answered(response));
                }
            });
        }

        @Override
        public PeerIdentity peer() {
            return new PeerIdentity(1, "own", PeerRole.SERVER, peer.memberId(), 0);
        }

        @Override
        public int peerVersion() {
            return 1;
        }

        @Override
        public int peerLevel() {
            return ApplyRule.NEWEST_LEVEL;
        }

        @Override
        public int frameMaxBytes() {
            return Integer.MAX_VALUE;
        }

        @Override
        public void close() {
            if (!isClosed) {
                isClosed = true;
                connected.remove(peer.memberId());
                own.onLinkEvent(new LinkEvent.Down(peer.memberId(), this));
            }
        }
    }
}
