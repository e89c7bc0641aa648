package dev.steppe.server;

import static dev.steppe.server.ClusterTest.must;
import static dev.steppe.server.FederatedEnginesTest.SHOP;
import static dev.steppe.server.FederatedEnginesTest.assertRefused;
import static dev.steppe.server.FederatedEnginesTest.awaitAccepted;
import static dev.steppe.server.FederatedEnginesTest.jobIn;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Acls;
import dev.steppe.api.Cluster;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.Federation;
import dev.steppe.api.PendingStop;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclRule;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Capability.Scope;
import dev.steppe.model.job.Job;
import dev.steppe.raft.api.Member;
import dev.steppe.transport.tcp.PortReservations;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two embedded engines, of which east is authoritative. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class ReplicatedEnginesTest {
    private static final AclPolicy JOBS = AclPolicy.of("jobs", AclRule.of(Scope.NAMESPACE, "default", "write"));
    private static final AclToken.Spec CI = AclToken.Spec.client("ci", "jobs");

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

    /** A job of several regions needs a global token, and its stop reaches a region that is away. */
    @Test
    void aGlobalTokenRollsOutAndStopsAJobAlthoughARegionIsAwayAndTheTokenIsDeleted() throws OperatingFault {
        Member ofEast = new Member(1, "127.0.0.1", PortReservations.reserve(2));
        Member ofWest = new Member(1, "127.0.0.1", PortReservations.reserve(2));
        Job job = jobIn("east", "west");
        try (Engine west = open("west", ofWest, "east", ofEast)) {
            Acls.Issued issued;
            try (Engine east = open("east", ofEast, "west", ofWest)) {
                awaitAccepted(() -> east.acls().putPolicy(JOBS));
                issued = east.acls().createToken(CI.global(), Duration.ZERO).join();
                Eventually.equal(1, () -> west.acls().tokens().size());
                Engine local = west.withToken(
                        west.acls().createToken(CI, Duration.ZERO).join().secret());
                assertRefused("Permission denied", local.submit(job));
                assertRefused("global token", local.stopEverywhere(SHOP, false));
                Eventually.passes(() -> assertRefused("Permission denied in region east", west.submit(job)));

                awaitAccepted(() -> west.withToken(issued.secret()).submit(job));
                Eventually.holds(
                        "east runs the job", () -> east.view().job(SHOP).isPresent());
            }
            Engine global = west.withToken(issued.secret());
            assertEquals(
                    new EngineAnswer.Refused("Permission denied"),
                    west.withToken("").stopEverywhere(SHOP, true).join());
            must(global.stopEverywhere(SHOP, true));
            assertEquals(
                    List.of("east"),
                    global.pendingStops().stream().map(PendingStop::region).toList());
            must(west.acls().deleteToken(issued.accessorId()));

            try (Engine east = open("east", ofEast, "west", ofWest)) {
                Eventually.equal(List.of(), west::pendingStops);
                assertTrue(east.view().job(SHOP).isEmpty());
                Eventually.equal(List.of(), () -> east.acls().tokens());
            }
        }
    }

    @Test
    void aRegionThatJoinsGetsTheTokensAndOneThatLeavesGetsNoStops() throws OperatingFault {
        Member ofEast = new Member(1, "127.0.0.1", PortReservations.reserve(2));
        Member ofWest = new Member(1, "127.0.0.1", PortReservations.reserve(2));
        try (Engine east = open("east", ofEast, Federation.open())) {
            awaitAccepted(() -> east.acls().putPolicy(JOBS));
            try (Engine west = open("west", ofWest, Federation.open())) {
                awaitAccepted(() -> east.joinRegion(ofWest));
                Eventually.equal(List.of(JOBS), () -> west.acls().policies());
                // Each attempt has a new token, which west cannot have yet.
                awaitAccepted(() -> east.acls()
                        .createToken(CI.global(), Duration.ZERO)
                        .thenCompose(issued -> west.withToken(issued.secret()).submit(ServerFixture.job(SHOP, 1))));
            }
            must(east.stopEverywhere(SHOP, false));
            assertEquals(1, east.pendingStops().size());
            Engine local = east.withToken(east.acls()
                    .createToken(AclToken.Spec.management("east only"), Duration.ZERO)
                    .join()
                    .secret());
            assertRefused("needs a global token", local.removeRegion("west"));
            assertRefused("needs a global token", local.joinRegion(ofWest));
            must(east.removeRegion("west"));
            Eventually.equal(List.of(), east::pendingStops);
        }
    }

    private Engine open(String region, Member self, String otherRegion, Member other) throws OperatingFault {
        return open(region, self, Federation.open().withRegion(otherRegion, List.of(other)));
    }

    private Engine open(String region, Member self, Federation federation) throws OperatingFault {
        return Engine.open(EngineConfig.builder()
                .directory(directory.resolve(region))
                .region(region)
                .cluster(Cluster.member(self.id(), List.of(self)))
                .federation(federation.withAuthoritativeRegion("east"))
                .build());
    }
}
