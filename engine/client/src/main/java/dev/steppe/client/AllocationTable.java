package dev.steppe.client;

import dev.steppe.base.OperatingFault;
import dev.steppe.client.AllocationStore.Stored;
import dev.steppe.client.disk.TaskDirectories;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.machine.EventLoop;
import dev.steppe.client.network.NetworkStatus;
import dev.steppe.client.provider.Workload;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The allocations of a client: starts them when what they hold is free, stores and reports changes. Owned by its
 * thread.
 */
final class AllocationTable {
    private static final System.Logger LOG = System.getLogger(AllocationTable.class.getName());

    private static final long SAVE_AGAIN_MS = 2_000;
    private static final long SAVE_EVENTS_MS = 500;

    private final ClientParts parts;
    private final AllocationStore store;
    private final ClientListener listener;
    private final AllocationDirectories directories;
    private final AllocationCollector collector;
    private final DiskPreparations disks;
    private final LogTrimmer logs;
    private final ContactWatch contact;
    private final GroupSettingsCache settingsCache = new GroupSettingsCache();
    private final Map<AllocationId, AllocationRunner> runners = new LinkedHashMap<>();

    /** What the runners run, for other threads. */
    private final Map<AllocationId, AssignedAllocation> published = new ConcurrentHashMap<>();

    private final Map<AllocationId, Reported> reported = new HashMap<>();
    private final Set<AllocationId> forgotten = new HashSet<>();
    /** The allocations whose record is outdated or missing. */
    private final Set<AllocationId> unsaved = new HashSet<>();
    /**
     * The allocations whose record lacks only the first events, and is saved after a delay. Most of them start a task,
     * and are saved for that reason, before the delay ends.
     */
    private final Set<AllocationId> deferred = new TreeSet<>();
    /** Reported as lost because their record is damaged; they never run here again. */
    private final Set<AllocationId> damaged = ConcurrentHashMap.newKeySet();
    /** For other threads. */
    private final Set<AllocationId> endedOnRequest = ConcurrentHashMap.newKeySet();
    /** The allocations with tasks to which a change of variables matters. */
    private final Set<AllocationId> watching = new TreeSet<>();

    private EventLoop.@Nullable Timer deferredTimer;

    /** What was stored and reported last. */
    private record Reported(AllocationProgress progress, AllocationUpdate update) {}

    AllocationTable(ClientParts parts, AllocationStore store, ClientListener listener) {
        this.parts = parts;
        this.store = store;
        this.listener = listener;
        directories = new AllocationDirectories(parts);
        collector = new AllocationCollector(parts, directories, this::delete);
        disks = new DiskPreparations(parts, directories, collector, runners::get, this::startFree);
        logs = new LogTrimmer(parts, this::openLogs);
        contact = new ContactWatch(parts.loop(), () -> List.copyOf(runners.values()));
    }

    /** Takes over what an earlier client ran. Called before the loop starts. */
    void restore() throws IOException {
        List<Stored> records = store.load();
        AllocationNetwork.restore(parts, records);
        for (Stored stored : records) {
            AssignedAllocation assignment = stored.assignment();
            if (assignment == null) {
                parts.loop().execute(() -> reportDamaged(stored.name()));
            } else {
                AllocationRunner runner = runner(assignment, stored.progress());
                runner.restored();
                runners.put(assignment.id(), runner);
                published.put(assignment.id(), assignment);
                parts.loop().execute(() -> store(runner));
            }
        }
        collector.start(directories.restore().stream()
                .filter(id -> !runners.containsKey(id))
                .toList());
        parts.loop().execute(this::startFree);
        parts.loop().execute(contact::contacted); // The silence counts from here.
    }

    /**
     * Gives a run that a driver knows to its restored allocation; false if none needs it. Called before the loop
     * starts.
     */
    boolean adopt(String runId) {
        return runners.values().stream().anyMatch(runner -> runner.adopt(runId));
    }

