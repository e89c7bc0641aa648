package dev.steppe.sim;

import dev.steppe.check.ClientChecker;
import dev.steppe.fault.Coverage;
import dev.steppe.fault.CoverageMark;
import dev.steppe.fault.SeededRandom;
import dev.steppe.fault.Swarm;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftStatus.Role;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Simulated clients. Each has one request in flight to a member that considers itself leader; after the response or a
 * time-out it sends the next. Some have sessions and repeat a command until its outcome is known. The others sometimes
 * send a burst of commands, so that a leader about to be deposed has some pending.
 */
final class Clients {
    private static final long TIMEOUT_MIN_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long TIMEOUT_MAX_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(30);
    private static final int VOLLEY_COUNT = 12;

    private final RaftWorld world;
    private final SeededRandom random;
    private final Swarm.Load load;
    private final UnsafeBuffer payload;
    private final int payloadMaxBytes;
    private List<SimMember> reachable;
    private long nextCommandId = 1;
    private boolean isOver;
    private int startCount;

    private final class Client implements ClientRequest.Requester {
        private final ClientRequest.@Nullable Session session;
        /** The {@link #start} that created this client; clients of earlier starts stop. */
        private final int startNumber;

        Client(ClientRequest.@Nullable Session session) {
            this.session = session;
            startNumber = startCount;
        }

        @Override
        public ClientChecker checker() {
            return world.clientChecker;
        }

        @Override
        public Coverage coverage() {
            return world.coverage;
        }

        @Override
        public void goOn(ClientRequest clientRequest) {
            requestIn(1 + random.entropy().nextBelow(2 * load.gapNs()));
        }

        private void requestIn(long waitNs) {
            world.events.at(world.nowNs() + waitNs, this::request);
        }

        private void request() {
            if (isOver || startNumber != startCount) {
                return;
            }
            SimMember target = target();
            if (target == null) {
                requestIn(RETRY_NS + random.entropy().nextBelow(RETRY_NS));
                return;
            }
            ProposeVerdict verdict;
            ClientRequest clientRequest;
            if (random.hits(load.readPermille())) {
                ClientRequest.Read read = new ClientRequest.Read(this, target);
                clientRequest = read;
                verdict = target.node().read(read);
            } else if (session == null) {
                for (int i = random.hits(100) ? random.below(VOLLEY_COUNT) : 0; i > 0; i--) {
                    ClientRequest.Command command = new ClientRequest.Command(this, target, nextCommandId++);
                    command.giveUp();
                    propose(target, command, nextCommandId - 1);
                }
                ClientRequest.Command last = new ClientRequest.Command(this, target, nextCommandId++);
                clientRequest = last;
                verdict = propose(target, last, nextCommandId - 1);
            } else if (session.id() == 0) {
                ClientRequest.Opening opening = new ClientRequest.Opening(this, target, session);
                clientRequest = opening;
                verdict = target.node().openSession(opening);
            } else {
                ClientRequest.Attempt attempt = nextAttempt(target, session);
                clientRequest = attempt;
                verdict = propose(target, session, attempt);
            }
            target.wakeConsensus(world.nowNs());
            await(target, clientRequest, verdict);
        }

        private ClientRequest.Attempt nextAttempt(SimMember target, ClientRequest.Session mine) {
            if (mine.isUndecided()) {
                world.coverage.met(CoverageMark.COMMAND_REPEATED);
            } else {
                mine.begin(nextCommandId++, world.clientChecker.floor());
            }
            return new ClientRequest.Attempt(this, target, mine);
        }

        private void await(SimMember target, ClientRequest clientRequest, ProposeVerdict verdict) {
            if (verdict == ProposeVerdict.ACCEPTED) {
                long timeoutNs = TIMEOUT_MIN_NS + random.entropy().nextBelow(TIMEOUT_MAX_NS);
                world.events.at(world.nowNs() + timeoutNs, () -> {
                    if (clientRequest.giveUp()) {
                        request();
                    }
                });
                return;
            }
            if (verdict == ProposeVerdict.BACK_PRESSURED) {
                world.coverage.met(CoverageMark.COMMAND_REFUSED);
                target.wasFull = true;
            }
            requestIn(RETRY_NS + random.entropy().nextBelow(RETRY_NS));
        }
    }

    Clients(RaftWorld world) {
        this.world = world;
        random = world.random.split();
        load = world.swarm.load();
        payloadMaxBytes = Math.max(Long.BYTES, load.payloadMaxBytes());
        payload = new UnsafeBuffer(new byte[RandomLimits.LONG_FACTOR * payloadMaxBytes]);
        reachable = world.members;
    }

    /** Replaces all clients by new ones. */
    void start() {
        start(load.sessionPermille());
    }

    /** As {@link #start}, but without sessions, which might expire before use if there are many clients. */
    void startWithoutSessions() {
        start(0);
    }

    private void start(int sessionPermille) {
        isOver = false;
        startCount++;
        for (int i = 0; i < load.clientCount(); i++) {
            Client client = new Client(random.hits(sessionPermille) ? new ClientRequest.Session() : null);
            client.requestIn(1 + random.entropy().nextBelow(2 * load.gapNs()));
        }
    }

    /** Stops all clients. */
    void stop() {
        isOver = true;
    }

    /** Restricts future requests to these members. */
    void reach(List<SimMember> newReachable) {
        reachable = List.copyOf(newReachable);
    }

    /** Usually a member that considers itself leader, sometimes any; null if there is none. */
    private @Nullable SimMember target() {
        List<SimMember> able = reachable.stream()
                .filter(member -> member.isUp() && !member.isPaused(world.nowNs()))
                .toList();
        List<SimMember> leading = able.stream()
                .filter(member -> member.node().status().role() == Role.LEADER)
                .toList();
        if (!leading.isEmpty() && !random.hits(50)) {
            return random.of(leading);
        }
        return able.isEmpty() || !random.hits(100) ? null : random.of(able);
    }

    private ProposeVerdict propose(SimMember target, ClientRequest.Command command, long id) {
        ProposeVerdict verdict = target.list()
                .node()
                .propose(payload, 0, fill(id, world.settings.limits().isLong(id)), command);
        if (verdict != ProposeVerdict.ACCEPTED) {
            world.clientChecker.lost(id);
        }
        return verdict;
    }

    private ProposeVerdict propose(SimMember target, ClientRequest.Session session, ClientRequest.Attempt attempt) {
        // The command is repeated until its outcome is known, so its length must be within the limits of every server.
        int length = fill(session.commandId(), false);
        return target.list().node().propose(session.id(), session.sequence(), payload, 0, length, attempt);
    }

    /** Writes the command. Its length and content follow from its id, so that a repetition is identical. */
    private int fill(long id, boolean isLong) {
        int defaultBytes = Long.BYTES + (int) Long.remainderUnsigned(id * 0x9E3779B97F4A7C15L, payloadMaxBytes - 7L);
        int length = isLong ? RandomLimits.LONG_FACTOR * defaultBytes : defaultBytes;
        payload.putLong(0, id);
        payload.setMemory(Long.BYTES, length - Long.BYTES, (byte) id);
        return length;
    }
}
