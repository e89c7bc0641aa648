package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Quotas through the HTTP API. */
final class QuotaApiTest {
    @AutoClose
    private static CheckedAgent agent;

    private static ApiClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        agent = new CheckedAgent(directory, 1, "global");
        client = agent.api();
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    private static String quota(String name, String region, String amounts) {
        return json("{'Name': '%s', 'Limits': [{'Region': '%s', 'RegionLimit': {%s}, 'VariablesLimit': null}]}"
                .formatted(name, region, amounts));
    }

    private static void refuses(String method, String path, String body, String text) throws Exception {
        ApiClient.Reply reply = client.send(method, path, body);
        assertTrue(reply.status() >= 400 && reply.text().contains(text), () -> reply.status() + " " + reply.text());
    }

    @Test
    void limitsANamespaceAndShowsItsUsage() throws Exception {
        client.await("/v1/nodes", nodes -> nodes.size() == 1);
        client.write("/v1/quota", quota("q1", "global", "'CPU': 250, 'Cores': null, 'Storage': null"));
        client.write("/v1/namespace", json("{'Name': 'team', 'Quota': 'q1'}"));
        assertEquals("q1", client.read("/v1/namespace/team").path("Quota").asText());
        client.write("/v1/jobs", json("""
                {'Job': {'ID': 'web', 'Namespace': 'team', 'TaskGroups': [{'Name': 'g', 'Count': 3, 'Tasks': [
                 {'Name': 't', 'Driver': 'docker', 'Config': {'image': 'a'}, 'Resources': {'CPU': 100}}]}]}}
                """));
        JsonNode evaluations = client.await(
                "/v1/job/web/evaluations?namespace=team",
                rows -> rows.findValuesAsText("QuotaLimitReached").contains("q1"));
        assertEquals(
                json("['cpu exhausted (300 needed > 250 limit)']"),
                evaluations.findValue("QuotaExhausted").toString());
        String hash = client.read("/v1/quota/q1").at("/Limits/0/Hash").asText();
        ApiClient.Reply usage = client.get("/v1/quota/usage/q1");
        assertEquals(
                200,
                client.read("/v1/quota/usage/q1")
                        .path("Used")
                        .path(hash)
                        .at("/RegionLimit/CPU")
                        .asInt());
        assertEquals(
                json("['q1']"),
                client.write("/v1/search", json("{'Context': 'quotas', 'Prefix': 'q'}"))
                        .at("/Matches/quotas")
                        .toString());

        client.write("/v1/quota", quota("q1", "global", "'CPU': 300"));
        client.await(
                "/v1/quota-usages?index=" + usage.index(),
                rows -> rows.findValue("CPU").asInt() == 300);
        refuses("DELETE", "/v1/quota/q1", "", "used by these namespaces: team");
        client.write("/v1/namespace", json("{'Name': 'team'}"));
        client.done("DELETE", "/v1/quota/q1", "");
        assertEquals(404, client.get("/v1/quota/q1").status());
    }

    @Test
    void aDeletedNamespaceGivesUpItsQuota() throws Exception {
        client.write("/v1/quota", quota("brief", "global", "'CPU': 1"));
        client.write("/v1/namespace", json("{'Name': 'brief', 'Quota': 'brief'}"));
        client.done("DELETE", "/v1/namespace/brief", "");
        client.done("DELETE", "/v1/quota/brief", "");
    }

    @Test
    void refusesLimitsThatItWouldNotEnforce() throws Exception {
        refuses("PUT", "/v1/quota", quota("a", "global", "'Storage': {'VariablesMB': 1}"), "remove storage");
        refuses("PUT", "/v1/quota", quota("a", "west", "'CPU': 1"), "no limit for region global");
        refuses("PUT", "/v1/quota", quota("a", "global", "'CPU': -2"), "the limit of cpu is -2");
        refuses("PUT", "/v1/quota", quota("a", "global", "'MemoryMB': 4294967296"), "MemoryMB must be");
        refuses("PUT", "/v1/quota", quota("a", "global", "'Devices': [{'Name': 'a//b'}]"), "must be named as");
    }
}
