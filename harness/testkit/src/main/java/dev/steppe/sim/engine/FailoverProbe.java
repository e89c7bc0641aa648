package dev.steppe.sim.engine;

import dev.steppe.check.InvariantViolated;
import dev.steppe.model.job.Job;
import dev.steppe.sim.Fault;
import java.util.List;
import java.util.Objects;

/**
 * The last scene of a run, in a region that has come to rest (W13). The leader dies together with a worker, and both
 * stay away. The worker's task must run again within three intervals of the next leader's election.
 */
final class FailoverProbe {
    /** Its task runs until it is interrupted. */
    static final Job JOB = Job.batch("probe", PipelineGenerator.GROUP).withDatacenters(List.of("probe"));

    private static final List<String> NODE_IDS = List.of("probe-1", "probe-2");
    private static final int INTERVALS_MAX = 3;
    private static final long AWAY_MS = 600_000;

    private final EngineWorld world;
    private final WorkerFleet fleet;
    private final PipelineOperator operator;

    FailoverProbe(PipelineRun run) {
        world = run.world();
        fleet = run.fleet();
        operator = run.operator();
    }

    void play() {
        NODE_IDS.forEach(nodeId -> fleet.start(nodeId, "probe"));
        operator.submitAll(List.of(JOB));
        world.await(() -> busyNodeIds().size() == 1 && isSettled(), "the probe does not start");
        EngineServer leader = Objects.requireNonNull(world.leader());
        long term = leader.ledTerm();
        fleet.kill(busyNodeIds().get(0));
        world.group().inject(new Fault.Kill(leader.memberId(), new Fault.Restart(AWAY_MS, 0)));
        world.await(() -> ledTerm() > term, "no leader follows the one that died with its worker");
        long intervalMs = world.setup().scheduling().heartbeatMs();
        if (!world.run(INTERVALS_MAX * intervalMs, () -> !busyNodeIds().isEmpty())) {
            throw new InvariantViolated(
                    "W13", "the work of a dead worker still waits, three intervals after an election");
        }
    }

    private List<String> busyNodeIds() {
        return NODE_IDS.stream().filter(fleet::isBusy).toList();
    }

    /** Whether the two followers can elect a leader. */
    private boolean isSettled() {
        return ledTerm() > 0
                && world.servers().stream()
                        .allMatch(server -> server.isAlive()
                                && server.view().index() == world.view().index());
    }

    private long ledTerm() {
        EngineServer leader = world.leader();
        return leader == null ? 0 : leader.ledTerm();
    }
}
