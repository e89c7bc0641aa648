package dev.steppe.client.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.client.driver.TaskDriver;
import dev.steppe.client.driver.TaskDriverContract;
import dev.steppe.client.driver.TaskOptions;
import dev.steppe.processes.StartsProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real containers, if the property {@code container.engine} names the socket of an engine that has the image
 * {@code localhost/busybox:test}.
 */
@StartsProcesses
final class DockerDriverTest {
    private static final String ENGINE = RealEngine.SOCKET;

    @TempDir
    private Path scratch;

    @Test
    void keepsTheContract() throws Exception {
        assumeTrue(!ENGINE.isEmpty(), "skipped: -Dcontainer.engine= names no container engine");
        assertKeepsTheContract(DockerDriver::new);
    }

    @Test
    @Tag("extended")
    void podmanKeepsTheContract() throws Exception {
        assumeTrue(RealEngine.isPodman(), "skipped: -Dcontainer.engine= names no Podman");
        assertKeepsTheContract(PodmanDriver::new);
    }

    private void assertKeepsTheContract(Supplier<TaskDriver> drivers) throws Exception {
        Files.setAttribute(scratch, "unix:mode", 0711); // For an engine that is rootless.
        List<String> violations = new TaskDriverContract(scratch) {
            @Override
            protected TaskDriver driver() {
                return drivers.get();
            }

            @Override
            protected Map<String, String> options() {
                return Map.of("socket", ENGINE, "socket_path", ENGINE);
            }

            @Override
            protected TaskOptions config(String script) {
                String sleep = "sleep() { /bin/busybox sleep \"$@\"; }; ";
                return TaskOptions.of(Map.of(
                        "image", "localhost/busybox:test",
                        "command", "/bin/busybox",
                        "args", List.of("sh", "-c", sleep + script)));
            }

            @Override
            protected List<String> shell() {
                return List.of("/bin/busybox", "sh", "-c");
            }
        }.breaches();
        assertEquals(List.of(), violations);
    }
}
