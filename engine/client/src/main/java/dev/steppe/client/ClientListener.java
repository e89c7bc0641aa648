package dev.steppe.client;

import dev.steppe.base.Api;
import dev.steppe.base.Internal;
import dev.steppe.client.disk.DiskPeers;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.provider.Identities;
import dev.steppe.client.provider.Provider;
import dev.steppe.client.provider.TaskApi;
import dev.steppe.model.placement.AllocationId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Connects a client with its servers: receives what it has to report, and answers its questions. */
@Api
public interface ClientListener {
    /**
     * An allocation has changed. Called on the client's own thread, so it must not block. After a restart every known
     * allocation is reported once.
     */
    void changed(AllocationUpdate update);

    /**
     * Requests from the servers the variables that the tasks of an allocation may read: the items of each, by its path.
     * The stage fails with a {@link DriverFault} if they do not answer. Any thread.
     */
    default CompletionStage<Map<String, Map<String, String>>> variables(AllocationId id) {
        return CompletableFuture.failedFuture(DriverFault.lasting("this client has no servers with variables"));
    }

    /**
     * The same with the variable at {@code path} in the job's namespace. From now on a change of that variable counts
     * as one of the allocation's.
     */
    default CompletionStage<Map<String, Map<String, String>>> variables(AllocationId id, String path) {
        return variables(id);
    }

    /**
     * Requests variables for a template of {@code task}, among them that at {@code path} if it exists. Empty if the
     * task may not read that variable.
     *
     * @param isOwn whether the path is that of all jobs, the job, the group or the task
     */
    @Internal
    default CompletionStage<Optional<Map<String, Map<String, String>>>> variables(
            AllocationId id, String task, String path, boolean isOwn) {
        return (isOwn ? variables(id) : variables(id, path)).thenApply(Optional::of);
    }

    /** The providers that the servers stand behind: the region's catalog. Called once; the client closes them. */
    @Internal
    default List<Provider> providers() {
        return List.of();
    }

    /** Who signs workload identities. */
    @Internal
    default Identities identities() {
        return (workload, name) ->
                CompletableFuture.failedFuture(DriverFault.lasting("this client has no servers that sign identities"));
    }

    /** What serves the sockets of tasks, as soon as it is there; empty if tasks get no socket. */
    @Internal
    default Optional<CompletionStage<TaskApi>> taskApi() {
        return Optional.empty();
    }

    /** Who knows about the files of ended allocations. */
    @Internal
    default DiskPeers disks() {
        return DiskPeers.NONE;
    }

    /**
     * Asks for a call of {@link ClientRuntime#variablesChanged} for these allocations and no others: once now, and
     * whenever their variables change. Called on the client's own thread, so it must not block.
     */
    default void watchVariables(Set<AllocationId> allocations) {
        // Templates keep the values that they had when their task started.
    }
}
