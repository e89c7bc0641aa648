package dev.steppe.sim.engine;

import dev.steppe.fault.Nemesis;
import dev.steppe.fault.SeededRandom;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Injects the faults of servers: at random times, and into the leader right after a {@link Step}. */
final class ServerFaults {
    /** Longer than any election. */
    private static final long ISOLATION_MS = 3_500;
    /** Long enough for the others to remove the entries that a follower lacks. */
    private static final long ABSENCE_MS = 30_000;
    /** Longer than a lease. */
    private static final long HANG_MS = 70_000;

    private static final long STALL_MAX_MS = 1_500;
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

    ServerFaults(EngineWorld world) {
        this.world = world;
    }

    /** Strikes a server, often the leader. */
    void strike(SeededRandom random) {
        EngineServer leader = world.leader();
        int anyId = 1 + random.below(Setup.SERVER_COUNT);
        int memberId = random.hits(600) && leader != null ? leader.memberId() : anyId;
        int dice = random.below(20);
        if (dice == 0) {
            world.findings().met(EngineMark.PLANNER_HUNG);
            world.leadership().leasesMayExpire();
            stall(memberId, "planner-0", HANG_MS);
        } else if (dice < 4 && leader != null) {
            world.group().isolate(leader.memberId() % Setup.SERVER_COUNT + 1, ABSENCE_MS);
        } else if (dice < 10) {
            stall(memberId, anyAgent(random), 1 + random.skewed(STALL_MAX_MS));
        } else {
            Nemesis nemesis = random.of(world.setup().swarm().nemeses());
            world.tell("server " + memberId, "suffers " + Findings.label(nemesis));
            world.group().strike(nemesis, memberId, random);
        }
    }

    private String anyAgent(SeededRandom random) {
        String planner = "planner-" + random.below(world.setup().scheduling().plannerCount());
        return random.of(List.of("leader", "applier", "apply", planner));
    }

    private void stall(int memberId, String roleName, long durationMs) {
        world.tell("server " + memberId, "stalls its " + roleName + " for " + durationMs + " ms");
        world.group().stall(memberId, roleName, durationMs);
    }

    /** The leader has taken a step; a fault strikes when the current duty cycle is over. */
    void reached(Step step, EngineServer leader) {
        String point = Objects.requireNonNull(POINTS.get(step));
        int choice = world.course().choose(point, world.setup().rates().step(), LeaderFault.ALL.size());
        if (choice > 0) {
            LeaderFault fault = LeaderFault.ALL.get(choice);
            world.findings().leaderFailedAfter(step);
            world.tell("server " + leader.memberId(), "suffers " + Findings.label(fault) + " as " + point);
            world.after(0, () -> fail(leader, fault));
        }
    }

    private void fail(EngineServer leader, LeaderFault fault) {
        SeededRandom random = new SeededRandom(world.group().nowNs());
        switch (fault) {
            case NONE -> {}
            case ISOLATION -> world.group().isolate(leader.memberId(), ISOLATION_MS);
            case KILL -> world.group().strike(Nemesis.KILL, leader.memberId(), random);
            case POWER_LOSS -> world.group().strike(Nemesis.POWER_LOSS, leader.memberId(), random);
            case REELECTION -> reelect(leader.memberId(), random);
        }
    }

    private void reelect(int memberId, SeededRandom random) {
        stall(memberId, anyAgent(random), random.between(1, STALL_MAX_MS));
        if (random.hits(500)) {
            // The applier learns of a new term from the apply agent, so it proposes in the name of the old term.
            stall(memberId, "apply", STALL_MAX_MS);
            stall(memberId, "applier", random.between(STALL_MAX_MS / 2, STALL_MAX_MS));
        }
        transferTo(memberId % Setup.SERVER_COUNT + 1);
        world.after(random.between(20, 400), () -> transferTo(memberId));
    }

    private void transferTo(int memberId) {
        EngineServer leader = world.leader();
        if (leader != null && leader.memberId() != memberId) {
            leader.transferLeadership(memberId);
        }
    }
}
