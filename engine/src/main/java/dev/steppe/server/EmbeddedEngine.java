package dev.steppe.server;

import static dev.steppe.server.EngineSender.refused;

import dev.steppe.api.Acls;
import dev.steppe.api.ClusterMember;
import dev.steppe.api.DryRun;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineView;
import dev.steppe.api.Gauge;
import dev.steppe.api.Launch;
import dev.steppe.api.PendingStop;
import dev.steppe.api.Placements;
import dev.steppe.api.RegionMember;
import dev.steppe.api.StateChange;
import dev.steppe.api.Subscription;
import dev.steppe.base.Required;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.fsm.CommandRules;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.MemberChange;
import dev.steppe.keyvalue.QueueSettings;
import dev.steppe.keyvalue.Quota;
import dev.steppe.leader.node.PendingRegistrations;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.SchedulerConfig;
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
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.model.quota.QuotaStatus;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.volume.Volume;
import dev.steppe.raft.api.Member;
import dev.steppe.state.StateView;
import dev.steppe.transport.tcp.NettyTraces;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * The embeddable engine: one server of one region, alone or in a cluster. Methods may be called from any thread, see
 * {@link Engine}. Requests go to the leader ({@link RegionServer#request}); what depends on the state waits for a view
 * with everything that was committed before.
 */
final class EmbeddedEngine extends EmbeddedWork {
    /** Nodes that are registered by one entry of the log. */
    private static final int NODES_TOGETHER = 256;

    private final OpenRequests requests;

    private final PendingRegistrations pendingRegistrations;
    private final ChangeFeed changes;
    private final AmountCheck amounts = new AmountCheck();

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
        super(server, requests, wallClock, changes);
        this.requests = requests;
        this.changes = changes;
        this.loops = loops;
        this.pendingRegistrations = server.pendingRegistrations();
    }

    private EmbeddedEngine(EmbeddedEngine engine, String secret) {
        super(engine, secret);
        requests = engine.requests;
        changes = engine.changes;
        loops = engine.loops;
        pendingRegistrations = engine.pendingRegistrations;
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

    /** Registers the nodes from {@code start} on, group after group; {@code before} answers for those before. */
    private CompletableFuture<EngineAnswer> registerFrom(List<Node> nodes, int start, EngineAnswer before) {
        if (start >= nodes.size() || !(before instanceof EngineAnswer.Accepted)) {
            return CompletableFuture.completedFuture(before);
        }
        int end = Math.min(nodes.size(), start + NODES_TOGETHER);
        return registerTogether(nodes.subList(start, end)).thenCompose(response -> registerFrom(nodes, end, response));
    }

    @Override
    public EngineAnswer heartbeat(String nodeId) {
        List<String> nodeIds = List.of(Required.value("nodeId", nodeId));
        LongFunction<Ask> beat = requestId -> new GatewayMessage.Beat(requestId, nodeIds);
        if (!sender.allows(beat)) {
            return new EngineAnswer.Refused(EngineSender.DENIED);
        }
        if (!leader.isTaken(beat)) {
            return leader.busyOrEnded();
        }
        // In this order: a registration is answered after its node is in the view.
        boolean isRegistering = !leader.isRecovered() || pendingRegistrations.has(nodeId);
        return isRegistering || server.view().node(nodeId) != null
                ? new EngineAnswer.Accepted(0, -1)
                : new EngineAnswer.Refused(
                        CommandRules.notRegistered(List.of(nodeId)).message());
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
        amounts.check(job);
        long submitTimeMs = wallClock.time();
        return sender.send(requestId -> new GatewayMessage.Submit(requestId, job, checkIndex, submitTimeMs));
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
                return DryRun.refused(EngineSender.DENIED);
            }
            return server.isRunning()
                    ? DryRunPlanner.plan(job, server.dryRunBasis(view))
                    : DryRun.refused(leader.endReason());
        };
        return planned(planning).exceptionally(fault -> DryRun.refused(leader.busyReason()));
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
        return EngineStops.request(sender, Required.value("job", job), purge, wallClock.time());
    }

    @Override
    public List<PendingStop> pendingStops() {
        return EngineStops.pending(sender);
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
        return propose(dispatchOf(Required.value("job", job), meta, payload));
    }

    private Command.DispatchJob dispatchOf(JobKey parent, SortedMap<String, String> meta, byte[] payload) {
        return new Command.DispatchJob(
                parent, Required.value("meta", meta), Opaque.of(Required.value("payload", payload)), wallClock.time());
    }

    @Override
    public CompletableFuture<Launch> launch(JobKey parent, SortedMap<String, String> meta, byte[] payload) {
        Command.DispatchJob command = dispatchOf(Required.value("parent", parent), meta, payload);
        return propose(command)
                .thenApply(response -> new Launch(
                        response,
                        response instanceof EngineAnswer.Accepted accepted ? command.childAt(accepted.index()) : null));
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
    public CompletableFuture<EngineAnswer> configure(SchedulerConfig config) {
        return propose(new Command.SetSchedulerConfig(Required.value("config", config)));
    }

    @Override
    public CompletableFuture<EngineAnswer> setReservation(ReservationConfig config) {
        return setQueue(QueueSettings.OF_REGION.put("", Required.value("config", config), Command.ANY_INDEX));
    }

    @Override
    public CompletableFuture<EngineAnswer> setReservation(String nodePool, @Nullable ReservationConfig config) {
        Required.value("nodePool", nodePool);
        Write row = config == null
                ? QueueSettings.OF_POOLS.delete(nodePool, Command.ANY_INDEX)
                : QueueSettings.OF_POOLS.put(nodePool, config, Command.ANY_INDEX);
        return leader.onceCurrent(view -> propose(new Command.WithKeyValues(
                new Command.PutNodePool(view.pool(nodePool)), new Command.WriteKeyValues(List.of(row)))));
    }

    @Override
    public CompletableFuture<EngineAnswer> setWeight(String namespace, int weight) {
        Required.value("namespace", namespace);
        return setQueue(
                weight == 0
                        ? QueueSettings.WEIGHTS.delete(namespace, Command.ANY_INDEX)
                        : QueueSettings.WEIGHTS.put(namespace, QueueSettings.checkedWeight(weight), Command.ANY_INDEX));
    }

    private CompletableFuture<EngineAnswer> setQueue(Write row) {
        return leader.onceCurrent(view -> view.follows(ApplyRule.QUEUE_HAS_SETTINGS)
                ? propose(new Command.WriteKeyValues(List.of(row)))
                : refused(RefusalCode.LEVEL_TOO_LOW, "reserve nodes or weigh namespaces"));
    }

    @Override
    public CompletableFuture<EngineAnswer> putNodePool(NodePool pool) {
        return propose(new Command.PutNodePool(Required.value("pool", pool)));
    }

    @Override
    public CompletableFuture<EngineAnswer> deleteNodePool(String name) {
        Command.DropNodePool drop = new Command.DropNodePool(Required.value("name", name));
        Command.WriteKeyValues settings =
                new Command.WriteKeyValues(List.of(QueueSettings.OF_POOLS.delete(name, Command.ANY_INDEX)));
        return leader.onceCurrent(view ->
                propose(view.follows(ApplyRule.QUEUE_HAS_SETTINGS) ? new Command.WithKeyValues(drop, settings) : drop));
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
    public List<Gauge> metrics() {
        return new RegionGauges(settings.region())
                .addServer(server.status(), server.meter())
                .addLevels(server.buildOf(server.status().memberId()).orElseThrow(), server.view())
                .addRows(
                        sender.viewIf(Rights::isManagement), row -> row.status().client())
                .addReplication(server.authority(), server.view())
                .addQueue(server.queue(), wallClock.time())
                .toList();
    }

    @Override
    public CompletableFuture<EngineAnswer> putQuota(String name, QuotaLimit limit) {
        Quota quota = Quota.of(Required.value("limit", limit));
        return writeQuota(Quota.TABLE.put(Quota.checkedName(name), quota, Command.ANY_INDEX));
    }

    @Override
    public CompletableFuture<EngineAnswer> deleteQuota(String name) {
        return writeQuota(Quota.TABLE.delete(Required.value("name", name), Command.ANY_INDEX));
    }

    @Override
    public CompletableFuture<EngineAnswer> assignQuota(String namespace, @Nullable String quota) {
        Required.value("namespace", namespace);
        return writeQuota(
                quota == null
                        ? Quota.ASSIGNMENTS.delete(namespace, Command.ANY_INDEX)
                        : Quota.ASSIGNMENTS.put(namespace, quota, Command.ANY_INDEX));
    }

    private CompletableFuture<EngineAnswer> writeQuota(Write row) {
        return leader.onceCurrent(view -> view.follows(ApplyRule.QUOTAS_LIMIT_NAMESPACES)
                ? propose(new Command.WriteKeyValues(List.of(row)))
                : refused(RefusalCode.LEVEL_TOO_LOW, "enforce quotas"));
    }

    @Override
    public List<QuotaStatus> quotas() {
        return Quota.statusIn(sender.viewIf(rights -> rights.allows(Capability.QUOTA_READ)));
    }

    @Override
    public QueueStatus queue() {
        sender.viewIf(Rights::isManagement);
        return server.queue();
    }

    @Override
    public CompletableFuture<Placements> settled(JobKey job) {
        return new JobPlacements(Required.value("job", job), sender, settings).settled(leader);
    }

    @Override
    public Optional<JobState> state(JobKey job) {
        return new JobPlacements(Required.value("job", job), sender, settings).state(server.view());
    }

    @Override
    public EngineView view() {
        return new EngineViewOf(sender.viewIf(Rights::isManagement));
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
                    "this engine has no executor for listeners: give one to watch, or to EngineConfig.withCallbacks");
        }
        return watch(sinceIndex, listener, settings.callbacks());
    }

    @Override
    public Optional<Allocation> findCollected(AllocationId id) {
        return server.findCollected(Required.value("id", id))
                .filter(row -> sender.rights(server.view())
                        .allows(Capability.READ_JOB, row.slot().job().namespace()));
    }

    @Override
    public boolean collect() {
        sender.viewIf(Rights::isManagement);
        return leader.isTaken(GatewayMessage.Collect::new);
    }

    @Override
    public int doWork() {
        sender.requireNoToken();
        int workCount = server.doWork();
        changes.drive();
        return workCount;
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
        RecordCaches.clear();
    }

    private CompletableFuture<EngineAnswer> propose(Command command) {
        return sender.propose(command);
    }

    @Override
    public CompletableFuture<EngineAnswer> drain(String nodeId, DrainSpec spec) {
        return propose(new Command.DrainNodes(List.of(Required.value("nodeId", nodeId)), Required.value("spec", spec)));
    }

    @Override
    public CompletableFuture<List<ClusterMember>> members() {
        return new EmbeddedMembers(server, sender, leader).members();
    }

    @Override
    public SortedMap<String, List<RegionMember>> otherRegions() {
        return new EmbeddedMembers(server, sender, leader).otherRegions();
    }

    @Override
    public CompletableFuture<EngineAnswer> joinRegion(Member other) {
        return new EmbeddedMembers(server, sender, leader).joinRegion(Required.value("server", other));
    }

    @Override
    public CompletableFuture<EngineAnswer> removeRegion(String name) {
        return new EmbeddedMembers(server, sender, leader).removeRegion(Required.value("name", name));
    }

    @Override
    public CompletableFuture<EngineAnswer> addMember(Member member) {
        return new EmbeddedMembers(server, sender, leader).add(member, settings.cluster() == null);
    }

    @Override
    public CompletableFuture<EngineAnswer> promoteMember(int memberId) {
        return new EmbeddedMembers(server, sender, leader).change(MemberChange.PROMOTE, memberId);
    }

    @Override
    public CompletableFuture<EngineAnswer> removeMember(int memberId) {
        return new EmbeddedMembers(server, sender, leader).change(MemberChange.REMOVE, memberId);
    }

    @Override
    public CompletableFuture<EngineAnswer> transferLeadership(int memberId) {
        return new EmbeddedMembers(server, sender, leader).change(MemberChange.LEAD, memberId);
    }
}
