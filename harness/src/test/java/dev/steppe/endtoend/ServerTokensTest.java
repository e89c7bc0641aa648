package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import dev.steppe.agent.config.ServerDefaults;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.dev.ApiClient.Reply;
import dev.steppe.agent.process.ServerAccess;
import dev.steppe.agent.routes.ApiOptions;
import dev.steppe.agent.serving.ApiServer;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.base.OperatingFault;
import dev.steppe.cluster.Federation;
import dev.steppe.cluster.FederationConfig;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.keyvalue.Receipts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerWorld;
import dev.steppe.state.StateView;
import dev.steppe.waiting.Eventually;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What tokens get from a server, also from one whose state is behind the leader's. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class ServerTokensTest {
    private static final String REGION = "global";
    private static final String ROOT = AclRegion.ROOT;
    private static final String NAMESPACE = "{'Name': 'made'}";
    private static final String JOB = """
        {'Job': {'ID': 'web', 'Namespace': '%s', 'Priority': %d, 'TaskGroups': [{'Name': 'g', 'Tasks': [
          {'Name': 't', 'Driver': 'exec', 'Config': {'command': 'true'}, 'Env': {'PASSWORD': 'hunter2'},
           'Resources': {'CPU': 600, 'MemoryMB': 600}}]}]}}""";

    private static final List<Consumer<StateView>> LISTENERS = new CopyOnWriteArrayList<>();
    private static final List<ApiServer> APIS = new ArrayList<>();

    @TempDir
    private static Path directory;

    private static Federation servers;
    private static RegionServer server;
    private static ApiClient leader;
    private static StateView beforeBootstrap;

    @BeforeAll
    static void start() throws Exception {
        servers = Federation.start(
                FederationConfig.ofAgents(List.of(REGION), 1, directory, ServerDefaults.work(1)),
                ServerWorld.real().with(new HaltSwitch.Recorder()),
                (region, view) -> LISTENERS.forEach(listener -> listener.accept(view)));
        server = Eventually.value(() -> servers.leader(REGION), Optional::isPresent)
                .get();
        leader = listen(access(RegionAccess.Places.NONE), ApiOptions.WITH_ACLS);
        beforeBootstrap = server.view();
        Eventually.passes(
                () -> send(leader, 200, "", "PUT", "/v1/acl/bootstrap", "{'BootstrapSecret': '" + ROOT + "'}"));
        manage("PUT", "/v1/namespace", "{'Name': 'hidden'}");
        registerNode(Map.of());
        manage("PUT", "/v1/jobs", JOB.formatted("hidden", 10));
    }

    @AfterAll
    static void stop() {
        APIS.forEach(ApiServer::close);
        servers.close();
    }

    private static void registerNode(Map<String, String> more) throws Exception {
        TreeMap<String, String> attributes = new TreeMap<>(more);
        attributes.put("driver.exec", "1");
        Node node = Node.of("n1", "dc1", new Resources(1_000, 1_000, 1_000)).toBuilder()
                .attributes(attributes)
                .build();
        server.request(id -> new GatewayMessage.Propose(id, new Command.RegisterNodes(List.of(node))))
                .get();
        Eventually.equal(attributes, () -> server.view().nodeAt(0).node().attributes());
    }

    private static RegionAccess access(RegionAccess.Places places) {
        return new ServerAccess(
                REGION, server, LISTENERS::add, List.of(), places, VariableKeys.own(directory.resolve("keys")));
    }

    private static ApiClient listen(RegionAccess access, ApiOptions options) throws OperatingFault {
        ApiServer api = new ApiServer(List.of(access), ServerWorld.real().wallClock()::time, options);
        APIS.add(api);
        return new ApiClient(api.listen(REGION, 0));
    }

    /** Single quotes in the body stand for double ones. */
    private static Reply send(ApiClient api, int status, String secret, String method, String path, String body)
            throws Exception {
        Reply reply = api.send(method, path, body.replace('\'', '"'), "X-Nomad-Token", secret);
        assertEquals(status, reply.status(), method + " " + path + ": " + reply.text());
        return reply;
    }

    private static JsonNode manage(String method, String path, String body) throws Exception {
        return send(leader, 200, ROOT, method, path, body).json();
    }

    private static JsonNode managementToken() throws Exception {
        return manage("PUT", "/v1/acl/token", "{'Type': 'management'}");
    }

    private static String secretOf(JsonNode token) {
        return token.path("SecretID").asText();
    }

    private static void delete(JsonNode token) throws Exception {
        manage("DELETE", "/v1/acl/token/" + token.path("AccessorID").asText(), "");
    }

    /** The secret of a local token with a policy of its own. */
    private static String clientToken(String policy, String rules) throws Exception {
        manage(
                "PUT",
                "/v1/acl/policy/" + policy,
                "{'Name': '" + policy + "', 'Rules': '" + rules.replace("'", "\\'") + "'}");
        return secretOf(manage("PUT", "/v1/acl/token", "{'Type': 'client', 'Policies': ['" + policy + "']}"));
    }

    /** A follower that keeps an old state until a request has seen it, and a read index is requested. */
    private static final class Follower implements InvocationHandler {
        private final RegionAccess real = access(RegionAccess.Places.NONE);
        private final ApiClient api;
        private volatile @Nullable StateView oldState;
        private volatile boolean isElecting;
        private volatile boolean hasShownOldState;

        Follower(StateView oldState, ApiOptions options) throws OperatingFault {
            api = listen(
                    (RegionAccess) Proxy.newProxyInstance(
                            getClass().getClassLoader(), new Class<?>[] {RegionAccess.class}, this),
                    options);
            this.oldState = oldState;
        }

        @Override
        public Object invoke(Object proxy, Method method, Object[] arguments) throws Exception {
            if (method.getName().equals("leaseIndex")) {
                return -1L;
            }
            hasShownOldState |=
                    ConsistentReadTest.isWorker() && method.getName().equals("view");
            boolean isRead = method.getName().equals("request")
                    && ((LongFunction<?>) arguments[0]).apply(0) instanceof GatewayMessage.Read;
            if (isRead && hasShownOldState) {
                hasShownOldState = false;
                isElecting = false;
                oldState = null;
            }
            Object result = method.invoke(real, arguments);
            StateView old = oldState;
            if (result instanceof RaftStatus status) {
                return ConsistentReadTest.asFollower(status, isElecting ? -1 : status.leaderId());
            }
            return result instanceof StateView && old != null ? old : result;
        }
    }

    @Test
    void aServerWithoutAnAclBlockChangesNothingOnAStateOlderThanTheBootstrap() throws Exception {
        send(new Follower(beforeBootstrap, ApiOptions.DEFAULT).api, 403, "", "PUT", "/v1/namespace", NAMESPACE);
    }

    @Test
    void aServerThatIsBehindChangesNothingForADeletedToken() throws Exception {
        JsonNode token = managementToken();
        StateView withToken = server.view();
        delete(token);
        Follower follower = new Follower(withToken, ApiOptions.WITH_ACLS);
        send(follower.api, 403, secretOf(token), "PUT", "/v1/namespace", NAMESPACE);

        follower.oldState = withToken; // It was current a moment ago, and falls behind again.
        Eventually.passes(() -> send(follower.api, 403, secretOf(token), "PUT", "/v1/namespace", NAMESPACE));
    }

    @Test
    void aServerThatIsBehindAcceptsANewToken() throws Exception {
        Follower follower = new Follower(server.view(), ApiOptions.WITH_ACLS);
        send(follower.api, 200, secretOf(managementToken()), "GET", "/v1/jobs", "");
    }

    @Test
    void aReadThatHasWaitedForALeaderIsCheckedAgain() throws Exception {
        JsonNode token = managementToken();
        Follower follower = new Follower(server.view(), ApiOptions.WITH_ACLS);
        delete(token);
        follower.isElecting = true;
        send(follower.api, 403, secretOf(token), "GET", "/v1/operator/raft/configuration", "");
    }

    @Test
    void aFilterRevealsNothingOfAJobThatTheTokenMayOnlyList() throws Exception {
        String lister = clientToken("list", "namespace '*' { capabilities = ['list-jobs'] }");
        String reader = clientToken("read", "namespace '*' { policy = 'read' }");
        String guess = "TaskGroups.0.Tasks.0.Env.PASSWORD matches \"^hun\"";
        assertEquals(1, jobCount(reader, guess));
        assertEquals(0, jobCount(lister, guess));
        assertEquals(1, jobCount(lister, "Priority == 10"));
    }

    private static int jobCount(String secret, String filter) throws Exception {
        String path = "/v1/jobs?namespace=*&filter=" + URLEncoder.encode(filter, StandardCharsets.UTF_8);
        return send(leader, 200, secret, "GET", path, "").json().size();
    }

    @Test
    void aPlanShowsOnlyThePreemptedAllocationsThatTheTokenMayRead() throws Exception {
        String secret = clientToken("plan", "namespace 'default' { policy = 'write' }");
        manage(
                "PUT",
                "/v1/operator/scheduler/configuration",
                "{'PreemptionConfig': {'ServiceSchedulerEnabled': true}}");
        String job = JOB.formatted("default", 100);
        Eventually.holds(
                "the plan preempts",
                () -> manage("PUT", "/v1/job/web/plan", job).toString().contains("hidden"));
        Reply plan = send(leader, 200, secret, "PUT", "/v1/job/web/plan", job);
        assertFalse(plan.text().contains("hidden"), plan.text());
    }

    @Test
    void aRetryNeedsNoRightToReadEvenIfItNamesItsRollout() throws Exception {
        manage(
                "PUT",
                "/v1/acl/policy/retry",
                "{'Name': 'retry', 'Rules': 'namespace \\'*\\' { capabilities = [\\'register-job\\'] }'}");
        String secret =
                secretOf(manage("PUT", "/v1/acl/token", "{'Type': 'client', 'Policies': ['retry'], 'Global': true}"));
        String path = "/v1/rollout/web/retry?namespace=hidden";
        String body = "{\"RolloutID\": \"global-1-1\"}";
        Reply managed = leader.send("PUT", path, body, "X-Nomad-Token", ROOT);
        assertTrue(managed.text().contains("rollout"), managed.text());
        assertEquals(
                managed.text(),
                send(leader, managed.status(), secret, "PUT", path, body).text());
    }

    @Test
    void aCommandOnANodeThatCannotIsolateNeedsTheRightToTheNode() throws Exception {
        String confined = clientToken("exec", "namespace '*' { capabilities = ['alloc-exec'] }");
        String free = clientToken("node-exec", "namespace '*' { capabilities = ['alloc-exec', 'alloc-node-exec'] }");
        JsonNode allocations = Eventually.value(
                () -> manage("GET", "/v1/job/web/allocations?namespace=hidden", ""), rows -> !rows.isEmpty());
        String path = "/v1/client/allocation/" + allocations.at("/0/ID").asText() + "/exec";
        int admitted = leader.send("GET", path, "", "X-Nomad-Token", ROOT).status(); // The node has no client.
        assertNotEquals(403, admitted);
        registerNode(Map.of("driver.exec.isolated", "true"));
        send(leader, admitted, confined, "GET", path, "");
        registerNode(Map.of("driver.exec.isolated", "false"));
        send(leader, 403, confined, "GET", path, "");
        send(leader, admitted, free, "GET", path, "");
    }

    @Test
    void aTokenRegistersNoDirectoryThatItsJobsCouldNotReachAnyway() throws Exception {
        String secret = clientToken("register", "namespace '*' { capabilities = ['host-volume-register'] }");
        manage("PUT", "/v1/namespace", "{'Name': 'tame', 'Capabilities': {'DisabledTaskDrivers': ['raw_exec']}}");
        String path = "/v1/volume/host/register";
        String volume = "{'Volume': {'ID': 'ID', 'Name': 'ID', 'Namespace': '%s', 'HostPath': '%s', 'NodeID': '"
                + manage("GET", "/v1/nodes", "").at("/0/ID").asText() + "'}}";
        String first = volume.replace(": 'ID'", ": 'first'");
        String second = volume.replace(": 'ID'", ": 'second'");
        registerNode(Map.of());
        manage("PUT", path, first.formatted("hidden", "/volumes/first"));
        send(leader, 403, secret, "PUT", path, second.formatted("default", "/volumes/first"));
        send(leader, 403, secret, "PUT", path, first.formatted("hidden", "/volumes/other"));
        send(leader, 200, secret, "PUT", path, first.formatted("hidden", "/volumes/first"));
        registerNode(Map.of("driver.raw_exec", "1"));
        send(leader, 403, secret, "PUT", path, second.formatted("tame", "/volumes/first"));
        send(leader, 200, secret, "PUT", path, second.formatted("default", "/volumes/first"));
    }

    @Test
    void theHeadersOfAForwardedWriteLetNoReaderWriteToTheLog() throws Exception {
        String secret = clientToken("receipts", "namespace '*' { policy = 'read' }");
        for (String path : List.of("search", "validate/job", "jobs/parse", "acl/token/onetime/exchange")) {
            sendAsForwarded(secret, "/v1/" + path);
            assertEquals(List.of(), Receipts.TABLE.keys(server.view()), path);
        }
        sendAsForwarded(ROOT, "/v1/system/reconcile/summaries");
        assertEquals(1, Receipts.TABLE.keys(server.view()).size());
    }

    private static void sendAsForwarded(String secret, String path) throws Exception {
        String writeId = ServerWorld.real().wallClock().time() + "/id";
        leader.send("PUT", path, "{}", "X-Nomad-Token", secret, "X-Steppe-Hops", "1", "X-Steppe-Write-Id", writeId);
    }

    @Test
    void theListOfMembersSendsNoLocalSecretToOtherRegions() throws Exception {
        BlockingQueue<String> secrets = new LinkedBlockingQueue<>();
        HttpServer west = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        west.createContext("/v1/agent/members", exchange -> {
            secrets.add(String.valueOf(exchange.getRequestHeaders().getFirst("X-Nomad-Token")));
            exchange.sendResponseHeaders(403, -1);
            exchange.close();
        });
        west.start();
        try {
            RegionAccess.OtherRegion other = new RegionAccess.OtherRegion(
                    List.of("127.0.0.1:" + west.getAddress().getPort()), new TreeMap<>());
            ApiClient east = listen(
                    access(new RegionAccess.Places("", new TreeMap<>(Map.of("west", other)))), ApiOptions.WITH_ACLS);
            send(east, 200, secretOf(managementToken()), "GET", "/v1/agent/members", "");
            assertEquals("null", secrets.take());
            send(east, 200, ROOT, "GET", "/v1/agent/members", "");
            assertEquals(ROOT, secrets.take());
        } finally {
            west.stop(0);
        }
    }

    @Test
    void theQueueShowsOnlyTheJobsThatTheTokenMayRead() throws Exception {
        String secret = clientToken("queue", "namespace 'default' { policy = 'read' }");
        manage(
                "PUT",
                "/v1/jobs",
                JOB.formatted("hidden", 20).replace("web", "large").replace("600", "6000"));
        try {
            Eventually.holds(
                    "the job waits",
                    () -> manage("GET", "/v1/queue", "").toString().contains("large"));
            JsonNode queue = send(leader, 200, secret, "GET", "/v1/queue", "").json();
            assertTrue(queue.get("Jobs").isEmpty() && queue.get("Demand").isEmpty(), queue.toString());
        } finally {
            manage("DELETE", "/v1/job/large?namespace=hidden&purge=true", "");
        }
    }
}
