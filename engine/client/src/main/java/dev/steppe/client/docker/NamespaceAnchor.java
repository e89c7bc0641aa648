package dev.steppe.client.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.docker.EngineClient.Request;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.commons.compress.utils.SeekableInMemoryByteChannel;

/**
 * Lets a container of Docker join a network namespace of the client. Docker knows no such option, but a container can
 * join the namespace in which the process of another container is. The anchor is that other container: it enters the
 * namespace, gives up its rights and sleeps. Its image is empty and it runs the machine's own programs, so nothing is
 * pulled. It lasts as long as the task's container, whose statistics Docker refuses without it. Any thread.
 */
final class NamespaceAnchor {
    /** Ends the name of an anchor, which begins with that of the task's container. */
    private static final String SUFFIX = "__network";

    private static final String IMAGE = "steppe-anchor:empty";
    private static final int EMPTY_TAR_BYTES = 1_024;
    private static final List<String> SYSTEM_DIRECTORIES = List.of("/bin", "/lib", "/lib64", "/usr");
    private static final String NOBODY = "65534";
    /** Docker takes these from the anchor, and refuses them for the container that joins it. */
    private static final List<String> RESOLVER_FIELDS = List.of("Dns", "DnsSearch", "DnsOptions", "ExtraHosts");

    private static final long RESPONSE_MAX_MS = 120_000;
    private static final long POLL_MS = 10;

    private final EngineClient client;

    NamespaceAnchor(EngineClient client) {
        this.client = client;
    }

    /** Whether the engine's summary of a container is that of an anchor. */
    static boolean isAnchor(JsonNode summary) {
        return summary.at("/Names/0").asText().endsWith(SUFFIX);
    }

    /** Starts the anchor of the container {@code name}, and makes {@code spec} join it. */
    void join(String name, ContainerSpec spec, Path namespace, Map<String, String> labels) throws IOException {
        remove(name);
        importImage();
        Map<String, Object> host = new LinkedHashMap<>();
        RESOLVER_FIELDS.forEach(field -> spec.moveHost(field, host));
        host.put("NetworkMode", "none");
        host.put("Mounts", mounts(namespace));
        host.put("Init", false); // Docker looks at the first process.
        host.put("UsernsMode", "host");
        host.put("CapDrop", List.of("ALL"));
        host.put("CapAdd", List.of("SYS_ADMIN", "SETUID", "SETGID"));
        host.put("SecurityOpt", List.of("label=disable", "no-new-privileges"));
        host.put("LogConfig", Map.of("Type", "json-file"));
        Map<String, Object> body = new LinkedHashMap<>();
        spec.move("Hostname", body);
        body.put("Image", IMAGE);
        body.put("Cmd", List.of("nsenter", "--net=/namespace", "-S", NOBODY, "-G", NOBODY, "sleep", "infinity"));
        body.put("StopSignal", "SIGKILL"); // The first process ignores SIGTERM, and an engine that stops would wait.
        body.put("Labels", labels);
        body.put("HostConfig", host);
        String id = client.call(Request.post("/containers/create?name=" + name + SUFFIX, body), RESPONSE_MAX_MS)
                .path("Id")
                .asText();
        client.call(Request.post("/containers/" + id + "/start", null), RESPONSE_MAX_MS);
        awaitEntry(id, namespace);
        spec.setHost("NetworkMode", "container:" + id);
    }

    /** Removes the anchor of the container {@code name}, if it has one. */
    void remove(String name) throws IOException {
        client.find(Request.delete("/containers/" + name + SUFFIX + "?force=true"), RESPONSE_MAX_MS);
    }

    /** A second import would take the name from the image of running anchors. */
    private synchronized void importImage() throws IOException {
        if (client.find(Request.get("/images/" + IMAGE + "/json"), RESPONSE_MAX_MS)
                .isMissingNode()) {
            client.stream(
                    Request.post(
                            "/images/create?fromSrc=-&repo=" + IMAGE,
                            new SeekableInMemoryByteChannel(new byte[EMPTY_TAR_BYTES])),
                    RESPONSE_MAX_MS,
                    RESPONSE_MAX_MS,
                    message -> {});
        }
    }

    private static List<Map<String, Object>> mounts(Path namespace) {
        List<Map<String, Object>> mounts = new ArrayList<>();
        mounts.add(Map.of("Type", "bind", "Source", namespace.toString(), "Target", "/namespace"));
        for (String directory : SYSTEM_DIRECTORIES) {
            if (Files.isDirectory(Path.of(directory))) {
                mounts.add(Map.of("Type", "bind", "Source", directory, "Target", directory, "ReadOnly", true));
            }
        }
        return mounts;
    }

    /** A container that joined earlier would be in the empty namespace in which the anchor has started. */
    private void awaitEntry(String id, Path namespace) throws IOException {
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < TimeUnit.MILLISECONDS.toNanos(RESPONSE_MAX_MS)) {
            JsonNode state = client.call(Request.get("/containers/" + id + "/json"), RESPONSE_MAX_MS)
                    .path("State");
            if (!state.path("Running").asBoolean()) {
                break;
            } else if (isIn(state.path("Pid").asLong(), namespace)) {
                return;
            }
            try {
                Thread.sleep(POLL_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new ClosedByInterruptException();
            }
        }
        throw new IOException("the engine cannot enter the network namespace " + namespace
                + "; it must run as root, and see the mounts and processes of the client");
    }

    private static boolean isIn(long pid, Path namespace) throws IOException {
        try {
            return Files.isSameFile(Path.of("/proc/" + pid + "/ns/net"), namespace);
        } catch (NoSuchFileException ended) {
            return false;
        }
    }
}
