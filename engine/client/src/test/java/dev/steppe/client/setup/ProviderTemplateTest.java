package dev.steppe.client.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.client.AllocationUpdate;
import dev.steppe.client.ClientFixture;
import dev.steppe.client.ClientSettings;
import dev.steppe.client.provider.ByteText;
import dev.steppe.client.provider.DataQuery;
import dev.steppe.client.provider.DataResult;
import dev.steppe.client.provider.Provider;
import dev.steppe.client.provider.Providers;
import dev.steppe.client.provider.Workload;
import dev.steppe.client.vault.RecordedVault;
import dev.steppe.jobspec.Jackson;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Templates that read from providers, with real tasks. */
@StartsProcesses
final class ProviderTemplateTest {
    private static final DataResult DOWN = new DataResult.Failed("it is down");
    private static final String PRINTS_W = "echo $W; exec sleep 600";
    private static final String SECRET_W = "W={{ with secret `db` }}{{ .Data }}{{ end }}";

    private final ManualProvider consul = new ManualProvider("consul");
    private final ManualProvider vault = new ManualProvider("vault");

    @TempDir
    private Path directory;

    private ClientFixture fixture;

    /** Responds with what the test has set for the first argument of a query; until then, not at all. */
    private static final class ManualProvider implements Provider {
        private final String name;
        private final Map<String, DataResult> results = new HashMap<>();
        private final List<Map.Entry<String, Consumer<DataResult>>> watches = new ArrayList<>();

        ManualProvider(String name) {
            this.name = name;
        }

        synchronized void set(String argument, Object value) {
            DataResult result = value instanceof DataResult given ? given : new DataResult.Present(value);
            results.put(argument, result);
            watches.stream()
                    .filter(watch -> watch.getKey().equals(argument))
                    .forEach(watch -> watch.getValue().accept(result));
        }

        synchronized List<String> watched() {
            return watches.stream().map(Map.Entry::getKey).sorted().toList();
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public synchronized Watch watch(Workload reader, DataQuery query, Consumer<DataResult> listener) {
            var watch = Map.entry(query.arguments().get(0), listener);
            watches.add(watch);
            if (results.containsKey(watch.getKey())) {
                listener.accept(results.get(watch.getKey()));
            }
            return () -> {
                synchronized (this) {
                    watches.remove(watch);
                }
            };
        }

        @Override
        public void close() {}
    }

    @BeforeEach
    void open() throws Exception {
        fixture = new ClientFixture(
                directory,
                ClientSettings.builder()
                        .provider(context -> consul)
                        .provider(context -> vault)
                        .build());
    }

    @AfterEach
    void close() {
        fixture.close();
        assertEquals(List.of(), consul.watched());
    }

    /** Template {@code i} writes {@code local/i}; the first one sets variables. */
    private AllocationId run(String script, String... texts) {
        List<String> templates = new ArrayList<>();
        for (String text : texts) {
            templates.add("{'DestPath': 'local/" + templates.size() + "', 'Splay': 0, 'EmbeddedTmpl': '" + text + "', "
                    + (templates.isEmpty() ? "'Envvars': true}" : "'ChangeMode': 'noop'}"));
        }
        String task = ClientFixture.script("main", script, ", 'Templates': " + templates);
        return fixture.run(ClientFixture.job("service", task), "web", Held.NONE);
    }

    private Path file(AllocationId id, int number) {
        return fixture.directory(id).resolve("main/local/" + number);
    }

    private void awaitText(AllocationId id, int number, String text) {
        Eventually.equal(text, () -> Files.exists(file(id, number)) ? Files.readString(file(id, number)) : "no file");
    }

    private AllocationUpdate awaitEvent(AllocationId id, String part) throws InterruptedException {
        return fixture.await(
                id,
                update -> update.tasks().get("main").events().stream()
                        .anyMatch(event -> event.message().contains(part)));
    }

    private void restartTask(AllocationId id) throws InterruptedException {
        fixture.await(id, ClientStatus.RUNNING);
        Eventually.holds(
                "the task is found",
                () -> !fixture.client()
                        .restart(id, "main")
                        .handle((done, fault) -> fault != null)
                        .toCompletableFuture()
                        .get());
    }

