package dev.steppe.sim.engine;

import dev.steppe.base.OperatingFault;
import dev.steppe.check.InvariantViolated;
import dev.steppe.command.Command;
import dev.steppe.fault.CoverageMark;
import dev.steppe.fault.SeededRandom;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.node.NodeWorld;
import dev.steppe.raft.storage.StorageDirectory;
import dev.steppe.sim.Course;
import dev.steppe.sim.SeedOutcome;
import dev.steppe.sim.SeedOutcome.Failure;
import dev.steppe.sim.SimGroup;
import dev.steppe.sim.Trace;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The three servers of a region, the way to their leader, and the checkers that watch them. */
final class EngineWorld {
    static final long WALL_CLOCK_ORIGIN_MS = 1_800_000_000_000L;
    private static final long LATENCY_MS = 1;
    /** Several times the events of the busiest run that comes to rest. */
    private static final long EVENTS_MAX = 15_000_000;

    private static final List<CoverageMark> MARKS_OF_LOG = List.of(
            CoverageMark.LEADER_ELECTED,
            CoverageMark.CONFLICT_CUT,
            CoverageMark.SNAPSHOT_INSTALLED,
            CoverageMark.PROCESS_KILLED,
            CoverageMark.POWER_LOST);

    private final Setup setup;
    private final boolean servesAtEveryMember;
    private final Course course;
    private final Trace trace;
    private final SimGroup group;
    private final SeededRandom random;
    private final ServerFaults faults = new ServerFaults(this);
    private final Findings findings = new Findings();
    private final ReferenceReplica reference;
    private final LeadershipChecker leadership;
    /** The newest process of each machine, by member id. */
    private final SortedMap<Integer, EngineServer> servers = new TreeMap<>();

    private final List<String> steps = new ArrayList<>();
    private long requestCount;
    private Consumer<Ask> requestListener = request -> {};
    private long eventsLeft = EVENTS_MAX;
    private long budgetBytes = Long.MAX_VALUE;
    private boolean isResting;
    private int restartLevel = ApplyRule.NEWEST_LEVEL;

    EngineWorld(Setup setup, Course course, Trace trace) {
        this(setup, course, trace, false);
    }

    /** With {@code servesAtEveryMember}, followers forward requests, and leaders read under a lease. */
    EngineWorld(Setup setup, Course course, Trace trace, boolean servesAtEveryMember) {
        this.servesAtEveryMember = servesAtEveryMember;
        this.setup = setup;
        this.course = course;
        this.trace = trace;
        random = new SeededRandom(setup.seed());
        leadership = new LeadershipChecker(findings, setup.scheduling().heartbeatMs());
        reference = new ReferenceReplica(this);
        group = new SimGroup(setup.swarm(servesAtEveryMember), Setup.LIMITS, random.split(), trace, this::open);
        tell("world", setup.toString());
    }

    private EngineServer open(RaftConfig config, StorageDirectory directory, NodeWorld machine) throws OperatingFault {
        int level = servers.containsKey(config.memberId()) ? restartLevel : setup.level();
        EngineServer server = new EngineServer(this, config, directory, machine, level);
        server.limitState(budgetBytes);
        servers.put(config.memberId(), server);
        return server;
    }

    /** No restart upgrades a server, so the region stays at its first level. */
    void holdLevel() {
        restartLevel = setup.level();
    }

    /** Sets the budget of the state on all servers, also for their restarts. */
    void limitState(long bytes) {
        budgetBytes = bytes;
        servers.values().forEach(server -> server.limitState(bytes));
    }

    /** Starts the servers, and runs until one of them leads. */
    void start() {
        group.start();
        await(() -> group.isFounded() && leader() != null, "the new region elects no leader");
    }

    /** Runs until a healthy region has done something; otherwise {@code problem} violates its liveness. */
    void await(BooleanSupplier isDone, String problem) {
        if (!run(600 * setup.pace().heartbeatMs(), isDone)) {
            throw new InvariantViolated("LIVENESS", problem);
        }
    }

    /** The region has refused what it must accept from a generator. */
    void refused(String subject, GatewayMessage.Refused refusal) {
        if (course.isDrawn()) {
            throw new IllegalStateException("the simulation drew something invalid, " + subject + ": " + refusal);
        }
        tell("operator", subject + " is refused: " + refusal.refusal());
    }

    Setup setup() {
        return setup;
    }

    boolean servesAtEveryMember() {
        return servesAtEveryMember;
    }

    Course course() {
        return course;
    }

    SimGroup group() {
        return group;
    }

    ServerFaults faults() {
        return faults;
    }

    Findings findings() {
        return findings;
    }

    ReferenceReplica reference() {
        return reference;
    }

    LeadershipChecker leadership() {
        return leadership;
    }

    /** The state after the newest entry that any server has applied. */
    StateView view() {
        return reference.view();
    }

