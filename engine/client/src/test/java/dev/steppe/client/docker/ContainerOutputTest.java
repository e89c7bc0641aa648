package dev.steppe.client.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.client.driver.LogLimits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The answers of an engine, cut at every byte. */
final class ContainerOutputTest {
    @TempDir
    private Path directory;

    /** An engine's record of what a container wrote. */
    private record Line(int second, boolean isError, String text) {}

    private static final List<Line> LINES = List.of(
            new Line(51, false, "one\n"),
            new Line(51, true, "bad\n"),
            new Line(51, false, "two\n"),
            new Line(52, false, "three\n"),
            new Line(51, true, "late\n"),
            new Line(52, false, "four\n"));

    private static byte[] frames(long since) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (Line line : LINES) {
            if (line.second >= since % 60 || since == 0) {
                byte[] text = ("2026-12-24T11:43:" + line.second + ".5Z " + line.text).getBytes(StandardCharsets.UTF_8);
                ByteBuffer header = ByteBuffer.allocate(8)
                        .put(0, (byte) (line.isError ? 2 : 1))
                        .putInt(4, text.length);
                all.writeBytes(header.array());
                all.writeBytes(text);
            }
        }
        return all.toByteArray();
    }

    private ContainerOutput resumed(Path own) throws IOException {
        return ContainerOutput.resume(own.resolve("out"), own.resolve("err"), LogLimits.NONE, own.resolve("position"));
    }

    @Test
    void writesThroughNoLinkThatTheContainerHasLeft() throws IOException {
        Path logs = Files.createDirectory(directory.resolve("logs"));
        Path outside = Files.writeString(directory.resolve("outside"), "untouched");
        Files.createSymbolicLink(logs.resolve("out"), outside);
        resumed(logs).accept(ByteBuffer.wrap(frames(0)));
        assertEquals("untouched", Files.readString(outside));
        assertEquals("bad\nlate\n", Files.readString(logs.resolve("err")));
    }

    @Test
    void rotatesAtTheEndsOfLines() throws IOException {
        Path logs = Files.createDirectory(directory.resolve("logs"));
        try (ContainerOutput output = ContainerOutput.resume(
                logs.resolve("t.stdout.0"), logs.resolve("t.stderr.0"), new LogLimits(2, 10), logs.resolve("at"))) {
            output.accept(ByteBuffer.wrap(frames(0)));
        }
        assertEquals(false, Files.exists(logs.resolve("t.stdout.0")));
        assertEquals("three\n", Files.readString(logs.resolve("t.stdout.1")));
        assertEquals("four\n", Files.readString(logs.resolve("t.stdout.2")));
    }

    @Test
    void aCopyGoesOnWhereItWasCutOff() throws IOException {
        int lengthBytes = frames(0).length;
        for (int cut = 0; cut <= lengthBytes; cut++) {
            Path own = Files.createDirectory(directory.resolve("cut" + cut));
            Files.writeString(own.resolve("out"), "earlier run\n");
            resumed(own).accept(ByteBuffer.wrap(frames(0), 0, cut));
            // The client died between the text and the position.
            String whole = "earlier run\none\ntwo\nthree\nfour\n";
            int copiedCount = (int) Files.size(own.resolve("out"));
            Files.writeString(own.resolve("out"), whole.substring(0, Math.min(whole.length(), copiedCount + 6)));
            ContainerOutput later = resumed(own);
            byte[] rest = frames(later.since());
            for (byte one : rest) {
                later.accept(ByteBuffer.wrap(new byte[] {one}));
            }
            assertEquals(whole, Files.readString(own.resolve("out")), "cut at " + cut);
            assertEquals("bad\nlate\n", Files.readString(own.resolve("err")), "cut at " + cut);
        }
    }

    @Test
    void answersMayArriveInPieces() throws IOException {
        String chunked =
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nWiki\r\n5;x=y\r\npedia\r\n0\r\n\r\n";
        String counted = "HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\nWikipedia";
        for (String answer : List.of(chunked, counted)) {
            StringBuilder body = new StringBuilder();
            ResponseDecoder decoder = new ResponseDecoder(bytes -> body.append(StandardCharsets.UTF_8.decode(bytes)));
            List<Boolean> complete = new ArrayList<>();
            for (byte one : answer.getBytes(StandardCharsets.UTF_8)) {
                complete.add(decoder.isComplete());
                decoder.accept(ByteBuffer.wrap(new byte[] {one}));
            }
            assertEquals("Wikipedia", body.toString());
            assertEquals(-1, complete.indexOf(true), "complete before its end");
            assertEquals(true, decoder.isComplete());
        }
        ResponseDecoder cut = new ResponseDecoder(bytes -> {});
        cut.accept(
                ByteBuffer.wrap("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nWiki".getBytes(StandardCharsets.UTF_8)));
        assertThrows(IOException.class, cut::end);
    }

    @Test
    void bodyWithoutLengthLastsUntilTheConnectionEnds() throws IOException {
        for (String head : List.of("200 OK", "101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp")) {
            StringBuilder body = new StringBuilder();
            ResponseDecoder decoder = new ResponseDecoder(bytes -> body.append(StandardCharsets.UTF_8.decode(bytes)));
            decoder.accept(StandardCharsets.UTF_8.encode("HTTP/1.1 " + head + "\r\n\r\nWiki"));
            assertEquals("Wiki", body.toString(), head);
            decoder.accept(StandardCharsets.UTF_8.encode("pedia"));
            assertEquals(false, decoder.isComplete(), head);
            decoder.end();

            assertEquals("Wikipedia", body.toString(), head);
            assertEquals(true, decoder.isComplete(), head);
        }
    }

    @Test
    void rejectsAResponseThatIsNotHttp() {
        ResponseDecoder decoder = new ResponseDecoder(bytes -> {});

        assertThrows(IOException.class, () -> decoder.accept(StandardCharsets.UTF_8.encode("SSH-2.0\r\n")));
    }
}
