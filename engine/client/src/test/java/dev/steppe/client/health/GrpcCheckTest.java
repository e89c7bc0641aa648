package dev.steppe.client.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.connect.EventLoops;
import dev.steppe.jobspec.GroupSettings.Request;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls of a server that has the messages of the health service as bytes. */
final class GrpcCheckTest {
    private static final Map<String, String> RESPONSES =
            Map.of("00000000020a00", "00000000020801", "00000000040a026462", "00000000020802");

    private static Vertx vertx;
    private static int port;

    @BeforeAll
    static void serve() {
        vertx = EventLoops.start(2);
        port = vertx.createHttpServer()
                .requestHandler(request -> request.bodyHandler(body -> respond(request, body)))
                .listen(0, "127.0.0.1")
                .await()
                .actualPort();
    }

    private static void respond(HttpServerRequest request, Buffer body) {
        String message = RESPONSES.get(HexFormat.of().formatHex(body.getBytes()));
        HttpServerResponse response = request.response();
        if (body.toString().endsWith("web") || !request.path().equals("/grpc.health.v1.Health/Check")) {
            response.setStatusCode(404).end();
        } else if (message == null) {
            response.putHeader("grpc-status", "5")
                    .putHeader("grpc-message", "unknown")
                    .end();
        } else {
            response.putTrailer("grpc-status", "0")
                    .end(Buffer.buffer(HexFormat.of().parseHex(message)));
        }
    }

    @AfterAll
    static void stop() {
        vertx.close().await();
    }

    @ParameterizedTest
    @CsvSource({
        "'', SERVING",
        "db, NOT_SERVING",
        "other, error 5 unknown",
        "web, the response is not gRPC; its HTTP status is 404"
    })
    void reportsTheStatusOfTheService(String service, String status) throws Exception {
        Request request = new Request("http", "POST", service, new TreeMap<>(), "", false);
        assertEquals(status, GrpcCheck.status(request, InetSocketAddress.createUnresolved("127.0.0.1", port), 60_000));
    }
}