    Collection<EngineServer> servers() {
        return servers.values();
    }

    /** The newest process of a member, which may be dead. */
    EngineServer server(int memberId) {
        return Objects.requireNonNull(servers.get(memberId));
    }

    /** The running server that leads the highest term, as far as it knows; null if none does. */
    @Nullable
    EngineServer leader() {
        EngineServer leader = null;
        for (EngineServer server : servers.values()) {
            if (server.ledTerm() > (leader == null ? 0 : leader.ledTerm())) {
                leader = server;
            }
        }
        return leader;
    }

    /** Whether the phase with faults is over. */
    boolean isResting() {
        return isResting;
    }

    void endFaults() {
        course.calm(true);
        limitState(Long.MAX_VALUE);
        isResting = true;
    }

    /** The wall clock of all machines. */
    long wallClockMs() {
        return WALL_CLOCK_ORIGIN_MS + nowMs();
    }

    long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(group.nowNs());
    }

    void after(long delayMs, Runnable action) {
        group.after(delayMs, action);
    }

    void run(long durationMs) {
        run(durationMs, () -> false);
    }

    /** Runs events for {@code durationMs}, or until {@code isReached}; returns whether it was. */
    boolean run(long durationMs, BooleanSupplier isReached) {
        return runUntil(group.nowNs() + TimeUnit.MILLISECONDS.toNanos(durationMs), isReached);
    }

    /** The same for the events before {@code endNs}. */
    boolean runUntil(long endNs, BooleanSupplier isReached) {
        group.runUntil(endNs, () -> --eventsLeft < 0 || findings.hasViolation() || isReached.getAsBoolean());
        findings.check(eventsLeft >= 0, "LIVENESS", "the run does not end; milliseconds so far", nowMs());
        findings.throwViolation();
        return isReached.getAsBoolean();
    }

    /** Sets how many more events the run may take. Beyond that, it counts as a livelock. */
    void allowEvents(long count) {
        eventsLeft = count;
    }

    /**
     * Sends a request to a server that believes to lead, which may have been replaced. The response is {@code Unknown}
     * if that server dies first.
     */
    void request(LongFunction<Ask> request, Consumer<Answer> onResponse) {
        Ask message = request.apply(++requestCount);
        Consumer<Answer> respond = response -> after(LATENCY_MS, () -> onResponse.accept(response));
        List<EngineServer> leaders =
                servers.values().stream().filter(server -> server.ledTerm() > 0).toList();
        if (leaders.isEmpty()) {
            respond.accept(new GatewayMessage.NotLeader(message.requestId(), -1));
        } else {
            random.of(leaders).post(message, respond);
        }
    }

    /** Sends a request from the process of {@code server}, which finds the leader. */
    void requestAt(EngineServer server, LongFunction<Ask> request, Consumer<Answer> onResponse) {
        Ask message = request.apply(++requestCount);
        requestListener.accept(message);
        server.request(message, onResponse);
    }

    /** Shows {@code listener} each request of {@link #requestAt}, before it is sent. */
    void listenToRequests(Consumer<Ask> listener) {
        requestListener = requestListener.andThen(listener);
    }

    /** Proposes a command once, and ignores the response. */
    void propose(Command command) {
        request(id -> new GatewayMessage.Propose(id, command), response -> {});
    }

    /** Something that belongs into a short report of the run. */
    void tell(String who, String what) {
        trace.tell(group.nowNs(), who, what);
        steps.add(String.format(Locale.ROOT, "%8.3f s  %-10s %s", group.nowNs() / 1e9, who, what));
    }

    /** Writes a line that is not part of the hash, if lines are written at all. */
    void write(String who, Supplier<String> what) {
        if (trace.isRead()) {
            trace.write(group.nowNs(), who, what.get());
        }
    }

    List<String> steps() {
        return steps;
    }

    /** Prefers what a checker has found, which may have caused {@code thrown}. */
    Failure failure(InvariantViolated thrown) {
        InvariantViolated violation = findings.violationOr(thrown);
        tell("world", "violates " + violation.invariant() + ": " + violation.detail());
        return new Failure(violation.invariant(), violation.detail(), trace.eventCount(), steps, "");
    }

    /** Ends the run. */
    SeedOutcome outcome(@Nullable Failure failure) {
        group.conclude();
        SortedMap<String, Long> coverage = findings.coverage();
        (setup.isMixed() ? EngineMark.ONLY_BASIC : EngineMark.ONLY_MIXED)
                .forEach(mark -> coverage.remove(Findings.label(mark)));
        MARKS_OF_LOG.forEach(
                mark -> coverage.put(Findings.label(mark), group.coverage().count(mark)));
        return new SeedOutcome(failure, trace.hash(), trace.eventCount(), group.nowNs(), coverage);
    }
}
