package dev.steppe.sim.engine;

import dev.steppe.sim.Course;
import dev.steppe.sim.Fault;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The faults of servers that only this world has: a hanging planner, and a leader that fails after a {@link Step}. */
final class ServerFaults {
    static final long STALL_MAX_MS = 1_500;

    /** Longer than any election. */
    private static final long ISOLATION_MS = 3_500;
    /** Longer than a lease. */
    private static final long HANG_MS = 70_000;

    private static final List<Long> DOWNTIMES_MS = List.of(500L, 0L, 30L, 150L, 1_200L, 3_000L);
    private static final List<Long> STALLS_MS = List.of(STALL_MAX_MS, 20L, 200L, 500L, 800L, 1_100L);
    private static final List<Long> APPLIER_STALLS_MS = List.of(0L, 800L, 1_200L);
    private static final List<Long> INTERIMS_MS = List.of(200L, 20L, 80L, 400L);
    private static final Map<Step, String> POINTS = Stream.of(Step.values()) // look-up only
            .collect(Collectors.toMap(step -> step, step -> "leader after " + Findings.label(step)));

    /** How a leader fails; the first is the choice of a calm run. */
    enum LeaderFault {
        NONE,
        /** It goes on appending entries, which the next leader truncates. */
        ISOLATION,
        KILL,
        POWER_LOSS,
        /** It hands its leadership over, and gets it back while its applier or a planner still hangs. */
        REELECTION;

        static final List<LeaderFault> ALL = List.of(values());
    }

    private final EngineWorld world;
    private int leaderPermille;
    private int callPermille;
    private long newsBlockedUntilMs;
    private boolean isNewsRefused;

    ServerFaults(EngineWorld world) {
        this.world = world;
    }

    /** Sets how often a course that is drawn lets the leader fail after a step. */
    void failLeader(int permille) {
        leaderPermille = permille;
    }

    /** Sets how often a course that is drawn disturbs a call of a worker, and each of its steps. */
    void disturbCalls(int permille) {
        callPermille = permille;
    }

    int callPermille() {
        return callPermille;
    }

    /** Delays or refuses the entries with the news of workers for that long. */
    void blockNews(long durationMs, boolean isRefused) {
        newsBlockedUntilMs = world.nowMs() + durationMs;
        isNewsRefused = isRefused;
    }

    /** For how much longer; 0 if they pass. */
    long newsBlockedMs() {
        return Math.max(0, newsBlockedUntilMs - world.nowMs());
    }

    boolean isNewsRefused() {
        return isNewsRefused;
    }

    /** The roles of the agents that schedule, with one of the planners. */
    List<String> roles(int planner) {
        return List.of("leader", "applier", "apply", "search", "planner-" + planner);
    }

    void hangPlanner(int member) {
        world.findings().met(EngineMark.PLANNER_HUNG);
        world.leadership().leasesMayExpire();
        world.group().inject(new Fault.Stall(member, "planner-0", HANG_MS));
    }

    /** The leader has taken a step; a fault strikes when the current duty cycle is over. */
    void reached(Step step, EngineServer leader) {
        String point = Objects.requireNonNull(POINTS.get(step));
        LeaderFault fault = world.course().choose(point, leaderPermille, LeaderFault.ALL);
        if (fault != LeaderFault.NONE) {
            world.findings().leaderFailedAfter(step);
            world.tell("server " + leader.memberId(), "suffers " + Findings.label(fault) + " as " + point);
            world.after(0, () -> fail(leader.memberId(), fault));
        }
    }

    private void fail(int memberId, LeaderFault fault) {
        switch (fault) {
            case NONE -> {}
            case ISOLATION -> world.group().inject(new Fault.Isolate(memberId, ISOLATION_MS));
            case KILL -> world.group().inject(new Fault.Kill(memberId, restart()));
            case POWER_LOSS -> world.group().inject(new Fault.PowerLoss(memberId, restart()));
            case REELECTION -> reelect(memberId);
        }
    }

    private Fault.Restart restart() {
        Course course = world.course();
        return new Fault.Restart(course.draw("downtime in ms", DOWNTIMES_MS), course.choose("recovery crash", 100, 7));
    }

    private void reelect(int memberId) {
        Course course = world.course();
        int planner = course.draw("stalled planner", world.setup().scheduling().plannerCount());
        stall(memberId, course.draw("stalled agent", roles(planner)), course.draw("stall in ms", STALLS_MS));
        long applierMs = course.choose("applier's stall in ms", 500, APPLIER_STALLS_MS);
        if (applierMs > 0) {
            // The applier learns of a new term from the apply agent, so it proposes in the name of the old term.
            stall(memberId, "apply", STALL_MAX_MS);
            stall(memberId, "applier", applierMs);
        }
        transferTo(memberId % Setup.SERVER_COUNT + 1);
        world.after(course.draw("interim in ms", INTERIMS_MS), () -> transferTo(memberId));
    }

    private void stall(int memberId, String role, long durationMs) {
        world.tell("server " + memberId, "stalls its " + role + " for " + durationMs + " ms");
        world.group().inject(new Fault.Stall(memberId, role, durationMs));
    }

    private void transferTo(int memberId) {
        EngineServer leader = world.leader();
        if (leader != null && leader.memberId() != memberId) {
            leader.transferLeadership(memberId);
        }
    }
}
