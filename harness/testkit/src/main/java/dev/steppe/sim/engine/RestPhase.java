package dev.steppe.sim.engine;

import dev.steppe.check.InvariantViolated;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.pipeline.DependencyRows;
import dev.steppe.pipeline.JobGate;
import dev.steppe.pipeline.ProgressReader;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The last phase of a run: the servers are healed, releases work, and the operator only promotes. The region must then
 * come to rest, with each job complete or waiting for capacity that is not there (PL5, PL13).
 */
final class RestPhase {
    /** The faults that were injected last have begun after this time. */
    private static final long LAST_FAULTS_MS = 6_000;

    private static final long CHECK_EVERY_MS = 1_000;
    /** Longer than an expired lease and its redelivery take, or the retry after lost races. */
    private static final long SILENCE_MAX_MS = 100_000;
    /** Longer than the follow-up of a failed evaluation and the damping of a node that was often lost. */
    private static final long REST_MAX_MS = 900_000;
    /** Where services have filled the fleet or a quota, hundreds of batch allocations may run one at a time. */
    private static final long FILLING_MAX_MS = 200_000;
    /** An upgrade from a lower level may leave work for the next evaluation of a job. */
    private static final int SETTLED_LEVEL = 4;

    private final EngineWorld world;
    private final SimFleet fleet;
    private final JobOperator operator;
    private final QueueChecker queue;
    private boolean isWatchingQueue;

    /**
     * Why the region is not at rest.
     *
     * @param mayTakeMinutes whether the log may be silent for minutes before this ends
     */
    private record Unrest(String rule, String detail, boolean mayTakeMinutes) {
        Unrest(String rule, String detail) {
            this(rule, detail, false);
        }
    }

    RestPhase(EngineWorld world, SimFleet fleet, JobOperator operator) {
        this.world = world;
        this.fleet = fleet;
        this.operator = operator;
        queue = new QueueChecker(world.findings(), world.reference().queueHistory());
    }

    void run() {
        world.endFaults();
        if (world.setup().hasServerFaults()) {
            world.run(LAST_FAULTS_MS);
            world.group().heal();
            world.run(LAST_FAULTS_MS);
        }
        watchQueue();
        awaitRest();
    }

    void awaitRest() {
        long endMs = world.nowMs() + REST_MAX_MS;
        long changedMs = world.nowMs();
        for (Unrest unrest = unrest(); unrest != null; unrest = unrest()) {
            boolean isStuck = !unrest.mayTakeMinutes() && world.nowMs() > changedMs + SILENCE_MAX_MS;
            if (isStuck || world.nowMs() > endMs) {
                throw new InvariantViolated(unrest.rule(), "the region does not come to rest: " + unrest.detail());
            }
            if (world.nowMs() > endMs - REST_MAX_MS + FILLING_MAX_MS) {
                operator.shortenBacklog();
                operator.releaseRoom();
            }
            if (world.nowMs() > endMs - FILLING_MAX_MS) {
                operator.dropBacklog();
            }
            long hash = world.view().stateHash();
            operator.releaseDeployments();
            operator.stopPeriodicJobs();
            operator.releaseJobs();
            world.run(CHECK_EVERY_MS);
            changedMs = world.view().stateHash() == hash && !unrest.mayTakeMinutes() ? changedMs : world.nowMs();
        }
        world.view().forEachOpenEvaluation(blocked -> world.findings().met(EngineMark.FLEET_FULL_AT_REST));
        world.reference().compareAll(world.servers());
        world.findings().throwViolation();
    }

    /** Evaluates every job once nothing has happened for a while, which must change nothing. */
    void evaluateAll() {
        if (world.setup().level() < SETTLED_LEVEL) {
            return;
        }
        long hash;
        do {
            hash = world.view().stateHash();
            world.run(CHECK_EVERY_MS);
            awaitRest();
        } while (world.view().stateHash() != hash);
        FixedPointChecker checker = new FixedPointChecker(world.findings(), world.view());
        world.reference().listen((entry, bytes) -> checker.check(entry));
        checker.evaluations().forEach(world::propose);
        world.run(CHECK_EVERY_MS);
        awaitRest();
    }

    /** From now on no job may wait for long while a node has capacity for it. The servers must be healthy. */
    void watchQueue() {
        if (!isWatchingQueue) {
            isWatchingQueue = true;
            checkQueue();
        }
    }

    private void checkQueue() {
        EngineServer leader = world.leader();
        if (leader != null) {
            queue.check(world.view(), leader.nowMs());
        }
        world.after(world.setup().scheduling().heartbeatMs(), this::checkQueue);
    }

    private static List<Evaluation> openEvaluations(StateView view) {
        List<Evaluation> open = new ArrayList<>();
        view.forEachOpenEvaluation(open::add);
        return open;
    }

