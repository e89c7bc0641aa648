package dev.steppe.client;

import dev.steppe.base.Api;
import dev.steppe.base.Internal;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.artifact.ArtifactFetcher;
import dev.steppe.client.driver.DriverStatus;
import dev.steppe.client.driver.ExecCommand;
import dev.steppe.client.driver.ExecOutput;
import dev.steppe.client.driver.ExecSession;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.driver.TaskStats;
import dev.steppe.client.fingerprint.MachineCounters;
import dev.steppe.client.fingerprint.MachineSize;
import dev.steppe.client.fingerprint.MissingAddressException;
import dev.steppe.client.fingerprint.NodeFingerprint;
import dev.steppe.client.machine.ClientMachine;
import dev.steppe.client.machine.EventLoop;
import dev.steppe.client.machine.Measurement;
import dev.steppe.client.machine.OpenCalls;
import dev.steppe.client.machine.Sampler;
import dev.steppe.client.network.AllocationNetworks;
import dev.steppe.client.network.NetworkOffer;
import dev.steppe.client.provider.Provider;
import dev.steppe.client.provider.ProviderConfig;
import dev.steppe.client.provider.Providers;
import dev.steppe.jobspec.NomadVersion;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.runtime.GuardedFuture;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs allocations on this machine. Closing it leaves the tasks running; the next client with the same directory finds
 * them, also after a crash, and reports what happened meanwhile. Any thread may call it; reports arrive on its own.
 */
