package dev.steppe.sim.engine;

import dev.steppe.client.TaskEvent;
import dev.steppe.client.TaskState;
import dev.steppe.client.TaskStates;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.ReportItem;
import dev.steppe.fault.SeededRandom;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.Assignment;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.model.placement.TaskStatesRow;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * The client of a node, reduced to its protocol: it registers, sends heartbeats, watches its assignments and reports on
 * them. The production client would make a fleet of hundreds too slow; {@code sim.region} simulates it.
 */
final class SimClient {
    static final long FOR_EVER = Long.MAX_VALUE;

    /** More would not fit into the smallest entry that a setup allows. */
    private static final int STATES_PER_WRITE = 16;

    private static final long START_MAX_MS = 200;
    private static final long STOP_MAX_MS = 800;

    /** How the tasks of a release behave until the faults end. */
    enum Fate {
        WORKS,
        UNHEALTHY,
        CRASHES
    }

    /** What a broken node does to new allocations. */
    enum Defect {
        CRASHES,
        UNHEALTHY,
        /** They start only when the node is repaired. */
        HANGS
    }

    /** An allocation that was assigned, until the servers know of its end. */
    private static final class Run {
        private final AllocationId id;
        private ClientStatus status = ClientStatus.PENDING;
        private Health health = Health.UNKNOWN;
        private History.Tasks tasks = History.Tasks.UNHEARD;
        private boolean isAssigned = true;
        private boolean isFailing;
        /** The states of its tasks; empty in the basic workload, whose clients send none. */
        private Map<String, TaskState> states = Map.of();

        private Map<String, TaskState> storedStates = Map.of();
        /** The index of the entry with its first report. */
        private long reportedIndex = Long.MAX_VALUE;

        private Run(AllocationId id) {
            this.id = id;
        }

        private ReportItem report() {
            return new ReportItem(id, status, health, tasks).withFailing(isFailing && !status.isTerminal());
        }

        private String statesText() {
            return TaskStates.text(states, List.of(), TaskStateKeys.VALUE_MAX_BYTES);
        }
    }

    private final EngineWorld world;
    private final SeededRandom random;
    private final long retryMs;
    private final SortedMap<AllocationId, Run> runs = new TreeMap<>();
    private final SortedSet<AllocationId> unreported = new TreeSet<>();
    private final Probes probes;
    private Node node;
    private long silentUntilMs;
    private Defect defect = Defect.CRASHES;
    private long brokenUntilMs;
    private long assignedIndex;
    private long ttlMs;
    private long scheduledBeatCount;
    private boolean isReporting;

    SimClient(EngineWorld world, Node node, SeededRandom random) {
        this.world = world;
        this.node = node;
        probes = new Probes(node);
        this.random = random;
        ttlMs = world.setup().scheduling().heartbeatMs();
        retryMs = ttlMs / 2;
    }

    String nodeId() {
        return node.id();
    }

    void start() {
        register();
        world.after(1 + random.below((int) ttlMs), this::beat);
        watch(0);
    }

    /** Registers the node in this rack. */
    void moveTo(String rack) {
        SortedMap<String, String> meta = new TreeMap<>(node.meta());
        meta.put("rack", rack);
        change(node.toBuilder().meta(meta).build());
    }

    void offer(String name, long amount) {
        change(node.withAmount(name, amount));
    }

    /** Its probes find only this share for a while. Meanwhile an operator may confirm the loss. */
    void misjudge(int permille, long durationMs, boolean isConfirmed) {
        change(probes.missing(node, permille));
        if (isConfirmed) {
            world.after(durationMs / 2, () -> change(Probes.confirmed(node)));
        }
        world.after(durationMs, () -> change(probes.whole(node)));
    }

    private void change(Node changed) {
        node = changed;
        register();
    }

