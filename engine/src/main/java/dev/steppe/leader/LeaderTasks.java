package dev.steppe.leader;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.DecisionFields;
import dev.steppe.command.NodeReport;
import dev.steppe.fsm.CommandRules;
import dev.steppe.leader.job.DependencyWatcher;
import dev.steppe.leader.job.DeploymentWatcher;
import dev.steppe.leader.job.PeriodicJobs;
import dev.steppe.leader.job.StartTimeWatcher;
import dev.steppe.leader.job.StrandedWorkWatcher;
import dev.steppe.leader.job.TimeLimitWatcher;
import dev.steppe.leader.node.HeartbeatMonitor;
import dev.steppe.leader.node.NodeDrainer;
import dev.steppe.leader.retention.GarbageCollector;
import dev.steppe.leader.retention.GrowthTable;
import dev.steppe.leader.retention.StateBudget;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.Node;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.retention.Retention;
import dev.steppe.rebalance.DrainSearch;
import dev.steppe.rebalance.KeptRoomWatcher;
import dev.steppe.rebalance.MoveRunner;
import dev.steppe.rebalance.SuccessorWatcher;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * The tasks of a leader within its own region: runs the {@link EvaluationDispatcher}, and follows the committed views
 * to watch deployments and nodes, drain nodes, move allocations, enforce time limits, settle dependencies, start
 * periodic jobs and collect garbage. Owned by the leader agent; does nothing while this server does not lead.
 */
final class LeaderTasks {
    private final Proposals proposals;
    private final EvaluationDispatcher dispatcher;
    private final DeploymentWatcher deployments;
    private final NodeDrainer drainer;
    private final DependencyWatcher dependencies = new DependencyWatcher();
    private final PipelineRequests pipelines;
    private final TimeLimitWatcher timeLimits = new TimeLimitWatcher();
    private final StrandedWorkWatcher strandedWork = new StrandedWorkWatcher();
    private final MoveRunner moves;
    private final SuccessorWatcher successors = new SuccessorWatcher();
    private final KeptRoomWatcher keptRoom = new KeptRoomWatcher();
    private final @Nullable HeartbeatMonitor heartbeats;
    private final PeriodicJobs periodic;
    private final StartTimeWatcher startTimes;
    private final GarbageCollector garbageCollector;
    private final BudgetAdmission admission;
    private final Consumer<Command> proposer = this::propose;
    private final Consumer<Command> deploymentProposer = this::proposeForDeployment;
    private final Consumer<Command> collectionProposer = this::proposeForCollector;
    private final PeriodicJobs.Proposer launcher = new Launcher();

    private @Nullable StateView view;
    private long nowMs;

    /** {@code heartbeats}: null if nodes never time out. */
    LeaderTasks(
            Proposals proposals,
            DeploymentWatcher deployments,
            @Nullable HeartbeatMonitor heartbeats,
            EpochClock wallClock,
            Retention retention,
            StateBudget budget,
            EvaluationDispatcher dispatcher,
            DrainSearch.Runner searches) {
        this.proposals = proposals;
        this.deployments = deployments;
        pipelines = new PipelineRequests(proposals);
        this.heartbeats = heartbeats;
        periodic = new PeriodicJobs(wallClock);
        startTimes = new StartTimeWatcher(wallClock);
        garbageCollector = new GarbageCollector(retention, budget::bytes);
        admission = new BudgetAdmission(budget, dispatcher::unplannedCount, garbageCollector.reclaimableSpace());
        this.dispatcher = dispatcher;
        dispatcher.limitBy(budget);
        moves = new MoveRunner(dispatcher.checks(), dispatcher.scorers(), dispatcher::reservationsOn, searches);
        drainer = new NodeDrainer(moves::drain);
    }

    void lead(long term, StateView newView, long newNowMs) {
        nowMs = newNowMs;
        admission.budget().lead(newView);
        dispatcher.lead(term, nowMs);
        pipelines.lead(nowMs);
        if (heartbeats != null) {
            heartbeats.start(newView, nowMs);
        }
        garbageCollector.start(newView, nowMs);
        rebuild(newView);
    }

