package dev.steppe.client.health;

import dev.steppe.jobspec.GroupSettings.Request;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** One call of gRPC's standard health service. Its two messages have one field each, so they are written by hand. */
final class GrpcCheck {
    /** The status of a service that works. */
    static final String SERVING = "SERVING";

    private static final String METHOD = "/grpc.health.v1.Health/Check";
    private static final List<String> STATUSES = List.of("UNKNOWN", SERVING, "NOT_SERVING", "SERVICE_UNKNOWN");
    /** Before each message: whether it is compressed, and its length. */
    private static final int FRAME_BYTES = 5;

    private static final byte SERVICE_TAG = 0x0a;
    private static final byte STATUS_TAG = 0x08;

    private GrpcCheck() {}

    /**
     * The status that the server reports, or why it reports none.
     *
     * @param request its path is the name of the service, empty for the whole server
     */
    static String status(Request request, InetSocketAddress address, long timeoutMs)
            throws IOException, InterruptedException {
        boolean isTls = request.protocol().equals("https");
        HttpClientOptions options = CheckConnections.options(request.isTrusting())
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(false)
                .setUseAlpn(isTls);
        RequestOptions call = new RequestOptions()
                .setMethod(HttpMethod.POST)
                .setSsl(isTls)
                .setHost(request.serverName().isEmpty() ? address.getHostString() : request.serverName())
                .setPort(address.getPort())
                .setURI(METHOD)
                .putHeader("content-type", "application/grpc")
                .putHeader("te", "trailers");
        return CheckConnections.await(
                options,
                address.getHostString(),
                call,
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs),
                open -> open.send(message(request.path())).compose(GrpcCheck::read));
    }

    private static Buffer message(String service) {
        byte[] name = service.getBytes(StandardCharsets.UTF_8);
        Buffer message = Buffer.buffer().appendByte(SERVICE_TAG);
        int length = name.length;
        for (; length > Byte.MAX_VALUE; length >>>= 7) {
            message.appendByte((byte) (length | 0x80));
        }
        message.appendByte((byte) length).appendBytes(name);
        return Buffer.buffer().appendByte((byte) 0).appendInt(message.length()).appendBuffer(message);
    }

    /** Keeps only the beginning of the body, where the status is. */
    private static Future<String> read(HttpClientResponse response) {
        Buffer body = Buffer.buffer();
        response.handler(part -> {
            if (body.length() < FRAME_BYTES + 2) {
                body.appendBuffer(part);
            }
        });
        return response.end().map(ended -> status(response, body));
    }

    private static String status(HttpClientResponse response, Buffer body) {
        String code = field(response, "grpc-status");
        if (code.isEmpty() || (code.equals("0") && body.length() < FRAME_BYTES)) {
            return "the response is not gRPC; its HTTP status is " + response.statusCode();
        } else if (!code.equals("0")) {
            return ("error " + code + " " + field(response, "grpc-message")).strip();
        }
        boolean hasStatus = body.length() > FRAME_BYTES + 1 && body.getByte(FRAME_BYTES) == STATUS_TAG;
        int status = hasStatus ? body.getUnsignedByte(FRAME_BYTES + 1) : 0;
        return STATUSES.get(status < STATUSES.size() ? status : 0);
    }

    /** A response without a message has its trailers among the headers. */
    private static String field(HttpClientResponse response, String name) {
        return Objects.requireNonNullElse(
                response.getTrailer(name), Objects.requireNonNullElse(response.getHeader(name), ""));
    }
}
