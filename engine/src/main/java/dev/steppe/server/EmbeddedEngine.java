package dev.steppe.server;

import static dev.steppe.server.EngineSender.refused;

import dev.steppe.api.Acls;
import dev.steppe.api.AllocationReport;
import dev.steppe.api.Cluster;
import dev.steppe.api.ClusterMember;
import dev.steppe.api.DryRun;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineView;
import dev.steppe.api.Gauge;
import dev.steppe.api.Launch;
import dev.steppe.api.PendingStop;
import dev.steppe.api.Placements;
import dev.steppe.api.RegionMember;
import dev.steppe.api.Resumption;
import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.StateChange;
import dev.steppe.api.Subscription;
import dev.steppe.api.TaskQueue;
import dev.steppe.api.WorkerHost;
import dev.steppe.api.WorkerRequest;
import dev.steppe.api.WorkerResponse;
import dev.steppe.api.WorkerServer;
import dev.steppe.base.OperatingFault;
import dev.steppe.base.Required;
import dev.steppe.claim.QueueSettings;
import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.Command.AdoptWork.Work;
import dev.steppe.command.ReportItem;
import dev.steppe.fsm.TokenRules;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.MemberChange;
import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.keyvalue.StopIntent;
import dev.steppe.keyvalue.TimeLimitSettings;
import dev.steppe.leader.node.PendingRegistrations;
import dev.steppe.metrics.Metered;
import dev.steppe.metrics.ServerMeter;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.config.TimeLimitPolicy;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeRules;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.model.quota.QuotaStatus;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.refusal.RefusedArgument;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.volume.Volume;
import dev.steppe.offline.RunningWork;
import dev.steppe.pipeline.Pipeline;
import dev.steppe.raft.api.Member;
import dev.steppe.rebalance.MoveRequests;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import dev.steppe.transport.tcp.NettyTraces;
import dev.steppe.transport.tls.TlsCredentials;
import java.util.Arrays;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * The embeddable engine: one server of one region, alone or in a cluster. Methods may be called from any thread, see
 * {@link Engine}. Requests go to the leader ({@link RegionServer#request}); what depends on the state waits for a view
 * with everything that was committed before.
 */
final class EmbeddedEngine implements Engine, Metered, WorkerHost {
    /** The most nodes that one entry of the log registers. */
    private static final int NODES_TOGETHER = 256;

    private final RegionServer server;
    private final OpenRequests requests;
    private final LeaderClient leader;
    private final Recovery recovery;
    private final HeartbeatSender heartbeats;
    private final EngineSender sender;
    private final EpochClock wallClock;
    private final EngineConfig settings;
    private final Callbacks callbacks;
    private final JobEnds ends;
    private final TaskJobs taskJobs = new TaskJobs();
    private final EngineWorkers workers;
    private final RegionSettings regionSettings;
    private final PendingRegistrations pendingRegistrations;
    private final ChangeFeed changes;
    private final AmountCheck amounts = new AmountCheck();
    private final SettingWarnings misspellings = new SettingWarnings();

    private final @Nullable ClusterLoops loops;

    EmbeddedEngine(RegionServer server, OpenRequests requests, EpochClock wallClock, ChangeFeed changes) {
        this(server, requests, wallClock, changes, null);
    }

    /** {@code loops} are closed with the engine. */
    EmbeddedEngine(
            RegionServer server,
            OpenRequests requests,
            EpochClock wallClock,
            ChangeFeed changes,
            @Nullable ClusterLoops loops) {
        this.server = server;
        this.requests = requests;
        this.wallClock = wallClock;
        this.changes = changes;
        this.loops = loops;
        settings = requests.config();
        callbacks = requests.callbacks();
        leader = new LeaderClient(server, requests, new WaitGuard(server, callbacks, changes));
        recovery = leader.recovery();
        heartbeats = new HeartbeatSender(server, leader, settings.cluster() == null);
        sender = new EngineSender(server, leader, wallClock);
        ends = new JobEnds(server, requests, changes);
        workers = new EngineWorkers(server, requests, leader, changes, wallClock);
        regionSettings = new RegionSettings(leader, sender);
        pendingRegistrations = server.pendingRegistrations();
    }

    /** Creates a handle to {@code engine} with the rights of the token {@code secret}. */
    private EmbeddedEngine(EmbeddedEngine engine, String secret) {
        server = engine.server;
        requests = engine.requests;
        wallClock = engine.wallClock;
        changes = engine.changes;
        loops = engine.loops;
        settings = engine.settings;
        callbacks = engine.callbacks;
        leader = engine.leader;
        recovery = engine.recovery;
        heartbeats = engine.heartbeats;
        sender = new EngineSender(engine.sender, secret);
        ends = engine.ends;
        workers = engine.workers;
        regionSettings = new RegionSettings(leader, sender);
        pendingRegistrations = engine.pendingRegistrations;
    }

    /** Blocks until the log is replayed, unless the engine is invoked. */
    void awaitRecovery() {
        recovery.await();
    }

    @Override
    public Acls acls() {
        return new EmbeddedAcls(sender, wallClock, server.authority());
    }

    @Override
    public Engine withToken(String secret) {
        return new EmbeddedEngine(this, Required.value("secret", secret));
    }

    @Override
    public CompletableFuture<EngineAnswer> register(Node node) {
        return registerTogether(List.of(Required.value("node", node)));
    }

    private CompletableFuture<EngineAnswer> registerTogether(List<Node> nodes) {
        nodes.forEach(amounts::check);
        nodes.forEach(misspellings::check);
        pendingRegistrations.begin(nodes);
        return propose(new Command.RegisterNodes(nodes))
                .whenComplete((response, fault) -> pendingRegistrations.end(nodes));
    }

    @Override
    public CompletableFuture<EngineAnswer> register(List<Node> nodes) {
        List<Node> all = Required.list("nodes", nodes);
        for (int i = 0; i < all.size(); i++) {
            String violation = NodeRules.refusalOfNew(all.subList(i, i + 1));
            if (!violation.isEmpty()) {
                return refused(RefusalCode.NODE_INVALID, "node " + i + " of " + all.size() + ": " + violation);
            }
        }
        return registerFrom(all, 0, new EngineAnswer.Accepted(0, -1));
    }

    /**
     * Registers the nodes from {@code start} on, group after group; {@code before} is the response for the earlier
     * nodes.
     */
    private CompletableFuture<EngineAnswer> registerFrom(List<Node> nodes, int start, EngineAnswer before) {
        if (start >= nodes.size() || !(before instanceof EngineAnswer.Accepted)) {
            return CompletableFuture.completedFuture(before);
        }
        int end = Math.min(nodes.size(), start + NODES_TOGETHER);
        return registerTogether(nodes.subList(start, end)).thenCompose(response -> registerFrom(nodes, end, response));
    }

    @Override
    public EngineAnswer heartbeat(String nodeId) {
        return heartbeats.send(Required.value("nodeId", nodeId), sender);
    }

    @Override
    public long heartbeatTtlMs() {
        return server.heartbeatTtlMs();
    }

    @Override
    public CompletableFuture<EngineAnswer> down(String nodeId) {
        return propose(new Command.SetNodeStatus(List.of(Required.value("nodeId", nodeId)), NodeStatus.DOWN));
    }

    @Override
    public CompletableFuture<EngineAnswer> submit(Job job) {
        return submitIf(Required.value("job", job), Command.ANY_INDEX);
    }

    private CompletableFuture<EngineAnswer> submitIf(Job job, long checkIndex) {
        check(job);
        long submitTimeMs = wallClock.time();
        return sender.send(requestId -> new GatewayMessage.Submit(requestId, job, checkIndex, submitTimeMs));
    }

    @Override
    public CompletableFuture<List<EngineAnswer>> submitAll(List<Job> jobs) {
        List<Job> all = Required.list("jobs", jobs);
        if (all.stream().allMatch(job -> Dependency.allOf(job).isEmpty())) {
            return Engine.super.submitAll(all);
        }
        return new JointSubmissionSender(all, server, sender, wallClock, this::check).submitAll();
    }

    @Override
    public CompletableFuture<Resumption> resumePipeline(JobKey job) {
        Command resume = new Command.ResumePipeline(Required.value("job", job), wallClock.time());
        // The level is checked here, as the leader of an older build could not decode the request.
        return leader.onceCurrent(view -> view.follows(ApplyRule.RUNS_HAVE_OUTCOMES)
                        ? propose(resume)
                        : refused(RefusalCode.LEVEL_TOO_LOW, "resume a pipeline"))
                .thenApply(answer -> new Resumption(
                        answer,
                        answer instanceof EngineAnswer.Accepted accepted
                                ? Pipeline.resumedBy(server.view(), accepted.index())
                                : List.of()));
    }

    @Override
    public CompletableFuture<EngineAnswer> submit(Job job, long ifIndex) {
        if (Required.value("job", job).multiregion() != null) {
            return refused(RefusalCode.INDEX_OF_SEVERAL_REGIONS, job.key());
        }
        return ifIndex < 0 ? refused(RefusalCode.INDEX_NEGATIVE, ifIndex) : submitIf(job, ifIndex);
    }

    @Override
    public CompletableFuture<DryRun> explain(Job job) {
        Required.value("job", job);
        Function<StateView, DryRun> planning = view -> {
            if (!sender.rights(view).allows(Capability.PLAN_JOB, job.key().namespace())) {
                return DryRun.refused(EngineSender.DENIAL);
            }
            return server.isRunning() ? DryRunPlanner.plan(job, server.dryRunBasis(view)) : leader.notPlanned();
        };
        return planned(planning).exceptionally(fault -> leader.notPlanned());
    }

    @Override
    public CompletableFuture<EngineAnswer> stop(JobKey job) {
        return propose(new Command.StopJob(Required.value("job", job)));
    }

    @Override
    public CompletableFuture<EngineAnswer> stop(JobKey job, boolean purge) {
        return purge ? propose(new Command.PurgeJob(Required.value("job", job), 0)) : stop(job);
    }

    @Override
    public CompletableFuture<EngineAnswer> stopEverywhere(JobKey job, boolean purge) {
        Command.DeregisterJob stop = new Command.DeregisterJob(Required.value("job", job), purge, 0, false);
        long timeMs = wallClock.time();
        // The level is checked here, as the leader of an older build could not decode the request.
        return sender.onceCurrentIf(
                rights -> rights.allows(TokenRules.capabilityOf(stop), job.namespace()),
                view -> view.follows(ApplyRule.STOPS_GLOBALLY)
                        ? sender.send(requestId -> new GatewayMessage.StopEverywhere(requestId, stop, timeMs))
                        : refused(RefusalCode.LEVEL_TOO_LOW, "record a stop for other regions"));
    }

    @Override
    public List<PendingStop> pendingStops() {
        StateView view = sender.viewIf(rights -> rights.allowsAnywhere(Capability.READ_JOB));
        Rights rights = sender.rights(view);
        return StopIntent.all(view).stream()
                .filter(row ->
                        rights.allows(Capability.READ_JOB, row.key().job().namespace()))
                .map(row -> new PendingStop(
                        row.key().job(),
                        row.key().region(),
                        row.value().command().stop().purge(),
                        row.value().command().timeMs(),
                        row.value().refusal()))
                .toList();
    }

    @Override
    public CompletableFuture<EngineAnswer> scale(JobKey job, String group, int count) {
        return propose(new Command.ScaleGroup(
                Required.value("job", job),
                Required.value("group", group),
                count,
                Command.ANY_INDEX,
                wallClock.time()));
    }

    @Override
    public CompletableFuture<EngineAnswer> revert(JobKey job, long version) {
        return propose(new Command.RevertJob(Required.value("job", job), version, Command.ANY_INDEX, wallClock.time()));
    }

    @Override
    public CompletableFuture<EngineAnswer> dispatch(JobKey job, SortedMap<String, String> meta, byte[] payload) {
        return propose(new Command.Dispatch(dispatchOf(Required.value("job", job), meta, payload)));
    }

    private ChildRequest dispatchOf(JobKey parent, SortedMap<String, String> meta, byte[] payload) {
        return new ChildRequest(
                parent, Required.value("meta", meta), Opaque.of(Required.value("payload", payload)), wallClock.time());
    }

    @Override
    public CompletableFuture<Launch> launch(JobKey parent, SortedMap<String, String> meta, byte[] payload) {
        ChildRequest child = dispatchOf(Required.value("parent", parent), meta, payload);
        return propose(new Command.Dispatch(child))
                .thenApply(response -> new Launch(
                        response,
                        response instanceof EngineAnswer.Accepted accepted ? child.childAt(accepted.index()) : null));
    }

    @Override
    public CompletableFuture<EngineAnswer> promote(JobKey job, String... groups) {
        List<String> names = Required.list("groups", Arrays.asList(Required.value("groups", groups)));
        return onDeployment(job, id -> new Command.PromoteDeployment(id, names));
    }

    @Override
    public CompletableFuture<EngineAnswer> pause(JobKey job) {
        return onDeployment(job, id -> new Command.PauseDeployment(id, true));
    }

    @Override
    public CompletableFuture<EngineAnswer> resume(JobKey job) {
        return onDeployment(job, id -> new Command.PauseDeployment(id, false));
    }

    @Override
    public CompletableFuture<EngineAnswer> fail(JobKey job) {
        Required.value("job", job);
        return sender.send(requestId -> new GatewayMessage.Steer(requestId, job, RolloutVerb.FAIL));
    }

    /** Proposes a command for the job's open deployment. */
    private CompletableFuture<EngineAnswer> onDeployment(JobKey job, LongFunction<Command> command) {
        Required.value("job", job);
        return sender.onceCurrentIf(
                rights -> rights.allowsAnything(Capability.Scope.NAMESPACE, job.namespace()), view -> {
                    List<Deployment> deployments = view.deploymentsOfJob(job);
                    for (int i = deployments.size() - 1; i >= 0; i--) {
                        if (!deployments.get(i).status().isTerminal()) {
                            return propose(command.apply(deployments.get(i).id()));
                        }
                    }
                    return refused(
                            view.job(job) == null ? RefusalCode.JOB_NOT_FOUND : RefusalCode.JOB_NOT_DEPLOYING, job);
                });
    }

    @Override
    public CompletableFuture<EngineAnswer> evaluate(JobKey job, boolean forceReschedule) {
        return propose(new Command.EvaluateJob(Required.value("job", job), forceReschedule));
    }

    @Override
    public CompletableFuture<EngineAnswer> setEligibility(String nodeId, NodeRow.Eligibility eligibility) {
        return propose(new Command.SetEligibility(
                List.of(Required.value("nodeId", nodeId)), Required.value("eligibility", eligibility)));
    }

    @Override
    public CompletableFuture<EngineAnswer> drain(String nodeId, DrainSpec spec) {
        return propose(new Command.DrainNodes(List.of(Required.value("nodeId", nodeId)), Required.value("spec", spec)));
    }

    @Override
    public CompletableFuture<EngineAnswer> report(String nodeId, List<AllocationReport> reports) {
        List<AllocationReport> all = Required.list("reports", reports);
        Command command = Command.Report.of(Reports.of(Required.value("nodeId", nodeId), all));
        StateView newest = server.view();
        if (!sender.hasToken() && all.stream().allMatch(report -> nodeId.equals(nodeOf(report, newest)))) {
            return propose(command); // An allocation never changes its node, so any view that has it will do.
        }
        return sender.onceCurrentIf(Rights::isManagement, view -> {
            for (AllocationReport report : all) {
                String owner = nodeOf(report, view);
                if (owner != null && !owner.equals(nodeId)) {
                    return refused(RefusalCode.REPORT_OF_OTHER_NODE, report.id(), owner, nodeId);
                }
            }
            return propose(command);
        });
    }

    @Override
    public CompletableFuture<SessionResponse> exchange(SessionRequest request) {
        check(Required.value("request", request).node());
        return workers.exchange(request, sender);
    }

    @Override
    public CompletableFuture<SessionResponse> exchange(SessionRequest request, Executor steps) {
        check(Required.value("request", request).node());
        return workers.exchange(request, sender, steps);
    }

    @Override
    public WorkerServer serveWorkers(String address) throws OperatingFault {
        Cluster cluster = settings.cluster();
        return listen(address, cluster == null ? null : cluster.credentials());
    }

    @Override
    public WorkerServer serveWorkers(String address, TlsCredentials credentials) throws OperatingFault {
        sender.requireNoToken();
        return listen(address, Required.value("credentials", credentials));
    }

    private WorkerServer listen(String address, @Nullable TlsCredentials credentials) throws OperatingFault {
        sender.requireNoToken();
        return workers.listen(Required.value("address", address), credentials, sender, this::check);
    }

    @Override
    public CompletableFuture<WorkerResponse> sync(WorkerRequest request) {
        check(Required.value("request", request).node());
        return workers.sync(request, sender);
    }

    private void check(Job job) {
        amounts.check(job);
        misspellings.check(job);
    }

    private void check(@Nullable Node node) {
        if (node != null) {
            amounts.check(node);
            misspellings.check(node);
        }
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
                        : proposeChecked(Command.Report.of(
                                row.nodeId(),
                                List.of(new ReportItem(allocation, row.status().client(), health))))));
    }

    @Override
    public CompletableFuture<Progress> finished(JobKey job) {
        Required.value("job", job);
        return atEnd(job, end -> {
            if (end.progress() == null) {
                throw new NoSuchElementException("job " + job + " does not exist");
            }
            return end.progress();
        });
    }

    /** Proposes the command that {@code commandAt} builds from the wall clock's time. */
    CompletableFuture<EngineAnswer> proposeAt(LongFunction<Command> commandAt) {
        return propose(commandAt.apply(wallClock.time()));
    }

    /** Completes with {@code result} applied to the end of the job's run. */
    <T extends @Nullable Object> CompletableFuture<T> atEnd(JobKey job, Function<JobEnds.End, T> result) {
        Function<StateView, CompletableFuture<T>> end = view -> ends.of(
                        job, sender.require(rights -> rights.allows(Capability.READ_JOB, job.namespace()), view))
                .thenApply(result);
        CompletableFuture<StateView> current = leader.untilCurrent();
        return current.isDone() ? current.thenCompose(end) : current.thenComposeAsync(end, callbacks);
    }

    @Override
    public TaskQueue tasks(String namespace) {
        EmbeddedTasks.Parts parts = new EmbeddedTasks.Parts(server, leader, sender, changes, taskJobs);
        return new EmbeddedTasks(Required.value("namespace", namespace), this, parts);
    }

    @Override
    public CompletableFuture<EngineAnswer> retry(AllocationId allocation) {
        return leader.onceCurrent(onAllocation(
                Required.value("allocation", allocation), Capability.ALLOC_LIFECYCLE, (row, view) -> {
                    String obstacle = ManualRetry.obstacle(row, view);
                    return obstacle != null
                            ? refused(RefusalCode.NOT_RETRYABLE, allocation, obstacle)
                            : proposeChecked(ManualRetry.command(row, view));
                }));
    }

    @Override
    public CompletableFuture<EngineAnswer> move(AllocationId allocation, String toNodeId) {
        Required.value("toNodeId", toNodeId);
        return answered(onAllocation(
                Required.value("allocation", allocation),
                Capability.ALLOC_LIFECYCLE,
                (row, view) -> proposeChecked(server.moveRequests().moveNow(view, row, toNodeId))));
    }

    /**
     * Runs {@code request} on the allocation if the token has the capability. Only a management token learns that an
     * allocation does not exist.
     */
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
        return propose(new Command.HoldJob(Required.value("job", job), true));
    }

    @Override
    public CompletableFuture<EngineAnswer> release(JobKey job) {
        return propose(new Command.HoldJob(Required.value("job", job), false));
    }

    @Override
    public CompletableFuture<EngineAnswer> removeNode(String nodeId) {
        return new NodeRemoval(Required.value("nodeId", nodeId), server, leader).run(sender);
    }

    @Override
    public CompletableFuture<EngineAnswer> declareAmount(String name) {
        return regionSettings.declareAmount(name);
    }

    @Override
    public CompletableFuture<EngineAnswer> deleteAmount(String name) {
        return regionSettings.deleteAmount(name);
    }

    @Override
    public CompletableFuture<EngineAnswer> putLimit(String name, long amount) {
        return propose(RegionLimits.put(name, amount));
    }

    @Override
    public CompletableFuture<EngineAnswer> deleteLimit(String name) {
        return propose(RegionLimits.delete(Required.value("name", name)));
    }

    @Override
    public CompletableFuture<EngineAnswer> adopt(List<Assignment> running) {
        List<Assignment> all = Required.list("running", running);
        return asOperator(view -> adoptFrom(AdoptionEntries.split(RunningWork.leftOf(all, view)), 0));
    }

    private CompletableFuture<EngineAnswer> adoptFrom(List<List<Work>> entries, int position) {
        CompletableFuture<EngineAnswer> answer =
                proposeChecked(new Command.AdoptWork(entries.get(position), wallClock.time()).atLowestLevel());
        return position + 1 == entries.size() ? answer : then(answer, () -> adoptFrom(entries, position + 1));
    }

    @Override
    public CompletableFuture<MovePlan> planMoves(RebalanceGoal goal, int movesMax) {
        Required.value("goal", goal);
        return planned(view -> server.rebalancer().plan(sender.require(Rights::isManagement, view), goal, movesMax));
    }

    @Override
    public CompletableFuture<EngineAnswer> rebalance(List<Move> moves) {
        return rebalance(new MovePlan(Required.list("moves", moves), true, ""));
    }

    @Override
    public CompletableFuture<EngineAnswer> rebalance(MovePlan plan) {
        Required.value("plan", plan);
        return asOperator(view -> proposeInTurn(MoveRequests.carryOut(view, plan)));
    }

    @Override
    public CompletableFuture<EngineAnswer> cancelMoves() {
        return asOperator(view -> proposeInTurn(MoveRequests.giveUp(view)));
    }

    private CompletableFuture<EngineAnswer> proposeInTurn(List<Command> commands) {
        CompletableFuture<EngineAnswer> answer = proposeChecked(commands.get(0));
        return commands.size() == 1 ? answer : then(answer, () -> proposeInTurn(commands.subList(1, commands.size())));
    }

    @Override
    public CompletableFuture<EngineAnswer> configure(SchedulerConfig config) {
        return propose(new Command.SetSchedulerConfig(Required.value("config", config)));
    }

    RegionServer server() {
        return server;
    }

    @Override
    public CompletableFuture<EngineAnswer> setReservation(ReservationConfig config) {
        return regionSettings.setReservation(Required.value("config", config));
    }

    @Override
    public CompletableFuture<EngineAnswer> setReservation(String nodePool, @Nullable ReservationConfig config) {
        return regionSettings.setReservation(Required.value("nodePool", nodePool), config);
    }

    @Override
    public CompletableFuture<EngineAnswer> setQueuePolicy(QueuePolicy policy) {
        return regionSettings.setQueuePolicy(Required.value("policy", policy));
    }

    @Override
    public CompletableFuture<EngineAnswer> setTimeLimits(TimeLimitPolicy policy) {
        return regionSettings.setTimeLimits(Required.value("policy", policy));
    }

    @Override
    public CompletableFuture<EngineAnswer> setTimeLimits(String nodePool, @Nullable TimeLimitPolicy policy) {
        return regionSettings.setTimeLimits(Required.value("nodePool", nodePool), policy);
    }

    @Override
    public TimeLimitPolicy timeLimits(String nodePool) {
        Required.value("nodePool", nodePool);
        return TimeLimitSettings.in(
                sender.viewIf(rights ->
                        rights.allows(Capability.OPERATOR_READ) || rights.allows(Capability.NODE_POOL_READ, nodePool)),
                nodePool);
    }

    @Override
    public QueuePolicy queuePolicy() {
        return QueueSettings.of(sender.viewIf(rights -> rights.allows(Capability.OPERATOR_READ)))
                .policy();
    }

    @Override
    public CompletableFuture<EngineAnswer> setWeight(String namespace, int weight) {
        return regionSettings.setWeight(Required.value("namespace", namespace), weight);
    }

    @Override
    public CompletableFuture<EngineAnswer> putNodePool(NodePool pool) {
        return propose(new Command.PutNodePool(Required.value("pool", pool)));
    }

    @Override
    public CompletableFuture<EngineAnswer> deleteNodePool(String name) {
        return regionSettings.deleteNodePool(Required.value("name", name));
    }

    @Override
    public CompletableFuture<EngineAnswer> putVolume(Volume volume) {
        return propose(new Command.PutVolume(Required.value("volume", volume)));
    }

    @Override
    public CompletableFuture<EngineAnswer> deleteVolume(String namespace, String id) {
        return propose(new Command.DropVolume(Required.value("namespace", namespace), Required.value("id", id)));
    }

    @Override
    public ServerMeter meter() {
        return server.meter();
    }

    @Override
    public String region() {
        return settings.region();
    }

    @Override
    public List<Gauge> metrics() {
        StateView view = sender.require(Rights::isManagement, recovery.viewNow());
        return new RegionGauges(settings.region())
                .addServer(server.status(), server.meter())
                .addLevels(server.buildOf(server.status().memberId()).orElseThrow(), view)
                .addRows(view, row -> row.status().client())
                .addReplication(server.authority(), view)
                .addQueue(server.queueWithoutStarts(view), wallClock.time())
                .toList();
    }

    @Override
    public CompletableFuture<EngineAnswer> putQuota(String name, QuotaLimit limit) {
        return regionSettings.putQuota(name, Required.value("limit", limit));
    }

    @Override
    public CompletableFuture<EngineAnswer> deleteQuota(String name) {
        return regionSettings.deleteQuota(Required.value("name", name));
    }

    @Override
    public CompletableFuture<EngineAnswer> assignQuota(String namespace, @Nullable String quota) {
        return regionSettings.assignQuota(Required.value("namespace", namespace), quota);
    }

    @Override
    public List<QuotaStatus> quotas() {
        return Quota.statusIn(sender.viewIf(rights -> rights.allows(Capability.QUOTA_READ)));
    }

    @Override
    public QueueStatus queue() {
        return server.queueIn(sender.viewIf(Rights::isManagement));
    }

    @Override
    public CompletableFuture<Placements> settled(JobKey job) {
        return new JobPlacements(Required.value("job", job), sender, server).settled(leader);
    }

    @Override
    public Optional<JobState> state(JobKey job) {
        return new JobPlacements(Required.value("job", job), sender, server).state(recovery.view());
    }

    @Override
    public EngineView view() {
        return new EngineViewOf(sender.viewIf(Rights::isManagement));
    }

    @Override
    public CompletableFuture<EngineView> currentView() {
        return leader.current().thenApply(view -> new EngineViewOf(sender.require(Rights::isManagement, view)));
    }

    @Override
    public Subscription watch(long sinceIndex, Consumer<? super StateChange> listener, Executor executor) {
        sender.requireNoToken();
        Executor listening = callbacks.forListener(Required.value("executor", executor));
        return changes.subscribe(sinceIndex, listener, listening, leader.untilCurrent());
    }

    @Override
    public Subscription watch(long sinceIndex, Consumer<? super StateChange> listener) {
        sender.requireNoToken();
        if (settings.callbacks() == null) {
            throw new IllegalStateException(
                    "this engine has no executor for listeners: give one to watch, or to the builder's callbacks()");
        }
        return watch(sinceIndex, listener, settings.callbacks());
    }

    @Override
    public Optional<Allocation> findCollected(AllocationId id) {
        Required.value("id", id);
        Rights rights = sender.rights(recovery.view());
        return server.findCollected(id)
                .filter(row ->
                        rights.allows(Capability.READ_JOB, row.slot().job().namespace()));
    }

    @Override
    public boolean collect() {
        if (sender.hasToken()) {
            sender.viewIf(Rights::isManagement);
        }
        return leader.isTaken(GatewayMessage.Collect::new);
    }

    @Override
    public CompletableFuture<List<ClusterMember>> members() {
        if (!sender.allows(GatewayMessage.DescribeMembers::new)) {
            return CompletableFuture.failedFuture(new SecurityException(EngineSender.DENIED));
        }
        return leader.read(GatewayMessage.DescribeMembers::new, response -> EngineMembers.of(response, server));
    }

    @Override
    public CompletableFuture<EngineAnswer> addMember(Member member) {
        Required.value("member", member);
        if (settings.cluster() == null && sender.rights(recovery.viewNow()).isManagement()) {
            return refused(RefusalCode.ENGINE_IS_ALONE);
        }
        return sender.send(requestId -> new GatewayMessage.ChangeMembers(
                requestId, MemberChange.ADD, member.id(), member.host(), member.port()));
    }

    @Override
    public CompletableFuture<EngineAnswer> promoteMember(int memberId) {
        return changeMember(MemberChange.PROMOTE, memberId);
    }

    @Override
    public CompletableFuture<EngineAnswer> removeMember(int memberId) {
        return changeMember(MemberChange.REMOVE, memberId);
    }

    @Override
    public CompletableFuture<EngineAnswer> transferLeadership(int memberId) {
        return changeMember(MemberChange.LEAD, memberId);
    }

    private CompletableFuture<EngineAnswer> changeMember(MemberChange change, int memberId) {
        return sender.send(requestId -> new GatewayMessage.ChangeMembers(requestId, change, memberId));
    }

    @Override
    public SortedMap<String, List<RegionMember>> otherRegions() {
        sender.viewIf(rights -> rights.allows(Capability.NODE_READ));
        return server.otherRegions();
    }

    @Override
    public CompletableFuture<EngineAnswer> joinRegion(Member other) {
        String address = EmbeddedEngineProvider.requestAddress(Required.value("server", other));
        return changeFederation(() -> server.joinRegion(address));
    }

    @Override
    public CompletableFuture<EngineAnswer> removeRegion(String name) {
        Required.value("name", name);
        return changeFederation(() -> server.removeRegion(name));
    }

    private CompletableFuture<EngineAnswer> changeFederation(
            Supplier<CompletableFuture<GatewayMessage.Answer>> change) {
        return sender.onceCurrentIf(
                rights -> rights.allows(Capability.AGENT_WRITE),
                view -> TokenRules.isGlobal(sender.rights(view))
                        ? leader.await(change.get())
                        : refused(RefusalCode.FEDERATION_NEEDS_GLOBAL_TOKEN));
    }

    @Override
    public int doWork() {
        sender.requireNoToken();
        int workCount = recovery.doWork();
        changes.drive();
        return workCount + workers.doWork();
    }

    @Override
    public @Nullable Slot newSlot() {
        return workers.newSlot(this::exchange);
    }

    @Override
    public void close() {
        if (sender.hasToken()) {
            return;
        }
        if (callbacks.isOwnThread() && server.isRunning()) {
            throw new IllegalStateException("a callback of this engine cannot close it: use a thread of your own");
        }
        Runnable cleaner = loops == null ? () -> {} : NettyTraces.cleanerOfThread();
        callbacks.beginClosing();
        server.close();
        changes.close();
        requests.endAll(LeaderClient.CLOSED);
        if (loops != null) {
            loops.close();
        }
        cleaner.run();
    }

    private CompletableFuture<EngineAnswer> propose(Command command) {
        return sender.propose(command);
    }

    private CompletableFuture<EngineAnswer> asOperator(Function<StateView, CompletableFuture<EngineAnswer>> request) {
        return answered(view -> sender.rights(view).isManagement() ? request.apply(view) : EngineSender.denied());
    }

    /** Plans on the current view; never on an agent of a cluster, which would do nothing else meanwhile. */
    private <T> CompletableFuture<T> planned(Function<StateView, T> planning) {
        return leader.current().thenApplyAsync(planning, planners());
    }

    private Executor planners() {
        if (settings.cluster() == null) {
            return Runnable::run;
        }
        return settings.callbacks() == null ? ForkJoinPool.commonPool() : callbacks;
    }

    /** Runs a request that plans on the current view. An exception of the planning becomes the reason of a refusal. */
    private CompletableFuture<EngineAnswer> answered(Function<StateView, CompletableFuture<EngineAnswer>> request) {
        return leader.current().thenComposeAsync(request, planners()).exceptionally(fault -> {
            Throwable cause = Objects.requireNonNullElse(fault.getCause(), fault);
            return cause instanceof CancellationException
                    ? leader.busyOrEnded()
                    : new EngineAnswer.Refused(
                            Objects.requireNonNullElse(cause.getMessage(), cause.toString()),
                            cause instanceof RefusedArgument refused ? refused.code() : RefusalCode.PLANNING_FAILED);
        });
    }

    private static CompletableFuture<EngineAnswer> then(
            CompletableFuture<EngineAnswer> first, Supplier<CompletableFuture<EngineAnswer>> next) {
        return first.thenCompose(answer -> answer instanceof EngineAnswer.Accepted ? next.get() : first);
    }

    /** Proposes a command without the token, which itself may not propose it. The caller has checked the rights. */
    private CompletableFuture<EngineAnswer> proposeChecked(Command command) {
        return leader.send(requestId -> new GatewayMessage.Propose(requestId, command));
    }
}
