package dev.steppe.gateway;

import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.transport.Link;
import dev.steppe.transport.OfferVerdict;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Requests on their way to the leader of one region. Each is answered exactly once. It is sent again only if a server
 * has answered that it did not take it, so it is never carried out twice. If a link ends before the response, the
 * response is {@code Unknown}. Owned by one thread, which delivers the {@link LinkEvent}s.
 *
 * <p>A client without a link to the leader sends its requests through a follower. The transport ends a link that drops
 * packets, and keeps dialling, so the client returns to the leader as soon as it can.
 */
public final class LeaderRequests {
    private static final long RETRY_MS = 20;
    /** A leader that has just been named or lost gets this time to be dialled, before a follower relays. */
    private static final long RELAY_AFTER_MS = 500;

    private static final long NEVER = Long.MAX_VALUE;

    private final Route route;
    private final Timeouts timeouts;
    private final LongSupplier clockMs;
    /**
     * The links by server, the newest last. For a moment a server may have two links, either of which can end first.
     */
    private final Map<Integer, List<Link>> links = new TreeMap<>();

    private final TreeMap<Long, Pending> sent = new TreeMap<>();
    private final ArrayDeque<Pending> fresh = new ArrayDeque<>();
    /** The requests that no server has accepted, ordered by the time of the next attempt. */
    private final ArrayDeque<Pending> delayed = new ArrayDeque<>();

    private final GatewayCodec codec = new GatewayCodec();
    private final ExpandableArrayBuffer scratch = new ExpandableArrayBuffer(64 << 10);
    private int learnedLeaderId = -1;
    private int nextServer;
    /**
     * The time from which a follower may relay. Only a response of the leader itself resets it: a follower that is cut
     * off may keep naming a former leader.
     */
    private long relayFromMs = NEVER;
    /** The follower that relays; -1 = none. It stays the same while it works, so that requests keep their order. */
    private int relayId = -1;

    /** How this process reaches the leader. */
    public interface Route {
        /** Handles the request if this process leads; false if it does not. */
        default boolean handle(Ask request, Consumer<Answer> onResponse) {
            return false;
        }

        /** The server that leads, -1 if unknown; by default the one that was {@code learned} from responses. */
        default int leaderId(int learned) {
            return learned;
        }

        /**
         * Opens a link to the leader, for which the request then waits; false, as by default, to use the link to any
         * server instead, which may know the leader.
         */
        default boolean connect(int leaderId) {
            return false;
        }

        /** Whether this process is a server itself; servers of release 0.1.0 take requests of clients only. */
        default boolean isServer() {
            return false;
        }

        /** The response to a request that found no leader in time. */
        default Answer unreachable(long requestId) {
            return new GatewayMessage.Busy(requestId);
        }
    }

    /**
     * How long requests may take; {@link #WITHOUT_LIMIT} for no limit.
     *
     * @param leaderMs time to find a leader that takes the request
     * @param answerMs time until the response of that leader, both from the beginning; afterwards the outcome is
     *     unknown
     * @param isBusyRetried whether a request is sent again if the leader is busy
     */
    public record Timeouts(long leaderMs, long answerMs, boolean isBusyRetried) {
        /** No limit. */
        public static final long WITHOUT_LIMIT = Long.MAX_VALUE / 2;
    }

    /** A request in progress. */
    private static final class Pending {
        private final Ask request;
        private final Consumer<Answer> onResponse;
        private final long startMs;
        /** The only server that may receive it; -1 = the leader. */
        private int targetId = -1;

        private long notBeforeMs;
        private boolean isRelayed;
        private @Nullable Link link;

        private Pending(Ask request, Consumer<Answer> onResponse, long startMs) {
            this.request = request;
            this.onResponse = onResponse;
            this.startMs = startMs;
        }
    }

    /** Begins without requests; {@code clockMs} must be monotonic. */
    public LeaderRequests(Route route, Timeouts timeouts, LongSupplier clockMs) {
        this.route = route;
        this.timeouts = timeouts;
        this.clockMs = clockMs;
    }

    /** Sends the request in the next {@link #doWork}. Its id must be unique among those in progress. */
    public void ask(Ask request, Consumer<Answer> onResponse) {
        fresh.addLast(new Pending(request, onResponse, clockMs.getAsLong()));
    }

    /**
     * Like {@link #ask}, but sends the request to {@code memberId} instead of the leader. It must be a request that
     * every server answers.
     */
    public void askMember(int memberId, Ask request, Consumer<Answer> onResponse) {
        ask(request, onResponse);
        fresh.getLast().targetId = memberId;
    }

    /** The number of requests without a response. */
    public int unansweredCount() {
        return fresh.size() + delayed.size() + sent.size();
    }

    /** Whether there is a link to any server. */
    public boolean hasLink() {
        return !links.isEmpty();
    }

