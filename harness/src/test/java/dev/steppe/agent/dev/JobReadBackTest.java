package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A job from the API has all of Nomad's fields, and is still the job of its file. */
@Tag("system")
final class JobReadBackTest {
    private static final String FILE = """
            job "%s" {
              group "g" {
                restart { attempts = 5 }
                network {
                  port "http" {}
                }
                volume "data" {
                  type   = "host"
                  source = "data"
                }
                service {
                  provider = "nomad"
                  port     = "http"
                  tags     = ["a"]
                  check_restart { limit = 2 }
                  check { type = "tcp" }
                }
                task "t" {
                  driver = "raw_exec"
                  config { command = "/bin/true" }
                  restart { delay = "1s" }
                  volume_mount {
                    volume      = "data"
                    destination = "/data"
                  }
                }
              }
            }
            """;

    private static CheckedAgent agent;
    private static ApiClient api;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        agent = new CheckedAgent(directory, 1, "east");
        api = agent.api();
    }

    @AfterAll
    static void stop() {
        agent.close();
    }

    private static JsonNode parsed(String file, boolean isCanonical) throws Exception {
        return api.write(
                "/v1/jobs/parse",
                "{\"JobHCL\": " + TextNode.valueOf(file) + ", \"Canonicalize\": " + isCanonical + "}");
    }

    /** Submits the job, and reads it back. */
    private static JsonNode submitted(JsonNode job) throws Exception {
        api.write("/v1/jobs", "{\"Job\": " + job + "}");
        return api.read("/v1/job/" + job.path("ID").asText());
    }

    private static JsonNode plan(JsonNode job) throws Exception {
        return api.write("/v1/job/" + job.path("ID").asText() + "/plan", "{\"Diff\": true, \"Job\": " + job + "}");
    }

    @Test
    void showsZerosAndTheValuesThatApply() throws Exception {
        JsonNode group = submitted(parsed(FILE.formatted("shown"), false)).at("/TaskGroups/0");
        assertEquals("false", group.at("/Tasks/0/VolumeMounts/0/ReadOnly").toString());
        assertEquals("null", group.at("/Tasks/0/Templates").toString());
        assertEquals(10, group.at("/Tasks/0/LogConfig/MaxFiles").asInt());
        assertEquals(5, group.at("/Tasks/0/RestartPolicy/Attempts").asInt());
        assertEquals(15_000_000_000L, group.at("/RestartPolicy/Delay").asLong());
        assertEquals(1_000_000_000L, group.at("/Tasks/0/RestartPolicy/Delay").asLong());
        assertEquals(2, group.at("/Services/0/Checks/0/CheckRestart/Limit").asInt());
    }

    @Test
    void isUnchangedAndWithoutNewWarningsHoweverItIsSubmittedAgain() throws Exception {
        JsonNode literal = parsed(FILE.formatted("same"), false);
        String warnings = plan(literal).path("Warnings").asText();
        for (JsonNode job : List.of(submitted(literal), parsed(FILE.formatted("same"), true))) {
            JsonNode plan = plan(job);
            assertEquals("None", plan.at("/Diff/Type").asText(), plan::toString);
            assertEquals(warnings, plan.path("Warnings").asText());
            assertEquals("0", submitted(job).path("Version").toString());
        }
    }

    @Test
    void theDiffOfAnEditHasNoDefaults() throws Exception {
        JsonNode job = submitted(parsed(FILE.formatted("edited"), false));
        ((ObjectNode) job.at("/TaskGroups/0/Services/0")).put("Address", "shop.test");
        assertEquals(
                List.of("shop.test"),
                plan(job).path("Diff").findParents("New").stream()
                        .filter(field -> !field.path("Type").asText().equals("None"))
                        .map(field -> field.path("New").asText())
                        .toList());
    }

    @Test
    void aTaskKeepsTheRestartPolicyThatIsSubmittedForItWhenItsGroupGetsAnother() throws Exception {
        JsonNode job = submitted(parsed(FILE.formatted("own"), false));
        ((ObjectNode) job.at("/TaskGroups/0/RestartPolicy")).put("Attempts", 7);
        assertEquals(List.of("5", "7"), restartAttempts(submitted(job)));
        JsonNode inherited = parsed(FILE.formatted("own").replace("attempts = 5", "attempts = 7"), false);
        assertEquals(List.of("7", "7"), restartAttempts(submitted(inherited)));
    }

    private static List<String> restartAttempts(JsonNode job) {
        return List.of(
                job.at("/TaskGroups/0/Tasks/0/RestartPolicy/Attempts").asText(),
                job.at("/TaskGroups/0/RestartPolicy/Attempts").asText());
    }

    /** Earlier releases stored the port of a task as if the group had it. */
    @Test
    void aParsedFileWithAPortInATaskIsTheJobThatAnEarlierReleaseStored() throws Exception {
        String file = """
                job "older" {
                  group "g" {
                    %s
                    task "proxy" {
                      driver = "raw_exec"
                      config { command = "/bin/true" }
                      resources {
                        %s
                      }
                    }
                    task "work" {
                      driver = "raw_exec"
                      config { command = "/bin/true" }
                    }
                  }
                }
                """;
        String network = "network {\n port \"db\" {}\n }";
        submitted(parsed(file.formatted(network, ""), false));
        assertEquals(
                "0",
                submitted(parsed(file.formatted("", network), true))
                        .path("Version")
                        .toString());

        JsonNode changed = submitted(parsed(file.formatted("", network).replace("/bin/true", "/bin/false"), true));
        assertEquals(
                "${NOMAD_HOST_PORT_db}",
                changed.at("/TaskGroups/0/Tasks/1/Env/NOMAD_PORT_proxy_db").asText());
    }
}
