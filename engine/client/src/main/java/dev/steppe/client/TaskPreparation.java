package dev.steppe.client;

import dev.steppe.client.machine.Transfer;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the setup of a task's files on a worker. Owned by the client's thread. */
final class TaskPreparation {
    private @Nullable Transfer download;

    /** A setup with downloads gets a thread of its own, and can be cancelled. */
    void begin(ClientParts parts, TaskRunner task, Consumer<@Nullable Exception> then) {
        Callable<Boolean> setup = () -> {
            task.setup().prepare();
            return true;
        };
        task.history().add("Task Setup", "Building Task Directory");
        if (task.settings().artifacts().isEmpty()) {
            parts.offloadToHost(setup, true, (done, fault) -> then.accept(fault));
        } else {
            task.history().add("Downloading Artifacts", "Client is downloading artifacts");
            download = parts.transfer(setup, true, (done, fault) -> then.accept(fault));
        }
    }

    /** Ends the downloads; the outcome follows. */
    void cancel() {
        if (download != null) {
            download.cancel();
        }
    }
}
