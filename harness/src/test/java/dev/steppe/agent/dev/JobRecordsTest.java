package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient.Reply;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a development agent keeps about jobs: their files, and who scaled them. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class JobRecordsTest {
    @AutoClose
    private static CheckedAgent agent;

    private static ApiClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        agent = new CheckedAgent(directory, 2, "global");
        client = agent.api();
    }

    private static JsonNode submit(String id, int version, String source) throws Exception {
        return client.write("/v1/jobs", ApiJobs.service(id, 1, version).replace("job {}", source));
    }

    /** A job that can be scaled: its deployment is over. */
    private static void deployed(String id, String source) throws Exception {
        submit(id, 1, source);
        client.await(
                "/v1/job/" + id + "/deployment",
                row -> row.path("Status").asText().equals("successful"));
    }

    private static String source(String id, String query) throws Exception {
        return client.read("/v1/job/" + id + "/submission" + query)
                .path("Source")
                .asText();
    }

    private static Reply scale(String id, String members) throws Exception {
        return client.send("PUT", "/v1/job/" + id + "/scale", "{\"Target\": {\"Group\": \"app\"}, " + members + "}");
    }

    @Test
    void showsTheFileOfEachVersion() throws Exception {
        submit("files/shop", 1, "# first");
        submit("files/shop", 2, "# second");
        submit("files/shop", 2, "# second, with another comment");
        assertEquals("# first", source("files%2Fshop", "?version=0"));
        JsonNode newest = client.read("/v1/job/files/shop/submission");
        assertEquals("# second, with another comment", newest.path("Source").asText());
        assertEquals("hcl2", newest.path("Format").asText());
        assertEquals("files/shop", newest.path("JobID").asText());
        client.write("/v1/job/files%2Fshop/revert", "{\"JobID\": \"files/shop\", \"JobVersion\": 0}");
        assertEquals("# first", source("files%2Fshop", "?version=2"), "a version that was reverted to");
        Reply unknown = client.get("/v1/job/files%2Fshop/submission?version=9");
        assertEquals(404, unknown.status());
        assertEquals("job source not found", unknown.text());
    }

    @Test
    void aJobRunsWhoseFileIsTooLongToBeKept() throws Exception {
        JsonNode written = submit("long", 1, "x".repeat(1_000_000));
        assertTrue(
                written.path("Warnings").asText().startsWith("the file of the job is not kept: it has 1000"),
                written.toString());
        assertEquals(0, client.read("/v1/job/long").path("Version").asInt());
        assertEquals(404, client.get("/v1/job/long/submission").status());
    }

    @Test
    void keepsAFileForWhichTheEntryOfItsJobHasNoRoom() throws Exception {
        String meta = "\"Meta\": {\"a\": \"" + "y".repeat(60_000) + "\"},";
        String source = "x".repeat(999_000);
        client.write("/v1/jobs", ApiJobs.service("large", 1, 1, meta).replace("job {}", source));
        assertEquals(source.length(), source("large", "").length());
    }

    /** The index of the list of variables is that of the table in which all of this is kept. */
    @Test
    void filesAndEventsGoWithTheJob() throws Exception {
        deployed("gone", "# old");
        assertEquals(200, scale("gone", "\"Count\": 2").status());
        Reply before = client.get("/v1/vars");
        client.done("DELETE", "/v1/job/gone?purge=true", "");
        assertTrue(client.get("/v1/vars?index=" + before.index()).index() > before.index());
        client.write("/v1/jobs", ApiJobs.service("gone", 1, 1).replace("job {}", ""));
        assertEquals(404, client.get("/v1/job/gone/submission").status());
        assertTrue(
                client.read("/v1/job/gone/scale").at("/TaskGroups/app/Events").isNull());
    }

    @Test
    void showsNoDeploymentOfAPurgedJobAsThatOfItsSuccessor() throws Exception {
        deployed("again", "# old");
        client.done("DELETE", "/v1/job/again?purge=true", "");
        client.write("/v1/jobs", ApiJobs.service("again", 0, 1));
        assertTrue(client.read("/v1/job/again/deployment").isNull());
        assertEquals(1, client.read("/v1/job/again/deployments?all=true").size());
    }

    @Test
    void listsWhoScaledAGroup() throws Exception {
        deployed("scaled", "# any");
        long seen = client.get("/v1/job/scaled/scale").index();
        Reply reply = scale("scaled", "\"Count\": 3, \"Message\": \"more\", \"Meta\": {\"by\": \"ann\"}");
        assertEquals(200, reply.status(), reply.text());
        Reply shown = client.get("/v1/job/scaled/scale?index=" + seen);
        assertEquals("# any", source("scaled", "?version=1"), "a version that scaling made");
        JsonNode event = shown.json().at("/TaskGroups/app/Events/0");
        assertEquals(3, event.path("Count").asInt());
        assertEquals(1, event.path("PreviousCount").asInt());
        assertEquals("more", event.path("Message").asText());
        assertEquals("ann", event.at("/Meta/by").asText());
        assertEquals(reply.json().path("EvalID"), event.path("EvalID"));
        assertEquals(reply.index(), event.path("CreateIndex").asLong());
        assertEquals(
                200,
                scale("scaled", "\"Error\": true, \"Message\": \"no metrics\"").status());
        for (int number = 0; number < 20; number++) {
            scale("scaled", "\"Message\": \"event " + number + "\"");
        }
        JsonNode events = client.read("/v1/job/scaled/scale").at("/TaskGroups/app/Events");
        assertEquals(20, events.size());
        assertEquals("event 19", events.at("/0/Message").asText());
        assertEquals(
                3,
                client.read("/v1/job/scaled/scale")
                        .at("/TaskGroups/app/Desired")
                        .asInt());
    }

    @Test
    void refusesEventsThatContradictThemselves() throws Exception {
        submit("strict", 1, "# any");
        List<List<String>> refused = List.of(
                List.of("\"Count\": 2, \"Error\": true", "leave out Count"),
                List.of("\"Count\": \"2\"", "a whole number"),
                List.of("\"Message\": \"" + "x".repeat(5_000) + "\"", "are too long"));
        for (List<String> list : refused) {
            Reply reply = scale("strict", list.get(0));
            assertEquals(400, reply.status());
            assertTrue(reply.text().contains(list.get(1)), reply.text());
        }
        Reply group =
                client.send("PUT", "/v1/job/strict/scale", "{\"Target\": {\"Group\": \"no\"}, \"Message\": \"a\"}");
        assertEquals("task group \"no\" specified for scaling does not exist in job", group.text());
    }
}
