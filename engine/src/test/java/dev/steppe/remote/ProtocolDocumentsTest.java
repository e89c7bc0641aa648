package dev.steppe.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.Work;
import dev.steppe.api.WorkReport;
import dev.steppe.api.WorkerResponse.Status;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.remote.WorkerProtocol.Reply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds the page, the schema, the golden files and the codecs together. */
final class ProtocolDocumentsTest {
    private static final Path PAGE = Path.of("docs/embed/protocol.md");
    private static final Path GOLDEN = Path.of("src/test/resources/dev/steppe/remote");

    private JsonSchema schema;

    @BeforeEach
    void readSchema() throws IOException {
        schema = new JsonSchema(PAGE.resolveSibling("protocol.schema.json"));
    }

    private static Object tree(byte[] json) throws IOException {
        return JsonSchema.parse(new String(json, StandardCharsets.UTF_8));
    }

    private static byte[] golden(String name) throws IOException {
        return Files.readAllBytes(GOLDEN.resolve(name + "-1.json"));
    }

    private static List<byte[]> blocks(String kind) throws IOException {
        List<byte[]> blocks = Pattern.compile("(?s)```json " + kind + "\n(.*?)```")
                .matcher(Files.readString(PAGE))
                .results()
                .map(block -> block.group(1).getBytes(StandardCharsets.UTF_8))
                .toList();
        assertFalse(blocks.isEmpty(), kind);
        return blocks;
    }

    @Test
    void theCodecsReadAndWriteTheGoldenFiles() throws IOException {
        assertEquals(tree(golden("request")), tree(RequestCodec.encode(FullMessages.request())));
        assertEquals(FullMessages.request(), RequestCodec.decode(golden("request")));
        assertEquals(tree(golden("response")), tree(ResponseCodec.encode(FullMessages.response())));
        SessionResponse read = ResponseCodec.decode(golden("response"));
        assertEquals(FullMessages.response(), read);
        assertEquals(
                List.of("z", "a"), List.copyOf(read.start().get(0).awaited().keySet()));
    }

    @Test
    void theSchemaHasExactlyTheFieldsOfTheGoldenFiles() throws IOException {
        assertTrue(schema.accepts("request", tree(golden("request"))));
        assertTrue(schema.accepts("response", tree(golden("response"))));
        assertEquals(List.of(), schema.unusedFields());
    }

    @Test
    void theSchemaRefusesWhatAnOutcomeCannotHave() throws IOException {
        String head = "{\"id\": \"" + new AllocationId(1, 2) + "\", \"outcome\": ";
        assertFalse(schema.accepts("report", JsonSchema.parse(head + "\"failed\", \"result\": \"a\"}")));
        assertFalse(schema.accepts("report", JsonSchema.parse(head + "\"succeeded\", \"permanent\": true}")));
        assertTrue(schema.accepts("report", JsonSchema.parse(head + "\"failed\", \"permanent\": true}")));
    }

    /** Fails when a message gains a value that would be lost on the wire. */
    @Test
    void theSchemaHasAFieldForEachSetterOfABuilder() {
        assertEquals(settersOf(SessionRequest.Builder.class, "version", "nodeId", "session"), fieldsOf("request"));
        assertEquals(settersOf(WorkReport.Builder.class, "id"), fieldsOf("report"));
        assertEquals(settersOf(SessionResponse.Builder.class, "version", "status"), fieldsOf("response"));
        assertEquals(settersOf(Work.Builder.class, "id", "name"), fieldsOf("start"));
    }

    private static Set<Object> settersOf(Class<?> builder, String... others) {
        Set<Object> names = new TreeSet<>(List.of(others));
        Stream.of(builder.getMethods())
                .filter(method -> method.getReturnType() == builder)
                .forEach(method -> names.add(method.getName()));
        return names;
    }

    private Set<Object> fieldsOf(String definition) {
        return new TreeSet<>(schema.fieldsOf(definition).keySet());
    }

    @Test
    void theSchemaHasTheWordsOfTheEnums() {
        assertEquals(words(Status.values()), schema.fieldsOf("response").get("status"));
        assertEquals(words(Outcome.values()), schema.fieldsOf("report").get("outcome"));
        assertEquals(words(Health.values()), schema.fieldsOf("report").get("health"));
    }

    private static Object words(Enum<?>[] constants) {
        return Map.of("enum", Stream.of(constants).map(JsonOutput::word).toList());
    }

    @Test
    void aRequestNeedsExactlyTheFieldsThatTheSchemaRequires() throws IOException {
        Map<?, ?> whole = (Map<?, ?>) tree(golden("request"));
        for (Object left : whole.keySet()) {
            JsonOutput rest = new JsonOutput();
            whole.forEach((name, value) -> rest.putIfSet(name.toString(), name.equals(left) ? null : value));
            Reply reply = WorkerProtocol.serve(
                            rest.bytes(), request -> CompletableFuture.completedFuture(FullMessages.response()))
                    .join();
            assertEquals(schema.requiredOf("request").contains(left) ? 400 : 200, reply.httpStatus(), left.toString());
        }
    }

    @Test
    void thePageShowsMessagesAsTheCodecsWriteThem() throws IOException {
        for (byte[] shown : blocks("request")) {
            assertTrue(schema.accepts("request", tree(shown)), tree(shown).toString());
            assertEquals(tree(shown), tree(RequestCodec.encode(RequestCodec.decode(shown))));
        }
        for (byte[] shown : blocks("response")) {
            assertTrue(schema.accepts("response", tree(shown)), tree(shown).toString());
            assertEquals(tree(shown), tree(ResponseCodec.encode(ResponseCodec.decode(shown))));
        }
    }

    @Test
    void thePageShowsTheResponseToItsMistake() throws IOException {
        byte[] mistake = blocks("mistake").get(0);
        List<byte[]> responses = blocks("response");
        Reply reply = WorkerProtocol.serve(mistake, request -> fail("the request was passed on"))
                .join();

        assertFalse(schema.accepts("request", tree(mistake)));
        assertEquals(tree(responses.get(responses.size() - 1)), tree(reply.body()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"request", "report", "node", "response", "start"})
    void thePageExplainsEachFieldOfTheSchema(String definition) throws IOException {
        String table = Files.readString(PAGE)
                .split("### A " + definition + "\n", -1)[1]
                .split("\n#", -1)[0];
        Set<Object> explained = new TreeSet<>();
        table.lines()
                .filter(row -> row.startsWith("| `"))
                .forEach(row -> explained.addAll(
                        List.of(row.split("\\|", -1)[1].replace("`", "").strip().split(", "))));
        assertEquals(fieldsOf(definition), explained);
    }
}
