package dev.steppe.load;

import dev.steppe.agent.config.ServerDefaults;
import dev.steppe.agent.process.ServerAccess;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.serving.ApiServer;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.link.GatewayClient;
import dev.steppe.cluster.Federation;
import dev.steppe.cluster.FederationConfig;
import dev.steppe.command.Command;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.load.LoadOptions.Pace;
import dev.steppe.meter.Usage;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.runtime.AgentHost;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerWorld;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.agrona.concurrent.Agent;
import org.jspecify.annotations.Nullable;

/**
 * The servers and clients of a load run. Owned by the calling thread, which also runs the servers while it waits, if
 * they have no threads of their own.
 */
final class LoadRegion implements AutoCloseable {
    static final String NAME = "load";

    private static final long TIMEOUT_MS = 120_000;
    /** Latencies are stamped by the servers, not at a poll; each poll takes a processor from the servers. */
    private static final long POLL_MAX_NS = 10_000_000;
    /** Short waits are polled more often, as the next operation begins only after them. */
    private static final long POLL_MIN_NS = 100_000;
    /** A poll comes after this fraction of the time that was waited so far. */
    private static final int POLL_DIVISOR = 10;
    /** The log is quiet once it has not grown for this long. */
    private static final long QUIET_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** Without a new plan for this long, it is worth reading whether an evaluation is pending. */
    private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(300);

    private final LoadOptions options;
    private final ServerWorld world;
    private final StageRecorder recorder;
    private final Runnable poll;
    private final Federation federation;
    private final DutyCycleMeter invoked = new DutyCycleMeter();
    private final AtomicInteger unansweredCount = new AtomicInteger();
    private volatile String refusal = "";
    private final ApiConnections connections = new ApiConnections();
    private @Nullable ApiServer api;
    private @Nullable Clients clients;

    private record Clients(
            AgentHost host,
            SimulatedNodes machines,
            ProtocolChannel reports,
            SubmissionChannel channel,
            JobSubmitter submitter) {}

    /** Starts the servers; {@code poll} is called often while the calling thread waits. */
    LoadRegion(LoadOptions options, ServerWorld world, StageRecorder recorder, Runnable poll) throws OperatingFault {
        this.options = options;
        this.world = world;
        this.recorder = recorder;
        this.poll = poll;
        LoadOptions.Servers servers = options.servers();
        long heartbeatMs = options.clients() == LoadOptions.Clients.NONE ? 0 : ServerDefaults.NODE_HEARTBEAT_MS;
        FederationConfig config = FederationConfig.ofAgents(
                List.of(NAME),
                servers.replicas(),
                options.directory(),
                ServerDefaults.work(servers.planners(), servers.layout(), heartbeatMs));
        federation = Federation.start(config, world.with(recorder), (region, view) -> {});
    }

    /** Starts the clients, and returns when {@code nodes} are registered. */
    void connect(List<Node> nodes, JobTracker tracker) throws OperatingFault {
        GatewayClient nodeClient = federation.client(NAME, "machines", TIMEOUT_MS);
        SimulatedNodes machines = options.clients() == LoadOptions.Clients.NONE
                ? SimulatedNodes.silent(nodeClient, nodes)
                : SimulatedNodes.live(nodeClient, NAME, nodes, world, options.kind());
        GatewayClient owner = federation.client(NAME, "owner", TIMEOUT_MS);
        SubmissionChannel channel = options.via() == LoadOptions.Via.HTTP
                ? connections.to(serveApi(leader()))
                : new ProtocolChannel(owner, world.wallClock());
        JobSubmitter submitter = new JobSubmitter(channel, tracker, world.clock());
        List<Agent> agents = new ArrayList<>(machines.agents());
        agents.add(owner);
        agents.add(submitter);
        AgentHost host =
                AgentHost.start("clients", ThreadLayout.SHARED, IdleChoice.BACK_OFF, world.haltSwitch(), agents);
        clients = new Clients(host, machines, new ProtocolChannel(nodeClient, world.wallClock()), channel, submitter);
        await(machines::areRegistered, "every machine to register");
    }

    /** Serves the API of {@code server} as an agent does, on a free port of the loopback interface. */
    private AgentClient serveApi(RegionServer server) throws OperatingFault {
        RegionAccess access = new ServerAccess(
                NAME,
                server,
                listener -> federation.follow(NAME, server.status().memberId(), listener),
                List.of(),
                RegionAccess.Places.NONE,
                VariableKeys.own(options.directory().resolve(VariableKeys.FILE_NAME)));
        api = new ApiServer(List.of(access), world.wallClock()::time);
        return AgentClient.of(api.listen(NAME, 0), "", "");
    }