    /** Whether a task runs this run, or may still take it over. */
    boolean needs(String runId) {
        return runners.values().stream().anyMatch(runner -> runner.needs(runId));
    }

    private AllocationRunner runner(AssignedAllocation allocation, @Nullable AllocationProgress earlier) {
        TaskDirectories own = directories.of(allocation.id());
        return new AllocationRunner(parts, allocation, settingsCache, own, earlier, this::changed);
    }

    /** Its tasks were killed, since nobody knows any more what they were to do. */
    private void reportDamaged(String name) {
        AllocationId id = AllocationDirectories.idOf(name).orElse(null);
        if (id == null) {
            LOG.log(Level.WARNING, "{0} is not the record of an allocation, and is ignored", name);
            return;
        }
        LOG.log(
                Level.WARNING,
                "allocation {0} is lost, since its assignment is missing or damaged",
                parts.publicId(id));
        damaged.add(id);
        listener.changed(new AllocationUpdate(
                id,
                ClientStatus.FAILED,
                0,
                Health.UNKNOWN,
                "the client's record of it is damaged, so it was stopped",
                Collections.emptySortedMap(),
                List.of(),
                List.of(),
                NetworkStatus.NONE,
                Outcome.LOST));
    }

    void run(AssignedAllocation allocation) {
        AllocationRunner known = runners.get(allocation.id());
        if (damaged.contains(allocation.id())) {
            return;
        } else if (known != null && known.allocation().equals(allocation)) {
            known.confirm();
            return;
        }
        collector.remove(allocation.id());
        published.put(allocation.id(), allocation);
        save(allocation.id(), () -> store.save(allocation));
        if (known != null) {
            known.update(allocation);
            known.confirm();
            contact.look();
            return;
        }
        AllocationRunner runner = runner(allocation, null);
        runners.put(allocation.id(), runner);
        runner.confirm();
        startFree();
        contact.look();
    }

    /** Starts allocations for which nobody else holds anything that they need. */
    private void startFree() {
        for (AllocationRunner runner : List.copyOf(runners.values())) {
            if (!runner.isStarted() && !isBlocked(runner) && disks.isReady(runner)) {
                runner.start();
            }
        }
    }

    private boolean isBlocked(AllocationRunner runner) {
        return runners.values().stream().anyMatch(other -> isBefore(other, runner));
    }

    /** Every allocation, ordered by id and without measurements. */
    List<ClientUsage.Allocation> list() {
        return new TreeMap<>(runners)
                .values().stream()
                        .map(runner -> new ClientUsage.Allocation(
                                runner.allocation(), runner.report(), obstacleOf(runner), Collections.emptySortedMap()))
                        .toList();
    }

    private ClientUsage.Obstacle obstacleOf(AllocationRunner runner) {
        if (runner.isStarted() || runner.isDead()) {
            return ClientUsage.Obstacle.NONE;
        } else if (isBlocked(runner)) {
            return ClientUsage.Obstacle.BLOCKED;
        }
        return disks.isMigrating(runner.allocation().id()) ? ClientUsage.Obstacle.MIGRATING : ClientUsage.Obstacle.NONE;
    }

    private static boolean isBefore(AllocationRunner left, AllocationRunner right) {
        AssignedAllocation waiting = right.allocation();
        return left != right
                && !left.isDead()
                && (waiting.after().contains(left.allocation().id())
                        || (left.isStarted()
                                && Reservations.conflict(left.allocation().held(), waiting.held())));
    }

    void stop(AllocationId id, String reason) {
        AllocationRunner runner = runners.get(id);
        if (runner != null) {
            runner.stop(reason);
        }
    }

    void stopUnasked(AllocationId id, String reason) {
        AllocationRunner runner = runners.get(id);
        if (runner != null) {
            runner.stopUnasked(reason);
        }
    }

    void skipShutdownDelay(AllocationId id) {
        AllocationRunner runner = runners.get(id);
        if (runner != null) {
            runner.skipShutdownDelay();
        }
    }

