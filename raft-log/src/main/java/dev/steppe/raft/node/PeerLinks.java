package dev.steppe.raft.node;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.runtime.ByteMailbox;
import dev.steppe.transport.Link;
import dev.steppe.transport.LinkDown;
import dev.steppe.transport.LinkListener;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerPolicy;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.Transport;
import java.net.BindException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The links to the other members, normally one for each pair: the member with the lower id dials. Links are opened and
 * closed with the membership in force. A server that is still unknown may connect as well, since the log entry that
 * adds it may be on its way. Called by the transport's thread, which passes everything to the consensus agent, and by
 * that agent when the membership changes.
 *
 * <p>There may be several links to one member id: both sides dialled, or a removed server still runs after its id was
 * given to another. Messages are sent to the directory that the membership pins, over its newest link.
 *
 * <p>The links of one member are an immutable list, replaced as a whole by the transport's thread and by the agent.
 * After each change of the list or the membership the best link is chosen again, until no other thread has changed
 * anything meanwhile, so that the last choice is based on the current state.
 */
final class PeerLinks implements LinkListener, AutoCloseable {
    /** Most links of one member that are remembered; the oldest is forgotten, and not used even if it lasts. */
    private static final int LINKS_MAX_COUNT = 4;

    private final int memberId;
    private final int entryMaxBytes;
    private final int level;
    private final NodeMailboxes mailboxes;
    private final Transport transport;
    private final AtomicReferenceArray<List<Link>> linked = new AtomicReferenceArray<>(NodeMailboxes.MEMBER_ID_MAX + 1);
    private volatile Membership membership;
    private final PeerDialer dialer;
    private volatile boolean mayHaveUnknownServers = true;
    private volatile boolean hasLostLink;
    /** Whether a bad frame has been logged, by member id. Used only by the transport's thread. */
    private final boolean[] areBadFramesLogged = new boolean[NodeMailboxes.MEMBER_ID_MAX + 1];

    /** The directory of this member, how often it was opened, and the state level that its build supports. */
    record LocalIdentity(long directoryId, long incarnation, int level) {}

    private PeerLinks(
            RaftConfig config, int level, NodeMailboxes mailboxes, Transport transport, Membership membership) {
        memberId = config.memberId();
        entryMaxBytes = config.maxEntryBytes();
        this.level = level;
        this.mailboxes = mailboxes;
        this.transport = transport;
        this.membership = membership;
        for (int id = 0; id < linked.length(); id++) {
            linked.set(id, List.of());
        }
        dialer = new PeerDialer(config, transport, this, linked::get);
    }

    /**
     * Listens, and dials every member with a higher id; null in an environment without peers, where other members are a
     * fault. A configured address that can never be dialled is a fault as well; one from the log is not: that member
     * just has no link.
     */
    static @Nullable PeerLinks join(
            RaftConfig config, Membership membership, LocalIdentity identity, NodeWorld world, NodeMailboxes mailboxes)
            throws OperatingFault {
        NodeWorld.TransportMaker transports = world.transports();
        if (transports == null && membership.servers().size() > 1) {
            throw new OperatingFault("member " + config.memberId() + " has peers and was opened without a transport:"
                    + " its directory belongs to a cluster, so open it as a member of that");
        }
        if (transports == null) {
            return null;
        }
        PeerIdentity self = new PeerIdentity(
                config.clusterId(),
                config.region(),
                PeerRole.SERVER,
                config.memberId(),
                identity.directoryId(),
                identity.incarnation());
        Transport transport = transports.make(self);
        transport.announceLevel(identity.level());
        Member own = ownOf(config);
        transport.announceAddress(own.address());
        PeerLinks links = new PeerLinks(config, identity.level(), mailboxes, transport, membership);
        try {
            links.listen(own);
            links.dialConfigured(config, membership);
            Membership.Server known = membership.find(own.id());
            // The other members may not know the new address of this member yet.
            boolean hasMoved = known != null && !known.address().equals(own.address());
            links.dial(membership, hasMoved);
        } catch (OperatingFault fault) {
            links.close();
            throw fault;
        }
        return links;
    }

    /**
     * Dials new members at the address in the membership, and members with lower ids that have no link: a member that
     * was away may not know yet that this one joined. Consensus agent.
     */
    void connect(Membership inForce) {
        membership = inForce;
        for (int id = 1; id <= NodeMailboxes.MEMBER_ID_MAX; id++) {
            choose(id);
        }
        dial(inForce, true);
        dialer.changed();
        mayHaveUnknownServers = true;
    }

    /**
     * Lets a leader dial members that have lost their link and still lack the latest membership. A member that catches
     * up passes through old memberships. In a membership that lacks the leader, it closes its link and stops dialling,
     * and would never get the entry that adds the leader. Called by the consensus agent.
     */
    void reconnect(RaftCore core) {
        if (!hasLostLink) {
            return;
        }
        hasLostLink = false;
        if (core.role() != Role.LEADER) {
            return; // A new leader dials every member that has no link.
        }
        for (Membership.Server server : core.membership().servers()) {
            int id = server.memberId();
            if (id < memberId && !isLinked(server) && core.matchIndexOf(id) < core.membershipIndex()) {
                dialer.dial(server);
            }
        }
    }

