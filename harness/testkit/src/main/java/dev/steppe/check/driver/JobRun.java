package dev.steppe.check.driver;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.Placements;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.AllocationUpdate;
import dev.steppe.client.AssignedAllocation;
import dev.steppe.client.ClientConfig;
import dev.steppe.client.ClientRuntime;
import dev.steppe.client.TaskLog;
import dev.steppe.client.driver.DriverStatus;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * One job that runs on this machine, for the tests of a driver. An engine places the job on the machine's fingerprint,
 * and a real client runs the allocations with the job's drivers from the class path. Tasks restart by their policy;
 * failed allocations are not rescheduled. Nothing listens on a port. Used by one thread.
 */
public final class JobRun implements AutoCloseable {
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);

    private final Set<String> drivers;
    private final ClientRuntime client;
    private final List<AllocationId> allocations = new ArrayList<>();
    /** The latest update of each allocation; guarded by its own monitor. */
    private final Map<AllocationId, AllocationUpdate> updates = new HashMap<>();

    private JobRun(ClientConfig config, Job job) throws OperatingFault {
        drivers = job.groups().stream()
                .flatMap(group -> group.tasks().stream())
                .map(Task::driver)
                .collect(Collectors.toSet());
        Node declared = Node.of("local", "dc1", new Resources(0, 0, 0));
        client = ClientRuntime.openWithDrivers(config, declared, this::onUpdate, drivers::contains);
    }

    /**
     * Places the job on one node in the datacenter {@code dc1}, and starts its allocations.
     *
     * @param config of the client; its directory must be empty
     * @throws IllegalArgumentException if a driver of the job is not healthy, or the engine refuses the job or cannot
     *     place all of it
     */
    public static JobRun start(ClientConfig config, Job job) throws OperatingFault {
        JobRun run = new JobRun(config, job);
        try (Engine engine = Engine.open(EngineConfig.builder()
                .directory(config.directory().resolve("server"))
                .build())) {
            for (Allocation placed : run.place(engine, job)) {
                run.allocations.add(placed.id());
                run.client.run(new AssignedAllocation(placed.id(), placed.slot(), job, placed.held()));
            }
            return run;
        } catch (OperatingFault | RuntimeException e) {
            run.close();
            throw e;
        }
    }

    private List<Allocation> place(Engine engine, Job job) {
        Map<String, DriverStatus> statuses = client.drivers();
        for (String driver : drivers) {
            DriverStatus status = statuses.getOrDefault(
                    driver, DriverStatus.absent("it is not on the class path, or could not be opened"));
            if (!status.healthy()) {
                throw new IllegalArgumentException(
                        "the driver " + driver + " cannot run tasks: " + status.description());
            }
        }
        requireAccepted(engine.register(client.node()).join());
        requireAccepted(engine.submit(job).join());
        Placements placements = engine.settled(job.key()).join();
        if (!placements.failures().isEmpty() || placements.running().isEmpty()) {
            throw new IllegalArgumentException("the job cannot be placed on this machine: "
                    + placements.failures().stream()
                            .map(failure -> failure.group() + " " + failure.reasons())
                            .toList());
        }
        return placements.running();
    }

    private static void requireAccepted(EngineAnswer response) {
        if (!(response instanceof EngineAnswer.Accepted)) {
            throw new IllegalArgumentException("the engine responds " + response);
        }
    }

    private void onUpdate(AllocationUpdate update) {
        synchronized (updates) {
            updates.put(update.id(), update);
            updates.notifyAll();
        }
    }

    /** The client, for signals, commands, statistics and files. */
    public ClientRuntime client() {
        return client;
    }

    /**
     * Waits until every allocation has the status, and returns their updates, ordered by group and ordinal.
     *
     * @throws AssertionError with the events of all tasks, if an allocation ends otherwise or the time runs out
     */
    public List<AllocationUpdate> await(ClientStatus status, Duration within) throws InterruptedException {
        List<AllocationUpdate> latest = awaitAll(actual -> actual == status || actual.isTerminal(), within);
        if (!allAre(latest, status::equals)) {
            throw new AssertionError("not every allocation is " + status + ":" + describe(latest));
        }
        return latest;
    }

    /** The latest updates once all are as expected, or after the timeout. */
    private List<AllocationUpdate> awaitAll(Predicate<ClientStatus> isExpected, Duration within)
            throws InterruptedException {
        long deadlineNs = System.nanoTime() + within.toNanos();
        synchronized (updates) {
            while (true) {
                List<AllocationUpdate> latest = allocations.stream()
                        .filter(updates::containsKey)
                        .map(updates::get)
                        .toList();
                long leftNs = deadlineNs - System.nanoTime();
                if (leftNs <= 0 || allAre(latest, isExpected)) {
                    return latest;
                }
                TimeUnit.NANOSECONDS.timedWait(updates, leftNs);
            }
        }
    }

    private boolean allAre(List<AllocationUpdate> latest, Predicate<ClientStatus> isExpected) {
        return latest.size() == allocations.size()
                && latest.stream().map(AllocationUpdate::status).allMatch(isExpected);
    }

    private static String describe(List<AllocationUpdate> latest) {
        StringBuilder text = new StringBuilder();
        for (AllocationUpdate update : latest) {
            text.append("\n" + update.id() + " is " + update.status());
            update.tasks()
                    .forEach((task, state) -> state.events()
                            .forEach(event ->
                                    text.append("\n  " + task + ": " + event.type() + ": " + event.message())));
        }
        return text.toString();
    }

    /** The standard output of a task so far, as UTF-8. */
    public String stdout(AllocationId allocation, String task) throws IOException {
        TaskLog log = client.log(allocation, task, false).toCompletableFuture().join();
        return new String(log.read(log.startOffset(), Integer.MAX_VALUE), StandardCharsets.UTF_8);
    }

    /**
     * Stops the tasks, which would outlive the client, and closes the client.
     *
     * @throws AssertionError if a task has not ended after two minutes
     */
    @Override
    public void close() {
        try (client) {
            allocations.forEach(id -> client.stop(id, "the test has ended"));
            List<AllocationUpdate> latest = awaitAll(ClientStatus::isTerminal, STOP_TIMEOUT);
            if (!allAre(latest, ClientStatus::isTerminal)) {
                throw new AssertionError("not every allocation has stopped:" + describe(latest));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
