package dispatch;

import static dispatch.Requests.accepted;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.TaskId;
import dev.steppe.api.TaskRequest;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.refusal.RefusalCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs pipelines on a {@link Fleet} through a rolling restart, a full disk, workers that never return, random faults,
 * and the loss of the leader's instance. Then it audits the tasks' records. It needs {@code openssl} and
 * {@code python3}.
 *
 * <p>Arguments: an empty directory, the number of pipelines that must succeed amid the random faults, and a seed.
 */
public final class Trial {
    private static final int OPEN_MAX = 6;
    static final Duration STALL_MAX = Duration.ofMinutes(5);
    private static final long BEYOND_LEASE_MS = 3 * Instance.HEARTBEAT.toMillis();

    private final Fleet fleet;
    private final Engine engine;
    private final Random random;
    private final List<CompletableFuture<Void>> submitters = new ArrayList<>();
    private final AtomicInteger submittedCount = new AtomicInteger();
    private final AtomicInteger succeededCount = new AtomicInteger();
    private volatile boolean isOver;
    private int watchCount;

    private Trial(Fleet fleet, long seed) {
        this.fleet = fleet;
        engine = fleet.engine();
        random = new Random(seed);
    }

    public static void main(String[] arguments) {
        try {
            new Trial(new Fleet(Path.of(arguments[0])), Long.parseLong(arguments[2]))
                    .run(Integer.parseInt(arguments[1]));
            System.exit(0);
        } catch (Exception fault) {
            fault.printStackTrace();
            System.exit(1);
        }
    }

    private void run(int pipelineCount) throws Exception {
        for (boolean isPython : List.of(false, true, true)) {
            fleet.addWorker(isPython);
        }
        for (Child child : fleet.children()) {
            awaitSession(child, 0);
        }
        for (int submitter = 0; submitter < OPEN_MAX; submitter++) {
            submitters.add(CompletableFuture.runAsync(this::submitPipelines, task -> new Thread(task).start()));
        }
        restartInTurn();
        startWatches();
        if (fleet.disk().isPresent()) {
            fillDisk(fleet.disk().get());
        }
        loseWorkers();
        int faultCount = causeFaults(pipelineCount);
        loseLeader();

        isOver = true;
        await("the last pipelines end", () -> submitters.stream().allMatch(Future::isDone));
        submitters.forEach(CompletableFuture::join);
        fleet.killAll();
        System.out.println(succeededCount + " pipelines succeeded through " + faultCount + " random faults: "
                + audit().verdict(succeededCount.get()));
    }

    private void submitPipelines() {
        while (!isOver) {
            String film = "p" + submittedCount.getAndIncrement();
            List<TaskRequest<String>> pipeline = Films.pipeline(film);
            List<TaskId<String>> ids = accepted(() -> engine.tasks().<String>submitAll(pipeline));
            String result = engine.tasks().await(ids.get(ids.size() - 1)).join();
            Audit.require(result.equals(Films.published(film)), film + " has the result " + result);
            succeededCount.incrementAndGet();
        }
    }

    private void restartInTurn() throws Exception {
        List<Child> order = new ArrayList<>(fleet.children());
        Collections.shuffle(order, random);
        for (Child child : order) {
            awaitSuccesses(OPEN_MAX);
            child.stop();
            long index = accepted(engine::currentView).index();
            child.start();
            awaitSession(child, index);
        }
        awaitSuccesses(2 * OPEN_MAX);
        List<String> repeated = audit().repeated();
        Audit.require(repeated.isEmpty(), "the rolling restart has repeated " + repeated);
        System.out.println("a rolling restart of " + order.size() + " processes repeated no task");
    }

    /** The log has set room aside, which large entries use up. The disk then stays full for two leases. */
    private void fillDisk(SmallDisk disk) throws Exception {
        Map<String, Audit.Event> before = audit().watches();
        Job padding = Job.of(
                "padding",
                TaskGroup.of("none", 0, Task.of("none", Resources.cores(1).memoryMib(64))));
        for (int version = 0; ; version++) {
            disk.fill();
            SortedMap<String, String> meta = new TreeMap<>();
            for (int key = 0; key < 10; key++) {
                meta.put("k" + key, "%05d".formatted(version).repeat(8_000));
            }
            EngineAnswer answer = engine.submit(padding.withMeta(meta)).join();
            if (answer instanceof EngineAnswer.Refused refused) {
                Audit.require(
                        Set.of(RefusalCode.DISK_FULL, RefusalCode.LOG_STALLED).contains(refused.code()),
                        refused.sentence());
                break;
            }
        }
        Thread.sleep(BEYOND_LEASE_MS);
        disk.free();
        awaitSuccesses(2 * OPEN_MAX);
        Map<String, Audit.Event> after = audit().watches();
        Audit.require(
                after.equals(before), "the full disk has changed the running tasks from " + before + " to " + after);
        System.out.println("a full disk interrupted none of " + before.size() + " running tasks");
    }

