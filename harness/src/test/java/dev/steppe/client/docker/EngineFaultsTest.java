package dev.steppe.client.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.client.driver.DriverContext;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskLimits;
import dev.steppe.client.driver.TaskOptions;
import java.io.IOException;
import java.io.InputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The driver beside an engine that refuses every request, or hangs. */
final class EngineFaultsTest {
    private final DockerDriver driver = new DockerDriver();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private ServerSocketChannel engine;

    @TempDir
    private Path directory;

    @BeforeEach
    void listen() throws IOException {
        Path socket = directory.resolve("socket");
        engine = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
        driver.open(new DriverContext(directory, Map.of("socket", socket.toString())));
    }

    @AfterEach
    void close() throws IOException {
        driver.close();
        engine.close();
    }

    private void refuseAll() {
        while (engine.isOpen()) {
            try (SocketChannel channel = engine.accept()) {
                String head = read(Channels.newInputStream(channel));
                if (head.startsWith("POST /images/create")) {
                    requests.add(head.contains("X-Registry-Auth") ? "pull with credentials" : "pull");
                } else if (head.startsWith("POST /containers/create")) {
                    requests.add("create");
                }
                channel.write(StandardCharsets.US_ASCII.encode("HTTP/1.1 404 No\r\nContent-Length: 0\r\n\r\n"));
            } catch (IOException closed) {
                return;
            }
        }
    }

    /** Reads a whole request and returns its head. */
    private static String read(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("the request is cut off");
            }
            head.append((char) next);
        }
        int length = head.indexOf("Content-Length: ") + "Content-Length: ".length();
        in.readNBytes(Integer.parseInt(head.substring(length, head.indexOf("\r", length))));
        return head.toString();
    }

    private List<String> requestsOf(Map<String, Object> config) throws IOException {
        Path task = directory.resolve("task");
        TaskLaunch.Directories directories = new TaskLaunch.Directories(task, directory, task, task);
        Files.createDirectories(directories.local());
        Files.createDirectories(directories.secrets());
        TaskLaunch launch = new TaskLaunch(
                "run",
                "allocation",
                "main",
                "",
                TaskOptions.of(config),
                Collections.emptySortedMap(),
                directories,
                List.of(),
                List.of(),
                new TaskLimits(100, 100, List.of(), 1 << 20, 0));
        requests.clear();
        assertThrows(DriverFault.class, () -> driver.start(launch));
        return List.copyOf(requests);
    }

    @Test
    void optionsAndTagDecideWhenAnImageIsPulled() throws IOException {
        new Thread(this::refuseAll).start();
        assertEquals(List.of("pull", "create"), requestsOf(Map.of("image", "localhost:5000/a")));
        assertEquals(List.of("pull", "create"), requestsOf(Map.of("image", "a:latest")));
        assertEquals(List.of("create", "pull"), requestsOf(Map.of("image", "a:1")));
        assertEquals(List.of("pull"), requestsOf(Map.of("image", "a:1", "force_pull", true)));
        Object auth = Map.of("username", "a", "password", "b");
        assertEquals(List.of("create", "pull with credentials"), requestsOf(Map.of("image", "a:1", "auth", auth)));
        assertEquals(
                List.of("create", "pull with credentials", "pull"),
                requestsOf(Map.of("image", "a:1", "auth", auth, "auth_soft_fail", true)));
    }

    @Test
    void aPullEndsAtItsTimeout() throws DriverFault {
        ImagePull pull = ImagePull.of(TaskOptions.of(Map.of("image", "a", "image_pull_timeout", "50ms")));
        EngineClient client = new EngineClient(directory.resolve("socket"));
        assertEquals(
                "the engine has not finished within 50 ms",
                assertThrows(IOException.class, () -> pull.run(client)).getMessage());
    }

    @Test
    @Tag("campaign")
    void containersAreNotListedWhileTheEngineHangs() {
        assertFalse(driver.status().detected());
        String message = assertThrows(DriverFault.class, driver::handles).getMessage();
        assertTrue(message.contains("the engine hangs") || message.contains("5000 ms"), message);
    }
}
