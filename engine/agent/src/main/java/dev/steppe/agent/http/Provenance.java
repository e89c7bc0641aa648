package dev.steppe.agent.http;

import dev.steppe.agent.http.HttpServer.Response;
import io.vertx.core.MultiMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What the headers of a request state about its way through other agents. Anybody can send these headers, so they grant
 * nothing.
 *
 * @param hopCount how many agents have forwarded the request
 * @param hasPassedOldAgent whether one of them counts no hops. Such an agent forwards a request unless it is marked, so
 *     the mark travels on to end a loop
 * @param writeId equal for all attempts of one write; empty if the write is never repeated
 */
public record Provenance(int hopCount, boolean hasPassedOldAgent, String writeId) {
    /** The provenance of a request that comes from its user. */
    public static final Provenance DIRECT = new Provenance(0, false, "");

    /**
     * The provenance of a request that an agent makes itself. Sending it is no hop, so it arrives as a direct request.
     */
    static final Provenance OWN = new Provenance(-1, false, "");

    /** The longest way: from a client to a server, another region, the authoritative region, and its leader. */
    static final int HOPS_MAX = 4;

    private static final String HOPS_HEADER = "X-Steppe-Hops";
    private static final String OLD_AGENT_HEADER = "X-Steppe-Forwarded";
    private static final String WRITE_ID_HEADER = "X-Steppe-Write-Id";
    private static final String OUTCOME_HEADER = "X-Steppe-Write-Outcome";
    private static final String NO_RECEIPT_HEADER = "X-Steppe-No-Receipt";

    /** The response as the outcome of its write, whichever attempt has carried that out. */
    public static Response asOutcome(Response response) {
        Map<String, String> headers = new LinkedHashMap<>(response.headers());
        headers.put(OUTCOME_HEADER, "1");
        return new Response(response.status(), response.contentType(), headers, response.body());
    }

    /** Whether these are the headers of such a response. Any other refusal concerns only its own attempt. */
    static boolean isOutcome(MultiMap responseHeaders) {
        return responseHeaders.contains(OUTCOME_HEADER);
    }

    /** The response of a server that has not begun a write with an id, because it would keep no receipt of it. */
    public static Response noReceipt() {
        Response text = Response.text(HttpStatus.UNAVAILABLE, "this server keeps no receipt of the write");
        return new Response(text.status(), text.contentType(), Map.of(NO_RECEIPT_HEADER, "1"), text.body());
    }

    static boolean isNoReceipt(MultiMap responseHeaders) {
        return responseHeaders.contains(NO_RECEIPT_HEADER);
    }

    static Provenance of(MultiMap headers) {
        String hops = headers.get(HOPS_HEADER);
        boolean hasPassedOldAgent = headers.contains(OLD_AGENT_HEADER);
        if (hops == null) {
            return hasPassedOldAgent ? new Provenance(1, true, "") : DIRECT;
        }
        int hopCount = hops.length() == 1 ? Character.digit(hops.charAt(0), 10) : -1;
        String writeId = headers.get(WRITE_ID_HEADER);
        return new Provenance(hopCount < 0 ? HOPS_MAX : hopCount, hasPassedOldAgent, writeId == null ? "" : writeId);
    }

    /** As the next agent receives it. */
    Provenance next(String nextWriteId) {
        return new Provenance(hopCount + 1, hasPassedOldAgent, nextWriteId);
    }

    MultiMap headers() {
        MultiMap headers = MultiMap.caseInsensitiveMultiMap().add(HOPS_HEADER, Integer.toString(hopCount));
        if (hasPassedOldAgent) {
            headers.add(OLD_AGENT_HEADER, "1");
        }
        return writeId.isEmpty() ? headers : headers.add(WRITE_ID_HEADER, writeId);
    }

    @Override
    public String toString() {
        return hopCount + " hops"; // The id of a write decrypts its receipt.
    }
}
