package dev.steppe.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.steppe.client.TaskState.Phase;
import dev.steppe.client.provider.DataQuery;
import dev.steppe.client.provider.DataResult;
import dev.steppe.client.provider.Provider;
import dev.steppe.client.provider.ServiceInstance;
import dev.steppe.client.provider.Workload;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Slot;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.processes.StartsProcesses;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which services an allocation with real tasks registers, and when. */
@StartsProcesses
final class AllocationServicesTest {
    private static final AllocationId ID = new AllocationId(1, 1);
    private static final Held PORT =
            new Held(List.of(new Held.Port("http", 20_001, 0, "127.0.0.2", false)), List.of(), List.of(), 0);
    private static final String FILE_CHECK = """
            'Checks': [{'Type': 'script', 'Interval': '5s', 'Timeout': '1m', 'Command': 'sh',
              'Args': ['-c', 'exit $(cat $NOMAD_ALLOC_DIR/data/state || echo 2)']}]""";

    /** Every list that the provider {@code consul} was given. */
    private final List<List<ServiceInstance>> lists = new CopyOnWriteArrayList<>();

    @TempDir
    private Path directory;

    private ClientFixture fixture;
    private volatile Consumer<String> latestOutcome = problem -> {};

    private final class RecordingProvider implements Provider {
        @Override
        public String name() {
            return "consul";
        }

        @Override
        public void register(Workload allocation, List<ServiceInstance> instances, Consumer<String> outcome) {
            latestOutcome = outcome;
            lists.add(instances);
        }

        @Override
        public Watch watch(Workload reader, DataQuery query, Consumer<DataResult> listener) {
            throw new AssertionError("no template reads " + query);
        }

        @Override
        public void close() {}
    }

