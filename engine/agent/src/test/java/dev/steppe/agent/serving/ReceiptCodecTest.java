package dev.steppe.agent.serving;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.Provenance;
import dev.steppe.model.job.Opaque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class ReceiptCodecTest {
    private static ReceiptCodec codec(String writeId, String secret) {
        Provenance provenance = new Provenance(1, false, writeId);
        return new ReceiptCodec(
                new Request("PUT", "/v1/acl/token", "", null, "", provenance, secret, Content.NONE, false));
    }

    @Test
    void onlyTheSameWriteWithTheSameTokenReadsAResponse() {
        ReceiptCodec codec = codec("7/write", "token");
        Opaque value = codec.encode(new Response(200, "json", Map.of("X-Nomad-Index", "9"), Content.of("new secret")));
        assertFalse(new String(value.bytes(), ISO_8859_1).contains("secret"));
        assertFalse(codec.rowKey().contains("write"));

        Response response = Objects.requireNonNull(codec("7/write", "token").decode(value));
        assertEquals(200, response.status());
        assertEquals("json", response.contentType());
        assertEquals(Map.of("X-Nomad-Index", "9"), response.headers());
        assertEquals("new secret", new String(response.body().bytes(), ISO_8859_1));
        for (ReceiptCodec other : List.of(codec("7/other", "token"), codec("7/write", "other"))) {
            assertNotEquals(codec.rowKey(), other.rowKey());
            assertNull(other.decode(value));
        }
        assertNull(codec.decode(ReceiptCodec.newClaim()));
    }
}
