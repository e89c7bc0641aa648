package dev.steppe.sim.engine;

import dev.steppe.claim.Claims;
import dev.steppe.command.Command;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.refusal.RefusedArgument;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.move.StoredMove;
import dev.steppe.pipeline.JobGate;
import dev.steppe.rebalance.MoveRequests;
import dev.steppe.rebalance.Rebalancer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Sends the requests of the operator, and helps the region to rest. A request that fails is not repeated. */
final class JobOperator {
    /** The numbers of the jobs that are about as large as the fleet. */
    static final List<Integer> FILLING_NUMBERS = List.of(100, 101);

    /** What a valid job names may be gone, or still on its way. */
    private static final Set<RefusalCode> UNKNOWN_NAMES =
            EnumSet.of(RefusalCode.AMOUNT_UNKNOWN, RefusalCode.DEPENDENCY_UNKNOWN);

    private static final PluginChecks NO_CHECKS = new PluginChecks(List.of());
    private static final Rebalancer REBALANCER = new Rebalancer(NO_CHECKS, view -> Claims.NONE);
    private static final int MOVES_MAX = 12;
    private static final long RETRY_MS = 100;

    private final EngineWorld world;

    JobOperator(EngineWorld world) {
        this.world = world;
    }

    /** An invalid job is a mistake of the generator. In a scene, the step that made it valid may be left out. */
    void submit(Job job) {
        world.request(id -> new GatewayMessage.Submit(id, job, Command.ANY_INDEX, 0), response -> {
            if (response instanceof GatewayMessage.Refused refused
                    && refused.refusal().code().category() == RefusalCode.Category.INVALID_JOB
                    && !UNKNOWN_NAMES.contains(refused.refusal().code())) {
                world.refused(job.key().id(), refused);
            }
        });
    }

    /** Runs until the region has decided on a setting. */
    void configure(Command setting) {
        List<GatewayMessage.Answer> decisions = new ArrayList<>();
        proposeUntilDecided(setting, decisions::add);
        world.await(() -> !decisions.isEmpty(), "the new region does not accept " + setting);
        if (decisions.get(0) instanceof GatewayMessage.Refused refused) {
            world.refused("the setting", refused);
        }
    }

    private void proposeUntilDecided(Command command, Consumer<GatewayMessage.Answer> onDecision) {
        world.request(id -> new GatewayMessage.Propose(id, command), response -> {
            if (response instanceof GatewayMessage.Accepted || response instanceof GatewayMessage.Refused) {
                onDecision.accept(response);
            } else {
                world.after(RETRY_MS, () -> proposeUntilDecided(command, onDecision));
            }
        });
    }

    /** Proposes a command for the ID of the job's active deployment, if there is one. */
    void steer(JobKey key, LongFunction<Command> command) {
        JobVersion job = world.view().job(key);
        Deployment deployment = job == null ? null : world.view().activeDeployment(job);
        if (deployment != null) {
            world.propose(command.apply(deployment.id()));
        }
    }

    List<Allocation> liveIn(Allocation.Slot slot) {
        return new JobDemand(world.view(), slot.job())
                .live().stream().filter(row -> row.slot().equals(slot)).toList();
    }

    void rebalance(RebalanceGoal preset, boolean allowsOutages) {
        RebalanceGoal goal =
                preset.toBuilder().allowsOutages(allowsOutages).effort(1).build();
        Job job = goal.job().orElse(null);
        if (job != null
                && GangDomains.isRequired(job)
                && new JobDemand(world.view(), job.key()).live().isEmpty()) {
            return; // The rebalancer makes room only beside live members.
        }
        MovePlan plan = REBALANCER.plan(world.view(), goal, MOVES_MAX);
        List<Move> moves = plan.moves();
        WorkChecker.checkPlan(world.view(), moves, job != null, world.findings());
        if (!moves.isEmpty()) {
            propose(MoveRequests.queue(
                    world.view(), moves, plan.outages(), plan.roomFor().orElse(null)));
        }
    }

    /** Queues those of the moves whose allocations exist. */
    void queue(List<Move> moves, boolean allowsOutages, @Nullable JobKey roomFor) {
        List<Move> known = moves.stream().filter(move -> sourceOf(move) != null).toList();
        try {
            if (!known.isEmpty()) {
                propose(MoveRequests.queue(world.view(), known, allowsOutages ? known : List.of(), roomFor));
            }
        } catch (RefusedArgument refused) {
            world.tell("operator", String.valueOf(refused.getMessage()));
        }
    }

