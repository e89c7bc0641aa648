package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient.Reply;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.server.ServerWorld;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Validation, plan and submission give the same errors and warnings. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class JobVerdictTest {
    private static final String VALIDATE = "/v1/validate/job";
    private static final List<String> WRITES = List.of("/v1/job/j/plan", "/v1/jobs");

    @TempDir
    private Path directory;

    private DevAgent agent(int simulatedCount) throws Exception {
        DevOptions options = new DevOptions(List.of("global"), false, simulatedCount, 0, directory);
        return DevAgent.start(options, ServerWorld.real().with(new HaltSwitch.Recorder()));
    }

    private static String job(String fieldsOfTask) {
        return """
                {"Job": {"ID": "j", "TaskGroups": [{"Name": "g", "Count": 0, "Tasks": [
                  {"Name": "t", "Driver": "exec", "Config": {"command": "/bin/true"}, %s}]}]}}
                """.formatted(fieldsOfTask);
    }

    private static void assertError(ApiClient client, String job, String expected) throws Exception {
        JsonNode validation = client.write(VALIDATE, job);
        assertTrue(validation.at("/ValidationErrors/0").asText().contains(expected), validation.toString());
        for (String path : WRITES) {
            Reply reply = client.send("PUT", path, job);
            assertEquals(500, reply.status(), path);
            assertEquals(validation.path("Error").asText(), reply.text(), path);
        }
        assertEquals(404, client.get("/v1/job/j").status());
    }

    private static void assertWarning(ApiClient client, String job, String expected) throws Exception {
        JsonNode validation = client.write(VALIDATE, job);
        assertEquals("", validation.path("Error").asText());
        assertTrue(validation.path("Warnings").asText().contains(expected), validation.toString());
        for (String path : WRITES) {
            assertEquals(validation.path("Warnings"), client.write(path, job).path("Warnings"), path);
        }
    }

    @Test
    void refusesWhatNoClientCouldRunAndWarnsOfWhatHasNoEffect() throws Exception {
        try (DevAgent agent = agent(0)) {
            ApiClient client = new ApiClient(agent.addresses().get("global"));
            assertError(client, job("\"Secrets\": [{\"Name\": \"a\"}]"), "needs secret providers");
            assertWarning(client, job("\"Resources\": {\"IOPS\": 5}"), "resources.iops");
            assertWarning(client, job("\"Resources\": {\"Networks\": [{\"MBits\": 5}]}"), "MBits has no effect");
            assertWarning(client, job("\"Meta\": {\"steppe_limits_a\": \"1\"}"), "did you mean steppe_limit_a?");
        }
    }

    @Test
    void refusesWhatTheNamespaceForbids() throws Exception {
        try (DevAgent agent = agent(0)) {
            ApiClient client = new ApiClient(agent.addresses().get("global"));
            client.write("/v1/namespace/default", """
                    {"Name": "default", "Capabilities": {"DisabledTaskDrivers": ["exec"]}}""");
            assertError(client, job("\"Leader\": false"), "driver \"exec\" is not allowed in namespace");
        }
    }

    @Test
    void simulatedNodesRunEveryWellFormedJob() throws Exception {
        try (DevAgent agent = agent(1)) {
            ApiClient client = new ApiClient(agent.addresses().get("global"));
            client.await("/v1/nodes", nodes -> nodes.size() == 1);
            assertError(client, job("\"RestartPolicy\": {\"Mode\": \"sometimes\"}"), "write delay or fail");
            assertWarning(client, job("\"Secrets\": [{\"Name\": \"a\"}]"), "needs secret providers");
        }
    }

    @Test
    void aDefaultThatIsSpelledOutMakesNoNewVersion() throws Exception {
        try (DevAgent agent = agent(0)) {
            ApiClient client = new ApiClient(agent.addresses().get("global"));
            client.write("/v1/jobs", job("\"LogConfig\": null"));
            String spelledOut = job("\"LogConfig\": {\"MaxFiles\": 10}");
            assertEquals(
                    "None",
                    client.write("/v1/job/j/plan", spelledOut).at("/Diff/Type").asText());
            client.write("/v1/jobs", spelledOut);
            assertEquals(0, client.read("/v1/job/j").path("Version").asInt());
        }
    }
}
