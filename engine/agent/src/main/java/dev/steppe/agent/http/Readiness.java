package dev.steppe.agent.http;

import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.HttpServer.Response;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpMethod;
import java.util.Map;

/**
 * An agent's response to a probe, by which another agent finds out whether it can forward requests there. Agents of
 * earlier releases refuse the probe, which shows as well that they are alive.
 *
 * @param lacksLeader whether the agent is a server that knows no leader
 * @param receiptTimeMs the agent's wall clock if it keeps receipts of writes, so that they can be repeated; otherwise 0
 */
public record Readiness(boolean lacksLeader, long receiptTimeMs) {
    static final HttpMethod PROBE_METHOD = HttpMethod.OPTIONS;
    static final String PROBE_PATH = "/";

    private static final String NO_LEADER_HEADER = "X-Steppe-No-Leader";
    private static final String RECEIPT_TIME_HEADER = "X-Steppe-Receipt-Time";

    public static boolean isProbe(Request request) {
        return request.isForwarded()
                && request.method().equals(PROBE_METHOD.name())
                && request.path().equals(PROBE_PATH);
    }

    static Readiness of(MultiMap headers) {
        boolean lacksLeader = Boolean.parseBoolean(headers.get(NO_LEADER_HEADER));
        try {
            return new Readiness(lacksLeader, Long.parseLong(headers.get(RECEIPT_TIME_HEADER)));
        } catch (NumberFormatException absent) {
            return new Readiness(lacksLeader, 0);
        }
    }

    boolean keepsReceipts() {
        return receiptTimeMs > 0;
    }

    public Response response() {
        Map<String, String> headers = Map.of(
                NO_LEADER_HEADER, Boolean.toString(lacksLeader), RECEIPT_TIME_HEADER, Long.toString(receiptTimeMs));
        return new Response(HttpStatus.NO_CONTENT, "", headers, Content.NONE);
    }
}
