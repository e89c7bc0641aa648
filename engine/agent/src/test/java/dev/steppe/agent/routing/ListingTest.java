package dev.steppe.agent.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.http.ResponseCollector;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiNamespace;
import dev.steppe.agent.state.Found;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ListingTest {
    /** Room for two rows of one letter. */
    private static final long MAX_BYTES = 25;

    private final Listing<String> listing = Listing.of(ApiNamespace.class, name -> name, ListingTest::row);

    private static JsonNode row(String name) {
        return JsonNodeFactory.instance.objectNode().put("Name", name);
    }

    private static String text(Object json, boolean isPretty) {
        return new String(Responses.jsonBytes(json, isPretty), StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "pretty"})
    void streamsALongListAsItsClientReads(String query) throws IOException {
        List<JsonNode> rows =
                IntStream.range(0, 100_000).mapToObj(i -> row("n" + i)).toList();
        AtomicInteger readCount = new AtomicInteger();
        Queue<Runnable> tasks = new ArrayDeque<>();
        ResponseCollector client = new ResponseCollector();
        Iterator<JsonNode> counted =
                rows.stream().filter(row -> readCount.incrementAndGet() > 0).iterator();

        LongList list = assertInstanceOf(LongList.class, JsonList.of(counted, Query.of(query), MAX_BYTES));
        CompletableFuture<Void> ended = list.send(client, tasks::add).toCompletableFuture();
        assertTrue(readCount.get() < rows.size() / 2, "rows of the first piece: " + readCount);
        while (!ended.isDone()) {
            tasks.remove().run();
        }

        byte[] body = client.response().toCompletableFuture().join().body().bytes();
        assertEquals(JsonNodeFactory.instance.arrayNode().addAll(rows), ApiJson.MAPPER.readTree(body));
    }

    @Test
    void breaksOffALongListWhoseRowsCannotBeWritten() {
        Iterator<JsonNode> rows = IntStream.range(0, 10)
                .mapToObj(i -> i < 9 ? row("a") : refuse())
                .iterator();
        ResponseCollector client = new ResponseCollector();

        LongList list = assertInstanceOf(LongList.class, JsonList.of(rows, Query.of(""), MAX_BYTES));

        assertTrue(list.send(client, Runnable::run).toCompletableFuture().isDone());
        assertEquals(502, client.response().toCompletableFuture().join().status());
    }

    private static JsonNode refuse() {
        throw new RequestRefused(400, "the filter takes too much work");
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
