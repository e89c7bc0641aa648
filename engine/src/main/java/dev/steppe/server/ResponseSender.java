package dev.steppe.server;

import dev.steppe.gateway.GatewayCodec;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.RelayedResponse;
import dev.steppe.gateway.GatewayMessage.Renewed;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.transport.Link;
import dev.steppe.transport.OfferVerdict;
import dev.steppe.transport.PeerRole;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.ExpandableArrayBuffer;

/**
 * Sends responses over the links of a region. A client whose link is full does not read, and is disconnected. The link
 * of a server may carry the requests of a whole site, all of which would be repeated at once, so its responses wait
 * until the link has room. Owned by the leader agent.
 */
final class ResponseSender {
    /** The most responses that wait for one link; more than the requests that a server keeps open. */
    static final int WAITING_MAX = 131_072;

    private final GatewayCodec codec = new GatewayCodec();
    private final ExpandableArrayBuffer scratch = new ExpandableArrayBuffer(64 << 10);
    private final Map<Link, Backlog> backlogs = new LinkedHashMap<>();

    /**
     * The responses that wait for one link. Only the next response is encoded: the others share their jobs with the
     * state.
     */
    private final class Backlog {
        private final Link link;
        private final ArrayDeque<Answer> waiting = new ArrayDeque<>();
        private final ExpandableArrayBuffer next = new ExpandableArrayBuffer();
        private int nextBytes;

        private Backlog(Link link, Answer first) {
            this.link = link;
            nextBytes = encode(link, first, next);
        }

        private void add(Answer response) {
            if (waiting.size() >= WAITING_MAX) {
                link.close();
            } else if (response instanceof RelayedResponse relayed && relayed.response() instanceof Renewed) {
                waiting.addFirst(response); // A node must not lose its lease behind the jobs of others.
            } else {
                waiting.addLast(response);
            }
        }

        /** Sends as many responses as the link accepts; true when nothing is left, or the link has ended. */
        private boolean flush() {
            OfferVerdict verdict = link.offer(next, 0, nextBytes);
            while (verdict == OfferVerdict.SENT && !waiting.isEmpty()) {
                nextBytes = encode(link, waiting.removeFirst(), next);
                verdict = link.offer(next, 0, nextBytes);
            }
            return verdict != OfferVerdict.BACK_PRESSURED;
        }
    }

    /** Sends a response. A response that is too large for a frame becomes a refusal. */
    void send(Link link, Answer response) {
        Backlog backlog = backlogs.get(link);
        if (backlog != null) {
            backlog.add(response);
        } else if (link.offer(scratch, 0, encode(link, response, scratch)) == OfferVerdict.BACK_PRESSURED) {
            if (link.peer().role() == PeerRole.SERVER) {
                backlogs.put(link, new Backlog(link, response));
            } else {
                link.close();
            }
        }
    }

    /** Sends the responses that wait; called in every duty cycle. */
    void flush() {
        if (!backlogs.isEmpty()) {
            backlogs.values().removeIf(Backlog::flush);
        }
    }

    private int encode(Link link, Answer response, ExpandableArrayBuffer buffer) {
        int lengthBytes = codec.encode(response, link.peerLevel(), buffer, 0);
        if (lengthBytes <= link.frameMaxBytes()) {
            return lengthBytes;
        }
        Refusal refusal = Refusal.of(RefusalCode.RESPONSE_TOO_LARGE, lengthBytes, link.frameMaxBytes());
        return codec.encode(new Refused(response.requestId(), refusal), link.peerLevel(), buffer, 0);
    }
}
