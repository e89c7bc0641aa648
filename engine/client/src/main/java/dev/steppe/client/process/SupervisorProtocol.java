package dev.steppe.client.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The messages between a client and the {@link Supervisor} that it has started: requests on the supervisor's standard
 * input, responses as lines on its standard output. Other lines there, such as the JVM's, are warnings for the client's
 * log. The end of a run is no message: it is recorded in {@link RunFiles}, which any later client can read.
 */
final class SupervisorProtocol {
    /** The two differ only if the jar is replaced under a running client. */
    static final String VERSION = "1";

    private static final String RESPONSE = "response ";

    private SupervisorProtocol() {}

    /** From the client. */
    sealed interface Request {
        RunFiles files();
    }

    /** Starts a run unless it is claimed. Has a {@link Response} with the same number. */
    record Start(long number, RunFiles files, RunSettings settings, List<String> words) implements Request {}

    /** Takes over the pipes of a run whose supervisor was killed. */
    record Adopt(RunFiles files) implements Request {}

    /** @param failure why the task does not run; empty if it does, or was started before */
    record Response(long number, String failure) {
        /** Null for any other line. */
        static @Nullable Response parse(String line) {
            String[] fields = line.split(" ", 3);
            return line.startsWith(RESPONSE) && fields.length == 3
                    ? new Response(Long.parseLong(fields[1]), fields[2])
                    : null;
        }

        String line() {
            return RESPONSE + number + " " + failure;
        }
    }

    static void write(Request request, DataOutputStream out) throws IOException {
        writeText(request.files().directory().toAbsolutePath().toString(), out);
        writeText(request.files().runId(), out);
        out.writeBoolean(request instanceof Start);
        if (request instanceof Start start) {
            out.writeLong(start.number);
            writeText(start.settings.line(), out);
            out.writeInt(start.words.size());
            for (String word : start.words) {
                writeText(word, out);
            }
        }
        out.flush();
    }

    static Request read(DataInputStream in) throws IOException {
        RunFiles files = new RunFiles(Path.of(readText(in)), readText(in));
        if (!in.readBoolean()) {
            return new Adopt(files);
        }
        long number = in.readLong();
        RunSettings settings = RunSettings.parse(readText(in));
        List<String> words = new ArrayList<>();
        for (int count = in.readInt(); count > 0; count--) {
            words.add(readText(in));
        }
        return new Start(number, files, settings, words);
    }

    private static void writeText(String text, DataOutputStream out) throws IOException {
        byte[] bytes = text.getBytes(UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static String readText(DataInputStream in) throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return new String(bytes, UTF_8);
    }
}