    private boolean isLinked(Membership.Server server) {
        Link link = mailboxes.links.get(server.memberId());
        return link != null && server.admits(link.peer().directoryId());
    }

    /**
     * Dials the members with higher ids whose configured address is also their address in the membership. No other
     * address is known for them, so an address that can never be dialled is a fault.
     */
    private void dialConfigured(RaftConfig config, Membership inForce) throws OperatingFault {
        for (Member member : config.members()) {
            Membership.Server server = inForce.find(member.id());
            boolean isThere = server != null && server.address().equals(member.address());
            if (isThere && member.id() > memberId) {
                dialer.dialled(member, transport.dial(member.address(), PeerPolicy.server(member.id()), this));
            }
        }
    }

    private void dial(Membership inForce, boolean isAlsoDown) {
        for (Membership.Server server : inForce.servers()) {
            int id = server.memberId();
            boolean isUnlinked = isAlsoDown && id < memberId && !isLinked(server);
            if (id > memberId || isUnlinked) {
                dialer.dial(server);
            }
        }
    }

    /** As {@link dev.steppe.raft.node.ConsensusAgent.MemberLinks#linksOfOthers}. Consensus agent. */
    List<Link> linksOfOthers(Membership committed) {
        if (!mayHaveUnknownServers) {
            return List.of();
        }
        mayHaveUnknownServers = false;
        List<Link> linksOfOthers = new ArrayList<>();
        for (int id = 1; id <= NodeMailboxes.MEMBER_ID_MAX; id++) {
            for (Link link : linked.get(id)) {
                if (!committed.admits(id, link.peer().directoryId())) {
                    linksOfOthers.add(link);
                }
            }
        }
        return Collections.unmodifiableList(linksOfOthers);
    }

    /**
     * The membership in force with the new address of a member that was reached there; null if no member has moved.
     * Consensus agent.
     */
    @Nullable
    Membership moved(Membership inForce) {
        return dialer.moved(inForce);
    }

    /**
     * Closes the links to servers outside the committed membership. A removed leader needs its links until then: it
     * waits for replies to its own removal. Consensus agent.
     */
    void disconnectOthers(Membership committed) {
        if (committed.ordinalOf(memberId) < 0) {
            return; // The others may have yet to learn of the removal from this member, or this member has yet to learn
            // that it was added.
        }
        for (int id = 1; id <= NodeMailboxes.MEMBER_ID_MAX; id++) {
            if (committed.ordinalOf(id) < 0) {
                leave(id);
            }
        }
    }

    /** Also closes the link if the other side opened it. The other side may dial again, and is then ignored. */
    private void leave(int id) {
        dialer.leave(id);
        List<Link> ended = linked.getAndSet(id, List.of());
        choose(id);
        ended.forEach(Link::close);
    }

    /** Selects the best link for messages to that member. Any thread. */
    private void choose(int id) {
        List<Link> present;
        Membership inForce;
        do {
            present = linked.get(id);
            inForce = membership;
            mailboxes.links.set(id, best(present, inForce, id));
        } while (linked.get(id) != present || !membership.equals(inForce));
    }

    /** The newest link to a directory that may represent the member; if there is none, the newest. */
    private static @Nullable Link best(List<Link> present, Membership inForce, int id) {
        for (int i = present.size() - 1; i >= 0; i--) {
            if (inForce.admits(id, present.get(i).peer().directoryId())) {
                return present.get(i);
            }
        }
        return present.isEmpty() ? null : present.get(present.size() - 1);
    }

    /**
     * Highest state level that every server of the membership supports; empty while one of them has no link. Any
     * thread.
     */
    OptionalInt membersLevel() {
        int lowest = level;
        for (Membership.Server server : membership.servers()) {
            OptionalInt known = server.memberId() == memberId ? OptionalInt.of(level) : levelOf(server);
            if (known.isEmpty()) {
                return known;
            }
            lowest = Math.min(lowest, known.getAsInt());
        }
        return OptionalInt.of(lowest);
    }

    /** What another member announced over its newest link; empty while it has none. Any thread. */
    Optional<MemberBuild> buildOf(int otherId) {
        Membership.Server server = membership.find(otherId);
        if (server == null) {
            return Optional.empty();
        }
        return linked.get(otherId).stream()
                .filter(link -> server.admits(link.peer().directoryId()))
                .reduce((older, newer) -> newer)
                .map(link -> new MemberBuild(link.peerBuild(), link.peerLevel()));
    }