    /** Starts from all rows of the view: after an election, or if journals were missed. */
    void rebuild(StateView newView) {
        view = newView;
        if (heartbeats != null) {
            heartbeats.published(newView, nowMs);
        }
        deployments.start(newView, nowMs, deploymentProposer);
        dependencies.start(newView);
        moves.start(newView);
        successors.start(newView);
        drainer.start(newView, nowMs, proposer);
        timeLimits.start(newView);
        strandedWork.start(newView);
        periodic.start(newView);
        startTimes.start(newView);
        garbageCollector.published(newView);
    }

    void follow() {
        view = null;
        proposals.dropOwn();
        deployments.stop();
        drainer.stop();
        dependencies.stop();
        pipelines.follow();
        moves.stop();
        successors.stop();
        keptRoom.stop();
        timeLimits.stop();
        strandedWork.stop();
        periodic.stop();
        startTimes.stop();
        garbageCollector.stop();
        if (heartbeats != null) {
            heartbeats.stop();
        }
        dispatcher.follow();
    }

    void onView(StateView newView) {
        view = newView;
        deployments.published(newView, nowMs, deploymentProposer);
        dependencies.published(newView);
        moves.published(newView);
        successors.published(newView);
        drainer.published(newView, nowMs, proposer);
        timeLimits.published(newView);
        strandedWork.published(newView);
        periodic.published(newView);
        startTimes.published(newView);
        garbageCollector.published(newView);
        if (heartbeats != null) {
            heartbeats.published(newView, nowMs);
        }
    }

    void onRoomSearched(LeaderMessage.RoomSearched message) {
        if (moves.onSearched(message.search(), message.result(), nowMs)) {
            drainer.wake();
        }
    }

    void keepExpiredTokens(long retentionMs) {
        garbageCollector.keepExpiredTokens(retentionMs);
    }

    PipelineRequests pipelines() {
        return pipelines;
    }

    BudgetAdmission admission() {
        return admission;
    }

    /** A command of a client or of another region is about to be proposed. */
    void beforeCommand(Command command) {
        if (command instanceof Command.WithKeyValues combined) {
            beforeCommand(combined.command());
        } else if (command instanceof Command.StopGlobally global) {
            beforeCommand(global.stop());
        } else if (command instanceof Command.PurgeJob
                || (command instanceof Command.DeregisterJob stop && stop.purge())) {
            garbageCollector.onPurge(nowMs);
        } else if (command instanceof Command.RegisterNodes register
                && heartbeats != null
                && register.options().get(DecisionFields.OF_WORKER)) {
            for (Node node : register.nodes()) {
                heartbeats.onWorkerRegistration(node.id(), nowMs);
            }
        }
    }

    /** Proposes an entry that changes no row, if this server leads. */
    void proposeEmptyEntry() {
        if (view != null) {
            propose(new Command.CreateEvaluations(List.of()));
        }
    }

    EvaluationDispatcher dispatcher() {
        return dispatcher;
    }

    /** Periodic jobs that cannot start a child, each with the reason in a message. Any thread. */
    SortedMap<JobKey, String> skippedJobs() {
        return periodic.skipped();
    }

    /** See {@link GarbageCollector#forcedIndex}. */
    long forcedCollectionIndex() {
        return garbageCollector.forcedIndex();
    }

    /** Collects every row that nothing depends on, regardless of its age. */
    void collect() {
        garbageCollector.force(nowMs);
    }

    void onHeartbeats(List<String> nodeIds) {
        if (heartbeats != null) {
            heartbeats.onHeartbeats(nodeIds, nowMs, proposer);
        }
    }

    /**
     * Records heartbeats; returns the time within which the next heartbeats must arrive, or 0 if nodes never time out.
     */
    long onRenewal(List<String> nodeIds) {
        return heartbeats == null ? 0 : heartbeats.onRenewal(nodeIds, nowMs, proposer);
    }

    /** See {@link HeartbeatMonitor#isLosingAny}. */
    boolean isLosingAny(List<String> nodeIds) {
        return heartbeats != null && heartbeats.isLosingAny(nodeIds);
    }

    /** A report on the allocations of a node is about to be proposed. */
    void beforeReport(NodeReport report) {
        if (heartbeats != null) {
            heartbeats.beforeReport(report, nowMs, proposer);
        }
    }

