package dev.steppe.raft.node;

import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.transport.Link;
import dev.steppe.transport.LinkDown;
import dev.steppe.transport.LinkListener;
import dev.steppe.transport.PeerPolicy;
import dev.steppe.transport.Transport;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Dials the other members at every address where they may be reached: the one in this server's configuration, which an
 * operator may have changed since, and the one in the membership. The answering server must prove by certificate and
 * directory that it is the member, so an outdated address does no harm.
 *
 * <p>A member also announces its own address. Once this side has reached it there, the leader writes that address to
 * the membership.
 *
 * <p>Owned by the thread that opens the node, then by the consensus agent; {@link #changed} by any thread.
 */
final class PeerDialer {
    private final int memberId;
    private final List<Member> configured;
    private final Transport transport;
    private final LinkListener listener;
    private final IntFunction<List<Link>> linked;
    private final @Nullable Dialled[] diallings = new Dialled[NodeMailboxes.MEMBER_ID_MAX + 1];
    private final @Nullable Trial[] trials = new Trial[NodeMailboxes.MEMBER_ID_MAX + 1];
    private volatile boolean hasChanged = true;

    /**
     * A member that is dialled.
     *
     * @param directoryId the directory that must answer; 0 for any
     */
    private record Dialled(List<String> addresses, long directoryId, Transport.Dialling dialling) {}

    /**
     * @param listener receives every link
     * @param linked the active links of a member, the newest last
     */
    PeerDialer(RaftConfig config, Transport transport, LinkListener listener, IntFunction<List<Link>> linked) {
        memberId = config.memberId();
        configured = config.members();
        this.transport = transport;
        this.listener = listener;
        this.linked = linked;
    }

    /** A link came up, a member was refused, or the membership changed. */
    void changed() {
        hasChanged = true;
    }

    /** Dials a member, unless it is being dialled already. */
    void dial(Membership.Server server) {
        int id = server.memberId();
        Dialled present = diallings[id];
        boolean isDialled = present != null
                && present.addresses().contains(server.address())
                && (present.directoryId() == 0 || present.directoryId() == server.directoryId());
        if (isDialled) {
            return;
        }
        Trial trial = trials[id];
        if (trial != null && trial.address.equals(server.address()) && !trial.isRefused) {
            trials[id] = null;
            diallings[id] = new Dialled(List.of(trial.address), 0, trial.dialling());
        } else {
            diallings[id] = dialled(server);
        }
        if (present != null) {
            present.dialling().close();
        }
    }

    private Dialled dialled(Membership.Server server) {
        Stream<String> written = configured.stream()
                .filter(member -> member.id() == server.memberId())
                .map(Member::address);
        List<String> addresses =
                Stream.concat(written, Stream.of(server.address())).distinct().toList();
        // A removed server that still runs may listen at an outdated address.
        long directoryId = addresses.size() == 1 ? 0 : server.directoryId();
        PeerPolicy member = PeerPolicy.server(server.memberId());
        PeerPolicy expected = directoryId == 0 ? member : PeerPolicy.directory(directoryId, member);
        return new Dialled(addresses, directoryId, transport.dialPatiently(addresses, expected, listener));
    }

    /** Registers a member that is dialled only at its configured address. */
    void dialled(Member member, Transport.Dialling dialling) {
        diallings[member.id()] = new Dialled(List.of(member.address()), 0, dialling);
    }

    /** Stops dialling a member and closes the resulting link. */
    void leave(int id) {
        Dialled present = diallings[id];
        if (present != null) {
            diallings[id] = null;
            present.dialling().close();
        }
        endTrial(id);
    }

    /**
     * {@code inForce} with the new address of a member that was reached there; null if there is no such member.
     * Returned again until it is in force. Costs nothing unless {@link #changed} was called.
     */
    @Nullable
    Membership moved(Membership inForce) {
        if (!hasChanged) {
            return null;
        }
        hasChanged = false;
        Membership addressed = withOwnAddress(inForce);
        if (addressed != null) {
            hasChanged = true;
            return addressed;
        }
        for (Membership.Server server : inForce.servers()) {
            Link link = linkTo(server);
            String announced = link == null ? "" : link.peerAddress();
            if (link == null || announced.isEmpty() || announced.equals(server.address())) {
                endTrialOfLinked(server);
            } else if (isReached(server, announced)) {
                Membership moved = withAddress(inForce, server.memberId(), announced);
                hasChanged = moved != null;
                if (moved != null) {
                    return moved;
                }
            } else {
                tryAddress(server, link);
            }
        }
        return null;
    }

    /**
     * {@code inForce} with this member's configured address, if it has no port for this member; otherwise null. A log
     * that began without a network has no such port, and no other member that could report one.
     */
    private @Nullable Membership withOwnAddress(Membership inForce) {
        Membership.Server known = inForce.find(memberId);
        for (Member member : configured) {
            if (member.id() == memberId && member.port() > 0 && known != null && known.port() == 0) {
                return withAddress(inForce, memberId, member.address());
            }
        }
        return null;
    }

    /** The newest link to the directory that represents another member; null if there is none. */
    private @Nullable Link linkTo(Membership.Server server) {
        if (server.memberId() == memberId || server.directoryId() == 0) {
            return null;
        }
        Link newest = null;
        for (Link link : linked.apply(server.memberId())) {
            newest = server.admits(link.peer().directoryId()) ? link : newest;
        }
        return newest;
    }

    private boolean isReached(Membership.Server server, String address) {
        return linked.apply(server.memberId()).stream()
                .anyMatch(link -> server.admits(link.peer().directoryId())
                        && link.dialledAddress().equals(address));
    }

    private static @Nullable Membership withAddress(Membership inForce, int id, String address) {
        int colon = address.lastIndexOf(':');
        try {
            String host = colon < 0 ? address : address.substring(0, colon);
            int port = colon < 0 ? 0 : Integer.parseInt(address, colon + 1, address.length(), 10);
            return inForce.moved(id, host, port);
        } catch (IllegalArgumentException noAddress) {
            return null; // The member is already reached at that address, and no other member needs the address.
        }
    }

    /** Dials once for each link over which the member announces its address. */
    private void tryAddress(Membership.Server server, Link link) {
        int id = server.memberId();
        String address = link.peerAddress();
        Dialled present = diallings[id];
        Trial trial = trials[id];
        if (present != null && present.addresses().contains(address)) {
            return;
        }
        if (trial != null && trial.announcingLink == link) {
            trial.closeIfRefused();
            return;
        }
        endTrial(id);
        Trial next = new Trial(address, link);
        trials[id] = next;
        PeerPolicy expected = PeerPolicy.directory(server.directoryId(), PeerPolicy.server(id));
        next.dialling = transport.dialPatiently(address, expected, next);
    }

    /** A member that dials this side needs no second link, once every member knows its address. */
    private void endTrialOfLinked(Membership.Server server) {
        boolean isLinkedOtherwise = linked.apply(server.memberId()).stream()
                .anyMatch(link -> link.dialledAddress().isEmpty()
                        && server.admits(link.peer().directoryId()));
        if (isLinkedOtherwise) {
            endTrial(server.memberId());
        }
    }

    private void endTrial(int id) {
        Trial trial = trials[id];
        if (trial != null) {
            trials[id] = null;
            trial.dialling().close();
        }
    }

    /** Finds out whether a member can be reached at the address that it announces. */
    private final class Trial implements LinkListener {
        private final String address;
        private final Link announcingLink;
        private Transport.@Nullable Dialling dialling;
        private volatile boolean isRefused;

        Trial(String address, Link link) {
            this.address = address;
            this.announcingLink = link;
        }

        Transport.Dialling dialling() {
            return Objects.requireNonNull(dialling, "the trial connection has not been dialled yet");
        }

        void closeIfRefused() {
            if (isRefused) {
                dialling().close();
            }
        }

        @Override
        public void onUp(Link link) {
            listener.onUp(link);
        }

        @Override
        public boolean onFrame(Link link, DirectBuffer buffer, int offset, int length) {
            return listener.onFrame(link, buffer, offset, length);
        }

        @Override
        public void onUnsupported(Link link, DirectBuffer buffer, int offset, int length) {
            listener.onUnsupported(link, buffer, offset, length);
        }

        @Override
        public void onDown(Link link, LinkDown reason) {
            listener.onDown(link, reason);
        }

        @Override
        public void onRefused(String refusedAddress, String message) {
            isRefused = true;
            hasChanged = true;
        }
    }
}
