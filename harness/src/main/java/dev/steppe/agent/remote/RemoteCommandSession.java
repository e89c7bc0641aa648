package dev.steppe.agent.remote;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.base.OperatingFault;
import dev.steppe.jobspec.Jackson;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.http.WebSocket;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A command that runs beside a task on another machine. Its output is written by a thread of the connection, and its
 * input is read by one of its own; neither holds more than one piece.
 */
public final class RemoteCommandSession implements WebSocket.Listener {
    private static final int PIECE_BYTES = 8_192;

    private final OutputStream out;
    private final OutputStream err;
    private final CompletableFuture<Integer> exit = new CompletableFuture<>();
    private final StringBuilder text = new StringBuilder();

    private RemoteCommandSession(OutputStream out, OutputStream err) {
        this.out = out;
        this.err = err;
    }

    /**
     * What to run, and where.
     *
     * @param route that starts the command, with its query
     * @param terminalSize {@code ROWS COLUMNS}; null = without a terminal, empty = of unknown size
     */
    public record Command(
            String allocationId,
            String task,
            String route,
            @Nullable String terminalSize) {
        /** The program and arguments {@code words}. */
        public Command(String allocationId, String task, List<String> words, @Nullable String terminalSize) {
            this(allocationId, task, execRoute(allocationId, words), terminalSize);
        }

        private String path() {
            return route + "&task=" + AgentClient.encoded(task) + "&tty=" + (terminalSize != null);
        }
    }

    /** The route that starts the program and arguments {@code words} in an allocation. */
    public static String execRoute(String allocationId, List<String> words) {
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        words.forEach(list::add);
        return "/v1/client/allocation/" + AgentClient.encoded(allocationId) + "/exec?command="
                + AgentClient.encoded(list.toString());
    }

    /** Runs a command to its end and returns its exit code. Without {@code in}, its input is empty. */
    public static int run(
            AgentClient agent, Command command, @Nullable InputStream in, OutputStream out, OutputStream err)
            throws OperatingFault, InterruptedException {
        return run(agent, command, in, out, err, resize -> {});
    }

    /** The same; {@code window} is given what passes a new size of the terminal on, {@code ROWS COLUMNS}. */
    public static int run(
            AgentClient agent,
            Command command,
            @Nullable InputStream in,
            OutputStream out,
            OutputStream err,
            Consumer<Consumer<String>> window)
            throws OperatingFault, InterruptedException {
        RemoteCommandSession session = new RemoteCommandSession(out, err);
        WebSocket socket = agent.connect(command.path(), session);
        String size = command.terminalSize();
        if (size != null) {
            // Before any resize, which the first size must not overwrite.
            session.sendSize(socket, size);
        }
        window.accept(rowsAndColumns -> session.sendSize(socket, rowsAndColumns));
        Thread writer = new Thread(() -> session.feed(socket, in), "steppe-input");
        writer.setDaemon(true);
        writer.start();
        try {
            return session.exit.get();
        } catch (ExecutionException failure) {
            throw new OperatingFault(
                    "the connection to the command was lost (" + failure.getCause()
                            + "), and the command was ended with it: run it again",
                    failure);
        } finally {
            socket.abort();
        }
    }

    /** Sends the input, piece by piece. */
    private void feed(WebSocket socket, @Nullable InputStream in) {
        try {
            byte[] piece = new byte[PIECE_BYTES];
            for (int count = in == null ? -1 : in.read(piece); in != null && count >= 0; count = in.read(piece)) {
                ObjectNode frame = JsonNodeFactory.instance.objectNode();
                frame.putObject("stdin").put("data", Arrays.copyOf(piece, count));
                send(socket, frame.toString());
            }
            send(socket, "{\"stdin\":{\"close\":true}}");
        } catch (IOException | CompletionException ended) {
            // The exit code, or the end of the connection, says why.
            System.getLogger("dev.steppe").log(System.Logger.Level.DEBUG, "nobody reads the input any more", ended);
        }
    }

    private void sendSize(WebSocket socket, String rowsAndColumns) {
        ObjectNode frame = JsonNodeFactory.instance.objectNode();
        ObjectNode window = frame.putObject("tty_size");
        int blank = rowsAndColumns.indexOf(' ');
        if (blank > 0) {
            window.put("height", Integer.parseInt(rowsAndColumns.substring(0, blank)));
            window.put("width", Integer.parseInt(rowsAndColumns.substring(blank + 1)));
        }
        try {
            send(socket, frame.toString());
        } catch (CompletionException ended) {
            System.getLogger("dev.steppe").log(System.Logger.Level.DEBUG, "the terminal is gone", ended);
        }
    }

    /** A WebSocket takes one text at a time. */
    private synchronized void send(WebSocket socket, String frame) {
        socket.sendText(frame, true).join();
    }

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean isLast) {
        text.append(part);
        if (isLast) {
            String whole = text.toString();
            text.setLength(0);
            try {
                take(Jackson.MAPPER.readTree(whole));
            } catch (JsonProcessingException malformed) {
                exit.completeExceptionally(malformed);
            } catch (IOException unwritten) {
                exit.completeExceptionally(unwritten);
            }
        }
        socket.request(1);
        return null;
    }

    private void take(JsonNode frame) throws IOException {
        write(frame.path("stdout"), out);
        write(frame.path("stderr"), err);
        if (frame.path("exited").asBoolean()) {
            exit.complete(frame.at("/result/exit_code").asInt());
        }
    }

    private static void write(JsonNode output, OutputStream target) throws IOException {
        if (output.has("data")) {
            target.write(output.path("data").binaryValue());
            target.flush();
        }
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
        exit.completeExceptionally(new IOException(reason.isEmpty() ? "closed with status " + status : reason));
        return null;
    }

    @Override
    public void onError(WebSocket socket, Throwable fault) {
        exit.completeExceptionally(fault);
    }
}
