package dev.steppe.server;

import static dev.steppe.server.EngineSender.refused;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.base.Required;
import dev.steppe.command.Command;
import dev.steppe.command.Command.AdoptJobs.Adopted;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.job.HeapSize;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.PlanSize;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.volume.Volume;
import dev.steppe.offline.RunningWork;
import dev.steppe.rebalance.Rebalancer;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/** The {@link WorkControl} of an {@link EmbeddedEngine}, and the reports of its workers. Any thread. */
abstract class EmbeddedWork implements Engine {
    /** Of the jobs that one entry adopts, by their estimated heap, which is more than they take in the log. */
    private static final long ADOPTED_MAX_BYTES = 512 << 10;

    private static final History.Transition RESCHEDULE = new History.Transition(false, true, false, false);
    private static final History.Transition FORCE_RESCHEDULE = new History.Transition(false, true, true, false);

    final RegionServer server;
    final LeaderClient leader;
    final EngineSender sender;
    final EpochClock wallClock;
    final EngineConfig settings;
    final Callbacks callbacks;
    private final JobEnds ends;

    EmbeddedWork(RegionServer server, OpenRequests requests, EpochClock wallClock, ChangeFeed changes) {
        this.server = server;
        this.wallClock = wallClock;
        settings = requests.config();
        callbacks = requests.callbacks();
        leader = new LeaderClient(server, requests, new WaitGuard(server, callbacks, changes));
        sender = new EngineSender(server, leader, wallClock);
        ends = new JobEnds(server, requests, changes);
    }

    /** The same for the holder of {@code secret}. */
    EmbeddedWork(EmbeddedWork other, String secret) {
        server = other.server;
        wallClock = other.wallClock;
        settings = other.settings;
        callbacks = other.callbacks;
        leader = other.leader;
        sender = new EngineSender(other.sender, secret);
        ends = other.ends;
    }

    @Override
    public CompletableFuture<EngineAnswer> report(String nodeId, List<AllocationReport> reports) {
        List<AllocationReport> all = Required.list("reports", reports);
        var plain = new Command.ReportAllocations(
                Required.value("nodeId", nodeId),
                all.stream()
                        .map(report ->
                                new Command.ReportAllocations.Report(report.id(), report.client(), report.health()))
                        .toList());
        Command command = all.stream().allMatch(report -> report.message().isEmpty())
                ? plain
                : new Command.ReportWithMessages(
                        plain, all.stream().map(AllocationReport::message).toList());
        StateView newest = server.view();
        if (!sender.hasToken() && all.stream().allMatch(report -> nodeId.equals(nodeOf(report, newest)))) {
            return sender.propose(command); // An allocation never changes its node, so any view that has it will do.
        }
        return sender.onceCurrentIf(Rights::isManagement, view -> {
            for (AllocationReport report : all) {
                String owner = nodeOf(report, view);
                if (owner != null && !owner.equals(nodeId)) {
                    return refused(RefusalCode.REPORT_OF_OTHER_NODE, report.id(), owner, nodeId);
                }
            }
            return sender.propose(command);
        });
    }

    private static @Nullable String nodeOf(AllocationReport report, StateView view) {
        AllocationCursor row = view.cursorAt(report.id());
        return row == null ? null : row.nodeId();
    }

    @Override
    public CompletableFuture<EngineAnswer> setHealth(AllocationId allocation, Allocation.Health health) {
        Required.value("allocation", allocation);
        Required.value("health", health);
        return leader.onceCurrent(onAllocation(
                allocation,
                Capability.SET_ALLOC_HEALTH_DEPLOYMENT,
                (row, view) -> row.isTerminal()
                        ? refused(RefusalCode.ALLOCATION_TERMINAL, allocation)
                        : proposeChecked(new Command.ReportAllocations(
                                row.nodeId(),
                                List.of(new Command.ReportAllocations.Report(
                                        allocation, row.status().client(), health))))));
    }

    @Override
    public CompletableFuture<Progress> finished(JobKey job) {
        Required.value("job", job);
        Function<StateView, CompletableFuture<Progress>> end = view ->
                ends.of(job, sender.require(rights -> rights.allows(Capability.READ_JOB, job.namespace()), view));
        CompletableFuture<StateView> current = leader.untilCurrent();
        return current.isDone() ? current.thenCompose(end) : current.thenComposeAsync(end, callbacks);
    }