    /** Whether there is a link that a request for the leader would take; lets the route open it otherwise. */
    public boolean canSend() {
        return leader() != null;
    }

    /** The server that last took a request, or was named as the leader since; -1 if there is none. */
    public int learnedLeaderId() {
        return learnedLeaderId;
    }

    /** Whether a server leads to which there is no link. */
    public boolean isLeaderMissing() {
        return (learnedLeaderId > 0 || usesRelay()) && !links.containsKey(learnedLeaderId);
    }

    /** Whether requests for the leader go through a follower. */
    public boolean usesRelay() {
        return relayId > 0;
    }

    /**
     * Sends the waiting requests, and gives up the requests that have timed out; returns the number of requests that
     * made progress.
     */
    public int doWork() {
        if (unansweredCount() == 0) {
            return 0;
        }
        long nowMs = clockMs.getAsLong();
        int movedCount = 0;
        for (int left = delayed.size(); left > 0 && delayed.getFirst().notBeforeMs <= nowMs; left--) {
            movedCount += sendOrDelay(delayed.removeFirst(), nowMs);
        }
        for (int left = fresh.size(); left > 0; left--) {
            movedCount += sendOrDelay(fresh.removeFirst(), nowMs);
        }
        return movedCount + giveUp(nowMs);
    }

    /** Requests are ordered by id and have the same time-out, so the first expires first. */
    private int giveUp(long nowMs) {
        int givenUpCount = 0;
        while (!sent.isEmpty() && nowMs - sent.firstEntry().getValue().startMs >= timeouts.answerMs()) {
            Pending request = sent.pollFirstEntry().getValue();
            String server = request.link == null
                    ? "the server"
                    : "server " + request.link.peer().memberId();
            request.onResponse.accept(new GatewayMessage.Unknown(
                    request.request.requestId(),
                    server + " did not answer within " + timeouts.answerMs() + " ms: look, and ask again"));
            givenUpCount++;
        }
        return givenUpCount;
    }

    private int sendOrDelay(Pending request, long nowMs) {
        if (send(request)) {
            return 1;
        }
        delay(request, nowMs, route.unreachable(request.request.requestId()));
        return 0;
    }

    private void delay(Pending request, long nowMs, Answer last) {
        if (nowMs - request.startMs >= timeouts.leaderMs()) {
            request.onResponse.accept(last);
            return;
        }
        request.notBeforeMs = nowMs + RETRY_MS;
        delayed.addLast(request);
    }

    private boolean send(Pending request) {
        if (route.handle(request.request, response -> accept(request, response))) {
            return true;
        }
        Link link = request.targetId < 0 ? leader() : linkTo(request.targetId);
        if (link == null) {
            return false;
        }
        request.isRelayed = request.targetId < 0
                && link.peer().memberId() == relayId
                && OlderPeers.knowsEnvelopes(link.peerLevel())
                && !(request.request instanceof GatewayMessage.Envelope);
        Ask known = knownTo(link, request.request);
        Ask message = request.isRelayed ? new GatewayMessage.ViaFollower(known) : known;
        int lengthBytes = codec.encode(message, link.peerLevel(), scratch, 0);
        Refusal refusal = refusal(link, request.request, lengthBytes);
        if (refusal != null) {
            request.onResponse.accept(new GatewayMessage.Refused(request.request.requestId(), refusal));
            return true;
        }
        if (link.offer(scratch, 0, lengthBytes) != OfferVerdict.SENT) {
            return false;
        }
        request.link = link;
        sent.put(request.request.requestId(), request);
        return true;
    }

    private @Nullable Refusal refusal(Link link, Ask request, int lengthBytes) {
        if (route.isServer() && link.peerVersion() == 0) {
            return Refusal.of(RefusalCode.LEADER_TOO_OLD, link.peer().memberId());
        }
        if ((request instanceof GatewayMessage.FindServers || request instanceof GatewayMessage.FindApiAddresses)
                && link.peerVersion() == 0) {
            return Refusal.of(RefusalCode.PEER_TOO_OLD, link.peer().memberId(), "does not name the others");
        }
        if (OlderPeers.lacksCatalog(request, link.peerLevel())) {
            return Refusal.of(RefusalCode.PEER_TOO_OLD, link.peer().memberId(), "has no catalog of services");
        }
        if (OlderPeers.lacksNonVoters(request, link.peerLevel())) {
            return Refusal.of(RefusalCode.PEER_TOO_OLD, link.peer().memberId(), "knows no non-voting servers");
        }
        if (OlderPeers.lacksReportsWithStates(request, link.peerLevel())) {
            return Refusal.of(RefusalCode.PEER_TOO_OLD, link.peer().memberId(), "takes no task states with reports");
        }
        if (OlderPeers.lacksTokens(request, link.peerLevel())) {
            return Refusal.of(RefusalCode.PEER_TOO_OLD, link.peer().memberId(), "has no tokens");
        }
        return lengthBytes <= link.frameMaxBytes()
                ? null
                : Refusal.of(RefusalCode.REQUEST_TOO_LARGE, lengthBytes, link.frameMaxBytes());
    }