    @BeforeEach
    void open() throws Exception {
        fixture = new ClientFixture(
                directory,
                ClientSettings.builder()
                        .provider(context -> new RecordingProvider())
                        .build());
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    /** Runs or updates the allocation. The fields of the group and of its task each end in a comma. */
    private void run(String group, String task, boolean isCanary) {
        Job job = ClientFixture.job("""
                {'ID': 'shop', 'TaskGroups': [{'Name': 'web', %s
                  'Networks': [{'DynamicPorts': [{'Label': 'http'}]}],
                  'Tasks': [{'Name': 'main', %s 'Driver': 'raw_exec',
                    'Config': {'command': 'sleep', 'args': ['600']}}]}]}
                """.formatted(group, task).replace('\'', '"'));
        fixture.run(new AssignedAllocation(ID, new Slot(job.key(), "web", 2), job, 0, 1, PORT, List.of(), isCanary));
    }

    private <T> AllocationUpdate await(Function<Registration, T> field, List<T> expected) throws InterruptedException {
        return fixture.await(
                ID,
                update -> update.registrations().stream().map(field).toList().equals(expected));
    }

    private static TaskState main(AllocationUpdate update) {
        return update.tasks().get("main");
    }

    private static boolean hasEvent(AllocationUpdate update, String text) {
        return main(update).events().stream().anyMatch(event -> event.message().contains(text));
    }

    @Test
    void replacesVariablesAndChoosesNamesAndAddresses() throws Exception {
        run("""
                'Services': [
                  {'Provider': 'nomad', 'PortLabel': 'http', 'Tags': ['i-${NOMAD_ALLOC_INDEX}', '${node.datacenter}'],
                   'Meta': {'State': 'running', 'port': '${NOMAD_PORT_http}'}},
                  {'Provider': 'nomad', 'Name': '${JOB}-db', 'PortLabel': '5432', 'Address': 'db.example.test'},
                  {'Provider': 'nomad', 'Name': 'plain'},
                  {'Provider': 'nomad', 'Name': 'plain'},
                  {'Provider': 'nomad', 'Name': 'lost', 'PortLabel': 'admin'},
                  {'Provider': 'nomad', 'Name': 'long', 'Tags': ['%s']}],
                """.formatted("x".repeat(StoredRegistrations.MAX_BYTES)), """
                'Templates': [{'DestPath': 'local/env', 'Envvars': true, 'EmbeddedTmpl': 'DOMAIN=a.test'}],
                'Services': [{'Provider': 'nomad', 'PortLabel': 'http', 'AddressMode': 'driver', 'Tags': ['${DOMAIN}']}],
                """, false);

        AllocationUpdate update =
                fixture.await(ID, report -> report.registrations().size() == 5);
        String prefix =
                "_nomad-task-" + new PublicIds(ClientConfig.in(directory).region()).text(ID);
        assertEquals(
                List.of(
                        "-group-web-shop-web-http shop-web 127.0.0.2:20001 [i-2, dc1]",
                        "-group-web-shop-db-5432 shop-db db.example.test:5432 []",
                        "-group-web-plain- plain 127.0.0.2:0 []",
                        "-group-web-plain--2 plain 127.0.0.2:0 []",
                        "-main-shop-web-main-http shop-web-main 127.0.0.2:20001 [a.test]"),
                update.registrations().stream()
                        .map(row -> row.id().replace(prefix, "") + " " + row.name() + " " + row.address() + ":"
                                + row.port() + " " + row.tags())
                        .toList());
        assertEquals(
                Map.of("State", "running", "port", "20001"),
                update.registrations().get(0).meta());
        assertTrue(hasEvent(update, "\"lost\" is not registered: the group has no port \"admin\""));
        assertTrue(hasEvent(update, "\"long\" is not registered: an allocation may register"));

        String row = TaskStates.text(update.tasks(), update.registrations(), 1 << 20);
        assertEquals(update.registrations(), StoredRegistrations.read(row));
        assertEquals(row.indexOf("\"State\":"), row.lastIndexOf("\"State\":"), "servers search for this text");
    }

    @ParameterizedTest
    @ValueSource(strings = {"checks", "task_states"})
    void isHealthyOnlyOnceTheProviderHasAcceptedTheServices(String source) throws Exception {
        run("'Update': {'MinHealthyTime': 0, 'HealthCheck': '" + source + "'}, 'Services': [{}],", "", false);
        assertEquals(Health.UNKNOWN, fixture.await(ID, ClientStatus.RUNNING).health());
        latestOutcome.accept("");
        fixture.await(ID, update -> update.health() == Health.HEALTHY);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'Name': 'a'} | the provider refuses
            {'Name': 'a', 'Provider': 'nomad', 'PortLabel': 'admin'} | "a" is not registered: the group has no port
            {'Name': 'a', 'Provider': 'nomad', 'Tags': ['LONG']} | "a" is not registered: an allocation may register
            """)
    void isUnhealthyWithTheReasonIfAServiceIsNotRegistered(String service, String reason) throws Exception {
        String services = service.replace("LONG", "x".repeat(StoredRegistrations.MAX_BYTES));
        run("'Update': {'MinHealthyTime': 0, 'HealthyDeadline': '1m'}, 'Services': [" + services + "],", "", false);
        fixture.await(ID, ClientStatus.RUNNING);
        latestOutcome.accept("the provider refuses");
        fixture.advanceMs(60_000);

        AllocationUpdate update = fixture.await(ID, report -> report.health() == Health.UNHEALTHY);
        TaskEvent last = main(update).events().get(main(update).events().size() - 1);
        assertEquals("Alloc Unhealthy", last.type());
        assertTrue(last.message().contains(reason), last.message());
    }

    @Test
    void theProviderGetsTheCheckThatTheClientProbes() throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/up/main", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
        try {
            int port = server.getAddress().getPort();
            run("", """
                    'Templates': [{'DestPath': 'local/env', 'Envvars': true, 'EmbeddedTmpl': 'PORT=%d\\nPAGE=up'}],
                    'Services': [{'PortLabel': '${PORT}', 'Checks': [
                      {'Type': 'http', 'Path': '${PAGE}/${NOMAD_TASK_NAME}', 'Interval': '5s', 'Timeout': '1m'}]}],
                    """.formatted(port), false);
            AllocationUpdate update =
                    fixture.await(ID, report -> report.checks().get(0).timeMs() > 0);

            String url = "http://127.0.0.1:" + port + "/up/main";
            assertEquals("HTTP GET " + url + ": 200", update.checks().get(0).output());
            assertEquals(
                    url,
                    lists.get(lists.size() - 1)
                            .get(0)
                            .checks()
                            .get(0)
                            .resolved()
                            .url());
        } finally {
            server.stop(0);
        }
    }

    @Test
    void servicesLeaveBeforeTheirShutdownDelays() throws Exception {
        run(
                "'ShutdownDelay': '4s', 'Services': [{'Provider': 'nomad', 'Name': 'group'}],",
                "'ShutdownDelay': '3s', 'Services': [{'Provider': 'nomad', 'Name': 'task'}],",
                false);
        await(Registration::outlastsStop, List.of(false, true));

        fixture.client().stop(ID, "test");
        assertFalse(hasEvent(await(Registration::name, List.of("task")), "Waiting"));
        fixture.advanceMs(4_000);
        AllocationUpdate delayed = await(Registration::name, List.of());
        assertEquals(Phase.RUNNING, main(delayed).phase());
        assertTrue(hasEvent(delayed, "Waiting 3s") && !hasEvent(delayed, "interrupt"), delayed.toString());
    }

    @Test
    void onlyTheServiceOfATaskLeavesWhileItRestarts() throws Exception {
        run("'Services': [{'Name': 'group'}],", "'Services': [{'Name': 'task'}],", false);
        fixture.await(ID, ClientStatus.RUNNING);
        fixture.client().restart(ID, "main").toCompletableFuture().get();
        fixture.await(ID, update -> main(update).restarts() == 1 && main(update).phase() == Phase.RUNNING);
        fixture.client().stop(ID, "test");
        fixture.await(ID, ClientStatus.COMPLETE);

        assertEquals(
                "[[group], [group, task], [group], [group, task], []]",
                lists.stream()
                        .dropWhile(List::isEmpty)
                        .map(list -> list.stream().map(ServiceInstance::name).toList())
                        .toList()
                        .toString());
    }

    @Test
    void promotionAndUpdatesInPlaceKeepTheIdTheHealthAndTheTask() throws Exception {
        String service =
                "'Services': [{'Provider': 'nomad', 'Tags': ['%s'], 'CanaryTags': ['new'], " + FILE_CHECK + "}],";
        run(service.formatted("live"), "", true);
        String id = await(Registration::health, List.of("critical"))
                .registrations()
                .get(0)
                .id();
        await(Registration::tags, List.of(List.of("new")));
        await(row -> row.afterPromotion().tags(), List.of(List.of("live")));
        for (Map.Entry<String, String> state : List.of(Map.entry("1", "warning"), Map.entry("0", "passing"))) {
            Files.writeString(fixture.directory(ID).resolve("alloc/data/state"), state.getKey());
            fixture.advanceMs(5_000);
            await(Registration::health, List.of(state.getValue()));
        }

        for (String tag : List.of("live", "edited")) {
            run(service.formatted(tag), "", false);
            AllocationUpdate update = await(Registration::tags, List.of(List.of(tag)));
            assertEquals(id, update.registrations().get(0).id());
            assertEquals("passing", update.registrations().get(0).health());
            assertEquals(0, main(update).restarts());
        }
    }

    @Test
    void aCanaryIsRegisteredIfOnlyItsOwnTagsFit() throws Exception {
        String tag = "x".repeat(StoredRegistrations.MAX_BYTES * 2 / 3);
        run(
                "'Services': [{'Provider': 'nomad', 'Tags': ['%s'], 'CanaryTags': ['%<s', 'new']}],".formatted(tag),
                "",
                true);
        await(row -> row.afterPromotion().tags().size(), List.of(2));
    }

    @Test
    void aRestartedClientNeverRegistersLessThanBefore() throws Exception {
        run(
                "",
                "'Templates': [{'DestPath': 'local/env', 'Envvars': true, 'EmbeddedTmpl': 'TAG=new'}],"
                        + "'Services': [{'CanaryTags': ['${TAG}'], 'AddressMode': 'driver', 'PortLabel': 'http', "
                        + FILE_CHECK + "}],",
                true);
        fixture.await(ID, ClientStatus.RUNNING);
        fixture.awaitCheckAfter(ID, 0);
        Files.writeString(fixture.directory(ID).resolve("alloc/data/state"), "0");
        fixture.advanceMs(5_000);
        fixture.await(ID, update -> update.checks().get(0).passes());

        fixture.restart(lists::clear);
        fixture.await(ID, update -> update.checks().get(0).passes());

        assertEquals(
                List.of("[127.0.0.2:20001 [new] PASSING]"),
                lists.stream()
                        .map(list -> list.stream()
                                .map(row -> row.address() + ":" + row.port() + " " + row.tags() + " "
                                        + row.checks().get(0).health())
                                .toList()
                                .toString())
                        .distinct()
                        .toList());
    }
}
