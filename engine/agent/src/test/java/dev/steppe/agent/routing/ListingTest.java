package dev.steppe.agent.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.state.Found;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ListingTest {
    /** Room for two rows of one letter. */
    private static final long MAX_BYTES = 25;

    private final Listing<String> listing = Listing.of("Namespace", name -> name, ListingTest::row);

    private static JsonNode row(String name) {
        return JsonNodeFactory.instance.objectNode().put("Name", name);
    }

    private static String text(Object json, boolean isPretty) {
        return new String(Answers.jsonBytes(json, isPretty), StandardCharsets.UTF_8);
    }

    @Test
    void refusesAnEndlessListWithoutPages() {
        RequestRefused refused = assertThrows(
                RequestRefused.class, () -> listing.write(Stream.generate(() -> "a"), Query.of(""), MAX_BYTES));

        assertEquals(400, refused.status());
        assertTrue(refused.sentence().contains("per_page"), refused.sentence());
    }

    @Test
    void endsAPageWhenItIsFull() {
        Found.Body first = listing.write(Stream.of("a", "b", "c"), Query.of("per_page=9"), MAX_BYTES);
        Found.Body second = listing.write(
                Stream.of("a", "b", "c"), Query.of("per_page=9&next_token=" + first.nextToken()), MAX_BYTES);

        assertEquals("[{\"Name\":\"a\"},{\"Name\":\"b\"}]", text(first.json(), false));
        assertEquals("[{\"Name\":\"c\"}]", text(second.json(), false));
        assertEquals("", second.nextToken());
    }

    @Test
    void writesRowsAsTheirTreesWouldBe() {
        String name = "é\"😀".repeat(5_000);
        JsonNode trees = JsonNodeFactory.instance.arrayNode().add(row("a")).add(row(name));

        assertEquals(
                text(trees, false),
                text(listing.write(Stream.of("a", name), Query.of("")).json(), false));
        assertEquals(
                text(trees, true),
                text(listing.write(Stream.of("a", name), Query.of("pretty")).json(), true));
    }
}
