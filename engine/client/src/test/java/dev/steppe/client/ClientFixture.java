package dev.steppe.client;

import dev.steppe.base.OperatingFault;
import dev.steppe.jobspec.JobDocumentReader;
import dev.steppe.jobspec.JobReading;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Slot;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.runtime.ManualClock;
import dev.steppe.waiting.Eventually;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** A client with real processes, whose clock moves only by hand. Closing it kills what it runs. */
public final class ClientFixture implements AutoCloseable {
    private static final Node NODE = Node.of("n1", "dc1", new Resources(0, 0, 0));

    public final ReportLog reports = new ReportLog();
    final ManualClock clock = new ManualClock(TimeUnit.DAYS.toNanos(20_000));
    /** How far the wall clock was set from the monotonic one. */
    final AtomicLong wallOffsetMs = new AtomicLong();

    private final ClientConfig config;
    private final Map<AllocationId, AssignedAllocation> assigned = new ConcurrentHashMap<>();
    private ClientRuntime client;
    private int nextId = 1;

    ClientFixture(Path directory) throws OperatingFault {
        this(directory, "");
    }

    /** @param engine socket of a container engine */
    ClientFixture(Path directory, String engine) throws OperatingFault {
        this(directory, engine, Map.of());
    }

    ClientFixture(Path directory, String engine, Map<String, ClientConfig.Volume> volumes) throws OperatingFault {
        this(ClientConfig.in(directory).withVolumes(volumes), engine);
    }

    public ClientFixture(Path directory, ClientSettings settings) throws OperatingFault {
        this(ClientConfig.in(directory).withSettings(settings), "");
    }

    ClientFixture(ClientConfig plain, String engine) throws OperatingFault {
        config = plain.withDriver("docker", Map.of("socket", engine.isEmpty() ? "/no/engine" : engine))
                .withDriver("raw_exec", Map.of("enabled", "true"))
                .withClocks(clock, () -> clock.time() + wallOffsetMs.get());
        client = ClientRuntime.open(config, NODE, reports);
    }

    public ClientRuntime client() {
        return client;
    }

    /** Ends the client, does something, and opens another one. */
    public void restart(Runnable meanwhile) throws OperatingFault {
        client.close();
        reports.clear();
        try {
            meanwhile.run();
        } finally { // Only a running client ends the tasks of a failed test.
            client = ClientRuntime.open(config, NODE, reports);
        }
    }

    public Path directory(AllocationId id) {
        return config.directory().resolve("allocations").resolve(id.toString());
    }

    /**
     * Moves the clock on the client's thread, between two of its actions. A client that has read the clock and not yet
     * set its timer would set it a whole step too late.
     */
    void advanceMs(long stepMs) {
        client.call(() -> {
                    clock.advanceNs(TimeUnit.MILLISECONDS.toNanos(stepMs));
                    return "";
                })
                .toCompletableFuture()
                .join();
    }

    /** Moves the clock step by step until a value is as wanted: a timer may be set after any number of steps. */
    <T> T advanceUntil(long stepMs, Callable<T> probe, Predicate<? super T> isWanted) {
        return Eventually.value(
                () -> {
                    advanceMs(stepMs);
                    return probe.call();
                },
                isWanted);
    }

    /** A job as people write it. */
    public static Job job(String json) {
        JobReading reading = JobDocumentReader.read(json.getBytes(StandardCharsets.UTF_8));
        if (reading instanceof JobReading.Accepted accepted) {
            return accepted.job();
        }
        throw new AssertionError(reading);
    }

    /** A job with one group of these tasks, each a JSON object without its braces. */
    public static Job job(String type, String... tasks) {
        return job("{'ID': 'shop', 'Type': 'TYPE', 'TaskGroups': [{'Name': 'web', 'Tasks': [{"
                        .replace('\'', '"')
                        .replace("TYPE", type)
                + String.join("}, {", tasks)
                + "}]}]}");
    }

    /** The fields of a task that runs a shell script; {@code others} begins with a comma, and may use single quotes. */
    public static String script(String name, String script, String others) {
        String quoted = script.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
        return ("'Name': '" + name + "', 'Driver': 'raw_exec'").replace('\'', '"')
                + ", \"Config\": {\"command\": \"sh\", \"args\": [\"-c\", \"" + quoted + "\"]}"
                + others.replace('\'', '"');
    }

    public AllocationId run(Job job, String group, Held held) {
        AllocationId id = new AllocationId(1, nextId++);
        run(new AssignedAllocation(id, new Slot(job.key(), group, 0), job, held));
        return id;
    }

    void run(AssignedAllocation allocation) {
        assigned.put(allocation.id(), allocation);
        client.run(allocation);
    }

    /** A server says that it still wants the allocation. */
    void confirm(AllocationId id) {
        client.run(assigned.get(id));
    }

    void forget(AllocationId id) {
        assigned.remove(id);
        client.forget(id);
    }

    public AllocationUpdate await(AllocationId id, Predicate<AllocationUpdate> expected) throws InterruptedException {
        return reports.await(id, expected);
    }

    public AllocationUpdate await(AllocationId id, ClientStatus status) throws InterruptedException {
        return await(id, update -> update.status() == status);
    }

    /** Waits until a task has written this and nothing else. */
    public void awaitOutput(AllocationId id, String task, String expected) {
        Eventually.equal(expected, () -> output(id, task));
    }

    /** When the first check of an allocation answered last; 0 = never. */
    long checkedMs(AllocationId id) throws Exception {
        return client.checks(id).toCompletableFuture().get().get(0).timeMs();
    }

    /** Waits until the first check has answered after a moment. */
    void awaitCheckAfter(AllocationId id, long momentMs) {
        Eventually.value(() -> checkedMs(id), timeMs -> timeMs > momentMs);
    }

    /** Waits until nothing is left of a forgotten allocation. */
    void awaitDeletion(AllocationId id) {
        Eventually.holds(directory(id) + " is deleted", () -> !Files.exists(directory(id)));
    }

    /** The log of a task. It lags behind a task that still runs. */
    String output(AllocationId id, String task) throws Exception {
        TaskLog log = client.log(id, task, false).toCompletableFuture().get();
        return new String(log.read(log.startOffset(), 1 << 20), StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        for (AllocationId id : assigned.keySet()) {
            client.stop(id, "the test ends");
        }
        for (AllocationId id : assigned.keySet()) {
            advanceUntil(
                    60_000,
                    () -> await(id, update -> true),
                    update -> update.status().isTerminal());
        }
        client.close();
    }
}