    @Override
    public CompletableFuture<EngineAnswer> retry(AllocationId allocation) {
        return leader.onceCurrent(onAllocation(
                Required.value("allocation", allocation), Capability.ALLOC_LIFECYCLE, (row, view) -> {
                    String obstacle = obstacleToRetry(row, view);
                    return obstacle != null
                            ? refused(RefusalCode.NOT_RETRYABLE, allocation, obstacle)
                            : proposeChecked(new Command.MarkAllocations(
                                    List.of(allocation),
                                    row.isServerTerminal() ? RESCHEDULE : FORCE_RESCHEDULE,
                                    Evaluation.Trigger.ALLOC_STOP));
                }));
    }

    private static @Nullable String obstacleToRetry(Allocation row, StateView view) {
        JobVersion job = view.job(row.slot().job());
        if (job == null || job.stopped()) {
            return "its job is stopped; submit the job again";
        } else if (job.spec().type().isOnEveryNode()) {
            return "its job runs on every node; evaluate the job instead";
        } else if (row.history().next() != null
                || (job.spec().type().runsToCompletion() && !row.origin().isOf(job))) {
            return "it was replaced already";
        }
        boolean hasFailed = !row.isServerTerminal() && row.status().client() == Allocation.ClientStatus.FAILED;
        return hasFailed || Objects.requireNonNull(view.cursorAt(row.id())).isLeftStopped()
                ? null
                : "it has not failed, and no drain has ended it";
    }

    @Override
    public CompletableFuture<EngineAnswer> move(AllocationId allocation, String toNodeId) {
        Required.value("toNodeId", toNodeId);
        return answered(onAllocation(
                Required.value("allocation", allocation),
                Capability.ALLOC_LIFECYCLE,
                (row, view) -> proposeChecked(server.rebalancer().moveNow(view, row, toNodeId))));
    }

    /** Only a management token learns that an allocation does not exist. */
    private Function<StateView, CompletableFuture<EngineAnswer>> onAllocation(
            AllocationId id,
            Capability capability,
            BiFunction<Allocation, StateView, CompletableFuture<EngineAnswer>> request) {
        return view -> {
            Allocation row = view.allocation(id);
            Rights rights = sender.rights(view);
            if (row == null) {
                return rights.isManagement() ? refused(RefusalCode.ALLOCATION_NOT_FOUND, id) : EngineSender.denied();
            }
            return rights.allows(capability, row.slot().job().namespace())
                    ? request.apply(row, view)
                    : EngineSender.denied();
        };
    }

    @Override
    public CompletableFuture<EngineAnswer> hold(JobKey job) {
        return sender.propose(new Command.HoldJob(Required.value("job", job), true));
    }

    @Override
    public CompletableFuture<EngineAnswer> release(JobKey job) {
        return sender.propose(new Command.HoldJob(Required.value("job", job), false));
    }

    @Override
    public CompletableFuture<EngineAnswer> removeNode(String nodeId) {
        Command purge = new Command.PurgeNode(Required.value("nodeId", nodeId));
        return sender.onceCurrentIf(rights -> rights.allows(Capability.NODE_WRITE), view -> {
            for (Volume volume : view.volumes()) {
                if (volume.kind() == Volume.Kind.HOST && volume.where().equals(nodeId)) {
                    return refused(RefusalCode.NODE_HAS_VOLUME, nodeId, volume.id());
                }
            }
            return then(
                    proposeChecked(new Command.SetNodeStatus(List.of(nodeId), NodeStatus.DOWN)),
                    () -> emptied(nodeId).thenCompose(unused -> proposeChecked(purge)));
        });
    }

    /** Completes when the planners have seen that the node is down. */
    private CompletableFuture<StateView> emptied(String nodeId) {
        CompletableFuture<StateView> all = CompletableFuture.completedFuture(server.view());
        for (JobKey job : new EngineViewOf(server.view())
                .allocationsOn(nodeId).stream()
                        .map(row -> row.slot().job())
                        .distinct()
                        .toList()) {
            all = all.thenCompose(unused -> leader.settled(job, view -> view));
        }
        return all;
    }

