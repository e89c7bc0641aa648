package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.processes.JavaCommand;
import dev.steppe.processes.StartsProcesses;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class AgentCommandTest {
    @TempDir
    private Path temporary;

    @Test
    void refusesWhatItCannotRun() {
        assertRefused("an agent needs --dev, or --config with a file or a directory");
        assertRefused("--nodes is for --dev", "-config", "a.hcl", "--nodes", "3");
        assertRefused("--regions names a region twice: a,b,a", "-dev", "--regions", "a,b,a");
        assertRefused("--regions ../x: the name of a region has 1 to 64 letters", "--dev", "--regions", "../x");
        assertRefused("--http 65535 leaves no port for region b", "--dev", "--regions", "a,b", "--http", "65535");
    }

    private static void assertRefused(String message, String... options) {
        String errors = CommandRun.of("agent", options).endedWith(64).err();
        assertTrue(errors.startsWith(message), errors);
    }

    /** A process of its own, ended as a service manager does it. */
    @Test
    @Tag("extended")
    void servesUntilItIsToldToEnd() throws IOException, InterruptedException {
        Process process = JavaCommand.of(SteppeMain.class)
                .options("-Djava.io.tmpdir=" + temporary)
                .arguments("agent", "-dev", "--nodes", "2", "--http", "0")
                .builder()
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            String ready = String.valueOf(output.readLine());
            String beginning = "steppe agent ready region=global http=";
            assertTrue(ready.startsWith(beginning), ready);
            URI regions = URI.create(ready.substring(beginning.length()) + "/v1/regions");
            HttpRequest request = HttpRequest.newBuilder(regions).build();
            assertEquals(
                    "[\"global\"]",
                    HttpClient.newHttpClient()
                            .send(request, BodyHandlers.ofString())
                            .body());
            process.destroy();
            assertEquals(0, process.waitFor());
            try (Stream<Path> left = Files.list(temporary)) {
                assertEquals(List.of(), left.toList());
            }
        } finally {
            process.destroyForcibly();
        }
    }
}