    /** Passes the state after each command to {@code listener}, on a thread of the present leader. */
    void follow(Consumer<StateView> listener) throws OperatingFault {
        federation.follow(NAME, leader().status().memberId(), listener);
    }

    /** A new region starts at the oldest level, which has no quotas. */
    void awaitNewestLevel() throws OperatingFault {
        await(view -> view.level() == ApplyRule.NEWEST_LEVEL, "the servers to raise their level");
    }

    /** Sends a command with the rights of an operator. For any thread. */
    void operate(Command command, Consumer<String> onResponse) {
        CompletableFuture<Void> _ = servers()
                .get(recorder.leaderId() - 1)
                .request(requestId -> new GatewayMessage.Propose(requestId, command))
                .thenAccept(response ->
                        onResponse.accept(response instanceof GatewayMessage.Accepted ? "" : response.toString()));
    }

    /** For the thread of the submitter. */
    SubmissionChannel channel() {
        return clients().channel();
    }

    private Clients clients() {
        return Objects.requireNonNull(clients, "not connected");
    }

    SimulatedNodes machines() {
        return clients().machines();
    }

    JobSubmitter submitter() {
        return clients().submitter();
    }

    /** From now on the machines start what is placed on them; returns when they have caught up. */
    void runAllocations() throws OperatingFault {
        machines().runAllocations();
        await(machines()::areUpToDate, "the machines to start what is placed on them");
    }

    RegionServer leader() throws OperatingFault {
        await(() -> federation.leader(NAME).isPresent(), "a leader");
        return federation.leader(NAME).orElseThrow();
    }

    /** The newest state of the server that committed last. */
    StateView view() {
        return federation.servers(NAME).get(recorder.leaderId() - 1).view();
    }

    List<RegionServer> servers() {
        return federation.servers(NAME);
    }

    /** See {@link StageRecorder#placedCount}. */
    long placedCount() {
        return recorder.placedCount();
    }

    long nowNs() {
        return world.clock().nanoTime();
    }

    /**
     * Submits jobs of {@code count} allocations, and returns when they are placed or no evaluation is pending any more.
     *
     * @param jobs makes the next submission, with the given number of allocations
     * @return how many were submitted: fewer than {@code jobCount} only if a closed loop found the fleet full
     */
    int place(IntFunction<Submission> jobs, int jobCount, int count, Pace pace) throws OperatingFault {
        long wantedCount = placedCount()
                + (pace instanceof Pace.Recorded recorded
                        ? recorded.trace().allocationCount()
                        : (long) jobCount * count);
        JobSubmitter submitter = submitter();
        submitter.begin(jobs, jobCount, count, pace);
        IdleDetector idle = new IdleDetector();
        // Between two jobs, a closed loop on a stalled machine looks idle too; only a blocked job ends it.
        BooleanSupplier isOver = () -> submitter.answeredCount() == jobCount
                ? placedCount() >= wantedCount || idle.isIdle()
                : submitter.isDone() && idle.isIdle() && has(Evaluation.Status.BLOCKED);
        await(isOver, "the jobs to be placed");
        return submitter.answeredCount();
    }

    private boolean has(Evaluation.Status status) {
        AtomicInteger count = new AtomicInteger();
        view().forEachOpenEvaluation(evaluation -> count.addAndGet(evaluation.status() == status ? 1 : 0));
        return count.get() > 0;
    }

    /** Returns when {@code jobs} are accepted. */
    void submit(List<Job> jobs) throws OperatingFault {
        Iterator<Job> next = jobs.iterator();
        submitter().begin(count -> new Submission.OfJob(next.next()), jobs.size(), 0, new Pace.AsAccepted());
        await(submitter()::isDone, "the jobs to be accepted");
    }

    /** Returns when {@link #placedCount} has reached {@code wantedCount}, or no evaluation is pending any more. */
    void awaitPlanned(long wantedCount) throws OperatingFault {
        IdleDetector idle = new IdleDetector();
        await(() -> placedCount() >= wantedCount || idle.isIdle(), "the jobs to be placed");
    }

    /** Reports a status of {@code rows} as their nodes would; returns when the servers have accepted it. */
    void report(List<Allocation> rows, Allocation.ClientStatus status, Allocation.Health health) throws OperatingFault {
        Map<String, List<ReportItem>> byNode = new TreeMap<>();
        for (Allocation row : rows) {
            byNode.computeIfAbsent(row.nodeId(), _ -> new ArrayList<>()).add(new ReportItem(row.id(), status, health));
        }
        unansweredCount.addAndGet(byNode.size());
        Runnable sending = () -> byNode.forEach((nodeId, reports) -> send(new NodeReport(nodeId, reports)));
        await(() -> clients().reports().client().post(sending), "the machines to take a report");
        await(() -> unansweredCount.get() == 0, "the reports to be accepted");
    }