@Api
public final class ClientRuntime implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ClientRuntime.class.getName());
    /** Between two looks at the machine. */
    static final long LOOK_MS = 30_000;

    private static final String STORAGE = "unique.storage.";

    private final ClientConfig config;
    private final Node declared;
    private final NodeVolumes volumes;
    private final NodeMetaStore meta;
    private final NodeSize nodeSize;
    private final Providers providers;
    private final ClientMachine machine;
    private final EventLoop loop;
    private final UsageMeter usage;
    private final ClientParts parts;
    /** For users' requests about tasks; a driver that hangs there must not occupy the workers. */
    private final Executor requests;

    private final OpenCalls calls = new OpenCalls();

    private volatile Announcement announcement;
    /** What was found last; owned by the client's thread. */
    private @Nullable Node lastLook;

    private final AllocationTable allocations;

    /** What servers should know of the machine, and how often that has changed. */
    private record Announcement(Node node, long changeCount) {}

    private ClientRuntime(ClientConfig config, Node declared, ClientListener listener, ClientMachine machine)
            throws IOException {
        this.config = config;
        this.declared = withVersion(declared);
        this.machine = machine;
        volumes = new NodeVolumes(config, declared.equipment().volumes());
        meta = new NodeMetaStore(machine, config.directory(), declared.meta());
        nodeSize = new NodeSize(machine, config, machine.measure(), meta.isLost());
        loop = machine.loop();
        providers = openProviders(listener);
        announcement = new Announcement(described(nodeSize.detected()), 0);
        requests = machine.newPool("steppe-request");
        usage = new UsageMeter(
                new Sampler.Threads(loop, machine.newPool("steppe-sample"), config.nanoClock(), config.epochClock()),
                config.directory());
        parts = new ClientParts(
                config,
                this::node,
                machine,
                machine.newPool("steppe-check"),
                volumes,
                new AllocationNetworks(
                        config.directory().resolve("networks"),
                        config.settings().network(),
                        machine.onHost(() -> WildcardPorts.areOn(config), false)),
                new ArtifactFetcher(config.settings().artifacts(), System.getenv()),
                listener,
                providers,
                config.epochClock().time() - loop.nowMs());
        allocations = new AllocationTable(parts, new AllocationStore(machine.records()), listener);
    }

    private Providers openProviders(ClientListener listener) {
        ProviderConfig.Context context = new ProviderConfig.Context(
                config.directory(),
                config.region(),
                declared.id(),
                listener.identities(),
                () -> machine.loop().execute(this::announce),
                (about, type, message) -> machine.loop().execute(() -> allocations.record(about, type, message)));
        List<Provider> all = new ArrayList<>(listener.providers());
        config.settings().providers().forEach(provider -> all.add(provider.open(context)));
        return new Providers(all);
    }

    private static Node withVersion(Node declared) {
        TreeMap<String, String> attributes = new TreeMap<>(declared.attributes());
        attributes.putIfAbsent(NomadVersion.VERSION_ATTRIBUTE, NomadVersion.API_VERSION);
        attributes.putIfAbsent("nomad.service_discovery", "true");
        return declared.toBuilder().attributes(attributes).build();
    }

    /**
     * Opens a client, finds its tasks again and goes on with them.
     *
     * @param declared the node as its operator describes it: identity, datacenter, pool, class and meta. What the
     *     machine has is found out
     */
    public static ClientRuntime open(ClientConfig config, Node declared, ClientListener listener)
            throws OperatingFault {
        return openWithDrivers(config, declared, listener, name -> true);
    }

    /** Opens a client that has only the drivers whose names are selected. It never opens the other drivers. */
    public static ClientRuntime openWithDrivers(
            ClientConfig config, Node declared, ClientListener listener, Predicate<String> isSelected)
            throws OperatingFault {
        checkVolumes(config);
        try {
            return open(config, declared, listener, LocalMachine.open(config, isSelected));
        } catch (MissingAddressException e) {
            throw new OperatingFault(String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw new OperatingFault("the client's directory " + config.directory() + " cannot be used: " + e, e);
        }
    }

    /** Fails if this machine lacks a volume, a driver or an address that {@code config} names. Changes nothing. */
    @Internal
    public static void check(ClientConfig config) throws OperatingFault {
        checkVolumes(config);
        DriverSet.checkInstalled(config);
        try {
            NodeFingerprint.checkNetworks(config.settings().machine());
        } catch (IOException e) {
            throw new OperatingFault(String.valueOf(e.getMessage()), e);
        }
    }

    private static void checkVolumes(ClientConfig config) throws OperatingFault {
        for (Map.Entry<String, ClientConfig.Volume> volume : config.volumes().entrySet()) {
            if (!Files.exists(volume.getValue().path())) {
                throw new OperatingFault("the host volume \"" + volume.getKey() + "\" is at "
                        + volume.getValue().path() + ", which is not there: create it, or mount its disk");
            }
        }
    }

    /** Opens a client on any machine, such as a simulated one. The client closes it, also if it cannot be opened. */
    @Internal
    public static ClientRuntime open(ClientConfig config, Node declared, ClientListener listener, ClientMachine machine)
            throws IOException {
        boolean isOpen = false;
        try {
            ClientRuntime runtime = new ClientRuntime(config, declared, listener, machine);
            runtime.allocations.restore();
            machine.drivers()
                    .values()
                    .forEach(driver -> new RunSweeper(runtime.parts, driver, runtime.allocations).start());
            runtime.lookLater();
            runtime.providers.all().forEach(provider -> provider.start(runtime.allocations.livePublicIds()));
            runtime.announcement = new Announcement(runtime.published(runtime.node()), 0);
            runtime.loop.start();
            isOpen = true;
            return runtime;
        } finally {
            if (!isOpen) {
                machine.close();
            }
        }
    }

    /** Drivers come and go: a container engine may start after the client. */
    private void lookLater() {
        loop.after(
                LOOK_MS,
                () -> parts.offload(this::fingerprint, (found, fault) -> {
                    if (found == null) {
                        LOG.log(Level.WARNING, "what this machine has cannot be found out", fault);
                    } else {
                        onLook(found);
                    }
                    lookLater();
                }));
    }

    /** A driver that is missing once may only be busy; it is gone when two looks in a row do not find it. */
    private void onLook(Node look) {
        Announcement before = announcement;
        Node found = published(look); // They may have changed since the look.
        Node now = withoutStorageUsage(found);
        boolean hasAll = found.equipment()
                .drivers()
                .keySet()
                .containsAll(before.node.equipment().drivers().keySet());
        if (!now.equals(withoutStorageUsage(before.node)) && (hasAll || now.equals(lastLook))) {
            announcement = new Announcement(found, before.changeCount + 1);
        } else {
            announce(); // The size does not wait for a driver.
        }
        lastLook = now;
    }

    /** Without how full the disk is. */
    private static Node withoutStorageUsage(Node node) {
        TreeMap<String, String> attributes = new TreeMap<>(node.attributes());
        attributes.keySet().removeIf(name -> name.startsWith(STORAGE));
        return node.toBuilder().attributes(attributes).build();
    }

    /** This machine as a node, as servers should know it. */
    public Node node() {
        return announcement.node;
    }

    /** How often {@link #node} has changed: after a change, servers must be told. */
    public long nodeChangeCount() {
        return announcement.changeCount;
    }

    /** This machine as a node, now: drivers may have come or gone, and the disk may be fuller. Blocks. */
    public Node fingerprint() throws IOException {
        return described(nodeSize.observe(machine.measure()));
    }

    private Node described(MachineSize detected) throws IOException {
        return published(machine.onHost(
                () -> NetworkOffer.of(config.settings().network())
                        .publishedBy(NodeFingerprint.ofThisMachine()
                                .with(config.settings().machine())
                                .describe(declared, detected, config.reserved(), drivers(), config.directory())),
                declared));
    }

    /** What each driver says about itself now. Blocks. */
    public SortedMap<String, DriverStatus> drivers() {
        return machine.driverStatuses();
    }

    /**
     * Runs an allocation. One that it runs already is updated in place; so it does no harm to repeat the call. The
     * allocation begins when those have ended that hold its ports, cores or devices. After a reboot, tasks start again
     * only when this is called.
     */
    public void run(AssignedAllocation allocation) {
        loop.execute(() -> allocations.run(allocation));
    }

    /** Stops an allocation. Does nothing if it has ended, or is not known. */
    public void stop(AllocationId id, String reason) {
        loop.execute(() -> allocations.stop(id, reason));
    }

    /** The same for an allocation that the servers still want. Unfinished batch work is reported as failed. */
    public void stopUnasked(AllocationId id, String reason) {
        loop.execute(() -> allocations.stopUnasked(id, reason));
    }

    /** The allocations that it knows: those that run, and those that have ended but were not forgotten. */
    public CompletionStage<Set<AllocationId>> allocations() {
        return call(allocations::ids);
    }

    /** Collects ended allocations, and sends their data to replacements. */
    @Internal
    public ClientDisk disk() {
        return new ClientDisk(parts, allocations, calls);
    }

    /** Deletes an allocation's files and everything that is known of it, as soon as it has ended. */
    public void forget(AllocationId id) {
        loop.execute(() -> allocations.forget(id));
    }

    /**
     * The tasks of an allocation may read these variables now: the items of each, by its path. Their templates are
     * written again if that makes a difference.
     */
    public void variablesChanged(AllocationId id, Map<String, Map<String, String>> items) {
        loop.execute(() -> allocations.variablesChanged(id, items));
    }

    /** The same where the templates are to request their variables again, each as its own task. */
    @Internal
    public void variablesChanged(AllocationId id) {
        loop.execute(() -> allocations.variablesChanged(id, null));
    }

    /** A server has answered. Until the first call, the client counts from its start. */
    public void contacted() {
        loop.execute(allocations::contacted);
    }

    /**
     * How often {@link #contacted} is needed so that no allocation stops itself; {@code Long.MAX_VALUE} if none would.
     */
    public long contactIntervalMs() {
        return allocations.contactIntervalMs();
    }

    /** Stops a task and starts it again; all running tasks of the allocation if {@code task} is empty. */
    public CompletionStage<Void> restart(AllocationId id, String task) {
        return call(() -> {
            allocations.restart(id, task);
            return null;
        });
    }

    /** Stops the tasks of an allocation and runs all of them again in their order, also those that have ended. */
    public CompletionStage<Void> restartAll(AllocationId id) {
        return call(() -> {
            allocations.restartAll(id);
            return null;
        });
    }

    /** Ends the shutdown delays of an allocation that is stopping. */
    public void skipShutdownDelay(AllocationId id) {
        loop.execute(() -> allocations.skipShutdownDelay(id));
    }

    /** Sends a signal to a task; to all running tasks of the allocation if {@code task} is empty. */
    public CompletionStage<Void> signal(AllocationId id, String task, String signal) {
        return call(() -> allocations.signalled(id, task, signal))
                .thenCompose(running -> work(() -> {
                    for (RunningTask runningTask : running.values()) {
                        runningTask.signal(signal);
                    }
                    return null;
                }));
    }

    /** An allocation as it was last assigned; fails if it is not known. */
    public CompletionStage<AssignedAllocation> assigned(AllocationId id) {
        return call(() -> allocations.assigned(id));
    }

    /** The same without waiting; null if this client does not have the allocation. */
    @Internal
    public @Nullable AssignedAllocation findAssigned(AllocationId id) {
        return allocations.findAssigned(id);
    }

    /** Whether this client has a record of the allocation, which may be damaged. Does not wait. */
    @Internal
    public boolean hasRecord(AllocationId id) {
        return allocations.hasRecord(id);
    }

    /** Whether {@link #stop} has ended the allocation, also under an earlier client. Does not wait. */
    @Internal
    public boolean hasEndedOnRequest(AllocationId id) {
        return allocations.hasEndedOnRequest(id);
    }

    /** Runs a command beside a task; see {@link RunningTask#exec}. */
    public CompletionStage<ExecSession> exec(AllocationId id, String task, ExecCommand command, ExecOutput output) {
        return exec(id, task, command, output, true);
    }

    /** Unless {@code maySeeMachine}, fails with {@link ExposedTaskException} if the task's run is not isolated. */
    @Internal
    public CompletionStage<ExecSession> exec(
            AllocationId id, String task, ExecCommand command, ExecOutput output, boolean maySeeMachine) {
        if (config.settings().isRemoteExecDisabled()) {
            return CompletableFuture.failedFuture(
                    new OperatingFault("this node runs no commands beside tasks: it has client.disable_remote_exec"));
        }
        return call(() -> allocations.running(id, task))
                .thenApply(running -> running.values().iterator().next())
                .thenCompose(run -> work(() -> {
                    if (!maySeeMachine && !run.isIsolated()) {
                        throw new ExposedTaskException();
                    }
                    return run.exec(command, output);
                }));
    }

    /** What the running tasks of an allocation use, by name. */
    public CompletionStage<SortedMap<String, TaskStats>> stats(AllocationId id) {
        return call(() -> allocations.running(id, ""))
                .thenCompose(running -> work(() -> {
                    SortedMap<String, TaskStats> stats = new TreeMap<>();
                    for (var entry : running.entrySet()) {
                        stats.put(entry.getKey(), entry.getValue().stats());
                    }
                    return stats;
                }));
    }

    /**
     * What the running tasks of an allocation have used lately, by name; may take half a second. Empty if none runs.
     */
    @Internal
    public CompletionStage<SortedMap<String, Measurement<TaskStats>>> measureTasks(AllocationId id) {
        return callAndAwait(() -> {
            Map<AllocationId, SortedMap<String, RunningTask>> running = allocations.running();
            return usage.tasks(
                    running.getOrDefault(id, Collections.emptySortedMap()),
                    running.values().stream()
                            .flatMap(tasks -> tasks.values().stream())
                            .toList());
        });
    }

    /** All allocations, and what they and this machine have used lately; may take a few seconds. */
    @Internal
    public CompletionStage<ClientUsage> measureAll() {
        return callAndAwait(() -> usage.all(node(), allocations.list(), allocations.running()));
    }

    /** What this machine has used lately; may take half a second. */
    @Internal
    public CompletionStage<Measurement<MachineCounters>> measureMachine() {
        return callAndAwait(usage::machine);
    }

    /** The latest responses of an allocation's checks. Reports have them as they were when a check last changed. */
    public CompletionStage<List<CheckResult>> checks(AllocationId id) {
        return call(() -> allocations.checks(id));
    }

    /** What a task has written. */
    public CompletionStage<TaskLog> log(AllocationId id, String task, boolean isError) {
        return call(() -> allocations.log(id, task, isError));
    }

    /** The files of an allocation. */
    public CompletionStage<AllocationFiles> files(AllocationId id) {
        return call(() -> allocations.files(id));
    }

    /**
     * Lets jobs use a directory of this machine, also after a restart. One that has the same id is changed.
     *
     * @param id by which the servers know the volume
     * @param name by which jobs ask for it
     * @param path an existing directory; empty to make one, which is deleted with the volume
     * @return where the volume is; fails with a message if the node cannot have it
     */
    public CompletionStage<String> addVolume(String id, String name, String path) {
        return work(() -> volumes.add(id, name, path)).whenComplete((place, fault) -> loop.execute(this::announce));
    }

    /** Ends {@link #addVolume}. Fails while an allocation uses the volume; does nothing if there is none. */
    public CompletionStage<Void> removeVolume(String id) {
        return call(() -> {
                    allocations.refuseIfUsed(volumes.nameOf(id));
                    return id;
                })
                .thenCompose(_ -> work(() -> {
                    volumes.remove(id);
                    return null;
                }))
                .thenRun(() -> loop.execute(this::announce));
    }

    /** The metadata of the node. */
    @Internal
    public NodeMeta meta() {
        return meta.current();
    }

    /**
     * Changes the metadata of the node, also for later clients, and tells the servers. Running tasks keep their
     * environment.
     *
     * @param changes null removes a key
     * @return fails with an {@link OperatingFault} as its cause if a change is invalid; then none is applied
     */
    @Internal
    public CompletionStage<NodeMeta> applyMeta(Map<String, @Nullable String> changes) {
        return work(() -> meta.apply(node(), changes))
                .thenCompose(changed -> call(() -> {
                    announce();
                    return changed;
                }));
    }

    /**
     * Confirms that the machine has lost the parts that it no longer detects, and tells the servers, which evict what
     * no longer fits.
     *
     * @return the parts in words; empty if none is missing
     */
    public CompletionStage<String> confirmSize() {
        return work(nodeSize::confirm)
                .thenCompose(lost -> call(() -> {
                    announce();
                    return lost.list();
                }));
    }

    /** {@code node} with what operators, providers and probes have changed while the client ran. */
    private Node published(Node node) {
        return providers.publishedBy(meta.publishedBy(volumes.publishedBy(nodeSize.publishedBy(node))));
    }

    private void announce() {
        Announcement before = announcement;
        Node now = published(before.node);
        if (!now.equals(before.node)) {
            announcement = new Announcement(now, before.changeCount + 1);
        }
    }

    /** Runs {@code action} on the client's thread, after all actions that have arrived so far. */
    <T> CompletionStage<T> call(Callable<T> action) {
        return submit(loop, action);
    }

    private <T> CompletionStage<T> callAndAwait(Callable<CompletionStage<T>> action) {
        return calls.track(call(action).thenCompose(Function.identity()));
    }

    private <T> CompletionStage<T> work(Callable<T> action) {
        return submit(requests, action);
    }

    private <T> CompletionStage<T> submit(Executor executor, Callable<T> action) {
        CompletableFuture<T> result = calls.track(new GuardedFuture<T>(this::refuseWaitOnLoop));
        if (!result.isDone()) {
            executor.execute(() -> complete(result, action));
        }
        return result;
    }

    private @Nullable BooleanSupplier refuseWaitOnLoop() {
        if (loop.isCurrentThread()) {
            throw GuardedFuture.refusal("client");
        }
        return null;
    }

    private static <T> void complete(CompletableFuture<T> result, Callable<T> action) {
        try {
            result.complete(action.call());
        } catch (Exception e) { // The caller's to handle, whatever it is.
            result.completeExceptionally(e);
        }
    }

    /** Ends the client, not its tasks. Waits a little for what its workers have begun; other calls fail. */
    @Override
    public void close() {
        machine.close();
        calls.close();
        allocations.close();
        providers.close();
        parts.artifacts().close();
    }
}
