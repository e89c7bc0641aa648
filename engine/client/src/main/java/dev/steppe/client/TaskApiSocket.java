package dev.steppe.client;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.files.TaskFiles;
import dev.steppe.client.provider.TaskApi;
import dev.steppe.client.setup.Prerequisite;
import dev.steppe.client.setup.Prerequisite.Supply;
import dev.steppe.client.setup.TaskEnvironment;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the socket {@code secrets/api.sock} of a task open. Most tasks never use it, so a task starts without the
 * socket if it cannot be made. Owned by the client's thread.
 */
final class TaskApiSocket implements Prerequisite {
    private static final String PATH = "secrets/api.sock";
    private static final int PATH_MAX_BYTES = 107;

    private final ClientParts parts;
    private final TaskRunner task;
    private final CompletionStage<TaskApi> api;
    private TaskApi.@Nullable Listener listener;
    private boolean isClosed;

    /** {@code address} is for the task. */
    private record Opened(TaskApi.Listener listener, String address) {}

    /** {@code api} completes when the agent serves requests. */
    TaskApiSocket(ClientParts parts, TaskRunner task, CompletionStage<TaskApi> api) {
        this.parts = parts;
        this.task = task;
        this.api = api;
    }

    @Override
    public void open(Receiver receiver) {
        api.thenAccept(served -> parts.offload(() -> listen(served), (opened, fault) -> {
            listener = opened == null ? null : opened.listener();
            if (isClosed) {
                close();
                return;
            } else if (fault != null) {
                task.record("Task Setup", "The task has no " + PATH + ": " + TaskRunner.message(fault));
            }
            receiver.supply(new Supply(
                    opened == null ? Map.of() : Map.of(TaskEnvironment.API_SOCKET, opened.address()), List.of()));
        }));
    }

    /** On a worker. Null while a reboot has taken {@code secrets/}; all prerequisites are opened again after that. */
    private @Nullable Opened listen(TaskApi served) throws IOException, DriverFault {
        TaskSetup setup = task.setup();
        if (setup.lacksSecrets()) {
            return null;
        }
        String seen = setup.replaced(List.of("${NOMAD_SECRETS_DIR}/api.sock")).get(0);
        boolean fits = seen.getBytes(StandardCharsets.UTF_8).length <= PATH_MAX_BYTES;
        TaskApi.Listener opened = null;
        try (TaskFiles files = setup.files()) {
            Path path = files.resolve(PATH);
            Path temporary = files.temporaryFor(path);
            opened = served.listen(temporary);
            files.placeSocket(temporary, path);
        } catch (IOException | RuntimeException fault) {
            if (opened != null) {
                opened.close();
            }
            throw fault;
        }
        return new Opened(opened, "unix://" + (fits ? seen : "/proc/self/cwd/" + PATH));
    }

    @Override
    public void close() {
        isClosed = true;
        if (listener != null) {
            listener.close();
        }
    }
}