    /** A link to the leader, or to a server that may know or reach it; null if there is none now. */
    private @Nullable Link leader() {
        int leaderId = route.leaderId(learnedLeaderId);
        Link known = linkTo(leaderId);
        if (known != null || route.connect(leaderId) || links.isEmpty()) {
            relayId = -1;
            return known;
        }
        Link relay = linkTo(relayId);
        if (relay != null) {
            return relay;
        }
        nextServer = (nextServer + 1) % links.size();
        Link next = newest(new ArrayList<>(links.values()).get(nextServer));
        long nowMs = clockMs.getAsLong();
        if (leaderId > 0 && !route.isServer()) {
            relayFromMs = Math.min(relayFromMs, nowMs + RELAY_AFTER_MS);
        }
        relayId = nowMs >= relayFromMs ? (int) next.peer().memberId() : -1;
        return next;
    }

    private @Nullable Link linkTo(int memberId) {
        List<Link> ofServer = links.get(memberId);
        return ofServer == null ? null : newest(ofServer);
    }

    private static Link newest(List<Link> ofServer) {
        return ofServer.get(ofServer.size() - 1);
    }

    /** The request in a form that the server knows: servers of release 0.1.0 close the link on a {@code Renew}. */
    private static Ask knownTo(Link link, Ask request) {
        if (request instanceof GatewayMessage.WithEffect envelope && !OlderPeers.knowsEnvelopes(link.peerLevel())) {
            return envelope.request();
        }
        return request instanceof GatewayMessage.Renew renew && link.peerVersion() == 0
                ? new GatewayMessage.Beat(renew.requestId(), renew.nodeIds())
                : OlderPeers.readable(request, link.peerLevel());
    }

    /** Sends delayed requests again in the next {@link #doWork}: another server leads. */
    public void onNewLeader() {
        delayed.forEach(request -> request.notBeforeMs = Long.MIN_VALUE);
    }

    void onUp(int memberId, Link link) {
        links.computeIfAbsent(memberId, _ -> new ArrayList<>()).add(link);
        onNewLeader();
    }

    void onResponse(Answer response) {
        Pending request = sent.remove(response.requestId());
        if (request != null) { // Otherwise it was answered when its link ended or its time-out expired.
            Link link = request.link;
            request.link = null;
            if (response instanceof GatewayMessage.NotLeader other) {
                learnedLeaderId = other.leaderId();
                relayId = link != null && link.peer().memberId() == relayId ? -1 : relayId;
            } else if (response instanceof GatewayMessage.Servers servers) {
                learnedLeaderId = servers.leaderId();
            } else if (response instanceof GatewayMessage.Proxy proxy && !proxy.reachesLeader()) {
                learnedLeaderId = learnedLeaderId == proxy.proxy().memberId() ? -1 : learnedLeaderId;
            } else if (link != null && !request.isRelayed && showsLeader(response)) {
                learnedLeaderId = (int) link.peer().memberId();
                relayFromMs = NEVER;
            }
            accept(request, response);
        }
    }

    /**
     * Whether the response shows that its sender leads. {@code TokenRights} does not: a proxy that is cut off still
     * sends it.
     */
    private static boolean showsLeader(Answer response) {
        return !(response instanceof GatewayMessage.Busy || response instanceof GatewayMessage.TokenRights);
    }

    /** Answers the request, or lets it wait for another attempt if no server has taken it. */
    private void accept(Pending request, Answer response) {
        if (response instanceof GatewayMessage.NotLeader) {
            delay(request, clockMs.getAsLong(), route.unreachable(request.request.requestId()));
        } else if (response instanceof GatewayMessage.Busy && timeouts.isBusyRetried()) {
            delay(request, clockMs.getAsLong(), response);
        } else {
            request.onResponse.accept(response);
        }
    }

    void onDown(int memberId, Link link) {
        links.computeIfPresent(memberId, (_, all) -> all.remove(link) && all.isEmpty() ? null : all);
        List<Pending> lost = new ArrayList<>();
        for (Iterator<Pending> each = sent.values().iterator(); each.hasNext(); ) {
            Pending request = each.next();
            if (request.link == link) {
                each.remove();
                lost.add(request);
            }
        }
        for (Pending request : lost) {
            request.onResponse.accept(new GatewayMessage.Unknown(
                    request.request.requestId(), "the link to server " + memberId + " ended before it answered"));
        }
    }
}