    void forget(AllocationId id) {
        AllocationRunner runner = runners.get(id);
        if (runner != null) {
            forgotten.add(id);
            changed(runner);
        } else if (damaged.remove(id)) {
            deleteForgotten(id);
        }
    }

    /** The servers know that the allocation has ended. */
    void release(AllocationId id) {
        AllocationRunner runner = runners.get(id);
        if (runner != null && runner.isDead()) {
            long finishedAtMs = runner.report().tasks().values().stream()
                    .mapToLong(TaskState::finishedAtMs)
                    .max()
                    .orElse(0);
            collector.release(id, finishedAtMs, runner.allocation().keepsData());
        } else if (damaged.contains(id)) {
            collector.release(id, parts.epochMs(), true);
        }
    }

    @Nullable
    AllocationRunner find(AllocationId id) {
        return runners.get(id);
    }

    AllocationCollector collector() {
        return collector;
    }

    AllocationDirectories directories() {
        return directories;
    }

    Set<AllocationId> ids() {
        return Set.copyOf(runners.keySet());
    }

    /** Refuses if an allocation that has not ended mounts the host volume that jobs know by {@code volume}. */
    void refuseIfUsed(String volume) throws OperatingFault {
        for (AllocationRunner runner : runners.values()) {
            AssignedAllocation allocation = runner.allocation();
            boolean isAsking = allocation.group().needs().volumes().stream()
                    .anyMatch(request -> request.kind() == VolumeAsk.Kind.HOST
                            && request.sourceOf(allocation.slot().ordinal()).equals(volume));
            if (isAsking && !runner.isDead()) {
                throw new OperatingFault("host volume \"" + volume + "\" is used by "
                        + allocation.slot().name() + " of job "
                        + allocation.job().key().id() + "; stop it first");
            }
        }
    }

    void variablesChanged(AllocationId id, @Nullable Map<String, Map<String, String>> items) {
        AllocationRunner runner = runners.get(id);
        if (runner != null) {
            runner.variablesChanged(items);
        }
    }

    /** Called when the client's thread has ended. */
    void close() {
        runners.values().forEach(AllocationRunner::close);
    }