    /**
     * The first other server of the membership that is not known to support messages and entries of version
     * {@code messageVersion}: its build is older, or it has no link. 0 if there is none. Any thread.
     */
    int firstBehind(int messageVersion) {
        for (Membership.Server server : membership.servers()) {
            boolean isKnown = server.memberId() == memberId
                    || linked.get(server.memberId()).stream()
                                    .filter(link -> server.admits(link.peer().directoryId()))
                                    .mapToInt(Link::peerVersion)
                                    .min()
                                    .orElse(-1)
                            >= messageVersion;
            if (!isKnown) {
                return server.memberId();
            }
        }
        return 0;
    }

    /**
     * The level that a member announced over its active links. Several directories may claim an id that is not pinned
     * yet; the lowest level counts, since any of them may turn out to be the member.
     */
    private OptionalInt levelOf(Membership.Server server) {
        return linked.get(server.memberId()).stream()
                .filter(link -> server.admits(link.peer().directoryId()))
                .mapToInt(Link::peerLevel)
                .min();
    }

    private static List<Link> with(List<Link> present, Link fresh) {
        List<Link> all =
                new ArrayList<>(present.subList(Math.max(0, present.size() - LINKS_MAX_COUNT + 1), present.size()));
        all.add(fresh);
        return List.copyOf(all);
    }

    private static List<Link> without(List<Link> present, Link gone) {
        return present.stream().filter(link -> link != gone).toList();
    }

    @Override
    public void onUp(Link link) {
        int id = memberIdOf(link);
        if (id < 0) {
            link.close();
        } else {
            compareLimits(id, link.frameMaxBytes());
            linked.updateAndGet(id, present -> with(present, link));
            choose(id);
            dialer.changed();
            mayHaveUnknownServers = true;
        }
    }

    /** From the first link on, the transport limits the length of new entries. */
    private void compareLimits(int peerId, int frameMaxBytes) {
        int carriedBytes = NodeSizes.payloadMaxBytes(frameMaxBytes);
        if (mailboxes.lowerFrameBound(frameMaxBytes) && carriedBytes < entryMaxBytes) {
            warn("maxEntryBytes of member " + memberId + " is " + entryMaxBytes
                    + ", but a frame between it and member " + peerId + " carries an entry of at most " + carriedBytes
                    + " bytes; longer commands are refused. Raise frameMaxBytes on every member");
        }
    }

    private static void warn(String message) {
        System.getLogger("dev.steppe").log(System.Logger.Level.WARNING, message);
    }

    @Override
    public boolean onFrame(Link link, DirectBuffer buffer, int offset, int length) {
        int id = memberIdOf(link);
        if (id < 0 || length > ByteMailbox.LONG_MAX_BYTES) {
            mailboxes.droppedFrameCount.incrementAndGet();
            return true;
        }
        return mailboxes.frames.offer(id, buffer, offset, length);
    }

    @Override
    public void onDown(Link link, LinkDown reason) {
        int id = memberIdOf(link);
        if (id >= 0) {
            linked.updateAndGet(id, present -> without(present, link));
            choose(id);
            hasLostLink = true;
            if (reason.cause() == LinkDown.Cause.BAD_FRAME && !areBadFramesLogged[id]) {
                areBadFramesLogged[id] =
                        true; // The link will be dialled again, and may end for the same reason each time.
                warn("member " + memberId + " ended a link to member " + id + ": " + reason.sentence()
                        + " Compare frameMaxBytes of both");
            }
        }
    }

    @Override
    public void onRefused(String address, String message) {
        noteRefusal(address, new NodeMailboxes.Refusal(true, message));
    }

    @Override
    public void onUnreachable(String address, String message) {
        noteRefusal(address, new NodeMailboxes.Refusal(false, message));
    }

    /** Records why dialling failed. The transport dials again; meanwhile the status shows why a member is missing. */
    private void noteRefusal(String address, NodeMailboxes.Refusal refusal) {
        for (Membership.Server server : membership.servers()) {
            if (server.address().equals(address)) {
                mailboxes.refusals.set(server.memberId(), refusal);
            }
        }
    }

    @Override
    public void close() {
        transport.close();
    }

    private static Member ownOf(RaftConfig config) {
        return config.members().stream()
                .filter(member -> member.id() == config.memberId())
                .findFirst()
                .orElseThrow();
    }

    private void listen(Member own) throws OperatingFault {
        boolean isApart = !own.listenAddress().isEmpty();
        try {
            transport.listen(isApart ? own.listenAddress() : own.address(), PeerPolicy.sameRegionServers(), this);
        } catch (OperatingFault fault) {
            if (isApart || !(fault.getCause() instanceof BindException)) {
                throw fault;
            }
            throw new OperatingFault(
                    fault.getMessage() + "; if the others reach member " + own.id()
                            + " there and it listens at another address, set that as its listenAddress",
                    fault);
        }
    }

    /** Id of the peer at the other end; -1 if it is no valid member id of this group. */
    private int memberIdOf(Link link) {
        long id = link.peer().memberId();
        return id > NodeMailboxes.MEMBER_ID_MAX || id == memberId ? -1 : (int) id;
    }
}
