package dev.steppe.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.dev.DevAgent;
import dev.steppe.agent.dev.DevOptions;
import dev.steppe.cli.CommandRun;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.server.ServerWorld;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the example with which each written page of the reference begins, at an agent that has the job hello. */
final class ReferenceExamplesTest {
    private static final String DEFAULT_ADDRESS = "http://127.0.0.1:4646";

    @TempDir
    static Path directory;

    private static DevAgent agent;
    private static String address;

    @BeforeAll
    static void start() throws Exception {
        DevOptions options = new DevOptions(List.of("global"), false, 2, 0, directory);
        agent = DevAgent.start(options, ServerWorld.real().with(new HaltSwitch.Recorder()));
        address = agent.addresses().get("global");
        CommandRun.of("job", "run", "--address", address, "--detach", "examples/hello.nomad.hcl")
                .endedWith(0);
        new ApiClient(address).await("/v1/job/hello/allocations", rows -> !rows.isEmpty());
    }

    @AfterAll
    static void stop() throws Exception {
        agent.close();
    }

    private static String example(String page) throws IOException {
        List<String> lines = Files.readAllLines(Path.of("../engine/docs/reference", page + ".md"));
        return lines.get(lines.indexOf("```sh") + 1);
    }

    private static URI target(String page) throws IOException {
        return URI.create(example(page).split("'", -1)[1].replace(DEFAULT_ADDRESS, address));
    }

    @ParameterizedTest
    @CsvSource({
        "allocations, 0, greeter",
        "evaluations, 0, job-register",
        "feasibility, 2, exhausted: memory",
        "preemption, 0, service     on",
        "reports, 2, failedGroups",
        "scheduler-configuration, 0, spread",
        "scoring, 2, SCORE"
    })
    void commandPrintsWhatItsPageIsAbout(String page, int exitCode, String expected) throws IOException {
        String command = example(page).replace("steppe ", "").replace("harness/", "");
        List<String> words = new ArrayList<>(List.of(command.split(" ")));
        if (!command.startsWith("place")) {
            words.add("--address=" + address);
        }
        String printed = CommandRun.merged(words).endedWith(exitCode).out();
        assertTrue(printed.contains(expected), printed);
    }

    @Test
    void requestListsTheJob() throws Exception {
        String path = target("http-api").toString().substring(address.length());
        assertEquals("hello", new ApiClient(address).read(path).at("/0/ID").asText());
    }

    @Test
    void streamSendsTheEventOfAJob() throws Exception {
        HttpURLConnection stream = (HttpURLConnection) target("events").toURL().openConnection();
        try {
            BufferedReader body = new BufferedReader(new InputStreamReader(stream.getInputStream(), UTF_8));
            new ApiClient(address).write("/v1/job/hello/versions/first/tag", "{\"Version\": 0}");
            String line =
                    body.lines().filter(text -> !text.equals("{}")).findFirst().orElseThrow();
            assertTrue(line.contains("JobUpdated"), line);
        } finally {
            stream.disconnect();
        }
    }
}
