package dev.steppe.client.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.steppe.jobspec.GroupSettings.Request;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.net.URI;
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
                .status(URI.create("http://127.0.0.1:" + server.getAddress().getPort() + path));
    }

    @Test
    void sendsItsHostThroughRedirects() throws Exception {
        assertEquals(503, status("/307/302/503"));
        assertEquals(
                List.of("POST [shop.test]/307/302/503 body", "POST [shop.test]/302/503 body", "GET [shop.test]/503 "),
                requests);
    }

    @Test
    void followsTenRedirects() throws Exception {
        assertEquals(200, status("/302".repeat(10) + "/200"));
        String message = String.valueOf(assertThrows(IOException.class, () -> status("/302".repeat(11) + "/200"))
                .getMessage());
        assertTrue(message.endsWith("more than 10 times"), message);
    }

    @Test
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
            URI uri = URI.create("https://127.0.0.1:" + port);
            Request trusting = new Request("https", "POST", "", new TreeMap<>(), "body", true);
            assertEquals(204, new HttpCheck(trusting, 60_000).status(uri));
            assertThrows(SSLHandshakeException.class, () -> new HttpCheck(POST, 60_000).status(uri));

            System.setProperty(
                    "javax.net.ssl.trustStore", directory.resolve("keys.p12").toString());
            System.setProperty("javax.net.ssl.trustStorePassword", SelfSignedKeys.PASSWORD);
            assertEquals(204, new HttpCheck(POST, 60_000).status(uri));
            URI otherName = URI.create("https://localhost:" + port);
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
            URI uri = URI.create("http://127.0.0.1:" + silent.getLocalPort());
            assertThrows(SocketTimeoutException.class, () -> new HttpCheck(POST, 50).status(uri));
        }
    }
}
