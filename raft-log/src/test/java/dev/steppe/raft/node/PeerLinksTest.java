package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.ManualClock;
import dev.steppe.transport.Link;
import dev.steppe.transport.LinkDown;
import dev.steppe.transport.LinkListener;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerPolicy;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.Transport;
import dev.steppe.transport.memory.MemoryNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which member dials which, as seen by member 2 of three. */
class PeerLinksTest {
    private static final long CLUSTER_ID = 77;
    private static final String REGION = "north";

    private final MemoryNetwork network = new MemoryNetwork(1 << 20, 1 << 20);
    private final NodeMailboxes mailboxes = new NodeMailboxes(1 << 14, 1 << 14, 16);
    private final TreeSet<Integer> linkedIds = new TreeSet<>();
    private final Membership membership = Membership.of(
            IntStream.rangeClosed(1, 3)
                    .mapToObj(id -> new Membership.Server(id, 0, "server-" + id, 0))
                    .toList(),
            List.of());
    private PeerLinks links;
    private Transport third;

    /** A peer that only listens, like one that does not know member 2 yet. */
    private Transport letListen(int id, int incarnation, int level) throws OperatingFault {
        Transport peer = network.join(new PeerIdentity(CLUSTER_ID, REGION, PeerRole.SERVER, id, incarnation));
        peer.announceLevel(level);
        peer.listen("server-" + id, PeerPolicy.sameRegionServers(), new LinkListener() {
            @Override
            public void onUp(Link link) {
                linkedIds.add(id);
            }

            @Override
            public boolean onFrame(Link link, DirectBuffer buffer, int offset, int length) {
                return true;
            }

            @Override
            public void onDown(Link link, LinkDown reason) {
                linkedIds.remove(id);
            }

            @Override
            public void onRefused(String address, String message) {
                throw new AssertionError("no member is dialled: " + address + ", " + message);
            }
        });
        return peer;
    }

    @BeforeEach
    void join() throws OperatingFault {
        letListen(1, 1, 2);
        third = letListen(3, 1, 4);
        List<Member> members = IntStream.rangeClosed(1, 3)
                .mapToObj(id -> new Member(id, "server-" + id, 0))
                .toList();
        RaftConfig config =
                new RaftConfig(CLUSTER_ID, REGION, 2, members, RaftConfig.Timing.DEFAULT, RaftConfig.Limits.TINY);
        NodeWorld world =
                new NodeWorld(new ManualClock(0), () -> 5, new HaltSwitch.Recorder(), self -> network.join(self));
        links = PeerLinks.join(config, membership, new PeerLinks.LocalIdentity(5, 1, 3), world, mailboxes);
        network.deliverAll(100);
    }

    @Test
    void dialsHigherIdsWhenItBegins() {
        assertEquals(List.of(3), List.copyOf(linkedIds));
    }

    /** A member that was away does not know who joined since, so neither side would dial. */
    @Test
    void dialsLowerIdsThatHaveNoLinkOnceItMeetsThem() throws OperatingFault {
        links.connect(membership);
        network.deliverAll(100);
        assertEquals(List.of(1, 3), List.copyOf(linkedIds));
    }

    @Test
    void knowsTheLevelOfAllOnceAllAreLinked() throws OperatingFault {
        assertEquals(OptionalInt.empty(), links.membersLevel(), "member 1 has no link yet");
        links.connect(membership);
        network.deliverAll(100);
        assertEquals(OptionalInt.of(2), links.membersLevel());
        links.connect(membership.without(1));
        assertEquals(OptionalInt.of(3), links.membersLevel(), "its own, lower than that of member 3");
        Membership.Server learner = new Membership.Server(4, 0, "server-4", 0);
        links.connect(membership.withLearner(learner));
        assertEquals(OptionalInt.empty(), links.membersLevel(), "a learner counts as well");
    }

    /** A member may return with an older build. */
    @Test
    void forgetsTheLevelOfAMemberWithItsLink() throws OperatingFault {
        links.connect(membership.without(1));
        assertEquals(OptionalInt.of(3), links.membersLevel());
        third.close();
        network.deliverAll(100);
        assertEquals(OptionalInt.empty(), links.membersLevel());
        letListen(3, 2, 0);
        network.deliverAll(100);
        assertEquals(OptionalInt.of(0), links.membersLevel());
    }

    /** As when the port of a container is published under another address. */
    @Test
    void listensAtOneAddressAndAnnouncesAnother() throws OperatingFault {
        links.close();
        Member own = new Member(2, "published-2", 0).listeningAt("inner-2");
        List<Member> members = List.of(new Member(1, "server-1", 0), own, new Member(3, "server-3", 0));
        RaftConfig config =
                new RaftConfig(CLUSTER_ID, REGION, 2, members, RaftConfig.Timing.DEFAULT, RaftConfig.Limits.TINY);
        NodeWorld world =
                new NodeWorld(new ManualClock(0), () -> 5, new HaltSwitch.Recorder(), self -> network.join(self));
        links = PeerLinks.join(config, membership, new PeerLinks.LocalIdentity(5, 2, 3), world, mailboxes);
        Transport fourth = letListen(4, 1, 0);
        List<String> said = new ArrayList<>();
        fourth.dial("inner-2", PeerPolicy.server(2), new LinkListener() {
            @Override
            public void onUp(Link link) {
                said.add(link.peerAddress());
            }

            @Override
            public boolean onFrame(Link link, DirectBuffer buffer, int offset, int length) {
                return true;
            }

            @Override
            public void onDown(Link link, LinkDown reason) {}

            @Override
            public void onRefused(String address, String message) {
                said.add(message);
            }
        });
        network.deliverAll(100);
        assertEquals(List.of("published-2"), said);
    }
}
