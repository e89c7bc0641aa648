package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.config.ServerDefaults;
import dev.steppe.agent.process.ServerAccess;
import dev.steppe.agent.serving.ApiServer;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.cluster.Federation;
import dev.steppe.cluster.FederationConfig;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.server.ServerWorld;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The responses of the HTTP API to the refusals of a log that makes no progress. The engine's tests cause them. */
@Tag("system")
@Tag("smoke")
final class StalledLogResponsesTest {
    private static final String REGION = "global";
    private static final String JOB = """
            {"Job": {"ID": "web", "TaskGroups": [{"Name": "g", "Tasks": [{"Name": "t", "Driver": "exec",
              "Config": {"command": "true"}}]}]}}
            """;

    private volatile Refusal refusal;

    @Test
    void aWriteGets507OnAFullDiskAnd503OnAStalledLogWhileReadsGoOn(@TempDir Path directory) throws Exception {
        FederationConfig config = FederationConfig.ofAgents(List.of(REGION), 1, directory, ServerDefaults.work(1));
        try (Federation servers = Federation.start(config, ServerWorld.real(), (region, view) -> {})) {
            VariableKeys keys = VariableKeys.own(directory.resolve(VariableKeys.FILE_NAME));
            RegionAccess real = new ServerAccess(
                    REGION, servers.servers(REGION).get(0), listener -> {}, List.of(), RegionAccess.Places.NONE, keys);
            try (ApiServer server = new ApiServer(List.of(refusing(real)), System::currentTimeMillis)) {
                ApiClient api = new ApiClient(server.listen(REGION, 0));
                api.writeRepeatable("/v1/jobs", JOB);

                assertWritesGet(507, RefusalCode.DISK_FULL, api);
                assertWritesGet(503, RefusalCode.LOG_STALLED, api);
            }
        }
    }

    private void assertWritesGet(int status, RefusalCode code, ApiClient api) throws Exception {
        refusal = Refusal.of(code, 1);
        for (ApiClient.Reply reply : List.of(
                api.send("PUT", "/v1/jobs", JOB.replace("web", "other")),
                api.send("DELETE", "/v1/job/web", ""),
                api.send("PUT", "/v1/var/db", "{\"Items\": {\"a\": \"b\"}}"))) {
            assertEquals(status, reply.status(), reply.text());
            assertTrue(reply.text().contains(refusal.message()), reply.text());
        }
        assertEquals(200, api.get("/v1/job/web").status());
    }

    /** The same server, except that every request but a read gets the refusal once there is one. */
    @SuppressWarnings("unchecked") // They are the parameters of RegionAccess.request.
    private RegionAccess refusing(RegionAccess real) {
        InvocationHandler handler = (self, method, arguments) -> {
            if (refusal == null
                    || !method.getName().equals("request")
                    || isRead(((LongFunction<Ask>) arguments[0]).apply(1))) {
                return method.invoke(real, arguments);
            }
            ((Consumer<Answer>) arguments[1]).accept(new GatewayMessage.Refused(1, refusal));
            return null;
        };
        return (RegionAccess) Proxy.newProxyInstance(
                RegionAccess.class.getClassLoader(), new Class<?>[] {RegionAccess.class}, handler);
    }

    private static boolean isRead(Ask request) {
        return request instanceof GatewayMessage.Read
                || (request instanceof GatewayMessage.WithEffect wrapped && isRead(wrapped.request()));
    }
}