    @Override
    public CompletableFuture<EngineAnswer> putLimit(String name, long amount) {
        return sender.propose(RegionLimits.put(name, amount));
    }

    @Override
    public CompletableFuture<EngineAnswer> deleteLimit(String name) {
        return sender.propose(RegionLimits.delete(Required.value("name", name)));
    }

    @Override
    public CompletableFuture<EngineAnswer> adopt(List<Assignment> running) {
        List<Assignment> all = Required.list("running", running);
        return asOperator(view -> {
            // A job that lacks allocations comes last, or they could take the room of work that is still to be adopted.
            List<Adopted> jobs = RunningWork.of(RunningWork.without(view, all), view).stream()
                    .sorted(Comparator.comparing(each -> each.job().type().isOnEveryNode()
                            || each.allocations().size() < each.job().totalCount()))
                    .toList();
            return adoptFrom(jobs, 0);
        });
    }

    private CompletableFuture<EngineAnswer> adoptFrom(List<Adopted> jobs, int start) {
        int end = start;
        for (long bytes = 0; end < jobs.size(); end++) {
            bytes += HeapSize.of(jobs.get(end).job())
                    + jobs.get(end).allocations().stream()
                            .mapToLong(row -> PlanSize.ofPlace(row.held(), false)
                                    + row.nodeId().length()
                                    + row.group().length())
                            .sum();
            if (bytes > ADOPTED_MAX_BYTES && end > start) {
                break;
            }
        }
        int next = end;
        CompletableFuture<EngineAnswer> answer =
                proposeChecked(new Command.AdoptJobs(jobs.subList(start, end), wallClock.time()));
        return end == jobs.size() ? answer : then(answer, () -> adoptFrom(jobs, next));
    }

    @Override
    public CompletableFuture<MovePlan> planMoves(RebalanceGoal goal, int movesMax) {
        Required.value("goal", goal);
        return planned(view -> server.rebalancer().plan(sender.require(Rights::isManagement, view), goal, movesMax));
    }

    @Override
    public CompletableFuture<EngineAnswer> rebalance(List<Move> moves) {
        List<Move> all = Required.list("moves", moves);
        return asOperator(view -> proposeChecked(Rebalancer.queue(view, all)));
    }

    @Override
    public CompletableFuture<EngineAnswer> cancelMoves() {
        return asOperator(view -> proposeChecked(Rebalancer.cancel(view)));
    }

    private CompletableFuture<EngineAnswer> asOperator(Function<StateView, CompletableFuture<EngineAnswer>> request) {
        return answered(view -> sender.rights(view).isManagement() ? request.apply(view) : EngineSender.denied());
    }

    /** Plans on the current view; never on an agent of a cluster, which would do nothing else meanwhile. */
    <T> CompletableFuture<T> planned(Function<StateView, T> planning) {
        return leader.current().thenApplyAsync(planning, planners());
    }

    private Executor planners() {
        if (settings.cluster() == null) {
            return Runnable::run;
        }
        return settings.callbacks() == null ? ForkJoinPool.commonPool() : callbacks;
    }

    /** What planning has thrown is the reason of a refusal. */
    private CompletableFuture<EngineAnswer> answered(Function<StateView, CompletableFuture<EngineAnswer>> request) {
        return leader.current().thenComposeAsync(request, planners()).exceptionally(fault -> {
            Throwable cause = Objects.requireNonNullElse(fault.getCause(), fault);
            return cause instanceof CancellationException
                    ? leader.busyOrEnded()
                    : new EngineAnswer.Refused(Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
        });
    }

    private static CompletableFuture<EngineAnswer> then(
            CompletableFuture<EngineAnswer> first, Supplier<CompletableFuture<EngineAnswer>> next) {
        return first.thenCompose(answer -> answer instanceof EngineAnswer.Accepted ? next.get() : first);
    }

    /** For a request whose rights were checked: the token itself may not propose the command. */
    private CompletableFuture<EngineAnswer> proposeChecked(Command command) {
        return leader.send(requestId -> new GatewayMessage.Propose(requestId, command));
    }
}
