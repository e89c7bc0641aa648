package dev.steppe.agent.process;

import dev.steppe.agent.state.NodeClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.AllocationUpdate;
import dev.steppe.client.ClientConfig;
import dev.steppe.client.ClientListener;
import dev.steppe.client.ClientRuntime;
import dev.steppe.client.disk.DiskPeers;
import dev.steppe.client.provider.Identities;
import dev.steppe.client.provider.Provider;
import dev.steppe.client.provider.TaskApi;
import dev.steppe.client.session.ClientSession;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.AllocationId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The client of this machine, with its session and the newest report of each allocation. Any thread. */
public final class MachineClient implements ClientListener, NodeClient, AutoCloseable {
    private static final long END_MAX_MS = 15_000;
    /** Ended allocations whose last report is kept. */
    private static final int ENDED_MAX = 200;

    private final ClientSession session;
    private final ClientRuntime runtime;
    private final CompletableFuture<TaskApi> taskApi = new CompletableFuture<>();
    private final Map<AllocationId, AllocationUpdate> updates = new ConcurrentSkipListMap<>();
    /** Allocations that have not ended; guarded by itself, as is {@code ended}. */
    private final Set<AllocationId> running = new HashSet<>();

    private final Deque<AllocationId> ended = new ArrayDeque<>();

    private MachineClient(ClientConfig config, Node declared, ClientSession session) throws OperatingFault {
        this.session = session;
        runtime = ClientRuntime.open(config, declared, this);
    }

    /** Finds the tasks of an earlier client in the same directory; {@code session} must not run yet. */
    public static MachineClient open(ClientConfig config, Node declared, ClientSession session) throws OperatingFault {
        MachineClient client = new MachineClient(config, declared, session);
        session.start(client.runtime);
        return client;
    }

    /** What keeps the client in step with the servers. */
    public ClientSession session() {
        return session;
    }

    @Override
    public ClientRuntime runtime() {
        return runtime;
    }

    @Override
    public @Nullable AllocationUpdate latest(AllocationId id) {
        return updates.get(id);
    }

    @Override
    public void changed(AllocationUpdate update) {
        AllocationUpdate before = updates.put(update.id(), update);
        synchronized (running) {
            if (!update.status().isTerminal()) {
                running.add(update.id());
            } else {
                running.remove(update.id());
                running.notifyAll();
                if (before == null || !before.status().isTerminal()) {
                    ended.addLast(update.id());
                }
                while (ended.size() > ENDED_MAX) {
                    updates.remove(ended.removeFirst());
                }
            }
        }
        session.changed(update);
    }

    @Override
    public CompletionStage<Map<String, Map<String, String>>> variables(AllocationId id) {
        return session.variables(id);
    }

    @Override
    public List<Provider> providers() {
        return session.providers();
    }

    @Override
    public Identities identities() {
        return session.identities();
    }

    /** No task starts before this call. */
    public void serveTasks(TaskApi api) {
        taskApi.complete(api);
    }

    @Override
    public Optional<CompletionStage<TaskApi>> taskApi() {
        return Optional.of(taskApi);
    }

    @Override
    public DiskPeers disks() {
        return session.disks();
    }

    @Override
    public CompletionStage<Map<String, Map<String, String>>> variables(AllocationId id, String path) {
        return session.variables(id, path);
    }

    @Override
    public CompletionStage<Optional<Map<String, Map<String, String>>>> variables(
            AllocationId id, String task, String path, boolean isOwn) {
        return session.variables(id, task, path, isOwn);
    }

    @Override
    public void watchVariables(Set<AllocationId> allocations) {
        session.watchVariables(allocations);
    }

    /** Stops all tasks and waits for their end, but not for ever. */
    public void stopTasks(String reason) {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(END_MAX_MS);
        synchronized (running) {
            running.forEach(id -> runtime.stopUnasked(id, reason));
            try {
                long leftMs = END_MAX_MS;
                while (!running.isEmpty() && leftMs > 0) {
                    running.wait(leftMs);
                    leftMs = TimeUnit.NANOSECONDS.toMillis(endNs - System.nanoTime());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Ends the client; its tasks go on. */
    @Override
    public void close() {
        runtime.close();
    }
}
