package dev.steppe.agent.serving;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.routing.InputCheck;
import dev.steppe.text.ByteOrderMark;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Splits a list of JSON objects, or objects that follow each other as in JSON Lines, into bodies. Stateless. */
final class BulkBody {
    static final int PARTS_MAX = 1_000;

    /** Never guesses an encoding: offsets must count bytes. */
    private static final JsonFactory JSON = InputCheck.JSON
            .rebuild()
            .disable(JsonFactory.Feature.CHARSET_DETECTION)
            .build();

    private BulkBody() {}

    /** At least one body. Refuses the request if the objects cannot be told apart, or are too many. */
    static List<Content> split(Content whole) {
        byte[] bytes = inUtf8(whole.bytes());
        List<Content> parts = new ArrayList<>();
        try (JsonParser parser = JSON.createParser(bytes)) {
            JsonToken token = parser.nextToken();
            boolean isList = token == JsonToken.START_ARRAY;
            for (token = isList ? parser.nextToken() : token;
                    token == JsonToken.START_OBJECT;
                    token = parser.nextToken()) {
                if (parts.size() == PARTS_MAX) {
                    throw refusal("has more than " + PARTS_MAX + " jobs; split it");
                }
                int from = (int) parser.currentTokenLocation().getByteOffset();
                parser.skipChildren();
                parts.add(Content.of(Arrays.copyOfRange(
                        bytes, from, (int) parser.currentTokenLocation().getByteOffset() + 1)));
            }
            if ((isList && token == JsonToken.END_ARRAY ? parser.nextToken() : token) != null) {
                throw refusal("has something else than an object" + at(parser.currentTokenLocation())
                        + "; send a list of submissions, or one on each line");
            }
        } catch (JsonProcessingException malformed) {
            // The parser's message may quote a secret.
            throw refusal("is no JSON" + at(malformed.getLocation()) + ", after " + parts.size() + " complete jobs");
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        if (parts.isEmpty()) {
            throw refusal("has no job; send a list of submissions, or one on each line");
        }
        return parts;
    }

    private static byte[] inUtf8(byte[] bytes) {
        ByteOrderMark mark = ByteOrderMark.of(bytes, bytes.length);
        return mark == null
                ? bytes
                : new String(bytes, mark.length(), bytes.length - mark.length(), mark.charset())
                        .getBytes(StandardCharsets.UTF_8);
    }

    private static String at(@Nullable JsonLocation place) {
        return place == null ? "" : " in line " + place.getLineNr() + ", column " + place.getColumnNr();
    }

    private static RequestRefused refusal(String problem) {
        return new RequestRefused(BAD_REQUEST, "no job was submitted: the body " + problem);
    }
}
