package dev.steppe.transport;

import java.util.Optional;

/**
 * Decides which peers are accepted. Both sides check it twice: by name when a certificate has proved one, before any
 * byte of the peer is decoded, and in full after the handshake has identified the member, before any frame is
 * delivered. Peers of another cluster are refused earlier. A policy is a pure function and may be called by any thread.
 */
@FunctionalInterface
public interface PeerPolicy {
    /** Why {@code self} refuses {@code peer}, as a message; empty if the peer is accepted. */
    Optional<String> refusal(PeerIdentity self, PeerIdentity peer);

    /**
     * Why the holder of a certificate for {@code name} is refused whatever identity it claims, as a message; empty if
     * the handshake may continue. By default nobody is refused by name alone, and {@link #refusal} decides.
     */
    default Optional<String> nameRefusal(PeerIdentity self, PeerName name) {
        return Optional.empty();
    }

    /** The complete check of a transport: the cluster first, then this policy. */
    default Optional<String> admission(PeerIdentity self, PeerIdentity peer) {
        if (peer.clusterId() != self.clusterId()) {
            return Optional.of("this is cluster " + Long.toHexString(self.clusterId()) + ", and member "
                    + peer.memberId() + " is of cluster " + Long.toHexString(peer.clusterId()) + ".");
        }
        return refusal(self, peer);
    }

    /** A policy that depends on region and role only, and so applies the same rule to certificate and identity. */
    static PeerPolicy byRegionAndRole(RegionAndRole rule) {
        return new PeerPolicy() {
            @Override
            public Optional<String> refusal(PeerIdentity self, PeerIdentity peer) {
                return rule.refusal(self, peer.region(), peer.role());
            }

            @Override
            public Optional<String> nameRefusal(PeerIdentity self, PeerName name) {
                return rule.refusal(self, name.region(), name.role());
            }
        };
    }

    /** The Raft lane: servers of the same region only. */
    static PeerPolicy sameRegionServers() {
        return byRegionAndRole((self, region, role) -> {
            if (role != PeerRole.SERVER) {
                return Optional.of("only servers are permitted on this lane, and the peer is a " + role + ".");
            }
            return region.equals(self.region())
                    ? Optional.empty()
                    : Optional.of("this lane is for servers of region " + self.region() + ", and the peer is of region "
                            + region + ".");
        });
    }

    /** The region lane: servers of any region. */
    static PeerPolicy regionServers() {
        return byRegionAndRole((self, region, role) -> role == PeerRole.SERVER
                ? Optional.empty()
                : Optional.of("only servers are permitted on this lane, and the peer is a " + role + "."));
    }

    /** The client lane: clients and servers of the same region. */
    static PeerPolicy sameRegion() {
        return byRegionAndRole((self, region, role) -> region.equals(self.region())
                ? Optional.empty()
                : Optional.of(
                        "this lane is for region " + self.region() + ", and the peer is of region " + region + "."));
    }

    /** One server of the same region, in any incarnation: expected by a member of a Raft group when it dials. */
    static PeerPolicy server(long memberId) {
        return member(memberId, sameRegionServers());
    }

    /** The member {@code memberId} among those that {@code among} accepts. */
    static PeerPolicy member(long memberId, PeerPolicy among) {
        return new PeerPolicy() {
            @Override
            public Optional<String> refusal(PeerIdentity self, PeerIdentity peer) {
                Optional<String> refusal = among.refusal(self, peer);
                return refusal.isPresent() || peer.memberId() == memberId
                        ? refusal
                        : Optional.of(
                                "member " + memberId + " was expected, and member " + peer.memberId() + " answered.");
            }

            @Override
            public Optional<String> nameRefusal(PeerIdentity self, PeerName name) {
                Optional<String> refusal = among.nameRefusal(self, name);
                return refusal.isPresent() || name.memberId() == 0 || name.memberId() == memberId
                        ? refusal
                        : Optional.of("member " + memberId + " was expected, and the certificate names member "
                                + name.memberId() + ".");
            }
        };
    }

    /** The party with the directory {@code directoryId} among those that {@code among} accepts. */
    static PeerPolicy directory(long directoryId, PeerPolicy among) {
        return new PeerPolicy() {
            @Override
            public Optional<String> refusal(PeerIdentity self, PeerIdentity peer) {
                Optional<String> refusal = among.refusal(self, peer);
                return refusal.isPresent() || peer.directoryId() == directoryId
                        ? refusal
                        : Optional.of("member " + peer.memberId() + " answered from data directory "
                                + Long.toHexString(peer.directoryId()) + ", and the group knows it by "
                                + Long.toHexString(directoryId) + ".");
            }

            @Override
            public Optional<String> nameRefusal(PeerIdentity self, PeerName name) {
                return among.nameRefusal(self, name);
            }
        };
    }

    /** A rule on what both a certificate and an identity contain. */
    @FunctionalInterface
    interface RegionAndRole {
        /** Why {@code self} refuses a peer of {@code region} and {@code role}; empty if it is accepted. */
        Optional<String> refusal(PeerIdentity self, String region, PeerRole role);
    }
}
