package dev.steppe.leader;

import dev.steppe.access.Principal;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.Busy;
import dev.steppe.gateway.GatewayMessage.NotLeader;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.Relayed;
import dev.steppe.gateway.GatewayMessage.RelayedResponse;
import dev.steppe.gateway.GatewayMessage.Unknown;
import dev.steppe.gateway.LeaderRequests;
import dev.steppe.gateway.LinkEvent;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.raft.api.RaftServer;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Carries the requests of clients over this server's link to the leader: all requests on a non-voting server, and on a
 * voter those of clients that cannot reach the leader. A request is sent at once or not at all: one that waited here
 * could overtake the newer request of a client that has connected again. Owned by the leader agent.
 */
final class ClientRelay {
    /** The first id of a relayed request; above the ids of this server's own requests, which share the link. */
    private static final long FIRST_REQUEST_ID = 1L << 62;
    /** Each client keeps about three requests open. */
    private static final int OPEN_MAX = 65_536;
    /** Clients repeat a request as soon as it is answered {@code Busy}, and a site may be cut off for days. */
    private static final long BUSY_DELAY_MS = 250;

    private final RaftServer<?> raft;
    private final MemberLinks members;
    private final LeaderRequests requests;
    private final ArrayDeque<Delayed> busy = new ArrayDeque<>();
    private long nextRequestId = FIRST_REQUEST_ID;

    private record Delayed(long requestId, Consumer<Answer> onResponse, long dueMs) {}

    /** {@code ofMember} leads to the leader once this server is a member. */
    ClientRelay(RaftServer<?> raft, MemberLinks members, LeaderRequests.Route ofMember) {
        this.raft = raft;
        this.members = members;
        requests = new LeaderRequests(
                new JoiningRoute(ofMember),
                new LeaderRequests.Timeouts(0, 2 * NodeWatches.WAIT_MAX_MS, false),
                members::clockMs);
    }

    /** Unwraps a relayed request on the leader, and wraps its response for the relaying server. */
    static LeaderMessage.Request unwrap(Relayed relayed, Consumer<Answer> onResponse) {
        long clientId = relayed.clientId();
        return new LeaderMessage.Request(
                relayed.request(),
                relayed.ownsJobs() ? Principal.client(clientId) : Principal.node(clientId),
                response -> onResponse.accept(
                        response instanceof NotLeader other
                                ? new NotLeader(relayed.requestId(), other.leaderId())
                                : new RelayedResponse(relayed.requestId(), response)));
    }

    /**
     * Relays the request; returns false if it does not come from a client.
     *
     * @param isDetour whether the client has other servers, which it tries if this server reaches no leader that
     *     accepts relayed requests
     */
    boolean relay(LeaderMessage.Request request, boolean isDetour) {
        Principal client = request.principal();
        boolean ownsJobs = client.kind() == Principal.Kind.CLIENT;
        if ((!ownsJobs && client.kind() != Principal.Kind.NODE)
                || request.message() instanceof GatewayMessage.Envelope) {
            return false;
        }
        if (requests.unansweredCount() + busy.size() >= OPEN_MAX) {
            request.onResponse().accept(new Busy(request.message().requestId()));
        } else {
            send(
                    id -> new Relayed(id, client.clientId(), ownsJobs, request.message()),
                    response -> respond(request, response, isDetour));
        }
        return true;
    }

    /** Whether a request would be sent now. Opens the link to the leader if there is none. */
    boolean reachesLeader() {
        return requests.canSend();
    }

    /** Sends a request of this server, also before it is a member. */
    void send(LongFunction<Ask> request, Consumer<Answer> onResponse) {
        requests.ask(request.apply(nextRequestId++), onResponse);
    }

    private void respond(LeaderMessage.Request request, Answer response, boolean isDetour) {
        long requestId = request.message().requestId();
        if (response instanceof RelayedResponse relayed) {
            request.onResponse().accept(relayed.response());
        } else if (isDetour && isDeadEnd(response) && !hasOlderForm(request.message(), response)) {
            request.onResponse().accept(new NotLeader(requestId, raft.status().leaderId()));
        } else if (response instanceof Refused refused) {
            request.onResponse().accept(new Refused(requestId, refused.refusal()));
        } else if (response instanceof Unknown unknown) {
            request.onResponse().accept(new Unknown(requestId, unknown.sentence()));
        } else {
            busy.addLast(new Delayed(requestId, request.onResponse(), members.clockMs() + BUSY_DELAY_MS));
        }
    }

    /**
     * Whether the client must learn of the refusal, since it then resends the report in messages of an earlier level.
     */
    private static boolean hasOlderForm(Ask request, Answer response) {
        return response instanceof Refused
                && request instanceof GatewayMessage.Propose propose
                && propose.command() instanceof Command.Report report
                && report.has(ReportItem.TASK_STATES);
    }

    private static boolean isDeadEnd(Answer response) {
        return response instanceof Refused refused
                ? refused.refusal().code() == RefusalCode.PEER_TOO_OLD
                        || refused.refusal().code() == RefusalCode.LEADER_TOO_OLD
                : !(response instanceof Unknown);
    }

    void onServerEvent(LinkEvent event) {
        event.deliver(requests);
    }

    int doWork() {
        int workCount = requests.doWork();
        while (!busy.isEmpty() && busy.getFirst().dueMs() <= members.clockMs()) {
            Delayed delayed = busy.removeFirst();
            delayed.onResponse().accept(new Busy(delayed.requestId()));
            workCount++;
        }
        return workCount;
    }

    /**
     * The route to the leader. Raft knows no leader until the first entry arrives, so a joining server asks the
     * configured servers.
     */
    private final class JoiningRoute implements LeaderRequests.Route {
        private final LeaderRequests.Route ofMember;

        private JoiningRoute(LeaderRequests.Route ofMember) {
            this.ofMember = ofMember;
        }

        private boolean isJoining() {
            return raft.status().indexes().lastIndex() == 0;
        }

        @Override
        public boolean handle(Ask request, Consumer<Answer> onResponse) {
            return ofMember.handle(request, onResponse);
        }

        @Override
        public int leaderId(int learned) {
            return isJoining() ? learned : ofMember.leaderId(learned);
        }

        @Override
        public boolean connect(int leaderId) {
            if (!isJoining()) {
                return ofMember.connect(leaderId);
            }
            members.places().forEach(place -> ofMember.connect(place.memberId()));
            return false;
        }

        @Override
        public boolean isServer() {
            return true;
        }

        @Override
        public Answer unreachable(long requestId) {
            return ofMember.unreachable(requestId);
        }
    }
}
