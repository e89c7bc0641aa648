package dev.steppe.remote;

import dev.steppe.model.job.Opaque;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;

/**
 * Bytes in JSON: a string if they are text in UTF-8, and otherwise <code>{"base64": "…"}</code>. Either takes at most
 * twice the bytes, apart from the frame. Stateless.
 */
final class PayloadJson {
    static final String HALF_PAIR = "has half of a surrogate pair; send such bytes as {\"base64\": \"...\"}";

    private PayloadJson() {}

    static Object write(Opaque payload) {
        byte[] bytes = payload.bytes();
        String text = payload.text();
        return isPlain(text) && Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes) ? text : base64(bytes);
    }

    /** JSON spells the other control characters with six bytes each. */
    private static boolean isPlain(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' && c != '\t' && c != '\n' && c != '\r') {
                return false;
            }
        }
        return true;
    }

    private static JsonOutput base64(byte[] bytes) {
        return new JsonOutput().put("base64", Base64.getEncoder().encodeToString(bytes));
    }

    /** Whether it is a text with half of a surrogate pair, for which UTF-8 has no bytes. */
    static boolean isBrokenText(JsonInput payload) {
        return payload.isPresent()
                && payload.isText()
                && !Opaque.of(payload.text()).text().equals(payload.text());
    }

    /** The bytes of the payload; empty if it is absent. */
    static Opaque read(JsonInput payload) {
        if (!payload.isPresent()) {
            return Opaque.NONE;
        } else if (isBrokenText(payload)) {
            throw payload.malformed(HALF_PAIR);
        } else if (payload.isText()) {
            return Opaque.of(payload.text());
        } else if (!payload.isObject()) {
            throw payload.malformed("must be a string, or {\"base64\": \"...\"}");
        }
        return payload.object(PayloadJson::readBase64);
    }

    private static Opaque readBase64(JsonInput payload) {
        JsonInput encoded = payload.field("base64");
        if (!encoded.isText()) {
            throw payload.malformed("must be a string, or {\"base64\": \"...\"}; write JSON into a string first");
        }
        try {
            return Opaque.of(Base64.getDecoder().decode(encoded.text()));
        } catch (IllegalArgumentException other) {
            throw encoded.malformed("must be Base64 in the standard alphabet, without line breaks");
        }
    }
}
