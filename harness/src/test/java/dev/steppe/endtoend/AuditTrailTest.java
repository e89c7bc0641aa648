package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.acl.Secrets;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What an agent writes into its audit log, and what it does when it cannot. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class AuditTrailTest {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final String ROOT = "5f3f6505-b5cd-4e21-a416-24b591b96354";
    private static final String PASSWORD = "hunter2";
    private static final String JOB = """
            {'Job': {'ID': 'web', 'TaskGroups': [{'Name': 'app', 'Tasks': [
              {'Name': 'main', 'Driver': 'exec', 'Config': {'command': 'true'}, 'Env': {'Name': 'hunter2'}}]}]}}""";

    @TempDir
    private Path directory;

    private ApiClient api = new ApiClient("");

    private Path file() {
        return directory.resolve("server/audit/audit.log");
    }

    private void start(LocalAgents agents, String guarantee) throws OperatingFault, IOException {
        api = LocalAgents.ready(agents.start("server", """
                server {
                  enabled = true
                  members = { "1" = "127.0.0.1:%d" }
                }
                acl { enabled = true }
                audit {
                  enabled = true
                  sink "file" { delivery_guarantee = "%s" }
                }
                """.formatted(LocalAgents.firstOf(2), guarantee)));
        Eventually.passes(() -> send(200, "", "POST", "/v1/acl/bootstrap", "{'BootstrapSecret': '" + ROOT + "'}"));
    }

    private ApiClient.Reply send(int status, String secret, String method, String path, String body)
            throws IOException, InterruptedException {
        ApiClient.Reply reply = api.send(method, path, body.replace('\'', '"'), "X-Nomad-Token", secret);
        assertEquals(status, reply.status(), method + " " + path + ": " + reply.text());
        return reply;
    }

    private List<JsonNode> lines() throws IOException {
        List<JsonNode> lines = new ArrayList<>();
        for (String line : Files.readAllLines(file())) {
            lines.add(MAPPER.readTree(line));
        }
        return lines;
    }

    @Test
    void recordsWhoChangedWhatAndNoSecret() throws Exception {
        String secret;
        String accessor;
        try (LocalAgents agents = new LocalAgents(directory)) {
            start(agents, "enforced");
            JsonNode token = send(
                            200, ROOT, "PUT", "/v1/acl/token", "{'Name': 'joe', 'Type': 'client', 'Policies': ['p']}")
                    .json();
            secret = token.path("SecretID").asText();
            accessor = token.path("AccessorID").asText();
            send(200, ROOT, "POST", "/v1/jobs", JOB);
            send(400, ROOT, "POST", "/v1/jobs", JOB.replace("'ID': 'web'", "'ID': 'decoy', 'id': 'web'"));
            send(200, ROOT, "PUT", "/v1/var/db", "{'Items': {'Name': 'hunter2'}}");
            send(200, ROOT, "GET", "/v1/var/db", "");
            send(200, ROOT, "PUT", "/v1/job/web/plan", JOB);
            send(403, secret, "DELETE", "/v1/job/web?purge=true", "");
            send(403, secret, "GET", "/v1/var/db", "");
            send(403, "", "GET", "/v1/job/web/action?action=a&command=hunter2", "");
            send(200, ROOT, "GET", "/v1/operator/snapshot", "");
            send(400, ROOT, "DELETE", "/v1/acl/token/" + secret, "");
            send(200, ROOT, "DELETE", "/v1/acl/policy/" + secret, "");
            send(200, ROOT, "DELETE", "/v1/acl/token/" + accessor, "");
        }
        List<String> summaries = lines().stream()
                .filter(line -> !line.path("stage").asText().equals("received"))
                .filter(line -> !line.path("route").asText().endsWith("bootstrap"))
                .map(line -> String.join(
                                " ",
                                line.at("/token/name").asText("-"),
                                line.path("route").asText(),
                                line.path("object").toString(),
                                line.path("outcome")
                                        .asText("stage " + line.path("stage").asText()))
                        .replace(accessor, "JOE")
                        .replace('"', '\''))
                .toList();
        assertEquals(
                List.of(
                        "Bootstrap Token PUT /v1/acl/token {'Name':'joe'} accepted",
                        "Bootstrap Token PUT /v1/jobs {'Job.ID':'web'} accepted",
                        "Bootstrap Token PUT /v1/jobs {'Job.ID':'decoy','repeated':'Job.ID'} refused",
                        "Bootstrap Token PUT /v1/var/{variable} {'variable':'db'} accepted",
                        "joe DELETE /v1/job/{job} {'job':'web','purge':'true'} denied",
                        "joe GET /v1/var/{variable} {'variable':'db'} stage denied",
                        "- GET /v1/job/{job}/action {'job':'web','action':'a'} denied",
                        "Bootstrap Token GET /v1/operator/snapshot {} accepted",
                        "Bootstrap Token DELETE /v1/acl/token/{accessor} {'accessor':'(withheld)'} refused",
                        "Bootstrap Token DELETE /v1/acl/policy/{name} {'name':'(withheld)'} accepted",
                        "Bootstrap Token DELETE /v1/acl/token/{accessor} {'accessor':'JOE'} accepted"),
                summaries);
        String text = Files.readString(file());
        assertTrue(text.contains("\"result\":{\"AccessorID\":\"" + accessor), text);
        assertTrue(text.contains("{\"status\":\"valid\",\"accessor\":\"" + accessor), text);
        List.of(ROOT, secret, PASSWORD).forEach(hidden -> assertFalse(text.contains(hidden), text));
    }

    @Test
    void recordsWhatWasGrantedOrChanged() throws Exception {
        String rules = "node { policy = \"read\" }";
        try (LocalAgents agents = new LocalAgents(directory)) {
            start(agents, "enforced");
            String policy = "{'Name': 'p', 'JobACL': {'Namespace': 'default', 'JobID': 'web'}, 'Rules': '%s'}";
            send(200, ROOT, "PUT", "/v1/acl/policy/p", policy.formatted(rules.replace("\"", "\\'")));
            send(200, ROOT, "PUT", "/v1/acl/role", "{'Name': 'r', 'Policies': [{'Name': 'p'}]}");
            send(200, ROOT, "PUT", "/v1/acl/token", "{'type': 'management', 'Global': true, 'ExpirationTTL': '1h'}");
            send(200, ROOT, "PUT", "/v1/acl/token", "{'Type': 'client', 'Policies': ['p'], 'Roles': [{'Name': 'r'}]}");
            send(400, ROOT, "PUT", "/v1/acl/token", "{'Type': 'client', 'TYPE': 'management'}");
            send(200, ROOT, "PUT", "/v1/jobs", JOB);
            send(200, ROOT, "PUT", "/v1/job/web/stable", "{'JobVersion': 0, 'Stable': true}");
            send(200, ROOT, "PUT", "/v1/var/db", "{'Items': {'Type': 'hunter2'}}");
            send(200, ROOT, "PUT", "/v1/operator/template-reads", "{'Strict': false}");
            send(200, ROOT, "PUT", "/v1/job/web/evaluate", "{'EvalOptions': {'ForceReschedule': true}}");
        }
        List<JsonNode> changes = lines().stream()
                .filter(line -> line.has("outcome") && line.has("change"))
                .toList();
        assertEquals(
                List.of(
                        "{'JobACL':{'Namespace':'default','JobID':'web'},'Rules':'node { policy = \\'read\\' }',"
                                + "'RulesSHA256':'" + Secrets.hash(rules) + "'}",
                        "{'Policies':[{'Name':'p'}]}",
                        "{'Type':'management','Global':true,'ExpirationTTL':'1h'}",
                        "{'Type':'client','Policies':['p'],'Roles':[{'Name':'r'}]}",
                        "{'Type':'client'}",
                        "{'Job':{'TaskGroups':[{'Name':'app','Tasks':[{'Name':'main','Driver':'exec'}]}]}}",
                        "{'JobVersion':0,'Stable':true}",
                        "{'Items':['Type']}",
                        "{'Strict':false}",
                        "{'EvalOptions':{'ForceReschedule':true}}"),
                changes.stream()
                        .map(line -> line.path("change").toString().replace('"', '\''))
                        .toList());
        assertTrue(
                changes.get(2).at("/result/ExpirationTime").isTextual(),
                changes.get(2).toString());
    }

    @Test
    void checksAndRecordsEachJobOfABulkRequest() throws Exception {
        try (LocalAgents agents = new LocalAgents(directory)) {
            start(agents, "enforced");
            send(200, ROOT, "PUT", "/v1/namespace/other", "{'Name': 'other'}");
            send(
                    200,
                    ROOT,
                    "PUT",
                    "/v1/acl/policy/p",
                    "{'Name': 'p', 'Rules': 'namespace \\'default\\' { policy = \\'write\\' }'}");
            String secret = send(
                            200, ROOT, "PUT", "/v1/acl/token", "{'Name': 'joe', 'Type': 'client', 'Policies': ['p']}")
                    .json()
                    .path("SecretID")
                    .asText();
            String jobs = JOB + JOB.replace("'ID': 'web'", "'ID': 'foreign', 'Namespace': 'other'");

            send(403, "", "PUT", "/v1/jobs/bulk", jobs);
            assertEquals(
                    List.of("200", "403"),
                    send(207, secret, "PUT", "/v1/jobs/bulk", jobs).json().findValuesAsText("Status"));
            send(404, ROOT, "GET", "/v1/job/foreign?namespace=other", "");
        }
        List<String> summaries = lines().stream()
                .filter(line ->
                        line.has("outcome") && line.at("/token/name").asText().equals("joe"))
                .map(line -> line.path("route").asText() + " "
                        + line.path("object").path("Job.ID").asText() + " "
                        + line.path("outcome").asText() + " "
                        + line.path("address").asText())
                .sorted()
                .toList();
        assertEquals(
                List.of(
                        "PUT /v1/jobs foreign denied 127.0.0.1",
                        "PUT /v1/jobs web accepted 127.0.0.1",
                        "PUT /v1/jobs/bulk  accepted 127.0.0.1"),
                summaries);
    }

    @Test
    void callersWithoutAValidTokenCannotFillTheLog() throws Exception {
        try (LocalAgents agents = new LocalAgents(directory)) {
            start(agents, "best-effort");
            String anonymous = "{'Name': 'anonymous', 'Rules': 'node_pool \\'*\\' { policy = \\'write\\' }'}";
            send(200, ROOT, "PUT", "/v1/acl/policy/anonymous", anonymous);
            String name = "'" + "\u20ac".repeat(256) + "', "; // Escaped, it has 1,536 bytes.
            for (int i = 0; i < 40; i++) {
                send(403, "", "DELETE", "/v1/evaluations", "{'EvalIDs': [" + name.repeat(31) + "'last']}");
            }
            for (int count : List.of(16, 8, 4, 2, 1, 0, 0, 0, 0, 0, 0, 0, 0)) { // These use up the rest of the budget.
                send(403, "", "DELETE", "/v1/evaluations", "{'EvalIDs': [" + name.repeat(count) + "'last']}");
            }
            send(200, "", "PUT", "/v1/node/pools", "{'Name': 'made-without-a-token'}");
        }
        assertTrue(Files.size(file()) < 3 << 20, "two hours' budget at most, but " + Files.size(file()));
        List<JsonNode> lines = lines();
        assertTrue(lines.stream().anyMatch(line -> line.path("stage").asText().equals("lost")));
        JsonNode last = lines.get(lines.size() - 1);
        assertEquals(
                "anonymous accepted",
                last.at("/token/status").asText() + " " + last.path("outcome").asText());
    }

    @Test
    void refusesChangesAndCommandsButServesReadsWhileAnEnforcedLogFails() throws Exception {
        try (LocalAgents agents = new LocalAgents(directory)) {
            start(agents, "enforced");
            blockFile();
            send(503, ROOT, "PUT", "/v1/jobs", JOB);
            send(503, ROOT, "GET", "/v1/client/allocation/a/exec", "");
            send(503, ROOT, "GET", "/v1/client/allocation/a/snapshot", "");
            send(503, ROOT, "GET", "/v1/client/allocation/a/gc", "");
            send(404, ROOT, "GET", "/v1/job/web", "");
            Files.delete(file());
            send(200, ROOT, "PUT", "/v1/jobs", JOB);
        }
        assertEquals("lost", lines().get(0).path("stage").asText());
    }

    @Test
    void goesOnWhileALogOfBestEffortFails() throws Exception {
        try (LocalAgents agents = new LocalAgents(directory)) {
            start(agents, "best-effort");
            blockFile();
            send(200, ROOT, "PUT", "/v1/jobs", JOB);
        }
    }

    /** Puts a directory in its place, once the last line of the bootstrap is written. */
    private void blockFile() throws IOException {
        Eventually.holds(
                "the bootstrap is recorded", () -> Files.readString(file()).contains("accepted"));
        Files.delete(file());
        Files.createDirectory(file());
    }
}
