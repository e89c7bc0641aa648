package dev.steppe.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.WorkReport;
import dev.steppe.api.WorkerResponse;
import dev.steppe.api.WorkerResponse.Status;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.remote.WorkerProtocol.Reply;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Single quotes stand for double ones, {@code HEAD} for the required fields, and {@code ID} for a valid id. */
final class MessageCodecTest {
    private static byte[] json(String text) {
        return text.replace("HEAD", "'version': 1, 'nodeId': 'n', 'session': 's'")
                .replace("ID", "'id': '" + new AllocationId(1, 2) + "'")
                .replace('\'', '"')
                .getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void aResultWithHalfOfASurrogatePairFailsOnlyItsTask() {
        WorkReport end = RequestCodec.decode(
                        json("{HEAD, 'reports': [{ID, 'outcome': 'succeeded', 'result': '\\ud800'}]}"))
                .reports()
                .get(0);

        assertEquals(Outcome.FAILED, end.outcome());
        assertTrue(end.isPermanent());
        assertTrue(end.message().startsWith("its result has half of a surrogate pair"), end.message());
    }

    private static String refusalOf(byte[] body, int httpStatus) {
        Reply reply = WorkerProtocol.serve(body, request -> fail("the request was passed on"))
                .join();
        assertEquals(httpStatus, reply.httpStatus());
        assertEquals(Status.REFUSED, reply.response().status());
        return reply.response().message();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
        ~~                                    | the message is no JSON object
        []                                    | the message is no JSON object
        {HEAD} {}                             | the message goes on after its JSON object
        {'version': 1,                        | the message is no valid JSON at line 1, column 15
        {}                                    | version is missing; it must be a whole number from 1 to
        {'other': 1, 'version': 2}            | version is 2, and this release speaks only version 1
        {HEAD, 'session': 't'}                | the field "session" occurs twice in one object
        {HEAD, 'waitms': 5}                   | the message has the unknown field "waitms"; its fields are version,
        {HEAD, 'index': 7}                    | index must be a string of decimal digits
        {HEAD, 'index': '-7'}                 | index must be a string of decimal digits
        {HEAD, 'index': '9223372036854775808'} | index must be a string of decimal digits
        {HEAD, 'waitMs': 0.5}                 | waitMs must be a whole number from 0 to 9007199254740991
        {HEAD, 'waitMs': 1e999}               | waitMs must be a whole number
        {HEAD, 'startsMax': -1}               | startsMax must be a whole number
        {HEAD, 'leaving': 'yes'}              | leaving must be true or false
        {HEAD, 'reports': {}}                 | reports must be a list
        {HEAD, 'reports': [null]}             | reports[0] is missing; it must be an object
        {HEAD, 'reports': [{'id': 'x'}]}      | reports[0].id must be the id of a start
        {HEAD, 'reports': [{ID}, {ID}]}       | reports names 00000000-0000-0001-0000-000000000002 twice
        {HEAD, 'reports': [{ID, 'outcome': 'done'}]} | reports[0].outcome must be one of succeeded, failed, timed-out,
        {HEAD, 'reports': [{ID, 'result': 'x'}]}     | reports[0] is invalid: the report of
        {HEAD, 'reports': [{ID, 'result': 5}]}       | reports[0].result must be a string, or
        {HEAD, 'reports': [{ID, 'result': {'a': 1}}]} | reports[0].result must be a string, or
        {HEAD, 'reports': [{ID, 'result': {'base64': '?'}}]} | reports[0].result.base64 must be Base64
        {HEAD, 'reports': [{ID, 'result': '\\ud800'}]} | reports[0].result has half of a surrogate pair
        {HEAD, 'node': {'datacenter': 'dc1'}} | node.cpuMhz is missing
        {HEAD, 'node': {'datacenter': 'dc1', 'meta': {'a': 1}}} | node.meta.a must be a string
        {'version': 1, 'nodeId': 'n', 'session': ''} | the message is invalid: the session of node n has 0 characters
        """)
    void refusesABadRequestWithOneMessage(String body, String start) {
        String message = refusalOf(json(body), 400);
        assertTrue(message.startsWith(start), message);
    }

    @Test
    void boundsTheBytesAndTheTreeOfARequest() {
        assertTrue(
                refusalOf(new byte[WorkerProtocol.REQUEST_MAX_BYTES + 1], 413).contains("may have 8388608"));
        assertTrue(refusalOf(json("{'a': " + "[".repeat(100_000)), 400).contains("32 levels"));
        assertTrue(refusalOf(json("{'a': [" + "0,".repeat(JsonInput.VALUES_MAX) + "0]}"), 400)
                .contains("500000 values"));
        assertEquals("the message is not in UTF-8", refusalOf(new byte[] {'{', -1}, 400));
    }

    @Test
    void readsNullAsAbsentAndAWholeNumberWithAFraction() {
        assertEquals(
                SessionRequest.builder("n", "s").waitMs(5).build(),
                RequestCodec.decode(json("{HEAD, 'node': null, 'reports': null, 'startsMax': null, 'waitMs': 5.0}")));
    }

    @Test
    void ignoresUnknownFieldsOfAResponse() {
        SessionResponse response = ResponseCodec.decode(
                json("{'version': 1, 'status': 'accepted', 'new': [1], 'start': [{ID, 'name': 'a', 'namespace':"
                        + " 'b', 'new': 1}]}"));
        assertEquals("a", response.start().get(0).name());
    }

    @Test
    void carriesAnyBytesInAtMostTwiceTheirSize() {
        byte[] random = new byte[1_000];
        new Random(1).nextBytes(random);
        for (Opaque result : List.of(
                Opaque.of(random),
                Opaque.of(new byte[1_000]),
                Opaque.of("\"".repeat(1_000)),
                Opaque.of("😀".repeat(250)))) {
            WorkReport end = WorkReport.builder(FullMessages.id(0))
                    .outcome(Outcome.SUCCEEDED)
                    .result(result)
                    .build();
            SessionRequest request =
                    SessionRequest.builder("n", "s").reports(List.of(end)).build();
            byte[] bytes = RequestCodec.encode(request);

            assertEquals(request, RequestCodec.decode(bytes));
            assertTrue(bytes.length < 2_200, bytes.length + " bytes");
        }
    }

    @Test
    void keepsANodeWithoutNetworksAndAnEndlessTime() {
        Equipment none = Equipment.PLAIN.toBuilder().networks(List.of()).build();
        Node node = Node.of("n", "dc1", Resources.cores(1)).toBuilder()
                .equipment(none)
                .build();
        SessionRequest request = SessionRequest.builder("n", "s")
                .node(node)
                .waitMs(Long.MAX_VALUE)
                .build();

        assertEquals(
                request.toBuilder().waitMs(WorkerResponse.UNLIMITED).build(),
                RequestCodec.decode(RequestCodec.encode(request)));
    }
}