    @Test
    void aTaskWaitsForItsProviderAndThenForItsKey() throws Exception {
        consul.set("k", DOWN);
        AllocationId id = run(PRINTS_W, "W={{ key `k` }}");
        awaitEvent(id, "Missing: key \"k\" (it is down)");
        consul.set("k", new DataResult.Absent());
        assertEquals(
                ClientStatus.PENDING,
                awaitEvent(id, "Missing: key \"k\"; the task starts").status());
        consul.set("k", "one");
        fixture.awaitOutput(id, "main", "one\n");
        consul.set("k", "two");
        fixture.awaitOutput(id, "main", "one\ntwo\n");
    }

    @Test
    void followsTheQueriesOfTheLatestRenderingOnce() {
        consul.set("name", "a");
        consul.set("a", "1");
        consul.set("b", "2");
        AllocationId id = run(PRINTS_W, "", "{{ key (key `name`) }}{{ keyExists `name` }}");
        awaitText(id, 1, "1true");
        consul.set("name", "b");
        awaitText(id, 1, "2true");
        Eventually.equal(List.of("b", "name"), consul::watched);
    }

    @Test
    void allTemplatesMakeTheirQueriesBeforeAnyIsAnswered() {
        run(PRINTS_W, "", "{{ key `a` }}{{ service `b` }}{{ secret `c` }}", "{{ key `d` }}");
        Eventually.equal(List.of("a", "b", "d"), consul::watched);
        Eventually.equal(List.of("c"), vault::watched);
    }

    @Test
    void variablesAreRequestedSideBySideAndOnce() {
        Map<String, Map<String, String>> variables = new HashMap<>();
        for (int i = 0; i < 40; i++) {
            variables.put("v" + i, Map.of("next", "v" + (i + 1)));
        }
        fixture.reports.variables(variables);
        awaitText(
                run(PRINTS_W, "", "{{ range loop 40 }}{{ len (nomadVar (print `v` .)) }}{{ end }}"), 1, "1".repeat(40));
        assertEquals(
                IntStream.rangeClosed(1, 40)
                        .mapToObj(count -> Math.min(count, TemplateVariables.IN_FLIGHT_MAX))
                        .toList(),
                fixture.reports.inFlightCounts());

        String chain = "{{ $p := `v0` }}{{ range loop 40 }}{{ $p = (nomadVar $p).next }}{{ end }}{{ $p }}";
        awaitText(run(PRINTS_W, "", chain), 1, "v40");
        assertEquals(80, fixture.reports.inFlightCounts().size());
    }

    /** Otherwise a new client would restart a task whose template also has a timestamp. */
    @Test
    void whatATemplateHasReadOfASecretLacksTheIdOfTheRequest() throws Exception {
        DataQuery query = new DataQuery("secret", List.of("db"));
        Object secret = RecordedVault.value(
                query,
                Jackson.MAPPER
                        .createObjectNode()
                        .put("sys/internal/ui/mounts/db", "{}")
                        .put("db", "{\"request_id\": \"one\", \"data\": {\"port\": 80}}"));
        Map<TemplateInputs.Query, DataResult> results =
                Map.of(new TemplateInputs.Query("vault", query), new DataResult.Present(secret));
        TemplateReading reading = new TemplateReading(
                null, new TemplateInputs(new Providers(List.of(vault)), results, null, Map.of(), true), false);
        reading.data("vault", query);
        assertEquals(
                query + "{\"Auth\":null,\"Data\":{\"port\":80},\"LeaseDuration\":0,\"LeaseID\":\"\","
                        + "\"Renewable\":false,\"Warnings\":[]}\0",
                reading.values());
    }

    @Test
    void aFileGetsAnyBytesAndTheEnvironmentRefusesThem() throws Exception {
        consul.set("k", ByteText.of(new byte[] {-128}));
        AllocationId id = run(PRINTS_W, "", "{{ key `k` }}{{ base64Decode `/u0A` }}");
        fixture.await(id, ClientStatus.RUNNING);
        assertEquals("80feed00", HexFormat.of().formatHex(Files.readAllBytes(file(id, 1))));
        consul.set("k", ByteText.of(new byte[] {-127}));
        Eventually.equal("81feed00", () -> HexFormat.of().formatHex(Files.readAllBytes(file(id, 1))));

        AllocationId refused = run(PRINTS_W, "W={{ key `k` }}");
        awaitEvent(refused, "is not UTF-8; pass it in base64");
        fixture.await(refused, ClientStatus.FAILED);
    }

