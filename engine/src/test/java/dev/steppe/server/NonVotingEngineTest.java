package dev.steppe.server;

import static dev.steppe.server.ClusterTest.must;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Cluster;
import dev.steppe.api.ClusterMember;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.base.OperatingFault;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An embedded engine that is configured never to vote. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class NonVotingEngineTest {
    private static final EngineAnswer NEVER_PROMOTED = new EngineAnswer.Refused(
            "member 4 is a non-voting server: restart it without that setting before you promote it");

    @TempDir
    private Path directory;

    @Test
    void joinsByItselfAndIsPromotedByNoLeaderUntilItsConfigurationChanges() throws Exception {
        try (ClusterFixture cluster = ClusterFixture.of(3, directory)) {
            cluster.members.add(cluster.newMember(4));
            Cluster joining = Cluster.member(4, cluster.members).joining();
            Engine proxy = cluster.open(joining.nonVoting());
            awaitVoters(cluster, true, true, true, false);
            must(proxy.register(ServerFixture.node("n1")));
            assertEquals(NEVER_PROMOTED, proxy.promoteMember(4).join());

            must(proxy.transferLeadership(cluster.leaderId() % 3 + 1));
            cluster.close(4);
            proxy = cluster.open(joining.nonVoting());
            must(proxy.register(ServerFixture.node("n2")));
            assertEquals(NEVER_PROMOTED, proxy.promoteMember(4).join());

            cluster.close(4);
            Engine former = cluster.open(joining);
            Eventually.value(() -> former.promoteMember(4).join(), EngineAnswer.Accepted.class::isInstance);
            awaitVoters(cluster, true, true, true, true);

            cluster.close(4);
            cluster.open(joining.nonVoting());
            awaitVoters(cluster, true, true, true, false);
            assertEquals(NEVER_PROMOTED, cluster.engine(1).promoteMember(4).join());
        }
    }

    @Test
    void theOnlyVoterCannotBecomeNonVoting() throws Exception {
        try (ClusterFixture cluster = ClusterFixture.of(1, directory)) {
            cluster.close(1);
            // A new group has its members from the configuration until its first heartbeat writes them to the log.
            try (SteppedRegion region = SteppedRegion.builder()
                    .directory(cluster.config(1).directory())
                    .open()) {
                region.advance(1_000);
            }
            cluster.members.add(cluster.newMember(2));
            Cluster nonVoting = Cluster.member(1, cluster.members).nonVoting();

            String message = assertThrows(OperatingFault.class, () -> cluster.open(nonVoting))
                    .getMessage();

            assertNotNull(message);
            assertTrue(message.contains("is the only voter of its region"), message);
        }
    }

    private static void awaitVoters(ClusterFixture cluster, Boolean... areVoters) {
        Eventually.equal(
                List.of(areVoters),
                () -> cluster.engine(1).members().join().stream()
                        .map(ClusterMember::isVoter)
                        .toList());
    }
}
