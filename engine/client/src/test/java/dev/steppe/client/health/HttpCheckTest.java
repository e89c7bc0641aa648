package dev.steppe.client.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.steppe.jobspec.GroupSettings.Request;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** HTTP checks of a server that redirects {@code /STATUS/rest} to {@code /rest}. */
final class HttpCheckTest {
    private static final Request POST =
            new Request("http", "POST", "", new TreeMap<>(Map.of("host", List.of("shop.test"))), "body", false);

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private HttpServer server;

    @BeforeEach
    void serve() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            requests.add(exchange.getRequestMethod() + " "
                    + exchange.getRequestHeaders().get("Host") + path + " " + body);
            exchange.getResponseHeaders().set("Location", path.substring("/200".length()));
            exchange.sendResponseHeaders(Integer.parseInt(path.substring(1, "/200".length())), -1);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private int status(String path) throws Exception {
        return new HttpCheck(POST, 60_000)
                .status("http://127.0.0.1:" + server.getAddress().getPort() + path);
    }

    @Test
    void sendsItsHostThroughRedirects() throws Exception {
        assertEquals(503, status("/307/302/503"));
        assertEquals(
                List.of("POST [shop.test]/307/302/503 body", "POST [shop.test]/302/503 body", "GET [shop.test]/503 "),
                requests);
    }

    /**
     * Nomad 1.11.3 was seen to send each of these request lines, but for the last three: it refuses or does not encode
     * them.
     */
    @Test
    void sendsWhatNomadSendsForAPathThatIsNoUri() throws Exception {
        String[][] wanted = {
            {"/a{x}|y", "/a%7Bx%7D%7Cy"},
            {"/b?q={x}|y", "/b?q={x}|y"},
            {"/c d", "/c%20d"},
            {"/f?q=%zz", "/f?q=%zz"},
            {"/g%2Fh%7b", "/g%2Fh%7b"},
            {"/i\"<>\\^`[]", "/i%22%3C%3E%5C%5E%60%5B%5D"},
            {"/j?\"<>\\^`[]", "/j?\"<>\\^`[]"},
            {"/k\u00e9", "/k%C3%A9"},
            {"/n#a#b", "/n"},
            {"/p/../q/./r", "/q/r"},
            {"/E//f", "/E//f"},
            {"/v?", "/v?"},
            {"/moved", "/to/%7Ba%7D%7Cb%20c?q={x}|%zz"},
            {"/d?q=a b", "/d?q=a%20b"},
            {"/l?\u00e9", "/l?%C3%A9"},
            {"/e%zz", "/e%25zz"}
        };
        Request get = new Request("http", "GET", "", new TreeMap<>(), "", false);
        try (ServerSocket socket = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            new Thread(() -> recordTargets(socket)).start();
            for (String[] pair : wanted) {
                assertEquals(
                        200, new HttpCheck(get, 60_000).status("http://127.0.0.1:" + socket.getLocalPort() + pair[0]));
                assertEquals(pair[1], requests.get(requests.size() - 1));
            }
        }
    }

    /** The server of the JDK would refuse these requests. */
    private void recordTargets(ServerSocket socket) {
        while (!socket.isClosed()) {
            try (Socket client = socket.accept()) {
                List<String> head = new BufferedReader(
                                new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8))
                        .lines()
                        .takeWhile(line -> !line.isEmpty())
                        .toList();
                String target = head.get(0).split(" ", -1)[1];
                requests.add(target);
                String status = target.equals("/moved") ? "302 Found\r\nLocation: /to/{a}|b c?q={x}|%zz" : "200 OK";
                client.getOutputStream()
                        .write(("HTTP/1.1 " + status + "\r\nContent-Length: 0\r\n\r\n")
                                .getBytes(StandardCharsets.UTF_8));
            } catch (IOException closed) {
                return;
            }
        }
    }

    @Test
    void followsTenRedirects() throws Exception {
        assertEquals(200, status("/302".repeat(10) + "/200"));
        String message = String.valueOf(assertThrows(IOException.class, () -> status("/302".repeat(11) + "/200"))
                .getMessage());
        assertTrue(message.endsWith("more than 10 times"), message);
    }

    @Test
    @Tag("system")
    void acceptsAnUnknownCertificateOnlyIfToldTo(@TempDir Path directory) throws Exception {
        HttpsServer secure = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        secure.setHttpsConfigurator(new HttpsConfigurator(SelfSignedKeys.context(directory.resolve("keys.p12"))));
        secure.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        secure.start();
        Properties original = (Properties) System.getProperties().clone();
        try {
            int port = secure.getAddress().getPort();
            String uri = "https://127.0.0.1:" + port;
            Request trusting = new Request("https", "POST", "", new TreeMap<>(), "body", true);
            assertEquals(204, new HttpCheck(trusting, 60_000).status(uri));
            assertThrows(SSLHandshakeException.class, () -> new HttpCheck(POST, 60_000).status(uri));

            System.setProperty(
                    "javax.net.ssl.trustStore", directory.resolve("keys.p12").toString());
            System.setProperty("javax.net.ssl.trustStorePassword", SelfSignedKeys.PASSWORD);
            assertEquals(204, new HttpCheck(POST, 60_000).status(uri));
            String otherName = "https://localhost:" + port;
            assertThrows(SSLHandshakeException.class, () -> new HttpCheck(POST, 60_000).status(otherName));
            Request named = new Request("https", "GET", "", new TreeMap<>(), "", false, "shop.test");
            assertEquals(204, new HttpCheck(named, 60_000).status(otherName));
        } finally {
            System.setProperties(original);
            secure.stop(0);
        }
    }

    @Test
    void givesUpOnASilentServer() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String uri = "http://127.0.0.1:" + silent.getLocalPort();
            assertThrows(SocketTimeoutException.class, () -> new HttpCheck(POST, 50).status(uri));
        }
    }
}
