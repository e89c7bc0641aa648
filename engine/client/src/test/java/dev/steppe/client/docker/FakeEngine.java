package dev.steppe.client.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.jobspec.Jackson;
import java.io.IOException;
import java.io.InputStream;
import java.net.StandardProtocolFamily;
import java.net.URLDecoder;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An engine that keeps images and starts no container. Its fields say how it behaves, and which requests it received.
 */
public final class FakeEngine implements AutoCloseable {
    /** Method and decoded path of each request. */
    public final List<String> requests = new CopyOnWriteArrayList<>();
    /** The ids of images by name. */
    public final Map<String, String> images = new ConcurrentHashMap<>();
    /** What it lists. */
    public final List<Map<String, Object>> containers = new CopyOnWriteArrayList<>();
    /** The credentials of each pull, as {@code user:password}. */
    public final List<String> logins = new CopyOnWriteArrayList<>();
    /** Requests that hang and whose caller still waits. */
    public final AtomicInteger hangingCount = new AtomicInteger();
    /** Requests that contain this get no response; pings always do. */
    public volatile String hangsAt = "nothing";
    /** With which pulls fail after they have begun; empty = they succeed. */
    public volatile String pullError = "";
    /** The id of a pulled image. */
    public volatile String pulledId = "a1";

    /** What it responds when a container is inspected, by path. */
    final Map<String, Object> details = new ConcurrentHashMap<>();

    /** Which of these inspections, counted from 1, get a response without a body. */
    volatile Set<Integer> emptyInspections = Set.of();

    volatile int newestMinor = 41;
    volatile int oldestMinor = 24;

    private final AtomicInteger inspectionCount = new AtomicInteger();
    private final Path socket;
    private final ServerSocketChannel server;

    /** Listens at a socket in {@code directory}. */
    public FakeEngine(Path directory) throws IOException {
        socket = directory.resolve("engine.sock");
        server = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
        inBackground(this::accept);
    }

    /** The path of its socket. */
    public String socket() {
        return socket.toString();
    }

    /** How many requests have contained {@code text}. */
    public long count(String text) {
        return requests.stream().filter(request -> request.contains(text)).count();
    }

    private interface Work {
        void run() throws IOException;
    }

    private static void inBackground(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException closed) {
                System.getLogger("FakeEngine").log(System.Logger.Level.DEBUG, closed);
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() throws IOException {
        while (server.isOpen()) {
            SocketChannel channel = server.accept();
            inBackground(() -> serve(channel));
        }
    }

    private void serve(SocketChannel channel) throws IOException {
        try (channel) {
            InputStream in = Channels.newInputStream(channel);
            String head = head(in);
            in.readNBytes(Integer.parseInt(header(head, "Content-Length")));
            String request = URLDecoder.decode(head.substring(0, head.indexOf(" HTTP/")), StandardCharsets.UTF_8);
            requests.add(request);
            if (request.contains(hangsAt) && !request.endsWith("/_ping")) {
                hangingCount.incrementAndGet();
                try {
                    in.readAllBytes();
                } finally {
                    hangingCount.decrementAndGet();
                }
                return;
            }
            channel.write(ByteBuffer.wrap(respond(request, head).getBytes(StandardCharsets.UTF_8)));
        }
    }

    private static String head(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("the request is cut off");
            }
            head.append((char) next);
        }
        return head.toString();
    }

    private static String header(String head, String name) {
        int start = head.indexOf(name + ": ");
        return start < 0 ? "" : head.substring(start + name.length() + 2, head.indexOf('\r', start));
    }

    private String respond(String request, String head) throws IOException {
        String path = request.substring(request.indexOf('/'));
        if (path.startsWith("/v1.")) {
            int minor = Integer.parseInt(path.substring(4, 6));
            if (minor < oldestMinor || minor > newestMinor) {
                return response(400, Map.of("message", "client version is not supported"));
            }
            path = path.substring(6);
        }
        if (path.equals("/_ping") || path.equals("/version")) {
            return response(200, Map.of("MinAPIVersion", "1." + oldestMinor));
        } else if (path.startsWith("/containers/json")) {
            return response(200, containers);
        } else if (details.containsKey(path)) {
            return emptyInspections.contains(inspectionCount.incrementAndGet())
                    ? "HTTP/1.1 200 X\r\n\r\n"
                    : response(200, details.get(path));
        } else if (path.startsWith("/images/create?fromImage=")) {
            return pull(path.substring(path.indexOf('=') + 1), header(head, "X-Registry-Auth"));
        } else if (path.startsWith("/images/")) {
            return image(path.substring("/images/".length()).replace("/json", ""), request.startsWith("DELETE"));
        }
        return response(path.startsWith("/containers/create") ? 500 : 404, Map.of("message", "no containers here"));
    }

    private String pull(String name, String auth) throws IOException {
        JsonNode login = Jackson.MAPPER.readTree(Base64.getUrlDecoder().decode(auth));
        logins.add(
                login.path("username").asText() + ":" + login.path("password").asText());
        if (pullError.isEmpty()) {
            images.put(name, pulledId);
        }
        return response(200, Map.of("status", "Pulling")) + "\n"
                + Jackson.MAPPER.writeValueAsString(Map.of("error", pullError));
    }

    private String image(String name, boolean isDeleted) throws IOException {
        String id = isDeleted ? images.remove(name) : images.get(name);
        if (id != null) {
            return response(200, Map.of("Id", "sha256:" + id));
        }
        List<String> names = images.keySet().stream()
                .filter(other -> name.equals(images.get(other)))
                .toList();
        return response(names.isEmpty() ? 404 : 200, Map.of("RepoTags", names));
    }

    private String response(int status, Object body) throws IOException {
        return "HTTP/1.1 " + status + " X\r\nApi-Version: 1." + newestMinor + "\r\nServer: Docker/27.1 (linux)\r\n\r\n"
                + Jackson.MAPPER.writeValueAsString(body);
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