    /** The ids, as users know them, of the allocations that have not ended. */
    Set<String> livePublicIds() {
        return runners.values().stream()
                .filter(runner -> !runner.isDead())
                .map(runner -> parts.publicId(runner.allocation().id()))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Adds an event to a task that has not ended. */
    void record(Workload about, String type, String message) {
        AllocationRunner runner = runners.get(about.id());
        if (runner != null) {
            runner.allocation().group().tasks().stream()
                    .filter(task -> about.task().isEmpty() || task.name().equals(about.task()))
                    .flatMap(task -> runner.task(task.name()).stream())
                    .filter(task -> !task.isDead())
                    .findFirst()
                    .ifPresent(task -> task.record(type, message));
        }
    }

    void contacted() {
        contact.contacted();
    }

    /** Any thread. */
    long contactIntervalMs() {
        return contact.intervalMs();
    }

    private void changed(AllocationRunner runner) {
        AllocationId id = runner.allocation().id();
        if (!runners.containsKey(id)) {
            return;
        }
        store(runner);
        logs.begin();
        if (runner.isDead()) {
            logs.finish(logsOf(runner));
            disks.onEnded(runner);
            if (forgotten.remove(id)) {
                deleteForgotten(id);
            }
            startFree();
        }
    }

    /** Stores and reports a runner if it has changed. */
    private void store(AllocationRunner runner) {
        AssignedAllocation allocation = runner.allocation();
        Reported before = reported.get(allocation.id());
        Reported now = new Reported(runner.progress(), runner.report());
        if (before == null || !now.progress.equals(before.progress)) {
            saveOrDefer(allocation, now.progress);
        }
        reported.put(allocation.id(), now);
        if (runner.hasEndedOnRequest()) {
            endedOnRequest.add(allocation.id());
        }
        boolean isWatching = runner.isWatchingVariables();
        if (isWatching ? watching.add(allocation.id()) : watching.remove(allocation.id())) {
            listener.watchVariables(Set.copyOf(watching));
        }
        if (before == null || !now.update.equals(before.update)) {
            listener.changed(now.update);
        }
    }

    private void saveOrDefer(AssignedAllocation allocation, AllocationProgress progress) {
        if (!progress.holdsOnlyEvents()) {
            deferred.remove(allocation.id());
            save(allocation.id(), () -> store.save(allocation, progress));
        } else if (deferred.add(allocation.id()) && deferredTimer == null) {
            deferredTimer = parts.loop().after(SAVE_EVENTS_MS, this::saveDeferred);
        }
    }

    private void saveDeferred() {
        deferredTimer = null;
        for (AllocationId id : deferred) {
            AllocationRunner runner = runners.get(id);
            if (runner != null) {
                save(id, () -> store.save(runner.allocation(), runner.progress()));
            }
        }
        deferred.clear();
    }

    private interface Write {
        void run() throws IOException;
    }

    /** A record that a full disk refuses is written when there is room again; tasks go on meanwhile. */
    private void save(AllocationId id, Write write) {
        try {
            write.run();
        } catch (IOException e) {
            if (unsaved.add(id)) {
                LOG.log(Level.WARNING, "the record of allocation {0} cannot be written: {1}", parts.publicId(id), e);
                saveLater(id);
            }
        }
    }

    private void saveLater(AllocationId id) {
        parts.loop().after(SAVE_AGAIN_MS, () -> {
            AllocationRunner runner = runners.get(id);
            try {
                if (runner != null) {
                    store.save(runner.allocation());
                    store.save(runner.allocation(), runner.progress());
                }
                unsaved.remove(id);
            } catch (IOException e) {
                saveLater(id);
            }
        });
    }

    /** The record goes last: a client that dies meanwhile finds it, and deletes the rest. */
    private CompletableFuture<Void> delete(AllocationId id) {
        runners.remove(id);
        published.remove(id);
        reported.remove(id);
        endedOnRequest.remove(id);
        damaged.remove(id);
        collector.remove(id);
        return directories.delete(directories.of(id).root()).thenRun(() -> {
            if (!runners.containsKey(id)) {
                deleteRecord(id);
            }
        });
    }

    /** No later client may know it, so its record goes first. */
    private void deleteForgotten(AllocationId id) {
        deleteRecord(id);
        var _ = delete(id);
    }

    private void deleteRecord(AllocationId id) {
        try {
            store.delete(id.toString());
        } catch (IOException e) {
            LOG.log(Level.WARNING, "the record of allocation " + parts.publicId(id) + " cannot be deleted", e);
        }
    }

    private Map<Path, Long> openLogs() {
        Map<Path, Long> open = new HashMap<>();
        for (AllocationRunner runner : runners.values()) {
            if (runner.isStarted() && !runner.isDead()) {
                open.putAll(logsOf(runner));
            }
        }
        return open;
    }

    /** The first file of each output, with how much of the output is kept. */
    private Map<Path, Long> logsOf(AllocationRunner runner) {
        Map<Path, Long> files = new HashMap<>();
        TaskDirectories own = directories(runner);
        runner.logMaxBytes().forEach((task, maxBytes) -> {
            if (maxBytes > 0) {
                files.put(own.log(task, false), maxBytes);
                files.put(own.log(task, true), maxBytes);
            }
        });
        return files;
    }

    private TaskDirectories directories(AllocationRunner runner) {
        return directories.of(runner.allocation().id());
    }

    private AllocationRunner known(AllocationId id) throws OperatingFault {
        AllocationRunner runner = runners.get(id);
        if (runner == null) {
            throw new OperatingFault("the allocation is not on this node");
        }
        return runner;
    }

    /** The running tasks called {@code task}; all of them if it is empty. Never none. */
    SortedMap<String, RunningTask> running(AllocationId id, String task) throws OperatingFault {
        SortedMap<String, RunningTask> running = new TreeMap<>();
        for (TaskRunner runner : chosen(id, task)) {
            runner.running().ifPresent(found -> running.put(runner.name(), found));
        }
        if (running.isEmpty()) {
            throw new OperatingFault(
                    task.isEmpty()
                            ? "no task of the allocation runs"
                            : "the task \"" + task + "\" of the allocation does not run");
        }
        return running;
    }

    /** The tasks that run, of every allocation that has any. */
    Map<AllocationId, SortedMap<String, RunningTask>> running() {
        Map<AllocationId, SortedMap<String, RunningTask>> running = new LinkedHashMap<>();
        runners.forEach((id, runner) -> runner.allocation()
                .group()
                .tasks()
                .forEach(task -> runner.task(task.name())
                        .flatMap(TaskRunner::running)
                        .ifPresent(found -> running.computeIfAbsent(id, _ -> new TreeMap<>())
                                .put(task.name(), found))));
        return running;
    }

    private List<TaskRunner> chosen(AllocationId id, String task) throws OperatingFault {
        AllocationRunner runner = known(id);
        List<TaskRunner> chosen = runner.allocation().group().tasks().stream()
                .filter(candidate -> task.isEmpty() || candidate.name().equals(task))
                .flatMap(candidate -> runner.task(candidate.name()).stream())
                .toList();
        if (chosen.isEmpty()) {
            throw new OperatingFault("the allocation has no task \"" + task + "\"");
        }
        return chosen;
    }

    void restart(AllocationId id, String task) throws OperatingFault {
        running(id, task);
        if (chosen(id, task).stream().allMatch(TaskRunner::isEnding)) {
            throw new OperatingFault(
                    (task.isEmpty() ? "the allocation" : "the task") + " is ending, and cannot be restarted");
        }
        String message = task.isEmpty() ? "User requested running tasks to restart" : "User requested task to restart";
        chosen(id, task).forEach(runner -> runner.restart(message));
    }

    void restartAll(AllocationId id) throws OperatingFault {
        running(id, "");
        if (!known(id).restartAll("User requested all tasks to restart")) {
            throw new OperatingFault("the allocation is ending, and its tasks cannot be restarted");
        }
    }

    SortedMap<String, RunningTask> signalled(AllocationId id, String task, String signal) throws OperatingFault {
        SortedMap<String, RunningTask> running = running(id, task);
        for (TaskRunner runner : chosen(id, task)) {
            if (running.containsKey(runner.name())) {
                runner.signalled(signal, "Task being sent a signal");
            }
        }
        changed(known(id));
        return running;
    }

    AssignedAllocation assigned(AllocationId id) throws OperatingFault {
        return known(id).allocation();
    }

    /** Any thread. */
    @Nullable
    AssignedAllocation findAssigned(AllocationId id) {
        return published.get(id);
    }

    /** Whether {@link #run} would take the allocation for one that it knows, and not start it anew. Any thread. */
    boolean hasRecord(AllocationId id) {
        return published.containsKey(id) || damaged.contains(id);
    }

    /** Any thread. */
    boolean hasEndedOnRequest(AllocationId id) {
        return endedOnRequest.contains(id);
    }

    List<CheckResult> checks(AllocationId id) throws OperatingFault {
        return known(id).checks();
    }

    TaskLog log(AllocationId id, String task, boolean isError) throws OperatingFault {
        AllocationRunner runner = known(id);
        String name = chosen(id, task).get(0).name();
        return new TaskLog(
                directories(runner).log(name, isError), runner.logMaxBytes().getOrDefault(name, 0L));
    }

    AllocationFiles files(AllocationId id) throws OperatingFault {
        return new AllocationFiles(directories(known(id)).root());
    }
}