    /** Loses all requests and responses for a while. */
    void fallSilent(long durationMs, boolean losesTasks) {
        silentUntilMs = Math.max(silentUntilMs, durationMs == FOR_EVER ? FOR_EVER : world.nowMs() + durationMs);
        if (losesTasks) {
            List.copyOf(runs.keySet()).forEach(this::crash);
        }
    }

    void breakFor(long durationMs, Defect newDefect) {
        brokenUntilMs = world.nowMs() + durationMs;
        defect = newDefect;
    }

    boolean isSilent() {
        return world.nowMs() < silentUntilMs;
    }

    boolean isGone() {
        return silentUntilMs == FOR_EVER;
    }

    void crash(AllocationId id) {
        Run run = runs.get(id);
        if (run != null) {
            end(run, ClientStatus.FAILED, false);
        }
    }

    /** The allocation does not serve for a while, if it runs and the region can be told of that. */
    void falter(AllocationId id, long durationMs) {
        Run run = runs.get(id);
        if (run != null
                && run.status == ClientStatus.RUNNING
                && world.view().follows(ApplyRule.ALLOCATIONS_HAVE_FIELDS)) {
            setFailing(run, true);
            later(run, durationMs, () -> setFailing(run, false));
        }
    }

    private void setFailing(Run run, boolean isFailing) {
        run.isFailing = isFailing;
        changed(run);
    }

    /** The allocations that it runs or has not finished with, ordered by id. */
    List<AllocationId> allocations() {
        return List.copyOf(runs.keySet());
    }

    /** Whether the servers have the newest task states of one of its {@link #allocations}. */
    boolean hasStoredStates(AllocationId id) {
        Run run = Objects.requireNonNull(runs.get(id));
        TaskStatesRow stored = world.view().taskStates(id);
        return run.states.isEmpty()
                || (stored != null && run.statesText().equals(stored.states().text()));
    }

    private void register() {
        send(id -> new GatewayMessage.Propose(id, new Command.RegisterNodes(List.of(node))), response -> {
            if (!(response instanceof GatewayMessage.Accepted)) {
                retry(this::register);
            }
        });
    }

    /** Heartbeats do not wait for each other, since a leader that hangs does not respond. */
    private void beat() {
        send(id -> new GatewayMessage.Renew(id, List.of(node.id())), response -> {
            if (response instanceof GatewayMessage.Renewed renewed) {
                ttlMs = renewed.ttlMs();
                scheduleBeat();
                if (!renewed.unregisteredIds().isEmpty()) {
                    register();
                }
            }
        });
        scheduleBeat();
    }

    /** Replaces the heartbeat that was scheduled before: a response may halve the interval. */
    private void scheduleBeat() {
        long number = ++scheduledBeatCount;
        world.after(ttlMs * 3 / 4, () -> {
            if (number == scheduledBeatCount && !isGone()) {
                beat();
            }
        });
    }

    private void watch(long sinceIndex) {
        send(id -> new GatewayMessage.Watch(id, node.id(), sinceIndex), response -> {
            if (response instanceof GatewayMessage.Assigned all && all.index() >= assignedIndex) {
                assignAll(all.assignments(), all.index());
                assignedIndex = all.index();
                watch(assignedIndex);
            } else if (response instanceof GatewayMessage.AssignmentChanges changes
                    && changes.sinceIndex() == assignedIndex) {
                changes.assignments().forEach(this::update);
                changes.endedIds().forEach(this::withdraw);
                changes.endedIds().forEach(this::endIfUnknown);
                assignedIndex = changes.index();
                watch(assignedIndex);
            } else {
                retry(() -> watch(0));
            }
        });
    }

    /** The servers may have missed reports, or have set a status of their own: all are repeated. */
    private void assignAll(List<Assignment> assignments, long index) {
        SortedSet<AllocationId> withdrawn = new TreeSet<>(runs.keySet());
        assignments.forEach(assignment -> withdrawn.remove(assignment.id()));
        withdrawn.removeIf(id -> isOnlyWithheld(Objects.requireNonNull(runs.get(id)), index));
        withdrawn.forEach(this::withdraw);
        List.copyOf(runs.values()).forEach(this::changed);
        assignments.forEach(this::assign);
        NodeRow own = world.view().node(node.id());
        if (own != null) {
            world.view().shuttingDownOn(own.ordinal()).forEach(row -> endIfUnknown(row.id()));
        }
    }

