package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient.Reply;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.server.ServerWorld;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Many writers of one object. The jobs are parameterized, so that the leader writes no entries for them. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class ConcurrentWritesTest {
    private static final int WRITERS = 32;
    /** The leader may write an epoch or a setting meanwhile. Retries would take hundreds of entries. */
    private static final int OTHER_ENTRIES_MAX = 4;

    private static final String SECRET = "2b778dd9-f5f1-6f29-b4b4-9a5fa948757a";
    private static final HaltSwitch.Recorder HALTS = new HaltSwitch.Recorder();
    private static final ExecutorService THREADS = Executors.newFixedThreadPool(WRITERS);

    @TempDir
    private static Path directory;

    private static DevAgent agent;
    private static ApiClient client;

    private interface Writer {
        Reply write(int number) throws Exception;
    }

    @BeforeAll
    static void start() throws Exception {
        agent = DevAgent.start(
                new DevOptions(List.of("global"), false, 0, 0, directory, true),
                ServerWorld.real().with(HALTS));
        client = new ApiClient(agent.addresses().get("global"));
        client.write("/v1/acl/bootstrap", "{\"BootstrapSecret\": \"" + SECRET + "\"}");
    }

    @AfterAll
    static void stop() {
        THREADS.shutdownNow();
        agent.close();
        assertEquals(List.of(), HALTS.halts());
    }

    @Test
    void eachSubmissionGetsTheIndexOfItsOwnVersion() throws Exception {
        for (String options :
                List.of("", "'PreserveCounts': true,", "'Submission': {'Source': 'x', 'Format': 'json'},")) {
            assertOwnIndexes("JobModifyIndex", race(n -> put("jobs", job("web", options.length() + "-" + n, options))));
        }
    }

    @Test
    void anUnchangedSubmissionGetsTheIndexThatTheJobHadAtItsEntry() throws Exception {
        List<Reply> replies = race(n -> put("jobs", job("same", "v" + n % 2, "")));
        TreeMap<Long, Integer> writers = new TreeMap<>();
        for (int n = 0; n < WRITERS; n++) {
            writers.put(replies.get(n).index(), n);
        }
        long expected = 0;
        int spec = -1;
        for (int n : writers.values()) {
            expected = n % 2 == spec ? expected : replies.get(n).index();
            spec = n % 2;
            assertEquals(expected, replies.get(n).json().path("JobModifyIndex").asLong());
        }
    }

    @Test
    void scalingAndItsNotesTakeOneEntryEach() throws Exception {
        put("jobs", job("scaled", "", ""));
        assertOwnIndexes(
                "JobModifyIndex",
                race(n -> put("job/scaled/scale", "{'Target': {'Group': 'g'}, 'Count': " + (n + 2) + "}")));
        assertOwnIndexes("Index", race(n -> put("job/scaled/scale", "{'Target': {'Group': 'g'}, 'Message': 'note'}")));
        assertEquals(
                "note",
                send("GET", "job/scaled/scale", "")
                        .json()
                        .at("/TaskGroups/g/Events/19/Message")
                        .asText());
    }

    @Test
    void allPurgesOfAJobSucceed() throws Exception {
        put("jobs", job("purged", "", ""));
        for (Reply reply : race(n -> send("DELETE", "job/purged?purge=true", ""))) {
            assertEquals(200, reply.status(), reply.text());
        }
    }

    @Test
    void eachWriterOfANewVariableGetsItsOwnItemsAndTheSameCreation() throws Exception {
        List<Reply> replies = race(n -> put("var/shared", "{'Items': {'by': '" + n + "'}}"));
        assertOwnIndexes("ModifyIndex", replies);
        JsonNode stored = send("GET", "var/shared", "").json();
        for (int n = 0; n < WRITERS; n++) {
            JsonNode variable = replies.get(n).json();
            assertEquals(n, variable.at("/Items/by").asInt(-1));
            assertEquals(stored.path("CreateIndex"), variable.path("CreateIndex"));
            assertEquals(stored.path("CreateTime"), variable.path("CreateTime"));
        }
    }

    @Test
    void oneContenderGetsALock() throws Exception {
        List<Reply> replies = race(n -> put("var/leader?lock-acquire", "{'Lock': {'TTL': '1h'}}"));
        assertEquals(
                Map.of(200, 1L, 409, WRITERS - 1L),
                replies.stream().collect(Collectors.groupingBy(Reply::status, Collectors.counting())));
    }

    @Test
    void eachUpdateOfATokenOrRoleGetsItsOwnRow() throws Exception {
        put("acl/policy/read", "{'Name': 'read', 'Rules': 'node { policy = \\'read\\' }'}");
        assertOwnRows("acl/token", "AccessorID", "'Type': 'management'");
        assertOwnRows("acl/role", "ID", "'Policies': [{'Name': 'read'}]");
    }

    @Test
    void eachChangeOfTheSchedulerGetsItsOwnIndex() throws Exception {
        assertOwnIndexes("Index", race(n -> put("operator/scheduler/configuration", "{}")));
    }

    private static void assertOwnRows(String path, String idField, String fields) throws Exception {
        Reply created = put(path, "{'Name': 'first', " + fields + "}");
        String id = created.json().path(idField).asText();
        List<Reply> replies =
                race(n -> put(path + "/" + id, "{'%s': '%s', 'Name': 'n%d', %s}".formatted(idField, id, n, fields)));
        assertOwnIndexes("ModifyIndex", replies);
        for (int n = 0; n < WRITERS; n++) {
            assertEquals("n" + n, replies.get(n).json().path("Name").asText());
            assertEquals(
                    created.index(), replies.get(n).json().path("CreateIndex").asLong());
        }
    }

    private static void assertOwnIndexes(String field, List<Reply> replies) throws Exception {
        for (Reply reply : replies) {
            assertEquals(200, reply.status(), reply.text());
            assertEquals(reply.index(), reply.json().path(field).asLong(), reply.text());
        }
        assertEquals(WRITERS, replies.stream().map(Reply::index).distinct().count());
    }

    /** Runs all writers at once, and checks that each has cost at most one entry. */
    private static List<Reply> race(Writer writer) throws Exception {
        long firstIndex = newIndex();
        List<Callable<Reply>> writes = IntStream.range(0, WRITERS)
                .<Callable<Reply>>mapToObj(n -> () -> writer.write(n))
                .toList();
        List<Reply> replies = new ArrayList<>();
        for (Future<Reply> reply : THREADS.invokeAll(writes)) {
            replies.add(reply.get());
        }
        long entryCount = newIndex() - firstIndex - 1;
        assertTrue(entryCount <= WRITERS + OTHER_ENTRIES_MAX, entryCount + " entries");
        return replies;
    }

    private static long newIndex() throws Exception {
        return put("var/mark", "{'Items': {'a': 'b'}}")
                .json()
                .required("ModifyIndex")
                .asLong();
    }

    private static String job(String id, String mark, String options) {
        return """
                {%s 'Job': {'ID': '%s', 'Type': 'batch', 'ParameterizedJob': {}, 'Meta': {'mark': '%s'},
                 'TaskGroups': [{'Name': 'g', 'Tasks': [{'Name': 't', 'Driver': 'raw_exec',
                 'Config': {'command': 'true'}}]}]}}""".formatted(options, id, mark);
    }

    private static Reply put(String path, String body) throws Exception {
        return send("PUT", path, body);
    }

    private static Reply send(String method, String path, String body) throws Exception {
        return client.send(method, "/v1/" + path, body.replace('\'', '"'), "X-Nomad-Token", SECRET);
    }
}
