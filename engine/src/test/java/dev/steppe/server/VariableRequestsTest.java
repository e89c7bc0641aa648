package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.Variable;
import dev.steppe.keyvalue.Tables;
import dev.steppe.leader.LeaderMessage;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.runtime.ThreadLayout;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which client may read which variables. */
final class VariableRequestsTest {
    private static final JobKey KEY = JobKey.of("hello");

    @TempDir
    private Path directory;

    private RegionServer server;

    /** The program around the server answers on a thread of its own. */
    @BeforeEach
    void open() throws Exception {
        ServerWorld world = ServerWorld.real()
                .with((request, onResponse) -> ForkJoinPool.commonPool().execute(() -> {
                    KeyValue row = Objects.requireNonNull(request.table().apply("secret"));
                    String path = request.job().id() + "/" + request.group().name();
                    onResponse.accept(new GatewayMessage.Variables(
                            request.requestId(), List.of(new Variable(path, row.value()))));
                }));
        server = ServerFixture.server(directory, ThreadLayout.INVOKED, world);
    }

    @AfterEach
    void close() {
        server.close();
    }

    private Answer request(long clientId, Ask request) {
        CompletableFuture<Answer> response = new CompletableFuture<>();
        assertTrue(ServerFixture.postOnceLed(
                server, new LeaderMessage.Request(request, clientId != 0, clientId, response::complete)));
        ServerFixture.driveUntil(server::doWork, response::isDone);
        return response.join();
    }

    private static Ask register(String nodeId, String owner) {
        Node node = ServerFixture.node(nodeId).toBuilder()
                .attributes(new TreeMap<>(Map.of(Node.CLIENT_ATTRIBUTE, owner)))
                .build();
        return new GatewayMessage.Propose(1, new Command.RegisterNodes(List.of(node)));
    }

    private void refuses(long clientId, Ask request, String message) {
        GatewayMessage.Refused refused = assertInstanceOf(GatewayMessage.Refused.class, request(clientId, request));
        assertTrue(refused.sentence().contains(message), refused.sentence());
    }

    @Test
    void onlyANewRegionBeginsWithStrictTemplates() throws Exception {
        request(7, register("n1", "7"));
        assertNotNull(Tables.STRICT_TEMPLATES.stored(server.view(), ""));

        // Leaves the state of a region that an earlier release has created.
        Write removal = Tables.STRICT_TEMPLATES.delete("", Command.ANY_INDEX);
        request(0, new GatewayMessage.Propose(2, new Command.WriteKeyValues(List.of(removal))));
        close();
        open();
        request(7, register("n2", "7"));
        assertNull(Tables.STRICT_TEMPLATES.stored(server.view(), ""));
    }

    @Test
    void aClientReadsTheVariablesOfItsOwnAllocationsOnly() {
        assertInstanceOf(GatewayMessage.Accepted.class, request(7, register("n1", "7")));
        Write secret = Write.put("secret", Opaque.of("{}"), 0);
        request(0, new GatewayMessage.Propose(2, new Command.WriteKeyValues(List.of(secret))));
        request(0, new GatewayMessage.Submit(3, ServerFixture.job(KEY, 1), Command.ANY_INDEX, 0));
        ServerFixture.driveUntil(
                server::doWork, () -> !server.view().allocationsOfJob(KEY).isEmpty());
        AllocationId id = server.view().allocationsOfJob(KEY).get(0).id();
        String group = server.view().allocationsOfJob(KEY).get(0).slot().group();
        Answer read = request(7, new GatewayMessage.ReadVariables(4, id));
        assertEquals(new GatewayMessage.Variables(4, List.of(new Variable("hello/" + group, Opaque.of("{}")))), read);

        refuses(8, new GatewayMessage.ReadVariables(5, id), "does not run on the machine of this client");
        refuses(8, new GatewayMessage.ReadTaskVariable(5, id, "t", "p"), "does not run on the machine of this client");
        refuses(7, new GatewayMessage.ReadVariables(6, AllocationId.of(9, 9, 9)), "does not run on the machine");

        refuses(
                8,
                new GatewayMessage.SignIdentity(7, id, "t", "default"),
                "does not run on the machine of this client");
        refuses(7, new GatewayMessage.SignIdentity(8, id, "t", "default"), "issues no workload identities");
    }
}
