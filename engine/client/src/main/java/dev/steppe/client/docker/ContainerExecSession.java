package dev.steppe.client.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.driver.ExecOutput;
import dev.steppe.client.driver.ExecSession;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** A command inside a running container. A thread delivers its output while it runs. */
final class ContainerExecSession implements ExecSession {
    private static final System.Logger LOG = System.getLogger(ContainerExecSession.class.getName());
    private static final int BUFFER_BYTES = 8_192;
    private static final long RESPONSE_MAX_MS = 10_000;
    private static final long LOOK_NS = 20_000_000;
    private static final int RESIZES_MAX = 100;

    private final EngineClient engine;
    private final CommandProcesses processes;
    private final String id;
    private final SocketChannel channel;
    private final AtomicBoolean isKilled = new AtomicBoolean();
    private final CompletableFuture<Integer> exit = new CompletableFuture<>();

    /** @param channel on which the engine was asked to start the command {@code id} */
    ContainerExecSession(
            CommandProcesses processes, String id, SocketChannel channel, boolean hasTerminal, ExecOutput output) {
        engine = processes.engine();
        this.processes = processes;
        this.id = id;
        this.channel = channel;
        ResponseDecoder.Body body = hasTerminal
                ? bytes -> {
                    byte[] part = new byte[bytes.remaining()];
                    bytes.get(part);
                    output.accept(false, part);
                }
                : new OutputFrames(output::accept);
        Thread thread = new Thread(() -> deliver(new ResponseDecoder(body)), "steppe-exec");
        thread.setDaemon(true);
        thread.start();
    }

    private void deliver(ResponseDecoder decoder) {
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        try (channel) {
            for (int count = channel.read(buffer); count >= 0 && !decoder.isComplete(); count = channel.read(buffer)) {
                decoder.accept(buffer.flip());
                buffer.clear();
            }
            exit.complete(exitCode());
        } catch (IOException | RuntimeException e) {
            if (!isKilled.getAndSet(true)) {
                killProcesses();
            }
            exit.completeExceptionally(e);
        }
    }

    private void killProcesses() {
        try {
            processes.kill(id);
        } catch (EngineClient.Refused e) {
            LOG.log(Level.DEBUG, "the container of a command has ended", e);
        } catch (IOException e) {
            LOG.log(Level.WARNING, "a command may still run in the container {0}: {1}", processes.container(), e);
        }
    }

    /** The engine knows it shortly after the output has ended, unless the command has only closed its output. */
    private int exitCode() throws IOException {
        while (channel.isOpen()) {
            JsonNode state = engine.call(EngineClient.Request.get("/exec/" + id + "/json"), RESPONSE_MAX_MS);
            if (!state.path("Running").asBoolean()) {
                return state.path("ExitCode").asInt();
            }
            LockSupport.parkNanos(LOOK_NS);
        }
        throw new ClosedChannelException();
    }

    @Override
    public OutputStream input() {
        return new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                write(new byte[] {(byte) b}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int count) throws IOException {
                ByteBuffer left = ByteBuffer.wrap(bytes, offset, count);
                while (left.hasRemaining()) {
                    channel.write(left);
                }
            }

            @Override
            public void close() throws IOException {
                if (channel.isOpen()) {
                    channel.shutdownOutput();
                }
            }
        };
    }

    @Override
    public CompletionStage<Integer> exit() {
        return exit.minimalCompletionStage();
    }

    /** Engines refuse it for a moment while they start the command. */
    @Override
    public void resize(int rows, int columns) {
        var request = EngineClient.Request.post("/exec/" + id + "/resize?h=" + rows + "&w=" + columns, null);
        for (int left = RESIZES_MAX; left > 0 && !exit.isDone(); left--) {
            try {
                engine.call(request, RESPONSE_MAX_MS);
                return;
            } catch (IOException e) {
                LOG.log(Level.DEBUG, "a terminal in a container keeps its size", e);
                LockSupport.parkNanos(LOOK_NS);
            }
        }
    }

    /** The connection ends last: Podman starts a command whose connection is closed, but reports it as failed. */
    @Override
    public void kill() {
        if (exit.isDone() || isKilled.getAndSet(true)) {
            return;
        }
        Thread thread = new Thread(this::killAndClose, "steppe-exec-kill");
        thread.setDaemon(true);
        thread.start();
    }

    private void killAndClose() {
        try (channel) {
            killProcesses();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "a connection to the container engine could not be closed", e);
        }
    }
}
