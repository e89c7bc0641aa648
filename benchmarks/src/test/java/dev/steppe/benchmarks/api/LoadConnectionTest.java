package dev.steppe.benchmarks.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class LoadConnectionTest {
    private LoadConnection connection;
    private Socket server;

    @BeforeEach
    void connect() throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            connection = new LoadConnection(URI.create("http://127.0.0.1:" + listener.getLocalPort()));
            server = listener.accept();
        }
    }

    @AfterEach
    void close() throws IOException {
        connection.close();
        server.close();
    }

    private void respond(String response) throws IOException {
        connection.sendGet("/v1/jobs");
        server.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
    }

    @Test
    void findsTheLastByteOfEachResponse() throws IOException {
        ByteBuffer oneByte = ByteBuffer.allocate(1);
        for (String response : List.of(
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\nA\r\n0\r\n\r\n12345\r\n0\r\n\r\n",
                "HTTP/1.1 200 OK\r\nContent-Length: 7\r\nX-Content-Length: 1\r\n\r\n{}\r\n\r\n}",
                "HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n")) {
            respond(response);
            for (int i = 1; i < response.length(); i++) {
                assertFalse(connection.receive(oneByte), response.substring(0, i));
            }
            assertTrue(connection.receive(oneByte), response);
        }
    }

    @Test
    void failsWithTheMessageOfARefusal() throws IOException {
        respond("HTTP/1.1 429 Too Many Requests\r\nContent-Length: 4\r\n\r\nbusy");
        String message = assertThrows(IOException.class, () -> connection.await(LoadConnection.newBuffer()))
                .getMessage();
        assertEquals("status 429: busy", message.substring(message.indexOf("status")));
    }

    @Test
    void failsIfTheResponseIsCutOff() throws IOException {
        respond("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\n{}");
        server.shutdownOutput();
        assertThrows(EOFException.class, () -> connection.await(LoadConnection.newBuffer()));
    }
}