    private void send(NodeReport report) {
        clients()
                .reports()
                .send(requestId -> new GatewayMessage.Propose(requestId, Command.Report.of(report)), reason -> {
                    if (!reason.isEmpty()) {
                        refusal = "a report of node " + report.nodeId() + " was not accepted: " + reason;
                    }
                    unansweredCount.decrementAndGet();
                });
    }

    /** Returns when the log has stopped growing. */
    void awaitQuietLog() throws OperatingFault {
        IdleDetector idle = new IdleDetector();
        await(() -> idle.quietNs() >= QUIET_NS, "the log to stop growing");
    }

    /** The newest state, once every server has applied it. */
    StateView agreed() throws OperatingFault {
        await(
                () -> servers().stream()
                                .mapToLong(server -> server.view().index())
                                .distinct()
                                .count()
                        == 1,
                "every server to apply the last entry");
        return leader().view();
    }

    /** Detects that nothing has been placed or written for a while. */
    private final class IdleDetector {
        private long sinceNs = nowNs();
        private long index = -1;
        private long planCount = -1;
        private long plannedNs = sinceNs;

        private long quietNs() {
            if (index != view().index()) {
                index = view().index();
                sinceNs = nowNs();
            }
            return nowNs() - sinceNs;
        }

        private boolean isIdle() {
            if (planCount != recorder.planCount()) {
                planCount = recorder.planCount();
                plannedNs = nowNs();
            }
            if (nowNs() - plannedNs < IDLE_NS) {
                return false;
            }
            plannedNs = nowNs();
            return !has(Evaluation.Status.PENDING) && federation.leader(NAME).isPresent();
        }
    }

    /** Waits for a state of the leader in which {@code done} holds. */
    void await(Predicate<StateView> done, String what) throws OperatingFault {
        await(() -> done.test(view()), what);
    }

    /** Waits for {@code done}; fails if a request is refused, or the log does not grow for too long. */
    void await(BooleanSupplier done, String what) throws OperatingFault {
        await(done, () -> view().index(), what);
    }

    /** The same with another measure of progress than the log. */
    void await(BooleanSupplier done, LongSupplier progress, String what) throws OperatingFault {
        long startNs = nowNs();
        long progressNs = startNs;
        long seenCount = progress.getAsLong();
        while (!done.getAsBoolean()) {
            checkClients(what);
            long nowNs = nowNs();
            if (progress.getAsLong() != seenCount) {
                seenCount = progress.getAsLong();
                progressNs = nowNs;
            }
            if (nowNs - progressNs > TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS)) {
                throw new OperatingFault("waited " + TIMEOUT_MS / 1_000 + " s in vain for " + what + ", with "
                        + placedCount() + " allocations placed: run it with fewer --jobs, or on a quieter machine");
            }
            poll.run();
            if (options.servers().layout() != ThreadLayout.INVOKED) {
                LockSupport.parkNanos(Math.min(POLL_MAX_NS, Math.max(POLL_MIN_NS, (nowNs - startNs) / POLL_DIVISOR)));
            } else if (runServers() == 0) {
                Thread.onSpinWait();
            }
        }
        checkClients(what);
    }

    private int runServers() {
        int workCount = 0;
        List<RegionServer> servers = servers();
        for (int i = 0; i < servers.size(); i++) {
            RegionServer server = servers.get(i);
            workCount += i + 1 == recorder.leaderId() ? invoked.doWork(server) : server.doWork();
        }
        return workCount;
    }

    /** What the leader has used of the calling thread so far; nothing if it has threads of its own. */
    Usage invokedUsage() {
        return invoked.usage();
    }

    private void checkClients(String what) throws OperatingFault {
        if (clients == null) {
            return;
        }
        if (!clients.host().isRunning()) {
            throw new OperatingFault("the clients stopped while the run waited for " + what);
        }
        String problem = clients.submitter().problem();
        if (!problem.isEmpty()) {
            throw new OperatingFault(problem + ": run it again with a lower --rate");
        }
        if (!refusal.isEmpty()) {
            throw new OperatingFault(refusal);
        }
    }

    @Override
    public void close() {
        if (clients != null) {
            clients.host().close();
        }
        connections.cancel();
        if (api != null) {
            api.close();
        }
        federation.close();
    }
}
