package dev.steppe.server;

import static dev.steppe.server.ClusterTest.must;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Cluster;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.Federation;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclToken;
import dev.steppe.raft.api.Member;
import dev.steppe.transport.tcp.PortReservations;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two embedded engines, of which east is authoritative. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ReplicatedEnginesTest {
    @TempDir
    private Path directory;

    @Test
    void copiesATokenRefusesWritesToCopiesAndRevokesEverywhere() throws OperatingFault {
        Member ofEast = new Member(1, "127.0.0.1", PortReservations.reserve(2));
        Member ofWest = new Member(1, "127.0.0.1", PortReservations.reserve(2));
        try (Engine east = open("east", ofEast, "west", ofWest);
                Engine west = open("west", ofWest, "east", ofEast)) {
            AclToken.Spec spec = AclToken.Spec.management("admin").global();
            Eventually.value(
                    () -> east.acls().putPolicy(AclPolicy.of("shop")).join(), EngineAnswer.Accepted.class::isInstance);
            String accessorId =
                    east.acls().createToken(spec, Duration.ZERO).join().accessorId();
            Eventually.equal(1, () -> west.acls().tokens().size());
            assertEquals(east.acls().policies(), west.acls().policies());

            EngineAnswer refusal = assertInstanceOf(
                    EngineAnswer.Refused.class, west.acls().deletePolicy("shop").join());
            assertTrue(refusal.toString().contains("send the request to east"), refusal.toString());
            must(west.acls().deleteToken(accessorId));
            Eventually.equal(List.of(), () -> east.acls().tokens());
        }
    }

    private Engine open(String region, Member self, String otherRegion, Member other) throws OperatingFault {
        return Engine.open(EngineConfig.in(directory.resolve(region))
                .withRegion(region)
                .withCluster(Cluster.member(self.id(), List.of(self)))
                .withFederation(Federation.open()
                        .withRegion(otherRegion, List.of(other))
                        .withAuthoritativeRegion("east")));
    }
}
