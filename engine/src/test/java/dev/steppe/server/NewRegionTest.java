package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.state.StateView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NewRegionTest {
    @TempDir
    private Path directory;

    @Test
    void isAtTheNewestLevelBeforeItsFirstCommand() throws Exception {
        List<StateView> views = new ArrayList<>();
        ServerWorld world = ServerWorld.real().with(null, views::add);
        try (RegionServer server = ServerFixture.server(directory, ThreadLayout.INVOKED, world)) {
            Command register = new Command.RegisterNodes(List.of(ServerFixture.node("n1")));
            CompletableFuture<GatewayMessage.Answer> response =
                    server.request(id -> new GatewayMessage.Propose(id, register));
            ServerFixture.driveUntil(server::doWork, response::isDone);
            assertInstanceOf(GatewayMessage.Accepted.class, response.join());
        }
        StateView first =
                views.stream().filter(view -> view.nodeCount() > 0).findFirst().orElseThrow();
        assertEquals(ApplyRule.NEWEST_LEVEL, first.level());
    }
}
