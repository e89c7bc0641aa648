package dev.steppe.client;

import dev.steppe.client.AllocationProgress.WrittenTemplate;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Runs the setup of a task's files on a worker. Owned by the client's thread. */
final class TaskPreparation {
    private @Nullable Transfer download;

    /** A setup with downloads gets a thread of its own, and can be cancelled. */
    void begin(
            ClientParts parts,
            TaskRunner task,
            Callable<List<WrittenTemplate>> setup,
            ClientParts.Outcome<List<WrittenTemplate>> then) {
        task.history().add("Task Setup", "Building Task Directory");
        if (task.settings().artifacts().isEmpty()) {
            parts.offloadToHost(setup, List.of(), then);
        } else {
            task.history().add("Downloading Artifacts", "Client is downloading artifacts");
            download = parts.transfer(setup, List.of(), then);
        }
    }

    /** Ends the downloads; the outcome follows. */
    void cancel() {
        if (download != null) {
            download.cancel();
        }
    }
}
