package dev.steppe.server;

import dev.steppe.api.DryRun;
import dev.steppe.api.RegionMember;
import dev.steppe.archive.Archive;
import dev.steppe.base.Api;
import dev.steppe.base.Internal;
import dev.steppe.base.OperatingFault;
import dev.steppe.base.Required;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.gateway.CatalogReader;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.IdentityIssuer;
import dev.steppe.leader.LeaderMessage;
import dev.steppe.leader.node.HeartbeatConfig;
import dev.steppe.leader.node.PendingRegistrations;
import dev.steppe.metrics.ServerMeter;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.retention.Retention;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.queue.QueueReport;
import dev.steppe.queue.QueueView;
import dev.steppe.queue.WaitReport;
import dev.steppe.raft.api.RaftServer;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.node.MemberBuild;
import dev.steppe.rebalance.MoveRequests;
import dev.steppe.rebalance.Rebalancer;
import dev.steppe.region.RolloutRecord;
import dev.steppe.replication.Authority;
import dev.steppe.runtime.AgentHost;
import dev.steppe.runtime.FailStop;
import dev.steppe.runtime.GuardedFuture;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.NamedThreads;
import dev.steppe.runtime.SteadyClock;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.state.StateView;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.agrona.BufferUtil;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * One running server of one region. Methods may be called from any thread and do not block, unless they say otherwise;
 * {@link #doWork} belongs to the one thread that drives the invoked layout.
 *
 * <p>A fault ends this server and nothing else: from then on it writes, sends and acknowledges nothing, answers open
 * requests, ends its threads and releases its directory, so that it can be opened again. The halt switch of its
 * {@link ServerWorld} is pressed at once.
 */
@Api
public final class RegionServer implements AutoCloseable {

    private final String name;
    private final String region;
    private final Path directory;
    private final NanoClock clock;
    private final Authority authority;
    private final ServerParts parts;
    private final AgentHost host;
    private final FailStop failStop;
    private final ServerWorld.@Nullable Network network;
    private final Runnable loopRemoval;
    private final FaultReport faultReport;
    private final ServerConfig.Work work;
    private final ServerTuning tuning;
    private final PluginChecks checks;
    private final Forecasts forecasts;
    private final int plannerCount;
    private final int maxLevel;
    private final int entryMaxBytes;
    private final ServerRequests openRequests;
    private final GuardedFuture.Guard waitGuard = this::beforeWait;
    private final AtomicLong nextRequestId = new AtomicLong(1);
    private final CountDownLatch end = new CountDownLatch(1);
    private boolean isReleased;

    /** Called once with the fault that ended a server; {@code isReleased}: whether its directory is already free. */
    @FunctionalInterface
    interface FaultListener {
        void onEnd(HaltSwitch.Halt fault, boolean isReleased);
    }

    /** What the end of a server needs: its fail-stop, the event loops that it leaves, the fault listener. */
    private record Shutdown(FailStop failStop, ServerWorld.@Nullable Network network, FaultListener faults) {}

    private RegionServer(
            ServerConfig config,
            ServerTuning tuning,
            ServerParts parts,
            AgentHost host,
            Shutdown shutdown,
            NanoClock clock) {
        this.clock = SteadyClock.of(clock);
        this.name = config.serverName();
        region = config.region();
        directory = config.directory();
        authority = new Authority(region, config.lanes().authoritativeRegion());
        this.parts = parts;
        this.host = host;
        failStop = shutdown.failStop();
        network = shutdown.network();
        loopRemoval = network == null ? () -> {} : network.stopsWith(failStop);
        openRequests = new ServerRequests(failStop);
        faultReport = new FaultReport(shutdown.failStop(), shutdown.faults());
        work = config.work();
        this.tuning = tuning;
        checks = ServerWiring.checks(tuning.environment());
        plannerCount = config.plannerCount();
        maxLevel = config.maxLevel();
        entryMaxBytes = config.raft().maxEntryBytes();
        PlannerConfig planning = PlannerConfig.DEFAULT.withEntryBytes(entryMaxBytes);
        forecasts =
                new Forecasts(() -> new Planner(planning, ServerWiring.scorers(tuning.environment()), checks), checks);
    }

    /**
     * Opens or recovers the server in its directory and starts its agents. Blocks while the log is recovered. Refuses a
     * directory that another process holds, or that belongs to another cluster or member, and a JVM without its flag.
     */
    public static RegionServer open(ServerConfig config, ServerWorld world) throws OperatingFault {
        return open(config, ServerTuning.NONE, world);
    }

    /** Opens the server of an agent, like {@link #open(ServerConfig, ServerWorld)} but with its tuning. */
    @Internal
    public static RegionServer open(ServerConfig config, ServerTuning tuning, ServerWorld world) throws OperatingFault {
        return open(config, tuning, world, (fault, isReleased) -> {});
    }

    static RegionServer open(ServerConfig config, ServerTuning tuning, ServerWorld world, FaultListener faults)
            throws OperatingFault {
        Required.value("config", config);
        Required.value("world", world);
        // Checked first: an Agrona class that has failed to load once fails with another error every time after.
        if (!Object.class.getModule().isExported("jdk.internal.misc", BufferUtil.class.getModule())) {
            throw new OperatingFault("this JVM does not export jdk.internal.misc, which the engine needs: start it with"
                    + " --add-exports=java.base/jdk.internal.misc=ALL-UNNAMED");
        }
        FailStop failStop = new FailStop(world.haltSwitch());
        ServerWorld.Network network = world.network();
        ServerParts parts = ServerWiring.wire(config, tuning, world.with(failStop));
        AgentHost host;
        try {
            host = parts.startAgents(config, network, failStop);
        } catch (OutOfMemoryError noThread) {
            parts.closeLinks();
            parts.closeFiles(failStop);
            throw noThread;
        }
        Shutdown shutdown = new Shutdown(failStop, network, faults);
        RegionServer server = new RegionServer(config, tuning, parts, host, shutdown, world.clock());
        failStop.whenStopped(server::onFault);
        return server;
    }

    /** Fails if a server with this rollout watcher would not open. */
    @Internal
    public static void checkWatcher(String name, SortedMap<String, String> settings) throws OperatingFault {
        var _ = ServerWiring.plugin(name, settings);
    }

    /** Sets who answers the requests of clients for services while this server leads; until then they are refused. */
    @Internal
    public void connectCatalog(CatalogReader reader) {
        parts.leader().connectCatalog(reader);
    }

    /**
     * Sets how many bytes of heap this server gives to the state, instead of a third of the heap. The smallest budget
     * among its servers holds for a region ({@code engine/docs/operate/memory.md}). Any thread, at any time.
     */
    public void limitState(long budgetBytes) {
        if (budgetBytes <= 0) {
            throw new IllegalArgumentException("the budget of the state must be above 0 bytes: " + budgetBytes);
        }
        parts.leader().limitState(budgetBytes);
    }

    /** A consistent snapshot of the status of its Raft member. */
    public RaftStatus status() {
        return parts.raft().status();
    }

    /** See {@link RaftServer#leaseIndex}; like the indexes of {@link #status}, it has no shift. */
    @Internal
    public long leaseIndex() {
        return parts.raft().leaseIndex();
    }

    /** A reading of its monotonic clock. */
    @Internal
    public long nowNs() {
        return clock.nanoTime();
    }

    /** Where its log and snapshots are. */
    @Internal
    public Path directory() {
        return directory;
    }

    /** The times of its stages and the depths of its queues. */
    @Internal
    public ServerMeter meter() {
        return parts.meter();
    }

    /** The program of a member of the region, which may be this one; empty while there is no link to it. */
    @Internal
    public Optional<MemberBuild> buildOf(int memberId) {
        return memberId == status().memberId()
                ? Optional.of(new MemberBuild(OwnBuild.name(), maxLevel))
                : parts.raft().buildOf(memberId);
    }

    /** The newest published state. After the opening it passes through the states of the log that is replayed. */
    public StateView view() {
        return parts.published().get();
    }

    /**
     * An allocation that was removed from the state, as it was then; empty if there was none, or if it is no longer
     * kept ({@link ServerConfig.Work#history()}). May read the disk.
     */
    public Optional<Allocation> findCollected(AllocationId id) {
        Archive archive = parts.archive();
        return archive == null
                ? Optional.empty()
                : archive.find(id, parts.raft().logTimeMs() + view().shift().logTimeMs());
    }

    /**
     * What the submission of {@code job} would do in this region, planned on the newest state without any effect. For a
     * job of several regions, it plans this region's part. Plans on the calling thread, and reads every node for each
     * group.
     */
    public DryRun explain(Job job) {
        return DryRunPlanner.planIn(region, Required.value("job", job), dryRunBasis(view()));
    }

    /** Plans moves with the checks of this server, and on a leader around what waiting jobs reserve. */
    @Internal
    public Rebalancer rebalancer() {
        return ServerWiring.rebalancer(
                tuning.environment(), view -> dryRunBasis(view).claims());
    }

    MoveRequests moveRequests() {
        return ServerWiring.moveRequests(tuning.environment());
    }

    DryRunPlanner.Basis dryRunBasis(StateView view) {
        return new DryRunPlanner.Basis(view, queueView(), tuning.environment(), entryMaxBytes);
    }

    ServerParts parts() {
        return parts;
    }

    /**
     * The jobs that wait for capacity in the newest state, read on the calling thread. Blocks while another thread
     * makes a forecast. Any thread.
     */
    public QueueStatus queue() {
        return queueIn(view());
    }

    QueueStatus queueIn(StateView view) {
        QueueView leaders = queueView();
        return QueueReport.of(view, leaders, forecaster(view, leaders));
    }

    /** {@link #queue()} without the work of expected starts. Any thread. */
    @Internal
    public QueueStatus queueWithoutStarts(StateView view) {
        return QueueReport.of(view, queueView());
    }

    /**
     * The entry of one job in {@link #queue()}, which is cheaper than the whole queue; empty if the job does not wait.
     * Any thread.
     */
    public Optional<QueueStatus.WaitingJob> waiting(JobKey job) {
        StateView view = view();
        QueueView leaders = queueView();
        return QueueReport.ofJob(job, view, leaders, forecaster(view, leaders));
    }

    /** What the job waits for in {@code view}; null if it does not exist. Any thread. */
    @Internal
    public @Nullable JobState stateOf(JobKey job, StateView view) {
        return WaitReport.stateOf(job, view, checks, queueView());
    }

    private QueueReport.Forecaster forecaster(StateView view, @Nullable QueueView leaders) {
        long nowMs = parts.raft().logTimeMs() + view.shift().logTimeMs();
        return forecasts.of(view, leaders, Math.max(view.logTimeMs(), nowMs));
    }

    @Nullable
    QueueView queueView() {
        return parts.leader().queueView();
    }

    /** Lets {@code issuer} sign and verify workload identities whenever this server leads. Any thread. */
    @Internal
    public void issueIdentities(IdentityIssuer issuer) {
        parts.leader().issueIdentities(issuer);
    }

    /** How many planners this server runs while it leads. */
    public int plannerCount() {
        return plannerCount;
    }

    /** The longest time between two heartbeats of a node at present; 0 if nodes never time out. */
    public long heartbeatTtlMs() {
        HeartbeatConfig heartbeats = tuning.heartbeatConfig(work);
        return heartbeats == null ? 0 : heartbeats.ttlMs(view());
    }

    /** The settings of heartbeats; null if nodes never time out. */
    @Nullable
    HeartbeatConfig heartbeatConfig() {
        return tuning.heartbeatConfig(work);
    }

    /** How long this server keeps ended rows while it leads. */
    @Internal
    public Retention retention() {
        return work.retention();
    }

    /** The tuning that this server was opened with. */
    @Internal
    public ServerTuning tuning() {
        return tuning;
    }

    /** The archive, for lookups only; null if this server keeps no history. */
    @Internal
    public @Nullable Archive archive() {
        return parts.archive();
    }

    /** Why no history is kept although it is configured; null if it is kept or not configured. */
    public @Nullable String archiveFault() {
        Archive archive = parts.archive();
        return archive == null ? null : archive.fault();
    }

    /** The region from which all others copy ACLs, namespaces, quotas and node pools; empty if there is none. */
    public String authoritativeRegion() {
        return authority.source();
    }

    /** Which objects this region copies from another one. */
    Authority authority() {
        return authority;
    }

    /** Whether this server has led since it was opened: its state is then fully recovered. */
    boolean hasLed() {
        return parts.leader().hasLed();
    }

    /** Whether it has led, and its view has the level that it has proposed. */
    boolean hasSettledLead() {
        return hasLed() && !parts.leader().isRaisingLevel();
    }

    /** Whether it works only inside {@link #doWork}. */
    boolean isInvoked() {
        return work.layout() == ThreadLayout.INVOKED;
    }

    /** Nodes whose registration is not answered yet. */
    PendingRegistrations pendingRegistrations() {
        return parts.pendingRegistrations();
    }

    /** Whether its agents are running. */
    public boolean isRunning() {
        return host.isRunning();
    }

    /** Ends this server as a fault of its own would, for a reason that only its embedder knows. Does not block. */
    public void halt(OperatingFault fault) {
        failStop.halt(HaltSwitch.FAULT, String.valueOf(fault.getMessage()), fault);
    }

    /** The fault that ended this server; null if there was none. */
    public @Nullable String fault() {
        HaltSwitch.Halt fault = failStop.fault();
        return fault == null ? null : fault.sentence();
    }

    /**
     * Submits a request. Clients may send {@code Beat}, {@code Renew}, {@code Sync}, {@code Submit}, {@code Steer}, and
     * {@code Propose} with a {@code Command.OfClient}. The process itself may also propose a
     * {@code Command.OfOperator}. Any other command is refused with a message, and a follower answers
     * {@code NotLeader}; {@link #request} finds the leader.
     *
     * <p>False means back-pressure, or that this server has ended: the request was not accepted, and {@code onResponse}
     * is not called. Otherwise it is called once, on an agent of this server or on the thread that ends it; after a
     * fault with {@code Unknown} and the reason. It must not block, nor close this server; what it throws is logged.
     */
    public boolean ask(Ask request, Consumer<Answer> onResponse) {
        Required.value("ask", request);
        Required.value("answered", onResponse);
        return post(request.requestId(), onResponse, open -> new LeaderMessage.Request(request, false, open));
    }

    /** Like {@link #ask}, as if a client without a certificate had sent the request: its reports have a cadence. */
    @Internal
    public boolean askAsClient(Ask request, Consumer<Answer> onResponse) {
        return post(request.requestId(), onResponse, open -> new LeaderMessage.Request(request, true, open));
    }

    /**
     * Sends a request to the leader of the region, wherever it is: the same requests as {@link #ask}, and those about
     * the region's servers ({@link GatewayMessage.OfServer}). A follower forwards it over the lane of
     * {@link ServerConfig.Lanes}; a member that is not listed there is reached on the port after its Raft port.
     *
     * <p>The request is sent again while no server leads, at most for 10 s, and is then answered {@code Busy}. It is
     * never carried out twice: if the link or the leadership ends in between, the response is {@code Unknown}. After an
     * {@code Accepted}, {@link #view()} has the accepted entry. The future completes on an agent of this server, or on
     * the thread that ends it: dependents must neither block nor close this server. There, waiting for a future of this
     * server throws {@code IllegalStateException}.
     *
     * @param request makes the request from its id
     */
    public CompletableFuture<Answer> request(LongFunction<Ask> request) {
        CompletableFuture<Answer> answered = newFuture();
        request(Required.value("ask", request), answered::complete);
        return answered;
    }

    /** Sends a request like {@link #request(LongFunction)}; {@code onResponse} is called in any case. */
    void request(LongFunction<Ask> request, Consumer<Answer> onResponse) {
        long requestId = nextRequestId.getAndIncrement();
        Ask made = request.apply(requestId);
        if (!post(requestId, onResponse, open -> new LeaderMessage.ToLeader(made, open))) {
            onResponse.accept(
                    isRunning()
                            ? new GatewayMessage.Busy(requestId)
                            : new GatewayMessage.Unknown(requestId, "the server has ended"));
        }
    }

    /** The other regions of the federation by name, each with its voters. */
    public SortedMap<String, List<RegionMember>> otherRegions() {
        ExternalLinks links = parts.forward();
        return links == null ? Collections.emptySortedMap() : links.directory().regions();
    }

    /**
     * Joins the federation of the region whose server has its lane at {@code address}, {@code host:port}. Either region
     * is admitted again if it had left. Needs {@link ServerConfig.Discovery} in both. Completes like {@link #request},
     * within 15 s.
     */
    public CompletableFuture<Answer> joinRegion(String address) {
        Required.value("address", address);
        return changeFederation((federation, onResponse) -> federation.join(address, onResponse));
    }

    /** Removes a region from the whole federation until it joins again. Completes like {@link #request}. */
    public CompletableFuture<Answer> removeRegion(String name) {
        Required.value("name", name);
        return changeFederation((federation, onResponse) -> federation.remove(name, onResponse));
    }

    private CompletableFuture<Answer> changeFederation(BiConsumer<RegionFederation, Consumer<Answer>> change) {
        CompletableFuture<Answer> response = newFuture();
        ExternalLinks links = parts.forward();
        if (links == null) {
            response.complete(new GatewayMessage.Refused(0, Refusal.of(RefusalCode.REGION_NOT_FEDERATING, region)));
        } else if (!post(
                0,
                response::complete,
                open -> new LeaderMessage.DirectoryTask(() -> change.accept(links.directory(), open)))) {
            response.complete(
                    isRunning() ? new GatewayMessage.Busy(0) : new GatewayMessage.Unknown(0, "the server has ended"));
        }
        return response;
    }

    private boolean post(
            long requestId, Consumer<Answer> onResponse, Function<Consumer<Answer>, LeaderMessage.External> message) {
        Consumer<Answer> open = openRequests.open(requestId, onResponse);
        // A request that cannot be withdrawn was already answered when the server ended.
        return post(message.apply(open)) || !openRequests.withdraw(open);
    }

    private <T> CompletableFuture<T> newFuture() {
        return new GuardedFuture<>(waitGuard);
    }

    private @Nullable BooleanSupplier beforeWait() {
        if (needsCurrentThread()) {
            throw GuardedFuture.refusal("server");
        }
        return null;
    }

    /** Whether open requests may depend on the calling thread, so that it must not wait for them. */
    boolean needsCurrentThread() {
        return host.isInDutyCycle()
                || openRequests.isResponding()
                || (network != null
                        && (network.raftLoops().isCarrying()
                                || network.forwardLoops().isCarrying()));
    }

    /** Sends a message to the leader agent; false if its mailbox is full, or the server has ended. */
    boolean post(LeaderMessage.External message) {
        if (!isRunning() || !parts.leader().post(message)) {
            return false;
        }
        if (end.getCount() == 0) {
            respondToAll(); // The server was closed in between: its agent no longer reads the mailbox.
        }
        return true;
    }

    /**
     * How many request and response pairs were exchanged with {@code region} to register {@code rolloutId} before it
     * was run; 0 unless this server registered it (the newest 256 are kept).
     */
    public int registrationRoundTrips(String rolloutId, String region) {
        return parts.federation().registrationPairs(rolloutId, region);
    }

    /** Passes on what rollouts change while this server leads. {@code listener} must neither wait nor throw. */
    @Internal
    public void auditRollouts(Consumer<RolloutRecord> listener) {
        parts.federation().audit(listener);
    }

    /** Why no rollout watcher runs here; null if one does. */
    public @Nullable String watcherAbsence() {
        String absence = parts.federation().watcherAbsence();
        return absence.isEmpty() ? null : absence;
    }

    /**
     * Periodic jobs that cannot start a child, each with the reason in a message, such as a time zone that this JDK
     * does not know. Empty while this server does not lead.
     */
    public SortedMap<JobKey, String> skippedJobs() {
        return parts.leader().skippedJobs();
    }

    /**
     * Runs one duty cycle of every agent; only in the invoked layout, always from the same thread. An interrupt of that
     * thread does no harm. The call that meets a fault also ends this server; returns 0 from then on.
     */
    public int doWork() {
        int workCount = host.doWork();
        if (failStop.isStopped() && !host.isInDutyCycle()) {
            close();
        }
        return workCount;
    }

    /**
     * Ends every agent, link and thread of this server, answers open requests, and releases its directory. Blocks until
     * all have ended. A leader first transfers its leadership, which takes a few milliseconds and at most one election
     * time-out; in the invoked layout only if the calling thread drives the server. Idempotent. Refused with
     * {@code IllegalStateException} on an agent of this server: no thread can wait for its own end.
     *
     * <p>The snapshot after a raised level gets up to five seconds to finish; otherwise the next start takes it.
     */
    @Override
    public void close() {
        if (host.isInDutyCycle()) {
            throw new IllegalStateException("an agent of this server cannot close it: use a thread of your own");
        }
        release();
        respondToAll();
        faultReport.send(true);
    }

    /**
     * Hands the leadership over before {@link #close}, and for {@code lingerMs} still responds to requests that
     * followers had sent here.
     */
    @Internal
    public void stepDown(long lingerMs) {
        parts.stepDown(host, new AgentHost.Limit(clock, lingerMs * 1_000_000));
    }

    /** Releases everything that the server holds. A second caller waits until the first has finished. */
    private synchronized void release() {
        if (!isReleased) {
            isReleased = true;
            closeAnyway(() -> parts.awaitRequestedSnapshot(host));
            closeAnyway(() -> parts.raft().handOver(host));
            closeAnyway(parts::closeLinks);
            host.close();
            closeAnyway(() -> parts.closeFiles(failStop));
            loopRemoval.run();
            end.countDown();
        }
    }

    /** Runs {@code closing} even after a fault: one part that fails to close must not keep the others open. */
    private void closeAnyway(Runnable closing) {
        try {
            closing.run();
        } catch (RuntimeException e) {
            failStop.halt(HaltSwitch.BROKEN, "the server did not shut down cleanly: " + e, e);
        }
    }

    private void respondToAll() {
        openRequests.respondToAll(() -> closeAnyway(parts.leader()::end));
    }

    /**
     * Ends the server after a fault. The faulting thread cannot wait for its own end, so a new thread does that, or the
     * driving thread in the invoked layout.
     */
    private void onFault(HaltSwitch.Halt fault) {
        if (work.layout() == ThreadLayout.INVOKED) {
            return;
        }
        NamedThreads threads = new NamedThreads(name + "-end", failStop);
        try {
            threads.newThread(this::close).start();
            threads.newThread(() -> faultReport.sendUnlessSoon(end)).start();
        } catch (OutOfMemoryError noThread) {
            faultReport.send(false);
        }
    }
}