    /** A report on the allocations of the node was proposed. */
    void afterReport(String nodeId) {
        if (heartbeats != null) {
            heartbeats.afterReport(nodeId, nowMs, proposer);
        }
    }

    /**
     * Marks the nodes as down that were silent until {@code handledUntilMs}. All requests that were posted until then
     * have been handled, so a heartbeat that is still queued does not count as missed.
     */
    void expireNodes(long handledUntilMs) {
        if (heartbeats != null) {
            heartbeats.onTime(handledUntilMs, proposer);
        }
    }

    /**
     * How long the leader may sleep after a duty cycle without work. The sleep is short enough to meet the deadlines of
     * jobs and nodes, to continue a pass of the collector every millisecond, and not to count as a pause, during which
     * nodes would not time out.
     */
    long sleepMaxMs() {
        long dueMs = Math.min(dispatcher.nextDeadlineMs(), garbageCollector.nextDeadlineMs());
        dueMs = Math.min(dueMs, Math.min(deployments.nextDeadlineMs(), drainer.nextDeadlineMs()));
        dueMs = Math.min(dueMs, Math.min(timeLimits.nextDeadlineMs(), strandedWork.nextDeadlineMs()));
        if (heartbeats != null) {
            dueMs = Math.min(dueMs, Math.min(heartbeats.nextDeadlineMs(), nowMs + heartbeats.pauseMs() / 4));
        }
        return Math.max(1, Math.min(Math.max(dueMs, nowMs) - nowMs, startTimes.untilDueMs()));
    }

    /** Runs one duty cycle at log time {@code newNowMs}; returns the amount of work. */
    int doWork(long newNowMs) {
        nowMs = newNowMs;
        proposals.repeat(nowMs);
        if (heartbeats != null) { // Without heartbeats the clock may be a stepped one, and no client has to reconnect.
            deployments.onCycle(nowMs);
        }
        if (nowMs >= deployments.nextDeadlineMs()) {
            deployments.onTime(nowMs, deploymentProposer);
        }
        if (nowMs >= drainer.nextDeadlineMs()) {
            drainer.onTime(nowMs, proposer);
        }
        if (heartbeats != null) {
            heartbeats.onCycle(nowMs);
        }
        if (view != null) {
            dependencies.doWork(view, nowMs, proposer);
            timeLimits.doWork(view, nowMs, proposer);
            strandedWork.doWork(view, nowMs, proposer);
            successors.doWork(view, nowMs, proposer);
            keptRoom.doWork(view, nowMs, proposer);
        }
        periodic.doWork(launcher);
        startTimes.doWork(proposer);
        garbageCollector.onCycle(nowMs);
        int workCount = garbageCollector.onTime(nowMs, collectionProposer);
        workCount += dispatcher.doWork(nowMs);
        // After the dispatcher, whose queue answers new moves with the reservations that they must not delay.
        return view == null
                ? workCount
                : workCount + moves.doWork(view, nowMs, proposer) + pipelines.doWork(view, nowMs);
    }

    /**
     * Proposes a command of the deployment watcher. The watcher reacts to a change of health only once, so those
     * commands are repeated here. It repeats its verdicts itself while they hold.
     */
    private void proposeForDeployment(Command command) {
        if (command instanceof Command.CreateEvaluations || command instanceof Command.MarkAllocations) {
            proposals.proposeRepeatedly(command);
        } else {
            propose(command);
        }
    }

    private void proposeForCollector(Command command) {
        proposals.proposeOnce(command, outcome -> garbageCollector.onOutcome(outcome, nowMs));
    }

    private void propose(Command command) {
        proposals.propose(command, Proposals.UNANSWERED);
    }

    /** A launch passes the same checks as one that an operator forces. */
    private final class Launcher implements PeriodicJobs.Proposer {
        @Override
        public @Nullable Refusal refusal(Command.LaunchPeriodic launch, StateView current) {
            Refusal refusal = CommandRules.levelOf(launch, current, current.level());
            return refusal != null ? refusal : admission.refusal(GrowthTable.of(launch, current), current);
        }

        @Override
        public void propose(Command command, Consumer<@Nullable CommandOutcome> onEnd) {
            proposals.proposeRepeatedly(command, onEnd);
        }
    }
}
