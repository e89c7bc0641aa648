package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.util.Arrays;
import java.util.Collection;
import java.util.stream.Stream;

/**
 * A run of {@code steppe} in the JVM of the test. Each word is taken by its {@code toString}, and an array or a
 * collection stands for its elements.
 */
public record CommandRun(int exitCode, String out, String err) {
    public static CommandRun of(Object... words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        return new CommandRun(execute(out, err, words), out.toString(), err.toString());
    }

    /** Both streams are in {@link #out}, as on a terminal. */
    public static CommandRun merged(Object... words) {
        StringWriter printed = new StringWriter();
        return new CommandRun(execute(printed, printed, words), printed.toString(), "");
    }

    static int execute(Writer out, Writer err, Object... words) {
        String[] arguments = flattened(words).toArray(String[]::new);
        return SteppeMain.commandLineFor(arguments)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments);
    }

    private static Stream<String> flattened(Object word) {
        if (word instanceof Collection<?> words) {
            return flattened(words.toArray());
        }
        return word instanceof Object[] words
                ? Arrays.stream(words).flatMap(CommandRun::flattened)
                : Stream.of(word.toString());
    }

    public CommandRun endedWith(int expectedCode) {
        assertEquals(expectedCode, exitCode, err + out);
        return this;
    }

    public void isRefused(int expectedCode, String message) {
        assertTrue(endedWith(expectedCode).err.contains(message), err);
    }

    public JsonNode document() throws IOException {
        return new ObjectMapper().readTree(out);
    }

    public JsonNode document(int expectedCode) throws IOException {
        return endedWith(expectedCode).document();
    }
}
