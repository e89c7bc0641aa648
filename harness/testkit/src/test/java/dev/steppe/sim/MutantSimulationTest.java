package dev.steppe.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.check.InvariantViolated;
import dev.steppe.raft.core.RaftCore.Role;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each known bug breaks exactly the rule that it should. */
class MutantSimulationTest {
    private static final long SAFETY_NS = 8_000_000_000L;

    @ParameterizedTest
    @CsvSource({
        // A leader counts entries that it has not forced itself (R8).
        "M01d, R8",
        // A leader takes what a follower has stored for forced (R10).
        "M01j, R10",
        // A restart discards forced entries after a snapshot, which R8 excuses only for a log that has diverged.
        "M32c, R8",
        // A candidate requests votes before its own vote is forced (R13).
        "M01e, R13",
        // Every member requests votes despite a live leader (U9).
        "X20c, U9",
        // A former leader takes entries for committed that its successor has replaced (H1).
        "X22a, H1"
    })
    @Tag("extended")
    void detectsBrokenRule(String mutant, String rule) throws Exception {
        assertEquals(rule, Mutants.violatedRule(mutant, Search.class, rule), "no seed shows " + mutant);
    }

    /** The seeds of {@link Simulation}, which would take longer to shrink a failure than to find it. */
    static final class Search {
        private static final int SEEDS_MAX = 500;

        private Search() {}

        static String violatedRule(String rule) {
            boolean isFound = LongStream.rangeClosed(1, SEEDS_MAX)
                    .mapToObj(seed -> RaftRun.WORLD.play(seed, 8_000).failure())
                    .anyMatch(failure -> failure != null && failure.invariant().equals(rule));
            return isFound ? rule : "";
        }
    }

    /** The follower has forced as many entries as it acknowledges, but they are those of the former leader. */
    @Test
    @Tag("campaign")
    void detectsAMatchOfOtherEntries() throws Exception {
        Object rule = "";
        for (int seed = 1; seed <= 20 && !rule.equals("R10"); seed++) {
            assertEquals("", violatedRule(Integer.toString(seed)));
            rule = Mutants.violatedRule("X08a", MutantSimulationTest.class, Integer.toString(seed));
        }
        assertEquals("R10", rule);
    }

    /** Cuts a leader and one follower off until the others have a longer log. Runs in the program of a mutant too. */
    static String violatedRule(String seed) {
        RaftWorld world = QuorumDamageTest.worldUnderLoad(5, Long.parseLong(seed));
        SimMember leader = world.members.stream()
                .filter(member -> member.node().inspection().core().role() == Role.LEADER)
                .findFirst()
                .orElseThrow();
        SimMember follower = world.member(leader.id % 5 + 1);
        List<Integer> minority = List.of(leader.id - 1, follower.id - 1);
        for (int inside : minority) {
            for (int outside = 0; outside < 5; outside++) {
                world.cut(inside, outside, !minority.contains(outside));
                world.cut(outside, inside, !minority.contains(outside));
            }
        }
        try {
            world.run(world.nowNs() + SAFETY_NS / 2, () -> false);
            // Without the entries that the cut holds back, the follower first gets a heartbeat of the new leader.
            for (SimMember other : world.members) {
                world.network.sever(RaftWorld.identity(follower.id), RaftWorld.identity(other.id));
            }
            world.healAll();
            world.run(world.nowNs() + SAFETY_NS / 2, () -> false);
            return "";
        } catch (InvariantViolated violation) {
            long forcedIndex = follower.node().inspection().log().forcedIndex();
            boolean isLongEnough = world.members.stream()
                    .map(member -> member.node().inspection().core())
                    .allMatch(core -> core.role() != Role.LEADER || core.matchIndexOf(follower.id) <= forcedIndex);
            return violation.invariant() + (isLongEnough ? "" : " of a shorter log");
        }
    }
}
