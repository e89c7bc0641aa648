package dev.steppe.server;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The child of {@link FullHeapTest}. Its arguments are a directory and a step: {@code fill} fills the state up to each
 * of its marks, {@code replay} opens the log and writes a snapshot, and {@code load} opens that snapshot. Each step
 * prints the rows of the state, and ends the process without closing anything.
 */
final class FillingProcess {
    private static final Task TASK = Task.of("t", "exec", 1, 10);
    private static final String TRACE = "at example.Frame.render(Frame.java:12)\n".repeat(100);
    private static final int REPORTS_AT_ONCE = 100;

    private final RegionServer server;
    private final Engine engine;

    private FillingProcess(Path directory, long snapshotAfterBytes) throws OperatingFault {
        EngineConfig config = EngineConfig.builder().directory(directory).build();
        ServerConfig usual = EmbeddedEngineProvider.serverOf(config);
        RaftConfig raft =
                usual.raft().with(usual.raft().options().with(new RaftConfig.Snapshots(snapshotAfterBytes, 0, 0)));
        ServerWorld world = ServerWorld.real();
        server = RegionServer.open(
                new ServerConfig(raft, directory, usual.lanes(), usual.work(), usual.watcher()), world);
        engine =
                new EmbeddedEngine(server, new OpenRequests(config), world.wallClock(), new ChangeFeed("local", false));
    }

    public static void main(String[] arguments) throws OperatingFault {
        String step = arguments[1];
        FillingProcess process = new FillingProcess(Path.of(arguments[0]), step.equals("replay") ? 1 << 20 : 1L << 40);
        if (step.equals("fill")) {
            process.fill();
        } else {
            process.engine.declareAmount("none").join();
        }
        if (step.equals("replay")) {
            Eventually.holds("a snapshot is written", () -> process.snapshotIndex() > 0);
        }
        System.out.println(process.server.view().nodeCount() + " nodes, "
                + process.server.view().jobCount() + " jobs");
        System.err.println(
                step + ": " + (process.server.view().sizeBytes() >> 20) + " MiB, snapshot " + process.snapshotIndex());
        Runtime.getRuntime().halt(0);
    }

    private long snapshotIndex() {
        return server.status().group().snapshotIndex();
    }

    private void fill() {
        engine.register(node("large", 0)).join().orElseThrow();
        Reschedule always = new Reschedule(0, 0, 5_000, Reschedule.Growth.CONSTANT, 0, true);
        Job failing = Job.batch("render", TaskGroup.of("g", 8_000, TASK).withReschedule(always));
        engine.submit(failing).join().orElseThrow();
        fail(engine.settled(failing.key()).join().running());
        fillWith(number -> engine.submit(Job.of("job-" + number, TaskGroup.of("g", 1, TASK))
                .withMeta(new TreeMap<>(Map.of("note", number + "x".repeat(2_000))))));
        fillWith(number -> engine.register(node("node-" + number, 4_000)));
        long lastMarkBytes = Runtime.getRuntime().maxMemory() / 2;
        while (server.view().sizeBytes() <= lastMarkBytes) {
            Eventually.holds(
                    "replacements are placed",
                    () -> server.view().cursorOfJob(failing.key()).nextLive(0)
                            || server.view().sizeBytes() > lastMarkBytes);
            fail(server.view().cursorOfJob(failing.key()).liveRecords());
        }
    }

    private void fail(List<Allocation> rows) {
        for (int from = 0; from < rows.size(); from += REPORTS_AT_ONCE) {
            rows.subList(from, Math.min(rows.size(), from + REPORTS_AT_ONCE)).stream()
                    .collect(Collectors.groupingBy(Allocation::nodeId))
                    .forEach((nodeId, ofNode) -> engine.report(
                                    nodeId,
                                    ofNode.stream()
                                            .map(row -> AllocationReport.failed(row.id(), row.id() + TRACE))
                                            .toList())
                            .join()
                            .orElseThrow());
        }
    }

    /** Sends requests, a hundred at a time, until one is refused. */
    private static void fillWith(IntFunction<CompletableFuture<EngineAnswer>> request) {
        boolean isFull = false;
        for (int from = 0; !isFull; from += 100) {
            List<CompletableFuture<EngineAnswer>> responses =
                    IntStream.range(from, from + 100).mapToObj(request).toList();
            isFull = responses.stream()
                            .filter(response -> response.join() instanceof EngineAnswer.Refused)
                            .count()
                    > 0;
        }
    }

    private static Node node(String id, int metaBytes) {
        Resources capacity =
                metaBytes == 0 ? new Resources(1_000_000, 10_000_000, 1_000_000_000) : new Resources(1, 1, 1);
        return Node.of(id, "dc1", capacity).withMeta("unique.note", id + "x".repeat(metaBytes));
    }
}
