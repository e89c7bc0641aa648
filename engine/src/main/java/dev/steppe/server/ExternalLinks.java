package dev.steppe.server;

import dev.steppe.access.Principal;
import dev.steppe.base.OperatingFault;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.gateway.GatewayCodec;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.ServerListener;
import dev.steppe.leader.FederationTasks;
import dev.steppe.leader.LeaderAgent;
import dev.steppe.leader.LeaderMessage;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.raft.api.RaftServer;
import dev.steppe.region.DirectoryMessageCodec;
import dev.steppe.region.RegionMessage;
import dev.steppe.region.RegionMessageCodec;
import dev.steppe.runtime.FailStop;
import dev.steppe.transport.Link;
import dev.steppe.transport.LinkDown;
import dev.steppe.transport.LinkListener;
import dev.steppe.transport.OfferVerdict;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerPolicy;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.Transport;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The connections of one server with clients and other servers of its own region, and with servers of other regions.
 * Frames are decoded on the transport's thread and handed over as values; everything else is owned by the leader agent.
 * A malformed frame closes its link and nothing else; a message of a later build is answered as not supported. If the
 * mailbox of the leader agent is full, a client's request is answered with {@code Busy}, and a message of another
 * region is dropped, as in any network, and sent again by its region.
 */
final class ExternalLinks implements FederationTasks.RegionLinks, AutoCloseable {
    private static final PeerPolicy MEMBERS = PeerPolicy.sameRegionServers();

    private final ServerConfig config;
    private final Transport transport;
    private final boolean hasCertificates;
    private final FailStop failStop;
    private final LeaderAgent leader;
    private final RegionFederation directory;
    private final ServerAnnouncements announcements;
    /** Links that were up at the last check, newest first; a closed link is removed when a send to it fails. */
    private final Map<String, Deque<Link>> servers = new HashMap<>();

    private final ResponseSender responses = new ResponseSender();
    private final RegionMessageCodec regions = new RegionMessageCodec();
    private final ExpandableArrayBuffer scratch = new ExpandableArrayBuffer(64 << 10);
    /** Links that this server opened to others of its region, by member id, for its own requests. */
    private final Map<Integer, Dialled> members = new HashMap<>();

    /** A member with the addresses at which it is dialled. */
    private record Dialled(List<String> addresses, Transport.Dialling dialling) {}

    /**
     * Nothing is sent once {@code failStop} has stopped.
     *
     * @param hasCertificates whether a certificate vouches for the identity of each peer
     */
    ExternalLinks(
            ServerConfig config,
            Transport transport,
            boolean hasCertificates,
            FailStop failStop,
            LeaderAgent leaderAgent,
            RegionFederation directory,
            RaftServer<?> raft) {
        this.directory = directory;
        this.hasCertificates = hasCertificates;
        this.failStop = failStop;
        this.config = config;
        this.transport = transport;
        this.leader = leaderAgent;
        announcements = new ServerAnnouncements(raft, config.isNonVoting(), leaderAgent, this::respond);
    }

    /** Listens, and connects to every server of every other region. */
    void open() throws OperatingFault {
        transport.announceLevel(ApplyRule.NEWEST_LEVEL);
        transport.listen(config.lanes().address(), PeerPolicy.byRegionAndRole(this::refusalOf), new Listener());
        directory.open(Listener::new);
    }

    RegionFederation directory() {
        return directory;
    }

    /**
     * Why the peer may not connect; empty if it may. A server of an unknown region may request a join; its link carries
     * nothing else until it is admitted.
     */
    private Optional<String> refusalOf(PeerIdentity self, String peerRegion, PeerRole role) {
        boolean known = config.lanes().regions().stream()
                .anyMatch(region -> region.region().equals(peerRegion));
        if (!known && !(role == PeerRole.SERVER && config.lanes().discovery().isEnabled())) {
            return Optional.of("region " + peerRegion + " is not federated with " + self.region() + ".");
        }
        return role == PeerRole.CLIENT && !peerRegion.equals(self.region())
                ? Optional.of(
                        "clients speak to servers of their own region, and this one is of region " + peerRegion + ".")
                : Optional.empty();
    }

    /** Keeps a link to the member at one of {@code addresses}; without effect if there is one. On the leader agent. */
    void dialMember(int memberId, List<String> addresses) {
        Dialled before = members.get(memberId);
        if (before != null && before.addresses().equals(addresses)) {
            return;
        }
        if (before != null) {
            before.dialling().close(); // The member has moved.
        }
        ServerListener listener =
                new ServerListener(memberId, event -> leader.postInternal(new LeaderMessage.FromServer(event)));
        members.put(
                memberId,
                new Dialled(
                        addresses, transport.dialPatiently(addresses, PeerPolicy.member(memberId, MEMBERS), listener)));
    }

    /** Whether the peer is another server of this region: it forwards requests to its leader. */
    private boolean isMember(Link link) {
        return link.peer().role() == PeerRole.SERVER && link.peer().region().equals(config.region());
    }

    /** Who sends requests over a link of this region. */
    private Principal principalOf(Link link) {
        if (isMember(link)) {
            return Principal.SERVER;
        }
        if (!hasCertificates) {
            return Principal.LOCAL_CLIENT;
        }
        long clientId = link.peer().memberId();
        return config.lanes().clientsOwnJobs() ? Principal.client(clientId) : Principal.node(clientId);
    }

    private boolean isOfOtherRegion(Link link) {
        return link.peer().role() == PeerRole.SERVER && !isMember(link);
    }