    /** Cancels the moves that are over, so that they keep no room for a job. */
    void releaseRoom() {
        List<Command.ChangeMoves.Change> keeping = new ArrayList<>();
        for (AllocationId id : StoredMove.TABLE.keys(world.view())) {
            StoredMove move = Objects.requireNonNull(StoredMove.of(world.view(), id));
            if (move.phase().isOver() && move.holdsRoom()) {
                keeping.add(new Command.ChangeMoves.Change(id, ReasonCode.MOVE_CANCELED.reason()));
            }
        }
        if (!keeping.isEmpty()) {
            propose(new Command.ChangeMoves(Command.ChangeMoves.Step.SKIP, keeping));
        }
    }

    void force(Move move) {
        Allocation row = sourceOf(move);
        try {
            if (row != null) {
                propose(new MoveRequests(List.of(), NO_CHECKS).moveNow(world.view(), row, move.toNodeId()));
            }
        } catch (RefusedArgument refused) {
            world.tell("operator", String.valueOf(refused.getMessage()));
        }
    }

    private @Nullable Allocation sourceOf(Move move) {
        return liveIn(move.slot()).stream()
                .filter(row ->
                        row.nodeId().equals(move.fromNodeId()) && world.view().node(row.nodeId()) != null)
                .findFirst()
                .orElse(null);
    }

    /** Resumes and promotes the deployments that wait for the operator. */
    void releaseDeployments() {
        world.view().forEachOpenDeployment(deployment -> {
            if (deployment.status() == DeploymentStatus.PAUSED) {
                world.propose(new Command.PauseDeployment(deployment.id(), false));
            } else if (awaitsOperator(deployment)) {
                world.propose(new Command.PromoteDeployment(deployment.id(), List.of()));
            }
        });
    }

    /** Stops the periodic jobs, which would never let the region rest. */
    void stopPeriodicJobs() {
        world.view().forEachJob(job -> {
            if (job.spec().lineage().isParent() && !job.stopped()) {
                propose(new Command.StopJob(job.key()));
            }
        });
    }

    /** Stops the batch jobs that are about as large as the fleet, and lifts the limits and the quotas. */
    void shortenBacklog() {
        for (String limit : RegionLimits.TABLE.keys(world.view())) {
            long amount = RegionLimits.amountOf(world.view(), limit);
            if (amount > 0 && amount < NamedAmounts.MAX) {
                propose(RegionLimits.put(limit, NamedAmounts.MAX));
            }
        }
        for (String quota : Quota.TABLE.keys(world.view())) {
            if (!Quota.limitOf(world.view(), quota).equals(QuotaLimit.NONE)) {
                propose(new Command.WriteKeyValues(
                        List.of(Quota.TABLE.put(quota, Quota.of(QuotaLimit.NONE), Command.ANY_INDEX))));
            }
        }
        for (int number : FILLING_NUMBERS) {
            JobVersion job = world.view().job(RandomJobs.key(JobType.BATCH, number));
            if (job != null && !job.stopped()) {
                propose(new Command.StopJob(job.key()));
            }
        }
    }

    /** Stops the batch jobs that still wait: with a single free slot, even the usual ones take too long. */
    void dropBacklog() {
        world.view().forEachOpenEvaluation(row -> {
            JobVersion job = world.view().job(row.job());
            if (row.status() == Evaluation.Status.BLOCKED
                    && job != null
                    && job.spec().type() == JobType.BATCH
                    && !job.stopped()) {
                propose(new Command.StopJob(job.key()));
            }
        });
    }

    private static boolean awaitsOperator(Deployment deployment) {
        List<Deployment.GroupState> waiting = deployment.groups().stream()
                .filter(group -> group.canaries().isWaiting())
                .toList();
        return waiting.stream().anyMatch(group -> !group.canaries().autoPromote())
                && waiting.stream()
                        .allMatch(group ->
                                group.healthyCount() >= group.canaries().desiredCount());
    }

    void propose(Command command) {
        world.tell("operator", command.toString());
        world.propose(command);
    }

    /** Ends the holds whose release was lost. */
    void releaseJobs() {
        for (JobKey job : JobGate.TABLE.keys(world.view())) {
            if (JobGate.of(world.view(), job).isHeld()) {
                propose(new Command.HoldJob(job, false));
            }
        }
    }
}
