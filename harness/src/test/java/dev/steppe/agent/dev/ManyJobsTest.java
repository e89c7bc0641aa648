package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient.Reply;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many jobs are submitted in one request, and listed in pages. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class ManyJobsTest {
    private static final String BULK = "/v1/jobs/bulk";

    @AutoClose
    private static CheckedAgent agent;

    private static ApiClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        agent = new CheckedAgent(directory, 2, "east", "west");
        client = new ApiClient(agent.address());
    }

    private static String jobs(String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> ApiJobs.batch(prefix + i, ""))
                .collect(Collectors.joining());
    }

    private static List<String> column(JsonNode rows, String field) {
        return rows.valueStream().map(row -> row.path(field).asText()).toList();
    }

    @Test
    void givesEachJobTheResultThatItWouldGetAlone() throws Exception {
        List<String> bodies = List.of(
                ApiJobs.batch("good", ""),
                ApiJobs.batch("bad", "\"Priority\": 500,"),
                "{\"Nonsense\": 1}",
                ApiJobs.batch("away", "\"Region\": \"west\","));

        Reply reply = client.send("PUT", BULK, "[" + String.join(",", bodies) + "]");

        assertEquals(207, reply.status());
        assertEquals(List.of("200", "500", "400", "200"), column(reply.json(), "Status"));
        for (int i = 1; i <= 2; i++) {
            assertEquals(
                    client.send("PUT", "/v1/jobs", bodies.get(i)).text(),
                    reply.json().path(i).path("Error").asText());
        }
        JsonNode evaluation = client.read(
                "/v1/evaluation/" + reply.json().at("/0/Result/EvalID").asText());
        assertEquals("good", evaluation.path("JobID").asText());
        assertEquals(404, client.get("/v1/job/away").status());
        assertEquals(200, client.get("/v1/job/away?region=west").status());
    }

    private static String step(String id, String awaitedId, String fields) {
        return ApiJobs.batch(id, "\"After\": {\"Success\": [\"" + awaitedId + "\"]}," + fields);
    }

    private static String first(String id, int revision) {
        return ApiJobs.batch(id, "\"Meta\": {\"revision\": \"" + revision + "\"},");
    }

    @Test
    void ordersAPipelineAndRepeatsTheStepsBehindANewRun() throws Exception {
        String later = step("second", "first", "");
        client.write(BULK, later + first("first", 0));
        client.await("/v1/job/second/progress", row -> row.path("AwaitedCount").asInt(-1) == 0);

        client.write(BULK, later + first("first", 0));
        assertEquals(0, client.read("/v1/job/second").path("Version").asInt());
        client.write(BULK, later + first("first", 1));
        assertEquals(1, client.read("/v1/job/second").path("Version").asInt());
    }

    @Test
    void submitsNoJobBehindARefusedOneOrInACycle() throws Exception {
        client.write("/v1/jobs", first("input", 0));
        client.write("/v1/jobs?region=west", first("input", 0));
        List<String> bodies = List.of(
                step("output", "input", ""),
                ApiJobs.batch("input", "\"Priority\": 500,"),
                step("output", "input", "\"Region\": \"west\","),
                step("hen", "egg", ""),
                step("egg", "hen", ""),
                "{\"SubmittedWith\": [\"other\"]," + first("odd", 0).substring(1));

        JsonNode outcomes = client.send("PUT", BULK, String.join("", bodies)).json();

        assertEquals(List.of("424", "500", "200", "500", "500", "400"), column(outcomes, "Status"));
        assertTrue(outcomes.at("/3/Error").asText().contains("hen -> egg -> hen"), outcomes::toString);
        assertEquals(404, client.get("/v1/job/output").status());
    }

    @Test
    void takesAThousandJobsOnLinesAfterAByteOrderMark() throws Exception {
        JsonNode outcomes = client.write(
                BULK + "?region=west", "\ufeff" + jobs("line-", 1_000).replace("\n", "\r\n"));

        assertEquals(Collections.nCopies(1_000, "200"), column(outcomes, "Status"));
        assertEquals(1_000, client.read("/v1/jobs?region=west&prefix=line-").size());
    }

    @Test
    void submitsNothingIfTheJobsCannotBeToldApart() throws Exception {
        String job = ApiJobs.batch("never", "");
        for (List<String> refusal : List.of(
                List.of("[]", "has no job"),
                List.of(job + "{\"Job\": hunter2}", "is no JSON in line 4"),
                List.of(job + "7", "has something else than an object in line 4, column 1"),
                List.of("[" + job + "]" + job, "has something else than an object"),
                List.of("[" + job, "is no JSON"),
                List.of(job + jobs("never-", 1_000), "has more than 1000 jobs"))) {
            Reply reply = client.send("PUT", BULK, refusal.get(0));

            assertEquals(400, reply.status());
            assertTrue(reply.text().startsWith("no job was submitted: the body " + refusal.get(1)), reply.text());
            assertFalse(reply.text().contains("hunter2"), reply.text());
        }
        assertEquals(0, client.read("/v1/jobs?prefix=never").size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"jobs?prefix=page-1&", "jobs?namespace=*&", "evaluations?", "allocations?"})
    void pagesGiveTheWholeListInEitherDirection(String list) throws Exception {
        client.write(BULK, jobs("page-", 25));
        Eventually.passes(
                () -> { // Until the planners are done.
                    List<String> whole = new ArrayList<>(column(client.read("/v1/" + list), "ID"));
                    assertTrue(whole.size() > 4, whole::toString);

                    assertEquals(whole, paged(list));
                    Collections.reverse(whole);
                    assertEquals(whole, paged(list + "reverse=true&"));
                });
    }

    private static List<String> paged(String list) throws IOException, InterruptedException {
        List<String> ids = new ArrayList<>();
        String token = "";
        do {
            Reply page = client.get(
                    "/v1/" + list + "per_page=4&next_token=" + URLEncoder.encode(token, StandardCharsets.UTF_8));
            ids.addAll(column(page.json(), "ID"));
            token = page.response().headers().firstValue("X-Nomad-NextToken").orElse("");
        } while (!token.isEmpty());
        return ids;
    }
}