    /** Sends a response, unless a fault has stopped the server. On the leader agent. */
    private void respond(Link link, GatewayMessage.Answer response) {
        if (!failStop.isStopped()) {
            responses.send(link, response);
        }
    }

    /**
     * Sends a message to a server of another region over its newest link; dropped if there is none. On the leader
     * agent.
     */
    @Override
    public void send(String region, int memberId, RegionMessage message) {
        Deque<Link> links = servers.get(region + "/" + memberId);
        if (links == null || links.isEmpty() || failStop.isStopped()) {
            return;
        }
        for (Iterator<Link> newestFirst = links.iterator(); newestFirst.hasNext(); ) {
            Link link = newestFirst.next();
            if (!directory.isAdmitted(link)) {
                continue;
            }
            if (message instanceof RegionMessage.Pull && !ApplyRule.KEEPS_ACLS.holdsAt(link.peerLevel())) {
                return; // The server could not read it.
            }
            int lengthBytes = regions.encode(message.readableAt(link.peerLevel()), link.peerLevel(), scratch, 0);
            if (lengthBytes > link.frameMaxBytes() || link.offer(scratch, 0, lengthBytes) == OfferVerdict.SENT) {
                return; // Too large for a frame: the sender's request times out as unknown.
            }
            link.close(); // It is closed, or the peer does not read: a new link starts clean.
            newestFirst.remove();
        }
    }

    @Override
    public void onUp(Link link) {
        servers.computeIfAbsent(nameOf(link), name -> new ArrayDeque<>()).addFirst(link);
        directory.greet();
    }

    @Override
    public boolean onTime(long clockMs) {
        if (!failStop.isStopped()) {
            responses.flush();
        }
        announcements.doWork();
        return directory.onTime(clockMs);
    }

    @Override
    public @Nullable SortedMap<String, List<Integer>> changedRegions() {
        return directory.changedRegions();
    }

    @Override
    public void onDown(Link link) {
        Deque<Link> links = servers.get(nameOf(link));
        if (links != null) {
            links.remove(link);
        }
    }

    private static String nameOf(Link link) {
        return link.peer().region() + "/" + link.peer().memberId();
    }

    @Override
    public void close() {
        transport.close();
    }

    /** Called on the transport's thread. */
    private final class Listener implements LinkListener {
        private final GatewayCodec gatewayReader = new GatewayCodec();
        private final RegionMessageCodec regionReader = new RegionMessageCodec();
        private final ExpandableArrayBuffer busy = new ExpandableArrayBuffer(64);

        @Override
        public void onUp(Link link) {
            if (isOfOtherRegion(link)) {
                directory.onUp(link);
                if (!leader.post(new LeaderMessage.LinkUp(link))) {
                    link.close(); // The leader agent would not know this link; the peer connects again.
                }
            } else if (link.peer().role() == PeerRole.CLIENT) {
                announcements.onUp(link);
            }
        }

        @Override
        public boolean onFrame(Link link, DirectBuffer buffer, int offset, int length) {
            try {
                if (isOfOtherRegion(link) && DirectoryMessageCodec.accepts(buffer, offset, length)) {
                    directory.onMessage(link, DirectoryMessageCodec.decode(buffer, offset, length));
                } else if (isOfOtherRegion(link)) {
                    RegionMessage message = regionReader.decode(buffer, offset, length);
                    if (directory.isAdmitted(link)) {
                        leader.post(new LeaderMessage.FromRegion(message, link.peer()));
                    }
                } else if (gatewayReader.decode(buffer, offset, length) instanceof GatewayMessage.Ask request) {
                    handleRequest(link, request);
                } else {
                    link.close();
                }
            } catch (MalformedBytes malformed) {
                if (!malformed.isUnsupported() || !link.answerUnsupported(buffer, offset, length)) {
                    link.close(); // Malformed.
                }
            }
            return true;
        }

        /** A request that this build does not know is refused; an unknown read request stays unanswered. */
        @Override
        public void onUnsupported(Link link, DirectBuffer buffer, int offset, int length) {
            if (isOfOtherRegion(link) && directory.isAdmitted(link)) {
                regionReader.commandRequestIdOf(buffer, offset, length).ifPresent(id -> {
                    String message = "server " + link.peer().memberId() + " of region "
                            + link.peer().region()
                            + " is of an older build that does not know this request: upgrade it";
                    RegionMessage refusal = new RegionMessage.CommandResponse(id, VerbOutcome.REFUSED, null, message);
                    leader.post(new LeaderMessage.FromRegion(refusal, link.peer()));
                });
            }
        }

        private void handleRequest(Link link, GatewayMessage.Ask request) {
            if (!leader.post(
                    new LeaderMessage.Request(request, principalOf(link), response -> respond(link, response)))) {
                int lengthBytes = gatewayReader.encode(new GatewayMessage.Busy(request.requestId()), busy, 0);
                if (link.offer(busy, 0, lengthBytes) != OfferVerdict.SENT) {
                    link.close();
                }
            }
        }

        @Override
        public void onDown(Link link, LinkDown reason) {
            if (isOfOtherRegion(link)) {
                directory.onDown(link);
                leader.post(new LeaderMessage.LinkDown(link)); // If refused, a failed send removes the link.
            } else {
                announcements.onDown(link);
            }
        }

        @Override
        public void onRefused(String address, String message) {
            // The peer is not up yet, or was refused: the transport connects again, and counts.
        }
    }
}
