package dev.steppe.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.client.link.GatewayClient;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.MemberChange;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerConfig;
import dev.steppe.server.ServerWorld;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client that was told the address of one follower. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class FoundServersTest {
    private static final String REGION = "eu";
    private static final long TIMEOUT_MS = 30_000;

    @TempDir
    private Path directory;

    private final HaltSwitch.Recorder halts = new HaltSwitch.Recorder();
    private int nodeCount;

    @Test
    void findsEachLeaderAlsoWhenTheOnlyKnownServerIsGone() throws Exception {
        FederationConfig config = new FederationConfig(
                List.of(REGION),
                3,
                directory,
                RaftConfig.Timing.DEFAULT,
                new ServerConfig.Work(ThreadLayout.SHARED, IdleChoice.BACK_OFF, 1, 0),
                new TreeMap<>());
        try (Federation region = Federation.start(config, ServerWorld.real().with(halts), (name, view) -> {})) {
            int first = leader(region).status().memberId();
            List<RegionServer> followers = new ArrayList<>(region.servers(REGION));
            followers.removeIf(server -> server.status().memberId() == first);
            GatewayClient client = region.clientOf(followers.get(0), REGION, "client", TIMEOUT_MS);
            client.onStart();
            assertInstanceOf(Accepted.class, register(client));

            int second = followers.get(1).status().memberId();
            Answer moved = followers
                    .get(0)
                    .request(id -> new GatewayMessage.ChangeMembers(id, MemberChange.LEAD, second))
                    .get();
            assertInstanceOf(Accepted.class, moved);
            assertInstanceOf(Accepted.class, register(client));

            followers.get(0).close();
            assertInstanceOf(Accepted.class, register(client));
            client.onClose();
        }
        assertEquals(List.of(), halts.halts());
    }

    private static RegionServer leader(Federation region) {
        return Eventually.value(() -> region.leader(REGION), Optional::isPresent)
                .orElseThrow();
    }

    private Answer register(GatewayClient client) {
        List<Answer> responses = new ArrayList<>();
        Node node = Node.of("node-" + ++nodeCount, "dc1", new Resources(100, 100, 100));
        client.request(id -> new GatewayMessage.Propose(id, new Command.RegisterNodes(List.of(node))), responses::add);
        Eventually.holds("the servers respond", () -> {
            client.doWork();
            return !responses.isEmpty();
        });
        return responses.get(0);
    }
}
