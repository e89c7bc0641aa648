package dev.steppe.agent.routes;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Socket;
import dev.steppe.agent.http.HttpServer.SocketReceiver;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.client.driver.ExecCommand;
import dev.steppe.client.driver.ExecOutput;
import dev.steppe.client.driver.ExecSession;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * A command beside a task whose input and output go over a WebSocket, as JSON objects with base64 data. A slow reader
 * slows the command down, and a command that does not read slows the sender down. The command ends with the connection.
 *
 * <p>Its output arrives on threads of the driver, which wait for the network; its input is written by {@code executor},
 * since that may block too.
 */
final class TaskExec implements ExecOutput, SocketReceiver {

    /** Most rows and columns of a terminal. */
    private static final int SIDE_MAX = 10_000;

    private final Executor executor;
    private final Runnable onEnd;
    private final boolean hasTerminal;
    private final CompletableFuture<Socket> socket = new CompletableFuture<>();
    private final CompletableFuture<ExecSession> session = new CompletableFuture<>();

    /** {@code onEnd} runs once, when the command or its start has ended. */
    TaskExec(ExecCommand command, Executor executor, Runnable onEnd) {
        this.executor = executor;
        this.onEnd = onEnd;
        hasTerminal = command.hasTerminal();
    }

    /** The command has started: connects it with the client. */
    void connect(ExecSession started, Exchange exchange) {
        session.complete(started);
        CompletionStage<Socket> opened = exchange.socket(this);
        opened.whenComplete((open, fault) -> {
            if (fault == null) {
                socket.complete(open);
            } else {
                socket.completeExceptionally(fault);
                started.kill();
            }
        });
        started.exit().whenComplete((exitCode, fault) -> {
            onEnd.run();
            opened.thenAccept(open -> end(open, exitCode == null ? 1 : exitCode));
        });
    }

    /** Blocks until the client has taken the output; ends the command if the client is gone. */
    @Override
    public void accept(boolean isError, byte[] bytes) {
        ObjectNode frame = JsonNodeFactory.instance.objectNode();
        frame.putObject(isError ? "stderr" : "stdout").put("data", bytes);
        try {
            socket.join()
                    .send(Content.of(frame.toString()))
                    .toCompletableFuture()
                    .join();
        } catch (CompletionException gone) {
            kill();
        }
    }

    private void end(Socket open, int exitCode) {
        if (!hasTerminal) {
            open.send(Content.of("{\"stderr\":{\"close\":true}}"));
        }
        open.send(Content.of("{\"stdout\":{\"close\":true}}"));
        ObjectNode last = JsonNodeFactory.instance.objectNode().put("exited", true);
        ObjectNode result = last.putObject("result");
        if (exitCode != 0) {
            result.put("exit_code", exitCode);
        }
        open.send(Content.of(last.toString()));
        open.close();
    }

    /** Writes what the client sends to the command, and gives its terminal the size of the client's. */
    @Override
    public CompletionStage<Void> onText(String text) {
        try {
            JsonNode frame = ApiJson.MAPPER.readTree(text);
            JsonNode input = frame.path("stdin");
            int rows = frame.at("/tty_size/height").asInt();
            int columns = frame.at("/tty_size/width").asInt();
            if (hasTerminal && rows > 0 && rows <= SIDE_MAX && columns > 0 && columns <= SIDE_MAX) {
                return session.thenAcceptAsync(session -> session.resize(rows, columns), executor);
            }
            return input.isMissingNode()
                    ? CompletableFuture.completedFuture(null)
                    : session.thenAcceptAsync(session -> write(session, input), executor);
        } catch (JsonProcessingException | RejectedExecutionException unusable) {
            kill();
            return CompletableFuture.completedFuture(null);
        }
    }

    private static void write(ExecSession session, JsonNode input) {
        try {
            OutputStream target = session.input();
            if (input.has("data")) {
                target.write(input.path("data").binaryValue());
                target.flush();
            }
            if (input.path("close").asBoolean()) {
                target.close();
            }
        } catch (IOException ended) {
            // Its end is reported with its exit code.
            System.getLogger("dev.steppe").log(System.Logger.Level.DEBUG, "a command reads no more", ended);
        }
    }

    private void kill() {
        ExecSession started = session.getNow(null);
        if (started != null) {
            started.kill();
        }
    }

    @Override
    public void onClosed() {
        kill();
    }
}
