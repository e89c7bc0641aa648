package dev.steppe.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.WorkerResponse.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The clock of each connection stands still unless a test moves it. */
final class CallConnectionTest {
    private static final String BODY = "{\"version\": 1, \"nodeId\": \"n\", \"session\": \"s\"}";
    private static final String LINE = "POST " + WorkerProtocol.PATH + " HTTP/1.1\r\n";
    private static final int BUDGET_BYTES = 1 << 20;

    private final ScriptedBackend backend = new ScriptedBackend();
    private final ListenerBudget budget = new ListenerBudget(BUDGET_BYTES);
    private boolean isOutdated;

    private EmbeddedChannel connect(String input) {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        channel.pipeline()
                .addLast(new CallConnection(channel, backend, budget, () -> isOutdated))
                .fireChannelActive();
        send(channel, input);
        return channel;
    }

    private static void send(EmbeddedChannel channel, String input) {
        channel.writeInbound(Unpooled.copiedBuffer(input, StandardCharsets.UTF_8));
    }

    private static String head(String secret, long bodyBytes) {
        return LINE + "authorization: Bearer " + secret + "\r\nContent-Length: " + bodyBytes + "\r\n\r\n";
    }

    private static String output(EmbeddedChannel channel) {
        channel.runPendingTasks();
        StringBuilder text = new StringBuilder();
        for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
            text.append(part.toString(StandardCharsets.UTF_8));
            part.release();
        }
        return text.toString();
    }

    private static void assertStatus(int status, EmbeddedChannel channel) {
        String text = output(channel);
        assertTrue(text.startsWith("HTTP/1.1 " + status + " "), text);
    }

    private static boolean isOpenAfter(int seconds, EmbeddedChannel channel) {
        channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
        channel.runPendingTasks();
        return channel.isOpen();
    }

    @Test
    void servesCallsThatArriveByteByByteOnOneConnection() throws InterruptedException {
        EmbeddedChannel channel = connect("");
        for (Status status : List.of(Status.ACCEPTED, Status.BUSY)) {
            (head("good", BODY.length()) + BODY).chars().forEach(c -> send(channel, Character.toString(c)));
            assertEquals("", output(channel));
            backend.respond(status);
            assertStatus(status == Status.BUSY ? 503 : 200, channel);
        }
        assertTrue(isOpenAfter(119, channel));
        assertFalse(isOpenAfter(1, channel));
    }

    @Test
    void aTrickleDoesNotPutTheDeadlineOff() {
        EmbeddedChannel inHead = connect("P");
        assertTrue(isOpenAfter(9, inHead));
        send(inHead, "O");
        assertFalse(isOpenAfter(1, inHead));

        EmbeddedChannel inBody = connect(head("good", 100));
        assertTrue(isOpenAfter(29, inBody));
        send(inBody, "{");
        assertFalse(isOpenAfter(1, inBody));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        hello                                              | 400
        POST /v1/jobs HTTP/1.1                             | 404
        GET /v1/worker/exchange HTTP/1.1                   | 405
        LINE Host: a                                       | 411
        LINE Content-Length: 1;Transfer-Encoding: chunked  | 411
        LINE Content-Length: 1;content-length: 2           | 400
        LINE Content-Length : 1                            | 400
        LINE Content-Length: -1                            | 400
        LINE Content-Length: 8388609                       | 413
        LINE Content-Length: 1;Origin: http://example      | 403
        LINE Content-Length: 1;Authorization: Basic eA==   | 400
        """)
    void refusesWhatIsNoCallAndDropsTheRest(String lines, int status) {
        EmbeddedChannel channel =
                connect(lines.replace("LINE ", LINE + "X-Nomad-Token: good;").replace(";", "\r\n") + "\r\n\r\n");
        assertStatus(status, channel);

        send(channel, head("good", BODY.length()) + BODY);
        assertEquals(0, backend.calls.size());
        assertFalse(isOpenAfter(10, channel));
    }

    @Test
    void refusesEndlessHeaders() {
        assertStatus(431, connect(LINE + "A: " + "a".repeat(RequestHead.MAX_BYTES)));
    }

    @Test
    void keepsNoBodyOfATokenThatItDoesNotKnow() {
        assertStatus(403, connect(head("bad", BUDGET_BYTES)));
        assertStatus(503, connect(head("new", BODY.length()) + BODY));
        assertEquals(0, backend.calls.size());
        assertEquals("", output(connect(head("good", BUDGET_BYTES))));
    }

    @Test
    void largeBodiesShareABudgetThatSmallCallsDoNotNeed() throws InterruptedException {
        EmbeddedChannel slow = connect(head("good", BUDGET_BYTES));
        assertStatus(503, connect(head("good", BUDGET_BYTES)));
        EmbeddedChannel small = connect(head("good", BODY.length()) + BODY);
        backend.respond(Status.ACCEPTED);
        assertStatus(200, small);

        slow.close();
        for (int round = 0; round < 2; round++) {
            EmbeddedChannel large =
                    connect(head("good", BUDGET_BYTES) + BODY + " ".repeat(BUDGET_BYTES - BODY.length()));
            assertEquals("", output(large));
            backend.respond(Status.ACCEPTED);
            assertStatus(200, large);
        }
    }

    @Test
    void closesTheOldestStrangerAndNoWorker() {
        EmbeddedChannel worker = connect(head("good", BODY.length()) + BODY);
        List<EmbeddedChannel> strangers = Stream.generate(() -> connect(""))
                .limit(ListenerBudget.STRANGERS_MAX + 1)
                .toList();

        assertTrue(worker.isOpen());
        assertFalse(strangers.get(0).isOpen());
        assertTrue(strangers.get(1).isOpen());
    }

    @Test
    void letsAClientContinueAndEndsAfterARenewal() throws InterruptedException {
        EmbeddedChannel channel = connect(head("good", BODY.length()).replace(LINE, LINE + "Expect: 100-continue\r\n"));
        assertStatus(100, channel);
        send(channel, BODY);
        isOutdated = true;
        backend.respond(Status.ACCEPTED);

        assertTrue(output(channel).contains("Connection: close"));
        assertFalse(channel.isOpen());
    }
}