    private @Nullable Unrest unrest() {
        StateView view = world.view();
        return Stream.<Supplier<@Nullable Unrest>>of(
                        () -> unrestOfNodes(view),
                        () -> unrestOfEvaluations(view),
                        () -> unrestOfJobs(view),
                        () -> unrestOfWork(view),
                        () -> unrestOfClients(view),
                        () -> unrestOfServers(view))
                .map(Supplier::get)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private @Nullable Unrest unrestOfNodes(StateView view) {
        for (SimClient client : fleet.clients()) {
            NodeRow node = view.node(client.nodeId());
            NodeStatus status = node == null ? NodeStatus.DOWN : node.status();
            if (status != (client.isGone() ? NodeStatus.DOWN : NodeStatus.READY)
                    || client.isSilent() != client.isGone()) {
                return new Unrest("LD3", client.nodeId() + " stays " + status, true);
            }
            if (node != null && node.eligibility() == NodeRow.Eligibility.DRAINING) {
                return new Unrest("PL5", "the drain does not end of " + Descriptions.describe(node), true);
            }
        }
        return null;
    }

    private static @Nullable Unrest unrestOfEvaluations(StateView view) {
        for (Evaluation row : openEvaluations(view)) {
            if (row.status() == Evaluation.Status.PENDING) {
                return new Unrest(
                        "PL5", "nobody plans " + Descriptions.describe(row), row.waitUntilMs() > view.logTimeMs());
            }
            if (row.failures().isEmpty()) {
                return new Unrest("PL5", "blocked without a reason: " + Descriptions.describe(row));
            }
        }
        return null;
    }

    private @Nullable Unrest unrestOfJobs(StateView view) {
        EngineServer leader = world.leader();
        if (leader == null) {
            return new Unrest("LIVENESS", "no server leads");
        }
        List<JobVersion> jobs = new ArrayList<>();
        view.forEachJob(jobs::add);
        for (JobVersion job : jobs) {
            JobDemand demand = new JobDemand(view, job.key());
            Deployment deployment = view.activeDeployment(job);
            if (deployment != null && demand.blocked().isEmpty()) {
                return new Unrest("PL5", "the deployment does not end: " + Descriptions.describe(deployment));
            }
            if (job.spec().lineage().isParent() && !job.stopped()) {
                return new Unrest("PL5", "the periodic job is not stopped: " + job.key());
            }
            if (job.spec().type().runsToCompletion() && !demand.live().isEmpty()) {
                return new Unrest(
                        "PL5",
                        "the batch job does not end: "
                                + Descriptions.describe(demand.live().get(0)));
            }
            if (demand.blocked().size() > 1) {
                return new Unrest("PL14", "several are blocked: " + Descriptions.describe(demand.blocked()));
            }
            QueueChecker.Unused unused = queue.unused(view, job.key(), leader.nowMs());
            if (unused != null) {
                return new Unrest(unused.rule(), unused.nodeId() + " has capacity for " + job.key());
            }
        }
        return null;
    }

    /** Derives the outcomes anew, so that an end which apply has overlooked shows. */
    private static boolean isOutdated(StateView view, JobKey key, JobGate gate) {
        if (!view.follows(ApplyRule.RUNS_HAVE_OUTCOMES)) {
            return !gate.equals(gate.settled(view, key.namespace(), new HashMap<>()));
        }
        List<DependencyRows.Link> open = DependencyRows.of(view, key, DependencyRows.Role.AWAITS);
        return gate.isDue()
                || gate.openCount() != open.size()
                || open.stream()
                        .map(link -> view.job(link.other()))
                        .anyMatch(other -> other == null
                                || JobGate.isDecisive(
                                        ProgressReader.derivedOf(view, other).outcome()));
    }

    private @Nullable Unrest unrestOfWork(StateView view) {
        for (JobKey key : JobGate.TABLE.keys(view)) {
            JobGate gate = JobGate.of(view, key);
            JobVersion job = view.job(key);
            if (job != null && !job.stopped() && (gate.isHeld() || isOutdated(view, key, gate))) {
                return new Unrest("PL25", key + " still waits for " + gate.reasons(view, key));
            }
        }
        String ofMoves = world.reference().moves().unrest(view);
        if (!ofMoves.isEmpty()) {
            return new Unrest("PL34", ofMoves);
        }
        boolean areLimitsFree = IntStream.range(0, view.nodeCount())
                .mapToObj(view::shuttingDownOn)
                .flatMap(List::stream)
                .allMatch(row -> row.held().limits().isEmpty());
        return areLimitsFree ? null : new Unrest("PL24", "stopped allocations keep their parts of limits");
    }

    private @Nullable Unrest unrestOfClients(StateView view) {
        for (SimClient client : fleet.clients()) {
            NodeRow node = view.node(client.nodeId());
            if (node == null || client.isGone()) {
                continue;
            }
            List<Allocation> live = view.liveAllocationsOn(node.ordinal());
            String difference =
                    ViewRecords.difference(live.stream().map(Allocation::id).toList(), client.allocations());
            if (!difference.isEmpty()) {
                return new Unrest("PL5", client.nodeId() + " runs something else: " + difference);
            }
            for (Allocation row : live) {
                if (row.status().client() != ClientStatus.RUNNING) {
                    return new Unrest("PL5", "does not run: " + Descriptions.describe(row));
                }
                if (!client.hasStoredStates(row.id())) {
                    return new Unrest("PL5", "the servers lack the task states of " + Descriptions.describe(row));
                }
            }
        }
        return null;
    }

    private @Nullable Unrest unrestOfServers(StateView view) {
        for (EngineServer server : world.servers()) {
            if (!server.isAlive() || server.view().index() < view.index()) {
                return new Unrest("LIVENESS", "server " + server.memberId() + " stays behind");
            }
        }
        return null;
    }
}