    /** What was stopped before this client heard of it holds its limits until the client says that it does not run. */
    private void endIfUnknown(AllocationId id) {
        Allocation row = runs.containsKey(id) ? null : world.view().allocation(id);
        if (row != null && row.isShuttingDown() && !row.held().limits().isEmpty()) {
            runs.put(id, new Run(id));
            withdraw(id);
        }
    }

    /** Servers may withhold what they do not know to have started; the production client then requests its state. */
    private boolean isOnlyWithheld(Run run, long index) {
        Allocation row = run.reportedIndex > index ? world.view().allocation(run.id) : null;
        return row != null && !row.isTerminal();
    }

    /** After an update in place, the servers may await the health of the allocation again. */
    private void update(Assignment assignment) {
        Run run = runs.get(assignment.id());
        if (run == null) {
            assign(assignment);
        } else if (run.health != Health.UNKNOWN) {
            later(run, assignment.minHealthyTimeMs(), () -> changed(run));
        }
    }

    private void assign(Assignment assignment) {
        Run run = new Run(assignment.id());
        if (runs.putIfAbsent(run.id, run) == null) {
            Allocation row = world.view().allocation(run.id);
            JobVersion job = row == null ? null : JobDemand.versionOf(row, world.view());
            if (job != null) {
                later(run, 1 + random.below((int) START_MAX_MS), () -> begin(run, assignment, job.spec()));
            }
        }
    }

    private void begin(Run run, Assignment assignment, Job job) {
        boolean isBroken = world.nowMs() < brokenUntilMs;
        if (isBroken && defect == Defect.HANGS) {
            later(run, brokenUntilMs - world.nowMs(), () -> begin(run, assignment, job));
            return;
        }
        List<Task> tasks = job.group(assignment.slot().group()).orElseThrow().tasks();
        Map<String, String> env = tasks.get(0).env();
        if (world.setup().isMixed()) {
            long nowMs = world.wallClockMs();
            TaskEvent started = new TaskEvent("Started", nowMs, "Task started by client", new TreeMap<>());
            TaskState running = new TaskState(TaskState.Phase.RUNNING, false, 0, 0, nowMs, 0, List.of(started));
            run.states = new TreeMap<>();
            tasks.forEach(task -> run.states.put(task.name(), running));
        }
        Fate fate = world.isResting()
                ? Fate.WORKS
                : Fate.valueOf(isBroken ? defect.name() : env.getOrDefault(RandomJobs.FATE, "WORKS"));
        run.status = ClientStatus.RUNNING;
        run.tasks = new History.Tasks(0, false, world.view().logTimeMs());
        changed(run);
        if (fate == Fate.CRASHES) {
            later(run, START_MAX_MS, () -> end(run, ClientStatus.FAILED, false));
        } else if (job.type().runsToCompletion()) {
            long runMs = Long.parseLong(env.getOrDefault(RandomJobs.RUN_MS, "0"));
            later(run, runMs, () -> end(run, ClientStatus.COMPLETE, true));
        } else {
            later(run, assignment.minHealthyTimeMs(), () -> {
                run.health = fate == Fate.WORKS ? Health.HEALTHY : Health.UNHEALTHY;
                changed(run);
            });
        }
    }

    /** Takes the next step of an allocation, unless it has ended or was withdrawn meanwhile. */
    private void later(Run run, long delayMs, Runnable step) {
        world.after(delayMs, () -> {
            if (run.isAssigned && !run.status.isTerminal()) {
                step.run();
            }
        });
    }

