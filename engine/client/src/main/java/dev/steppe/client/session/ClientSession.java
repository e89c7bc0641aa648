package dev.steppe.client.session;

import dev.steppe.base.Internal;
import dev.steppe.client.AllocationUpdate;
import dev.steppe.client.AssignedAllocation;
import dev.steppe.client.ClientListener;
import dev.steppe.client.ClientRuntime;
import dev.steppe.client.link.GatewayClient;
import dev.steppe.client.link.ServerRequests;
import dev.steppe.client.provider.Identities;
import dev.steppe.client.provider.Provider;
import dev.steppe.codec.JobCodec;
import dev.steppe.command.Command;
import dev.steppe.command.Command.RegisterNodes;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Assigned;
import dev.steppe.gateway.GatewayMessage.Assignment;
import dev.steppe.gateway.GatewayMessage.AssignmentChanges;
import dev.steppe.gateway.GatewayMessage.ChangesWithSpecs;
import dev.steppe.gateway.GatewayMessage.Watch;
import dev.steppe.gateway.GatewayMessage.WatchWithSpecs;
import dev.steppe.gateway.JobCache;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.refusal.RefusalCode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Registers the machine, sends its heartbeats, runs and stops what the servers want, and reports what became of it.
 * While no server answers, the tasks go on, and the newest report of each allocation is kept.
 *
 * <p>An allocation starts at most once. One that a full response names first, and of which the client has no record,
 * waits for a comparison: if it has begun under an earlier client, it is reported as lost. {@link AllocationEnds}
 * answers for the allocations that have ended.
 *
 * <p>Owned by the thread that also owns its {@link ServerRequests}; only {@link #changed} is called by another one.
 */
public final class ClientSession implements Agent, ClientListener {
    private static final long RETRY_MS = 500;
    /** Between two reports: an allocation that starts changes several times, and others may start with it. */
    private static final long TOGETHER_MS = 50;
    /** After a report with task states was refused, the servers get both separately for so long. */
    private static final long SEPARATE_MS = 10_000;
    /** Reports of one command. */
    private static final int REPORTS_MAX = 500;
    /** A command takes no further reports once its messages are so long. */
    private static final int MESSAGES_MAX_CHARS = 16_384;

    private final ServerRequests servers;
    private final NanoClock clock;
    private final Consumer<String> warnings;
    private final Map<AllocationId, AllocationRun> runs = new TreeMap<>();
    /**
     * Missing from a full response, and stopped unless a comparison shows them: the region may be new and await its
     * snapshot, or withhold an allocation that it does not know to have started.
     */
    private final Set<AllocationId> orphans = new TreeSet<>();

    /** The newest unreported change of each allocation. */
    private final ConcurrentSkipListMap<AllocationId, AllocationUpdate> changes = new ConcurrentSkipListMap<>();

    private final Attempt registration = new Attempt();
    private final Attempt heartbeat = new Attempt();
    private final Attempt watch = new Attempt();
    private final Attempt report = new Attempt();
    private final Attempt comparison = new Attempt();
    private final JobCodec jobs = new JobCodec();
    private final JobCache sentJobs = new JobCache(JobCache.JOB_COUNT);
    private final StoredTaskStates taskStates = new StoredTaskStates();
    private final VariableWatch variableWatch;
    private final ShutdownWatch shutdownWatch;
    private final AllocationEnds ends;
    private final DiskRequests disks;
    private final CatalogProvider catalog;
    private @Nullable ClientRuntime runtime;
    private Runnable fullResponseListener = () -> {};
    private volatile boolean isRegistered;
    /** Changes of the machine that the servers know of. */
    private long announcedChangeCount;

    private long seenIndex;
    private boolean isEverythingWanted;
    /** When the latest heartbeat was sent. */
    private long beatMs;
    /** From then on, the servers may have missed this machine. */
    private long leaseEndMs = Long.MAX_VALUE;

    /** How many leases have begun: the first, and one after each gap. */
    private long leaseCount;

    /** When the latest report was sent. */
    private long reportMs;
    /** A connection was lost, or another leader has answered, whose state may have been restored from a backup. */
    private boolean isComparisonWanted;

    private long separateUntilMs = Long.MIN_VALUE;
    private boolean isComparisonUrgent;
    private boolean canCompare = true;
    /** A response was older than an earlier one; registering again tells why. */
    private boolean isLogInDoubt;
    /** The last refusal of the machine; each is passed on once. */
    private String refusal = "";

    /**
     * A session that begins with {@link #start}.
     *
     * @param warnings receives a message for the operator when the servers refuse the machine
     */
    public ClientSession(GatewayClient servers, NanoClock clock, Consumer<String> warnings) {
        this((ServerRequests) servers, clock, warnings);
    }

    /** The same over any connection, such as a simulated one. */
    public ClientSession(ServerRequests servers, NanoClock clock, Consumer<String> warnings) {
        this.servers = servers;
        variableWatch = new VariableWatch(servers, this::nowMs);
        shutdownWatch = new ShutdownWatch(servers, this::nowMs);
        ends = new AllocationEnds(changes, taskStates, shutdownWatch);
        catalog = new CatalogProvider(servers, this::nowMs);
        disks = new DiskRequests(
                servers, () -> Objects.requireNonNull(runtime).node().id());
        this.clock = clock;
        this.warnings = warnings;
    }

    /** The client whose listener this session is; called once, before the session runs as an agent. */
    public void start(ClientRuntime newRuntime) {
        runtime = newRuntime;
    }

    /**
     * Runs {@code listener} on the owner thread whenever the servers name all assignments again: at first, after a gap,
     * and when the region's ACLs begin or end. Call it before the session runs as an agent.
     */
    @Internal
    public void onFullResponse(Runnable listener) {
        fullResponseListener = listener;
    }

    /** Whether the servers know this machine. Any thread. */
    public boolean isRegistered() {
        return isRegistered;
    }

    @Override
    public String roleName() {
        return servers.roleName() + "-session";
    }

    @Override
    public void changed(AllocationUpdate update) {
        changes.put(update.id(), update);
        if (update.status().isTerminal()) {
            variableWatch.forget(update.id());
        }
    }

    @Override
    public CompletionStage<Map<String, Map<String, String>>> variables(AllocationId id) {
        return variables(id, List.of());
    }

    @Override
    public CompletionStage<Map<String, Map<String, String>>> variables(AllocationId id, String path) {
        return variables(id, List.of(path));
    }

    @Override
    public CompletionStage<Optional<Map<String, Map<String, String>>>> variables(
            AllocationId id, String task, String path, boolean isOwn) {
        return variableWatch.read(
                id,
                isOwn ? List.of() : List.of(path),
                requestId -> new GatewayMessage.ReadTaskVariable(requestId, id, task, path));
    }

    private CompletionStage<Map<String, Map<String, String>>> variables(AllocationId id, List<String> paths) {
        return variableWatch
                .read(id, paths, requestId -> new GatewayMessage.ReadVariables(requestId, id, paths))
                .thenApply(items -> items.orElse(Map.of()));
    }

    @Override
    public Identities identities() {
        return new IdentityRequests(servers);
    }

    @Override
    public List<Provider> providers() {
        return List.of(catalog);
    }

    @Override
    public DiskRequests disks() {
        return disks;
    }

    @Override
    public void watchVariables(Set<AllocationId> allocations) {
        variableWatch.want(allocations);
    }

    @Override
    public int doWork() {
        ClientRuntime client = runtime;
        if (client == null) {
            return 0;
        }
        long nowMs = nowMs();
        if (!isRegistered) {
            return registration.begin(nowMs) ? register(client) : 0;
        }
        int workCount = 0;
        if ((isLogInDoubt || client.nodeChangeCount() != announcedChangeCount) && registration.begin(nowMs)) {
            workCount += register(client);
        }
        if (nowMs - beatMs >= client.contactIntervalMs()) {
            heartbeat.makeDue();
        }
        if (heartbeat.begin(nowMs)) {
            workCount += beat(client);
        }
        if (watch.begin(nowMs)) {
            workCount += watch(client);
        }
        if ((!changes.isEmpty() || taskStates.isDue(nowMs)) && report.begin(nowMs)) {
            workCount += report(client);
        }
        if (isComparisonUrgent) {
            comparison.makeDue();
        }
        if (isComparisonWanted && comparison.begin(nowMs)) {
            workCount += compare(client);
        }
        workCount += variableWatch.doWork(client);
        workCount += shutdownWatch.doWork(client);
        workCount += catalog.doWork(client.node().id());
        return workCount;
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }

    private int register(ClientRuntime client) {
        long changeCount = client.nodeChangeCount();
        long seenBeforeIndex = seenIndex;
        RegisterNodes command = new RegisterNodes(List.of(client.node()));
        servers.request(requestId -> new GatewayMessage.Propose(requestId, command), response -> {
            isRegistered = response instanceof GatewayMessage.Accepted;
            announcedChangeCount = isRegistered ? changeCount : announcedChangeCount;
            if (response instanceof GatewayMessage.Accepted accepted) {
                isLogInDoubt = false;
                if (accepted.index() <= seenBeforeIndex) {
                    // A new entry below a known one: the region was restored, or has begun anew.
                    seenIndex = accepted.index();
                    isEverythingWanted = true;
                }
            }
            registration.end(nowMs() + RETRY_MS);
            String message = response instanceof GatewayMessage.Refused refused ? refused.sentence() : "";
            if (!message.isEmpty() && !message.equals(refusal)) {
                warnings.accept("the servers refuse this machine: " + message);
            }
            refusal = message;
        });
        return 1;
    }

    private int beat(ClientRuntime client) {
        List<String> nodeIds = List.of(client.node().id());
        long sentMs = nowMs();
        beatMs = sentMs;
        servers.request(requestId -> new GatewayMessage.Renew(requestId, nodeIds), response -> {
            long dueMs = sentMs + RETRY_MS;
            if (response instanceof GatewayMessage.Renewed renewed) {
                client.contacted();
                isRegistered = renewed.unregisteredIds().isEmpty();
                dueMs = renewed.ttlMs() == 0 ? dueMs : sentMs + renewed.ttlMs() / 2;
                leaseCount += hasLease() ? 0 : 1;
                if (nowMs() > leaseEndMs) {
                    reportAgain();
                }
                leaseEndMs = renewed.ttlMs() == 0 ? Long.MAX_VALUE : dueMs + renewed.ttlMs() / 2;
            }
            heartbeat.end(dueMs);
        });
        return 1;
    }

    private boolean hasLease() {
        return leaseCount > 0 && nowMs() <= leaseEndMs;
    }

    /** Servers that have missed this machine count its allocations as unknown until it reports on them. */
    private void reportAgain() {
        runs.forEach((id, run) -> {
            if (run.reported != null && !run.hasEnded) {
                changes.putIfAbsent(id, run.reported);
            }
        });
        isComparisonWanted |= !runs.isEmpty();
    }

    private int watch(ClientRuntime client) {
        String nodeId = client.node().id();
        long sinceIndex = isEverythingWanted ? 0 : seenIndex;
        isEverythingWanted = false;
        long sentInLease = Math.max(1, leaseCount);
        servers.request(requestId -> new WatchWithSpecs(new Watch(requestId, nodeId, sinceIndex)), response -> {
            boolean isNew = true;
            if (response instanceof Assigned assigned && assigned.index() >= seenIndex) {
                onAssigned(client, assigned);
            } else if (response instanceof AssignmentChanges changes && changes.sinceIndex() == seenIndex) {
                onChanges(client, changes, Map.of());
            } else if (response instanceof ChangesWithSpecs whole
                    && whole.changes().sinceIndex() == seenIndex) {
                Map<AllocationId, GatewayMessage.Spec> specs = sentJobs.specsOf(whole);
                // A response that has outlasted a lease may name what was lost and replaced since. ReadSpec tells.
                onChanges(client, whole.changes(), hasLease() && leaseCount == sentInLease ? specs : Map.of());
            } else {
                // An older response is of a server that has lost the leadership without knowing it, or of a shorter
                // log.
                isLogInDoubt |= response instanceof Assigned;
                // The clock of a machine that was suspended shows no gap, but its connections have ended.
                isComparisonWanted |= response instanceof GatewayMessage.Unknown && !runs.isEmpty();
                isNew = false;
                isEverythingWanted |= sinceIndex == 0;
            }
            watch.end(isNew ? Long.MIN_VALUE : nowMs() + RETRY_MS);
        });
        return 1;
    }

    private void onAssigned(ClientRuntime client, Assigned assigned) {
        isComparisonWanted = true; // Also without allocations: the servers may await the end of a forgotten one.
        seenIndex = assigned.index();
        client.disk().compare(); // A forced garbage collection ends with this response, too.
        fullResponseListener.run();
        Set<AllocationId> wanted = new HashSet<>(); // look-up only
        for (Assignment assignment : assigned.assignments()) {
            wanted.add(assignment.id());
            AllocationRun run = run(assignment.id());
            if (run.wanted == null && isUnrecorded(client, assignment.id())) {
                run.awaitsComparison = true;
                isComparisonUrgent = true;
            }
            run(client, assignment, false, null);
        }
        orphans.clear();
        runs.forEach((id, run) -> {
            boolean isInDoubt = wanted.isEmpty() || (!wanted.contains(id) && run.reportedIndex > assigned.index());
            if (isInDoubt && !run.isStopping && !run.hasEnded) {
                orphans.add(id);
            } else if (!wanted.contains(id)) {
                stop(client, id, run);
            }
        });
    }

    private void onChanges(
            ClientRuntime client, AssignmentChanges changes, Map<AllocationId, GatewayMessage.Spec> specs) {
        seenIndex = changes.index();
        for (AllocationId id : changes.endedIds()) {
            // Also if this client has never heard of it: the servers cannot know that, and a drain awaits its end.
            stop(client, id, run(id));
        }
        changes.assignments().forEach(assignment -> run(client, assignment, true, specs.get(assignment.id())));
    }

    private void run(
            ClientRuntime client, Assignment assignment, boolean hasChanged, GatewayMessage.@Nullable Spec spec) {
        AllocationRun run = run(assignment.id());
        run.wanted = assignment;
        if (spec != null && run.takesSpec()) {
            onSpec(client, assignment, run, spec);
        } else if (hasChanged || run.jobVersion != assignment.jobVersion() || run.isCanary) {
            // Only the spec shows a promotion, or a purged job that was submitted again with the same version number.
            readSpec(client, run);
        }
    }

    private void readSpec(ClientRuntime client, AllocationRun run) {
        Assignment assignment = run.wanted;
        if (assignment != null && run.takesSpec()) {
            run.isRequested = true;
            servers.request(
                    requestId -> new GatewayMessage.ReadSpec(requestId, assignment.id()),
                    response -> onSpec(client, assignment, run, response));
        }
    }

    private int compare(ClientRuntime client) {
        isComparisonWanted = false;
        isComparisonUrgent = false;
        String nodeId = client.node().id();
        servers.request(requestId -> new GatewayMessage.ReadAllocationStates(requestId, nodeId), response -> {
            canCompare = !isOfOlderBuild(response);
            if (response instanceof GatewayMessage.AllocationStates known && !known.isRegionNew()) {
                known.states().forEach(state -> compare(client, state));
                known.states().forEach(state -> orphans.remove(state.id()));
                stopOrphans(client);
                known.stoppedIds().forEach(id -> reportEnd(client, id));
            } else if (!canCompare) {
                runs.values().forEach(run -> admit(client, run));
                stopOrphans(client);
            } else {
                isComparisonWanted |= !runs.isEmpty() || response instanceof GatewayMessage.Unknown;
            }
            comparison.end(nowMs() + RETRY_MS);
        });
        return 1;
    }

    /** Any other refusal says nothing about the orphans. The oldest builds send no code. */
    private static boolean isOfOlderBuild(Answer response) {
        return response instanceof GatewayMessage.Refused refused
                && Set.of(RefusalCode.PEER_TOO_OLD, RefusalCode.LEADER_TOO_OLD, RefusalCode.UNSPECIFIED)
                        .contains(refused.refusal().code());
    }

    private void stopOrphans(ClientRuntime client) {
        for (AllocationId id : orphans) {
            AllocationRun run = runs.get(id);
            if (run != null) {
                stop(client, id, run);
            }
        }
        orphans.clear();
    }

    /** Whether this client has neither found the allocation in its records, nor started or ended it. */
    private boolean isUnrecorded(ClientRuntime client, AllocationId id) {
        AllocationRun run = runs.get(id);
        return client.findAssigned(id) == null && (run == null || (run.jobVersion < 0 && run.reported == null));
    }

    private void admit(ClientRuntime client, AllocationRun run) {
        if (run.awaitsComparison) {
            run.awaitsComparison = false;
            readSpec(client, run);
        }
    }

    /** Reads a spec again that is not the one of the servers, and repeats a report that they do not have. */
    private void compare(ClientRuntime client, GatewayMessage.AllocationState state) {
        if (AllocationReports.hasBegun(state) && isUnrecorded(client, state.id())) {
            ends.reportLost(state.id(), run(state.id()));
            return;
        }
        AllocationRun run = runs.get(state.id());
        if (run == null) {
            return;
        }
        admit(client, run);
        if (run.specHash != state.specHash() || run.deploymentId != state.deploymentId()) {
            readSpec(client, run);
        }
        AllocationUpdate reported = run.reported;
        if (reported != null && !AllocationReports.isKnown(reported, state)) {
            run.withholdsHealth = run.deploymentId != state.deploymentId();
            taskStates.forget(state.id());
            changes.putIfAbsent(state.id(), reported);
        }
    }

    private void reportEnd(ClientRuntime client, AllocationId id) {
        AllocationRun run = run(id);
        stop(client, id, run);
        ends.repeatIfEnded(id, run);
    }

    private void stop(ClientRuntime client, AllocationId id, AllocationRun run) {
        if (!run.isStopping && !run.hasEnded) {
            run.isStopping = true;
            shutdownWatch.stopping(id);
            client.stop(id, "the allocation is no longer wanted on this machine");
            if (run.reported == null) {
                ends.reportIfForgotten(client, id);
            }
        }
    }

    private void onSpec(ClientRuntime client, Assignment assignment, AllocationRun run, Answer response) {
        run.isRequested = false;
        if (response instanceof GatewayMessage.Spec spec) {
            run.jobVersion = spec.jobVersion();
            run.specHash = jobs.specHash(spec.job());
            run.deploymentId = spec.deploymentId();
            run.isCanary = spec.isCanary();
            run.withholdsHealth = false;
            AllocationUpdate reported = run.reported;
            if (reported != null && reported.deploymentId() == run.deploymentId) {
                // Sent before the deployment was known, as after a restart, it was without the health.
                changes.putIfAbsent(assignment.id(), reported);
            }
            if (!run.isStopping && !run.hasEnded) {
                client.contacted();
                client.run(new AssignedAllocation(
                        assignment.id(),
                        assignment.slot(),
                        spec.job(),
                        spec.jobVersion(),
                        spec.deploymentId(),
                        assignment.held(),
                        List.of(),
                        spec.isCanary()));
            }
            isEverythingWanted |= run.wanted != null && run.jobVersion < run.wanted.jobVersion();
        } else {
            isEverythingWanted = true; // The next response names the allocation again, if it is still wanted.
        }
    }

    private int report(ClientRuntime client) {
        reportMs = nowMs();
        List<AllocationUpdate> updates = new ArrayList<>();
        int messageChars = 0;
        while (updates.size() < REPORTS_MAX && messageChars < MESSAGES_MAX_CHARS) {
            Map.Entry<AllocationId, AllocationUpdate> next = changes.pollFirstEntry();
            if (next == null) {
                break;
            }
            updates.add(next.getValue());
            messageChars += AllocationReports.messageOf(next.getValue()).length();
            isEverythingWanted |= !runs.containsKey(next.getKey()); // Found after a restart, and perhaps not wanted.
            AllocationRun run = run(next.getKey());
            run.reported = next.getValue();
            run.isStopping |= client.hasEndedOnRequest(next.getKey());
            taskStates.changed(next.getValue(), run.isStopping, nowMs());
        }
        send(client, updates, null);
        return 1;
    }

    /**
     * Task states go with the reports, or before them: whoever sees that an allocation runs or has ended also sees its
     * tasks so.
     *
     * @param refused the reports of {@code updates} if they were sent before; health is put into a report only once
     */
    private void send(ClientRuntime client, List<AllocationUpdate> updates, @Nullable List<ReportItem> refused) {
        if (taskStates.isDue(nowMs()) && taskStates.hasUnwritten() && refused == null && nowMs() >= separateUntilMs) {
            sendTogether(client, updates);
        } else if (taskStates.isDue(nowMs())) {
            Command command = taskStates.next();
            servers.request(requestId -> new GatewayMessage.Propose(requestId, command), response -> {
                if (response instanceof GatewayMessage.Accepted) {
                    taskStates.accepted();
                    send(client, updates, refused);
                } else if (response instanceof GatewayMessage.Refused) {
                    taskStates.refused();
                    send(client, updates, refused);
                } else {
                    taskStates.lost();
                    onReported(client, updates, false);
                }
            });
        } else if (updates.isEmpty()) {
            onReported(client, updates, true);
        } else {
            propose(client, updates, refused == null ? reportsOf(updates) : refused);
        }
    }

    /** A region below level 4 refuses this message, and the link sends it to no server of an older build. */
    private void sendTogether(ClientRuntime client, List<AllocationUpdate> updates) {
        List<NodeReport.States> states = taskStates.nextPacked();
        boolean isLast = !taskStates.hasMore();
        List<ReportItem> reports = reportsOf(isLast ? updates : List.of());
        Command command = Command.Report.of(NodeReport.of(client.node().id(), reports, states));
        servers.request(requestId -> new GatewayMessage.Propose(requestId, command), response -> {
            if (response instanceof GatewayMessage.Accepted) {
                taskStates.accepted();
            } else {
                taskStates.lost();
            }
            if (response instanceof GatewayMessage.Refused) {
                separateUntilMs = nowMs() + SEPARATE_MS;
                send(client, updates, isLast ? reports : null);
            } else if (response instanceof GatewayMessage.Accepted && !isLast) {
                send(client, updates, null);
            } else {
                onResponse(client, updates, response);
            }
        });
    }

    private List<ReportItem> reportsOf(List<AllocationUpdate> updates) {
        return updates.stream().map(this::reportOf).toList();
    }

    private void propose(ClientRuntime client, List<AllocationUpdate> updates, List<ReportItem> reports) {
        Command.Report command = Command.Report.of(client.node().id(), reports);
        servers.request(requestId -> new GatewayMessage.Propose(requestId, command), response -> {
            if (response instanceof GatewayMessage.Refused && command.has(ReportItem.MESSAGE)) {
                // Servers up to 1.0.0 take no messages from clients.
                propose(
                        client,
                        updates,
                        reports.stream().map(item -> item.withMessage("")).toList());
            } else {
                onResponse(client, updates, response);
            }
        });
    }

    private void onResponse(ClientRuntime client, List<AllocationUpdate> updates, Answer response) {
        if (response instanceof GatewayMessage.Accepted accepted) {
            // The servers may still withhold an allocation of which they only know that it is pending.
            updates.stream()
                    .filter(update -> update.status() != ClientStatus.PENDING)
                    .forEach(update -> run(update.id()).reportedAt(accepted.index()));
        }
        onReported(client, updates, response instanceof GatewayMessage.Accepted);
    }

    private ReportItem reportOf(AllocationUpdate update) {
        AllocationRun run = run(update.id());
        boolean hasHealth = update.deploymentId() == run.deploymentId && !(run.withholdsHealth && canCompare);
        run.withholdsHealth |= hasHealth && update.health() != Health.UNKNOWN;
        ReportItem item = AllocationReports.of(update, hasHealth);
        // Servers ignore the ending of what they have stopped. If a restore has undone the stop, they replace it.
        return run.isStopping && item.ending() == Outcome.STOPPED ? item.withEnding(Outcome.LOST) : item;
    }

    private void onReported(ClientRuntime client, List<AllocationUpdate> updates, boolean isAccepted) {
        // The time that a report has waited for the leader's cadence counts, or it would delay the next report.
        report.end(isAccepted ? reportMs + TOGETHER_MS : nowMs() + RETRY_MS);
        for (AllocationUpdate update : updates) {
            if (!isAccepted) {
                changes.putIfAbsent(update.id(), update);
                isComparisonWanted |= run(update.id()).withholdsHealth;
            } else if (update.status().isTerminal()) {
                ends.keep(client, update.id(), run(update.id()));
            }
        }
        ends.forgetOld(client, runs::remove);
    }

    private AllocationRun run(AllocationId id) {
        return runs.computeIfAbsent(id, _ -> new AllocationRun());
    }
}
