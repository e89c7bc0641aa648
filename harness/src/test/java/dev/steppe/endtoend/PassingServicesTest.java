package dev.steppe.endtoend;

import dev.steppe.agent.dev.ApiClient;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Templates under {@code list_only_passing_services}. */
@StartsProcesses
final class PassingServicesTest {
    /** Two instances of one service, each of which passes while a file with its tag exists. */
    private static final String JOB = """
            {'Job': {'ID': 'shop', 'TaskGroups': [{'Name': 'g', 'Tasks': [{'Name': 't', 'Driver': 'raw_exec',
              'Resources': {'CPU': 20, 'MemoryMB': 16}, 'Config': {'command': 'sleep', 'args': ['600']},
              'Services': [%s, %s],
              'Templates': [{'DestPath': 'local/list', 'ChangeMode': 'noop', 'Wait': {'Min': '10ms', 'Max': '20ms'},
                'EmbeddedTmpl': 'found{{ range nomadService `shop` }} {{ .Tags }}{{ end }}'}]}]}]}}
            """;

    @TempDir
    private Path directory;

    private String service(String tag, int port) {
        return """
                {'Name': 'shop', 'Provider': 'nomad', 'PortLabel': '%d', 'Tags': ['%s'],
                 'Checks': [{'Type': 'script', 'Command': 'test', 'Args': ['-e', '%s'],
                   'Interval': '1s', 'Timeout': '30s'}]}
                """.formatted(port, tag, directory.resolve(tag));
    }

    @Test
    void aTemplateFollowsTheHealthOfInstances(@TempDir Path data) throws Exception {
        try (LocalAgents agents = new LocalAgents(data)) {
            ApiClient api = LocalAgents.ready(agents.start("both", """
                    server {
                      enabled                    = true
                      members                    = { "1" = "127.0.0.1:%d" }
                      list_only_passing_services = true
                    }
                    client { enabled = true }
                    plugin "raw_exec" { config { enabled = true } }
                    """.formatted(LocalAgents.firstOf(2))));
            Files.createFile(directory.resolve("a"));
            api.write(
                    "/v1/jobs", JOB.formatted(service("a", 1), service("b", 2)).replace('\'', '"'));
            String id = api.await("/v1/job/shop/allocations", rows -> !rows.isEmpty())
                    .at("/0/ID")
                    .asText();
            try {
                String file = "/v1/client/fs/cat/" + id + "?path=t/local/list";
                Eventually.equal("found [a]", () -> api.get(file).text());
                Files.move(directory.resolve("a"), directory.resolve("b"));
                Eventually.equal("found [b]", () -> api.get(file).text());
            } finally {
                api.done("DELETE", "/v1/job/shop", "");
                api.await("/v1/job/shop/allocations", ApiClient.allRowsHave("ClientStatus", "complete"));
            }
        }
    }
}