    private void withdraw(AllocationId id) {
        Run run = runs.get(id);
        if (run != null && run.isAssigned) {
            run.isAssigned = false;
            world.after(random.skewed(STOP_MAX_MS), () -> end(run, ClientStatus.COMPLETE, false));
            forgetIfDone(run);
        }
    }

    private void end(Run run, ClientStatus status, boolean hasSucceeded) {
        if (!run.status.isTerminal()) {
            run.status = status;
            run.tasks = new History.Tasks(world.view().logTimeMs(), hasSucceeded, 0);
            run.states = new TreeMap<>(run.states);
            run.states.replaceAll((name, state) -> dead(state, status == ClientStatus.FAILED));
            changed(run);
        }
    }

    private TaskState dead(TaskState running, boolean hasFailed) {
        long nowMs = world.wallClockMs();
        SortedMap<String, String> details = new TreeMap<>(Map.of("exit_code", hasFailed ? "1" : "0"));
        List<TaskEvent> events = List.of(running.events().get(0), new TaskEvent("Terminated", nowMs, "", details));
        return new TaskState(TaskState.Phase.DEAD, hasFailed, 0, 0, running.startedAtMs(), nowMs, events);
    }

    private void forgetIfDone(Run run) {
        if (!run.isAssigned && run.status.isTerminal() && !unreported.contains(run.id)) {
            runs.remove(run.id);
        }
    }

    private void changed(Run run) {
        unreported.add(run.id);
        if (!isReporting) {
            isReporting = true;
            world.after(random.skewed(START_MAX_MS), this::report);
        }
    }

    /** Task states go first and as JSON, as those of a client of 1.0.0 do. */
    private void report() {
        List<Run> reported = unreported.stream()
                .map(id -> Objects.requireNonNull(runs.get(id)))
                .toList();
        List<Run> unstored = reported.stream()
                .filter(run -> !run.states.equals(run.storedStates))
                .limit(STATES_PER_WRITE)
                .toList();
        if (!unstored.isEmpty()) {
            store(unstored);
            return;
        }
        List<ReportItem> reports = reported.stream().map(Run::report).toList();
        send(id -> new GatewayMessage.Propose(id, Command.Report.of(node.id(), reports)), response -> {
            if (!(response instanceof GatewayMessage.Accepted accepted)) {
                retry(this::report);
                return;
            }
            for (int i = 0; i < reports.size(); i++) {
                Run run = reported.get(i);
                run.reportedIndex = Math.min(run.reportedIndex, accepted.index());
                if (run.report().equals(reports.get(i))) {
                    unreported.remove(run.id);
                    forgetIfDone(run);
                }
            }
            isReporting = !unreported.isEmpty();
            if (isReporting) {
                report();
            }
        });
    }

    private void store(List<Run> unstored) {
        List<Map<String, TaskState>> states =
                unstored.stream().map(run -> run.states).toList();
        List<Write> writes = unstored.stream()
                .map(run -> Write.put(TaskStateKeys.of(run.id), Opaque.of(run.statesText()), Command.ANY_INDEX))
                .toList();
        send(id -> new GatewayMessage.Propose(id, new Command.WriteKeyValues(writes)), response -> {
            if (!(response instanceof GatewayMessage.Accepted)) {
                retry(this::report);
                return;
            }
            for (int i = 0; i < states.size(); i++) {
                unstored.get(i).storedStates = states.get(i);
            }
            world.findings().met(EngineMark.TASK_STATES_STORED);
            report();
        });
    }

    private void retry(Runnable request) {
        if (!isGone()) {
            world.after(Math.max(retryMs, silentUntilMs - world.nowMs()), request);
        }
    }

    private void send(LongFunction<Ask> request, Consumer<Answer> onResponse) {
        Answer lost = new GatewayMessage.Unknown(0, "the node is cut off");
        if (isSilent()) {
            onResponse.accept(lost);
        } else {
            world.request(request, response -> onResponse.accept(isSilent() ? lost : response));
        }
    }
}
