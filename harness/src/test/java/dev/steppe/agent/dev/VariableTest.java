package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient.Reply;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.server.ServerWorld;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Variables of a development agent, called over HTTP. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class VariableTest {
    private static final String SECRET = "hunter2-planted-7f3a";
    private static final HaltSwitch.Recorder HALTS = new HaltSwitch.Recorder();

    /** By how much the clock of the servers is ahead. */
    private static final AtomicLong SKIPPED_NS = new AtomicLong();

    @TempDir
    private static Path directory;

    private static DevAgent agent;
    private static String address;
    private static ApiClient client;

    @BeforeAll
    static void start() throws Exception {
        DevOptions options = new DevOptions(List.of("global"), false, 0, 0, directory);
        ServerWorld real = ServerWorld.real();
        agent = DevAgent.start(
                options,
                new ServerWorld(
                        () -> System.nanoTime() + SKIPPED_NS.get(),
                        real.wallClock(),
                        real.entropy(),
                        HALTS,
                        null,
                        view -> {}));
        address = agent.addresses().get("global");
        client = new ApiClient(address);
    }

    @AfterAll
    static void stop() {
        agent.close();
        assertEquals(List.of(), HALTS.halts());
    }

    private static String items(String name, String value) {
        return "{\"Items\": {\"" + name + "\": \"" + value + "\"}}";
    }

    private static List<String> paths(String query) throws Exception {
        return client.read("/v1/vars" + query).findValuesAsText("Path");
    }

    @Test
    void readsBackWhatWasWritten() throws Exception {
        JsonNode written =
                client.write("/v1/var/nomad/jobs/web?cas=0", "{\"Items\": {\"user\": \"joe\", \"pass\": \"x\"}}");
        JsonNode read = client.read("/v1/var/nomad%2Fjobs%2Fweb");
        assertEquals(written, read);
        assertEquals("{\"pass\":\"x\",\"user\":\"joe\"}", read.path("Items").toString());
        assertEquals("nomad/jobs/web", read.path("Path").asText());
        assertEquals(read.path("CreateIndex"), read.path("ModifyIndex"));
        JsonNode changed = client.write("/v1/var/nomad/jobs/web", items("user", "ann"));
        assertEquals(read.path("CreateIndex"), changed.path("CreateIndex"));
        assertEquals(read.path("CreateTime"), changed.path("CreateTime"));
        assertTrue(
                changed.path("ModifyIndex").asLong() > read.path("ModifyIndex").asLong());
        assertEquals("{\"user\":\"ann\"}", changed.path("Items").toString());
    }

    @Test
    void writesOnlyOverTheIndexThatTheClientHasSeen() throws Exception {
        long index = client.write("/v1/var/cas/one?cas=0", items("a", "1"))
                .path("ModifyIndex")
                .asLong();
        Reply again = client.send("PUT", "/v1/var/cas/one?cas=0", items("a", "2"));
        assertEquals(409, again.status());
        assertEquals(index, again.json().path("ModifyIndex").asLong());
        assertEquals("1", again.json().at("/Items/a").asText());
        Reply missing = client.send("PUT", "/v1/var/cas/none?cas=7", items("a", "2"));
        assertEquals(409, missing.status());
        assertEquals(0, missing.json().path("ModifyIndex").asLong(-1));
        assertEquals(409, client.send("DELETE", "/v1/var/cas/one?cas=1", "").status());
        client.write("/v1/var/cas/one?cas=" + index, items("a", "3"));
        assertEquals(204, client.send("DELETE", "/v1/var/cas/one", "").status());
        Reply gone = client.get("/v1/var/cas/one");
        assertEquals(404, gone.status());
        assertEquals("variable not found", gone.text());
    }

    private static String locked(String id, String items) {
        return "{\"Items\": {" + items + "}, \"Lock\": {\"ID\": \"" + id + "\", \"TTL\": \"10s\"}}";
    }

    @Test
    void onlyTheHolderOfALockWrites() throws Exception {
        String path = "/v1/var/locks/one";
        JsonNode held = client.write(path + "?lock-acquire=", locked("", ""));
        String id = held.at("/Lock/ID").asText();
        assertEquals("10000ms", held.at("/Lock/TTL").asText());
        assertEquals(
                409, client.send("PUT", path + "?lock-acquire=", locked("", "")).status());
        assertEquals(409, client.send("PUT", path, items("a", "1")).status());
        assertEquals(409, client.send("DELETE", path, "").status());
        assertEquals(
                409,
                client.send("PUT", path + "?lock-renew=", locked("other", "")).status());
        client.write(path, locked(id, "\"a\": \"2\""));
        assertEquals(
                id,
                client.write(path + "?lock-renew=", locked(id, ""))
                        .at("/Lock/ID")
                        .asText());
        assertTrue(client.write(path + "?lock-release=", locked(id, ""))
                .path("Lock")
                .isMissingNode());
        assertEquals(
                409, client.send("PUT", path + "?lock-renew=", locked(id, "")).status());
        assertEquals("2", client.read(path).at("/Items/a").asText());
        client.write(path, items("a", "3"));
        assertEquals(
                400,
                client.send("PUT", path + "?lock-acquire=", "{\"Lock\": {\"TTL\": \"1s\"}}")
                        .status());
    }

    @Test
    void aLockEndsThatNobodyRenews() throws Exception {
        String path = "/v1/var/locks/two";
        String id = client.write(path + "?lock-acquire=", locked("", "\"a\": \"1\""))
                .at("/Lock/ID")
                .asText();
        SKIPPED_NS.addAndGet(TimeUnit.SECONDS.toNanos(20));
        assertEquals(
                409, client.send("PUT", path + "?lock-acquire=", locked("", "")).status(), "the delay");
        SKIPPED_NS.addAndGet(TimeUnit.SECONDS.toNanos(6));
        JsonNode next = client.write(path + "?lock-acquire=", locked("", ""));
        assertNotEquals(id, next.at("/Lock/ID").asText());
        assertEquals(
                409, client.send("PUT", path + "?lock-renew=", locked(id, "")).status());
        assertEquals("1", client.read(path).at("/Items/a").asText());
    }

    @Test
    void concurrentWritersLoseNothing() throws Exception {
        List<CompletableFuture<Void>> writers = new ArrayList<>();
        client.write("/v1/var/counter", items("n", "0"));
        for (int writer = 0; writer < 4; writer++) {
            writers.add(CompletableFuture.runAsync(() -> {
                for (int done = 0; done < 5; ) {
                    try {
                        JsonNode seen = client.read("/v1/var/counter");
                        String next = Integer.toString(seen.at("/Items/n").asInt() + 1);
                        String path = "/v1/var/counter?cas=" + seen.path("ModifyIndex");
                        done += client.send("PUT", path, items("n", next)).status() == 200 ? 1 : 0;
                    } catch (Exception fault) {
                        throw new IllegalStateException(fault);
                    }
                }
            }));
        }
        writers.forEach(CompletableFuture::join);
        assertEquals(20, client.read("/v1/var/counter").at("/Items/n").asInt());
    }

    @Test
    void listsByNamespacePrefixAndPage() throws Exception {
        assertTrue(client.send("PUT", "/v1/var/a?namespace=lists", items("a", "1"))
                .text()
                .endsWith("is in nonexistent namespace \"lists\""));
        client.write("/v1/namespace", "{\"Name\": \"lists\"}");
        client.write("/v1/namespace", "{\"Name\": \"more-lists\"}");
        for (String path : List.of("list/a", "list/b", "list/c", "other")) {
            client.write("/v1/var/" + path + "?namespace=lists", items("a", SECRET));
        }
        client.write("/v1/var/list/d?namespace=more-lists", items("a", "1"));
        assertEquals(List.of("list/a", "list/b", "list/c", "other"), paths("?namespace=lists"));
        assertEquals(List.of("list/a", "list/b", "list/c"), paths("?namespace=lists&prefix=list/"));
        assertEquals(List.of("list/a", "list/b", "list/c", "list/d"), paths("?namespace=*&prefix=list/"));
        Reply page = client.get("/v1/vars?namespace=lists&per_page=2");
        String next = page.response().headers().firstValue("X-Nomad-NextToken").orElseThrow();
        assertEquals(List.of("list/c", "other"), paths("?namespace=lists&per_page=2&next_token=" + next));
        assertFalse(page.text().contains(SECRET));
    }

    @Test
    void aBlockingQueryEndsWhenItsVariableChanges() throws Exception {
        Reply seen = client.get("/v1/var/held");
        assertEquals(404, seen.status());
        CompletableFuture<Reply> held = CompletableFuture.supplyAsync(() -> {
            try {
                return client.get("/v1/var/held?index=" + seen.index());
            } catch (Exception fault) {
                throw new IllegalStateException(fault);
            }
        });
        JsonNode written = client.write("/v1/var/held", items("a", "1"));
        while (held.join().status() == 404) { // Another test wrote another variable.
            held = CompletableFuture.completedFuture(
                    client.get("/v1/var/held?index=" + held.join().index()));
        }
        assertEquals(written, held.join().json());
    }

    @Test
    void refusesWhatIsNoVariableWithoutQuotingIt() throws Exception {
        String big = "x".repeat(65_536);
        List<List<String>> refused = List.of(
                List.of("/v1/var/a.b", items("a", SECRET), "is no path of a variable"),
                List.of("/v1/var/" + "a".repeat(129), items("a", SECRET), "1 to 128 letters"),
                List.of("/v1/var/a//b", items("a", SECRET), "remove the slash"),
                List.of("/v1/var/nomad/other", items("a", SECRET), "is reserved"),
                List.of("/v1/var/a?namespace=a/b", items("a", SECRET), "is no name"),
                List.of("/v1/var/a", "{\"Items\": {}}", "has no items"),
                List.of("/v1/var/a", "{\"Items\": {\"a\": [\"" + SECRET + "\"]}}", "a text as its value"),
                List.of("/v1/var/a", "{\"Items\": " + SECRET + "}", "must be a JSON object"),
                List.of("/v1/var/a", "{\"Path\": \"b\", \"Items\": {\"a\": \"" + SECRET + "\"}}", "another one"),
                List.of("/v1/var/a", items("a", big), "have 65537 bytes; 65536 are possible"));
        for (List<String> list : refused) {
            Reply reply = client.send("PUT", list.get(0), list.get(1));
            assertEquals(400, reply.status(), list.get(0) + ": " + reply.text());
            assertTrue(reply.text().contains(list.get(2)), reply.text());
            assertFalse(reply.text().contains(SECRET), reply.text());
        }
        assertEquals(
                200,
                client.send("PUT", "/v1/var/big", items("a", big.substring(1))).status());
    }

    /** Searches everything that the agent leaves behind or shows to others. */
    @Test
    void aSecretIsFoundNowhereElse() throws Exception {
        List<String> shown = new CopyOnWriteArrayList<>();
        Handler log = new Handler() {
            @Override
            public void publish(LogRecord record) {
                shown.add(new SimpleFormatter().format(record));
            }

            @Override
            public void flush() {
                // Nothing waits.
            }

            @Override
            public void close() {
                // Nothing is open.
            }
        };
        Logger root = Logger.getLogger("");
        root.addHandler(log);
        HttpRequest events =
                HttpRequest.newBuilder(URI.create(address + "/v1/event/stream")).build();
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(
                HttpClient.newHttpClient()
                        .send(events, BodyHandlers.ofInputStream())
                        .body(),
                StandardCharsets.UTF_8))) {
            client.write("/v1/var/planted", items(SECRET, SECRET));
            client.write("/v1/var/planted", items("again", SECRET));
            client.send("PUT", "/v1/var/planted?cas=1", "{\"Items\": {\"a\": " + SECRET);
            JsonNode job = client.write("/v1/jobs", ApiJobs.service("after", 0, 1));
            String line = lines.readLine();
            while (!line.contains("\"after\"")) {
                shown.add(line);
                line = lines.readLine();
            }
            assertNotEquals(0, job.path("Index").asLong());
        } finally {
            root.removeHandler(log);
        }
        for (String path : List.of("/v1/vars", "/v1/metrics", "/v1/metrics?format=prometheus", "/v1/agent/self")) {
            shown.add(client.get(path).text());
        }
        assertFalse(String.join("\n", shown).contains(SECRET));
        int fileCount = 0;
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String content = Files.readString(file, StandardCharsets.ISO_8859_1);
                assertFalse(content.contains(SECRET), file.toString());
                fileCount += content.contains("variable/default/planted") ? 1 : 0;
            }
        }
        assertTrue(fileCount > 0, "the log has the variable");
        assertEquals(SECRET, client.read("/v1/var/planted").at("/Items/again").asText());
    }

    @Test
    void aLostKeyIsNamedAndBlocksNothingElse() throws Exception {
        client.write("/v1/var/locked", items("a", SECRET));
        Path keys = directory.resolve("variables.key");
        Path aside = Files.move(keys, directory.resolve("aside"));
        try {
            assertEquals(
                    "the keys of the variables, " + keys + ", are gone: bring the file back",
                    client.get("/v1/var/locked").text());
            assertEquals(
                    500, client.send("PUT", "/v1/var/fresh", items("a", "1")).status(), "no other key is made");
            assertTrue(VariableKeys.create(keys));
            client.write("/v1/var/fresh", items("a", "1"));
            Reply reply = client.get("/v1/var/locked");
            assertEquals(500, reply.status());
            assertTrue(reply.text().startsWith(keys + " has no key "), reply.text());
            assertTrue(paths("").contains("locked"));
            assertEquals(200, client.get("/v1/jobs").status());
        } finally {
            Files.move(aside, keys, StandardCopyOption.REPLACE_EXISTING);
        }
        assertEquals(SECRET, client.read("/v1/var/locked").at("/Items/a").asText());
    }
}
