package dev.steppe.client.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.docker.EngineClient.Refused;
import dev.steppe.client.docker.EngineClient.Request;
import dev.steppe.client.driver.LogLimits;
import dev.steppe.client.driver.TaskExit;
import dev.steppe.client.driver.TaskLaunch;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.HttpURLConnection;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;

/**
 * Copies the output of containers and learns when they end. For each of them the engine holds two responses, which one
 * thread reads. If the engine is restarted, both are requested again.
 */
final class ContainerWatch implements AutoCloseable {
    static final String RUN = "steppe.run";
    private static final String STDOUT = "steppe.stdout";
    private static final String STDERR = "steppe.stderr";
    private static final String MAX_FILES = "steppe.max_files";
    private static final String MAX_FILE_BYTES = "steppe.max_file_bytes";

    private static final System.Logger LOG = System.getLogger(ContainerWatch.class.getName());
    private static final long RESPONSE_MAX_MS = 60_000;
    private static final long OUTPUT_MAX_S = 10;
    private static final long AGAIN_S = 2;
    private static final long INSPECT_FIRST_S = 1;
    private static final long INSPECT_LAST_S = 64;
    private static final long INSPECT_GROWTH = 4;

    private final EngineClient engine;
    private final Path directory;
    private final StreamReader reader;
    private final ConcurrentMap<String, CompletableFuture<TaskExit>> exits = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    /** @param directory for the positions of the copies */
    ContainerWatch(EngineClient engine, Path directory) throws IOException {
        this.engine = engine;
        this.directory = directory;
        reader = new StreamReader();
    }

    /** Where the output of a container goes. */
    private record Target(Path stdout, Path stderr, LogLimits limits, Path position, boolean hasTerminal) {}

    /** The labels by which a container is followed, also by a later client. */
    static Map<String, String> labels(TaskLaunch launch) {
        TaskLaunch.Directories files = launch.directories();
        return Map.of(
                RUN, launch.runId(),
                STDOUT, files.stdout().toString(),
                STDERR, files.stderr().toString(),
                MAX_FILES, Integer.toString(files.logLimits().maxFiles()),
                MAX_FILE_BYTES, Long.toString(files.logLimits().maxFileBytes()));
    }

    /**
     * The container as a task, followed from now on. It was started, and may have ended.
     *
     * @param removal removes the container from the engine
     */
    ContainerTask follow(JsonNode container, Closeable removal) {
        String id = container.path("Id").asText();
        JsonNode labels = container.at("/Config/Labels");
        Target target = new Target(
                Path.of(labels.path(STDOUT).asText()),
                Path.of(labels.path(STDERR).asText()),
                new LogLimits(
                        labels.path(MAX_FILES).asInt(LogLimits.NONE.maxFiles()),
                        labels.path(MAX_FILE_BYTES).asLong(LogLimits.NONE.maxFileBytes())),
                directory.resolve(labels.path(RUN).asText() + ".output"),
                container.at("/Config/Tty").asBoolean());
        CompletableFuture<TaskExit> fresh = new CompletableFuture<>();
        CompletableFuture<TaskExit> known = exits.putIfAbsent(id, fresh);
        if (known == null) {
            request(id, target, fresh);
        }
        return new ContainerTask(engine, id, known == null ? fresh : known, () -> {
            removal.close();
            forget(id, target);
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // What follows ends in the task's exit, whatever happens.
    private void request(String id, Target target, CompletableFuture<TaskExit> exit) {
        try {
            ContainerOutput output =
                    ContainerOutput.resume(target.stdout, target.stderr, target.limits, target.position);
            String query = "/logs?follow=true&stdout=true&stderr=true&timestamps=true&since=" + output.since();
            SocketChannel logs = engine.open(Request.get("/containers/" + id + query));
            CompletableFuture<Integer> copied =
                    reader.read(logs, target.hasTerminal ? new TerminalOutput(output) : output);
            copied.whenComplete((status, fault) -> output.close());
            // Podman 4 uses a whole processor while it waits for any other condition.
            SocketChannel waiting = engine.open(Request.post("/containers/" + id + "/wait?condition=next-exit", null));
            CompletableFuture<Integer> ending = reader.read(waiting, response -> response.position(response.limit()))
                    .applyToEither(copied, status -> status); // It may have ended before the engine began to wait.
            inspectLater(id, ending, INSPECT_FIRST_S);
            ending.thenCompose(ended -> copied.completeOnTimeout(ended, OUTPUT_MAX_S, TimeUnit.SECONDS))
                    .thenRunAsync(() -> {
                        close(waiting);
                        close(logs);
                        ended(id, target, exit);
                    });
        } catch (IOException e) {
            LOG.log(Level.WARNING, "the container {0} cannot be followed now: {1}", id, e);
            again(id, target, exit);
        }
    }

    /** The log stream and the wait request may both miss an exit that happens while the engine sets them up. */
    private void inspectLater(String id, CompletableFuture<Integer> ending, long delayS) {
        CompletableFuture.delayedExecutor(delayS, TimeUnit.SECONDS).execute(() -> {
            if (ending.isDone() || isClosed) {
                return;
            }
            if (!mayRun(id)) {
                ending.complete(HttpURLConnection.HTTP_OK);
            } else if (delayS < INSPECT_LAST_S) {
                inspectLater(id, ending, INSPECT_GROWTH * delayS);
            }
        });
    }

    private boolean mayRun(String id) {
        try {
            return engine.find(Request.get("/containers/" + id + "/json"), RESPONSE_MAX_MS)
                    .at("/State/Running")
                    .asBoolean();
        } catch (IOException unknown) {
            return true;
        }
    }

    private static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "a connection to the container engine could not be closed", e);
        }
    }

    private void again(String id, Target target, CompletableFuture<TaskExit> exit) {
        CompletableFuture.delayedExecutor(AGAIN_S, TimeUnit.SECONDS).execute(() -> {
            if (!isClosed) {
                ended(id, target, exit);
            }
        });
    }

    /** The engine closed its responses: the container has ended, or the engine. */
    private void ended(String id, Target target, CompletableFuture<TaskExit> exit) {
        try {
            JsonNode state = engine.call(Request.get("/containers/" + id + "/json"), RESPONSE_MAX_MS)
                    .path("State");
            if (!state.path("Running").asBoolean(true)) {
                exit.complete(TaskExit.of(
                        state.path("ExitCode").asInt(), state.path("OOMKilled").asBoolean()));
            } else if (!isClosed) {
                CompletableFuture.delayedExecutor(AGAIN_S, TimeUnit.SECONDS).execute(() -> request(id, target, exit));
            }
        } catch (Refused e) {
            if (e.status() == HttpURLConnection.HTTP_NOT_FOUND) {
                exit.complete(TaskExit.unseen("somebody removed its container"));
            } else {
                again(id, target, exit);
            }
        } catch (IOException e) {
            again(id, target, exit);
        } catch (RuntimeException e) {
            exit.completeExceptionally(e);
        }
    }

    private void forget(String id, Target target) {
        exits.remove(id);
        try {
            Files.deleteIfExists(target.position);
        } catch (IOException e) {
            LOG.log(Level.WARNING, target.position + " cannot be deleted", e);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            reader.close();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "a connection to the container engine could not be closed", e);
        }
    }
}