    /** A worker in Java and one in Python die with their watches, which only new nodes have room for. */
    private void loseWorkers() throws Exception {
        for (boolean isPython : List.of(false, true)) {
            fleet.children().get(isPython ? 4 + random.nextInt(2) : 3).kill();
            fleet.addWorker(isPython);
        }
        awaitWatches().values().forEach(this::cancel);
        System.out.println("the work of 2 workers that never return ran again");
    }

    /** One fault at a time, and at least one for each instance, so that every leader is hit. */
    private int causeFaults(int pipelineCount) throws Exception {
        int faultCount = 0;
        for (int target = succeededCount.get() + pipelineCount;
                faultCount < 6 || succeededCount.get() < target;
                faultCount++) {
            List<Child> alive = fleet.alive();
            Audit.require(alive.size() == 6, "a process has ended by itself: see the logs");
            boolean isInstance = faultCount % 2 == 0;
            Child child = alive.get(isInstance ? faultCount / 2 % 3 : 3 + random.nextInt(3));
            int kind = random.nextInt(5);
            if (kind < 2) {
                child.freeze(kind == 0 ? BEYOND_LEASE_MS : random.nextInt(2_500), kind == 0);
            } else if (kind == 2 && !isInstance) {
                child.kill();
                fleet.addWorker(child.nodeId().contains("python"));
            } else {
                child.kill();
                Thread.sleep(random.nextInt(2_000));
                child.start();
            }
            // Faults follow the progress and not the clock, or a slow machine would do nothing but restart.
            awaitSuccesses(OPEN_MAX + random.nextInt(20));
        }
        return faultCount;
    }

    private void loseLeader() throws Exception {
        Map<String, Audit.Event> watches = startWatches();
        Child leader = fleet.leader();
        Audit.Event watch = watches.remove(leader.nodeId());
        watches.values().forEach(this::cancel);
        await("only the leader watches", () -> audit().watches().size() == 1);
        Instant killed = Instant.now();
        leader.kill();
        await(watch.name() + " runs again", () -> !audit().watches().isEmpty());
        long delayMs = Duration.between(
                        killed, audit().watches().values().iterator().next().time())
                .toMillis();
        System.out.printf(
                Locale.ROOT,
                "the leader's instance was killed for good, and its work ran again after %.1f s: %.2f intervals%n",
                delayMs / 1_000.0,
                (double) delayMs / Instance.HEARTBEAT.toMillis());
        awaitSuccesses(2 * OPEN_MAX);
    }

    /** Gives each worker a task that runs on. */
    private Map<String, Audit.Event> startWatches() throws Exception {
        await("the earlier watches end", () -> audit().watches().isEmpty());
        for (int left = fleet.alive().size(); left > 0; left--) {
            String name = "watch-" + watchCount++;
            accepted(() -> engine.tasks().submit(Films.WATCH.request(name).withKey(name)));
        }
        return awaitWatches();
    }

    private Map<String, Audit.Event> awaitWatches() throws Exception {
        await(
                "each worker has a watch",
                () -> audit().watches().size() == fleet.alive().size());
        return audit().watches();
    }

    private void cancel(Audit.Event watch) {
        accepted(() -> engine.tasks().cancel(Films.WATCH.idOfKey(watch.name())));
    }

    private void awaitSession(Child child, long afterIndex) throws Exception {
        await(
                child.nodeId() + " registers",
                () -> engine.view()
                        .node(child.nodeId())
                        .filter(row -> row.status() == NodeStatus.READY && row.modifyIndex() > afterIndex)
                        .isPresent());
    }

    private void awaitSuccesses(int count) throws Exception {
        int target = succeededCount.get() + count;
        await("pipelines succeed", () -> succeededCount.get() >= target);
    }

    private void await(String goal, Callable<Boolean> isReached) throws Exception {
        for (Instant end = Instant.now().plus(STALL_MAX); !isReached.call(); Thread.sleep(200)) {
            submitters.forEach(submitter -> submitter.getNow(null)); // Throws what a submitter has met.
            Audit.require(
                    Instant.now().isBefore(end), "in vain, the trial has waited until " + goal + ": see the logs");
        }
    }

    private Audit audit() throws IOException {
        return new Audit(fleet.children());
    }
}
