package dev.steppe.sim.engine;

import dev.steppe.api.TaskShape;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.state.StateView;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The workers of a run, at most one process for each node. */
final class WorkerFleet {
    /** For three allocations of the default size. */
    private static final Resources CAPACITY = new Resources(4_000, 360, 100_000);

    private final PipelineRun run;
    private final SortedMap<String, SimWorker> running = new TreeMap<>();
    private int sessionCount;
    private int taskPermille;
    private long endPeriodMs;

    WorkerFleet(PipelineRun run) {
        this.run = run;
    }

    /** Sets how often a course that is drawn lets a task fail, hang or kill its worker. */
    void disturbTasks(int permille) {
        taskPermille = permille;
    }

    int taskPermille() {
        return taskPermille;
    }

    void alignEnds(long periodMs) {
        endPeriodMs = periodMs;
    }

    /** Tasks end shortly after a multiple of this time; 0 = at any time. */
    long endPeriodMs() {
        return endPeriodMs;
    }

    /** Starts a worker with a new session, unless the node has one. */
    void start(String nodeId) {
        start(nodeId, "dc1");
    }

    void start(String nodeId, String datacenter) {
        if (!running.containsKey(nodeId)) {
            run.sessions().workerStarted(nodeId);
            Node node = Node.of(nodeId, datacenter, CAPACITY).toBuilder()
                    .attributes(new TreeMap<>(Map.of(HandlerShape.ATTRIBUTE, TaskShape.ATTRIBUTE_VALUE)))
                    .build();
            running.put(nodeId, new SimWorker(run, node, nodeId + "-" + ++sessionCount));
        }
    }

    void kill(String nodeId) {
        SimWorker worker = running.remove(nodeId);
        if (worker != null) {
            run.world().tell(nodeId, "ends");
            worker.kill();
        }
    }

    void restart(String nodeId, long afterMs) {
        kill(nodeId);
        run.checker().metIf(true, PipelineMark.WORKER_RESTARTED);
        run.world().after(afterMs, () -> start(nodeId));
    }

    Optional<SimWorker> worker(String nodeId) {
        return Optional.ofNullable(running.get(nodeId));
    }

    /** Whether the node has a worker that runs a task. */
    boolean isBusy(String nodeId) {
        return worker(nodeId).filter(SimWorker::hasTasks).isPresent();
    }

    /** Whether the node of each worker is ready. */
    boolean isReadyIn(StateView view) {
        return running.keySet().stream()
                .map(view::node)
                .allMatch(row -> row != null && row.status() == NodeStatus.READY);
    }

    boolean isEmpty() {
        return running.isEmpty();
    }
}
