package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.SSLSocket;

/**
 * One connection to the HTTP API, with a token and without a certificate. An HTTP client would hide the end of a
 * connection by opening another; here it is an {@link IOException}.
 */
final class SingleConnection implements AutoCloseable {
    private final SSLSocket socket;
    private final InputStream input;
    private final String authority;
    private final String secret;

    record Reply(int status, String text) {}

    /** {@code certificates} is the directory of {@code ca.pem}. */
    SingleConnection(String address, Path certificates, String secret) throws GeneralSecurityException, IOException {
        URI uri = URI.create(address);
        this.secret = secret;
        authority = uri.getAuthority();
        socket = (SSLSocket)
                OperatorClient.tls(certificates, "").getSocketFactory().createSocket(uri.getHost(), uri.getPort());
        socket.startHandshake();
        input = new BufferedInputStream(socket.getInputStream());
    }

    /** The body of a response, which must have status 200. */
    JsonNode done(String method, String path, String body) throws IOException {
        Reply reply = send(method, path, body);
        assertEquals(200, reply.status(), method + " " + path + ": " + reply.text());
        return new ObjectMapper().readTree(reply.text());
    }

    JsonNode read(String path) throws IOException {
        return done("GET", path, "");
    }

    Reply send(String method, String path, String body) throws IOException {
        request(method, path, body);
        return response();
    }

    /** Sends a request whose body is ASCII, and does not wait. */
    void request(String method, String path, String body) throws IOException {
        String request = method + " " + path + " HTTP/1.1\r\nHost: " + authority + "\r\nX-Nomad-Token: " + secret
                + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    }

    /** Waits for the next response. */
    Reply response() throws IOException {
        int status = Integer.parseInt(line().split(" ", -1)[1]);
        Map<String, String> headers = new TreeMap<>();
        for (String header = line(); !header.isEmpty(); header = line()) {
            String[] parts = header.split(": ", 2);
            headers.put(parts[0].toLowerCase(Locale.ROOT), parts[1]);
        }
        if (!headers.containsKey("transfer-encoding")) {
            return new Reply(status, text(Integer.parseInt(headers.getOrDefault("content-length", "0"))));
        }
        StringBuilder body = new StringBuilder();
        int chunkBytes;
        do {
            chunkBytes = Integer.parseInt(line(), 16);
            body.append(text(chunkBytes));
            assertEquals("", line());
        } while (chunkBytes > 0);
        return new Reply(status, body.toString());
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (String next = text(1); !next.equals("\n"); next = text(1)) {
            line.append(next);
        }
        return line.toString().strip();
    }

    private String text(int lengthBytes) throws IOException {
        byte[] bytes = input.readNBytes(lengthBytes);
        if (bytes.length < lengthBytes) {
            throw new EOFException("the connection to " + authority + " has ended");
        }
        return new String(bytes, StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