    @Test
    void anAbsentKeyOfASecretIsReportedOrKeepsTheTaskFromStarting() throws Exception {
        vault.set("db", Map.of("Data", Map.of("pass", "hunter2")));
        String text = "W={{ (secret `db`).Data.password }}";
        awaitEvent(run(PRINTS_W, text), "local/0 contains <no value>");

        String strict =
                ", 'Templates': [{'DestPath': 'local/0', 'ErrMissingKey': true, 'EmbeddedTmpl': '" + text + "'}]";
        AllocationId id = fixture.run(
                ClientFixture.job("service", ClientFixture.script("main", PRINTS_W, strict)), "web", Held.NONE);
        awaitEvent(id, "reads the key \"password\", which does not exist");
        fixture.await(id, ClientStatus.FAILED);
        assertFalse(Files.exists(file(id, 0)));
    }

    @Test
    void anOutageChangesNothingAlsoOverARestartOfTheClient() throws Exception {
        vault.set("db", Map.of("Data", "hunter2"));
        consul.set("k", "one");
        AllocationId id = run(PRINTS_W, SECRET_W, "{{ env `W` }} {{ key `k` }}");
        fixture.awaitOutput(id, "main", "hunter2\n");
        vault.set("db", DOWN);
        awaitEvent(id, "The templates stay as they are: it is down");

        fixture.restart(() -> consul.set("k", "two"));
        awaitText(id, 1, "hunter2 two");
        restartTask(id);
        fixture.awaitOutput(id, "main", "hunter2\nhunter2\n");

        vault.set("db", Map.of("Data", "hunter2"));
        consul.set("k", "three");
        awaitText(id, 1, "hunter2 three");
        vault.set("db", Map.of("Data", "other"));
        fixture.awaitOutput(id, "main", "hunter2\nhunter2\nother\n");
    }

    @Test
    void aFileThatTheTaskHasChangedSetsNoVariables() throws Exception {
        vault.set("db", Map.of("Data", "hunter2"));
        AllocationId id = run(PRINTS_W, SECRET_W);
        fixture.awaitOutput(id, "main", "hunter2\n");
        Files.writeString(file(id, 0), "W=forged");
        fixture.restart(() -> {});
        restartTask(id);
        fixture.awaitOutput(id, "main", "hunter2\nhunter2\n");
    }

    @Test
    void secretsReachNeitherRecordsNorEvents() throws Exception {
        vault.set("db", Map.of("Data", "123"));
        AllocationId id = run(PRINTS_W, SECRET_W, "{{ env `W` | parseInt }}");
        fixture.awaitOutput(id, "main", "123\n");
        vault.set("db", Map.of("Data", "hunter2"));
        fixture.awaitOutput(id, "main", "123\nhunter2\n");
        assertFalse(awaitEvent(id, "fails in parseInt").toString().contains("hunter2"));
        fixture.restart(() -> assertFalse(records().contains("hunter2")));
        assertTrue(records().contains("textHash"));
    }

    private String records() {
        try (Stream<Path> files = Files.walk(directory.resolve("state"))) {
            StringBuilder all = new StringBuilder();
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                all.append(Files.readString(file, StandardCharsets.ISO_8859_1));
            }
            return all.toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aTaskFailsWithoutItsProviderOrWithTooManyQueries() throws Exception {
        AllocationId lacking = run(PRINTS_W, "{{ nomadServices }}");
        awaitEvent(lacking, "this node does not use nomad");
        fixture.await(lacking, ClientStatus.FAILED);

        for (int i = 0; i <= TemplateInputs.QUERIES_MAX; i++) {
            consul.set(Integer.toString(i), "");
        }
        AllocationId greedy = run(PRINTS_W, "{{ range loop 1001 }}{{ key (print .) }}{{ end }}");
        awaitEvent(greedy, "more than 1000 different queries");
        fixture.await(greedy, ClientStatus.FAILED);
    }
}
