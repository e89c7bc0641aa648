package dev.steppe.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.effort.Effort;
import dev.steppe.fault.SeededRandom;
import dev.steppe.fault.Swarm;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.transport.memory.PacketModel.Nature;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A group with more damage than it can survive stops committing and reports why; see {@code raft-log/FAULTS.md},
 * Storage.
 */
@Tag("campaign")
@Tag("effort")
class QuorumDamageTest {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    /** After the header of a segment, where the first entries are. */
    private static final int FIRST_RECORDS_OFFSET = 4_096;

    static LongStream seeds() {
        return LongStream.range(2, 2 + Effort.times(2));
    }

    /** A healthy group with clients that has committed entries. */
    static RaftWorld worldUnderLoad(int voterCount, long seed) {
        Swarm swarm = new Swarm(
                voterCount,
                List.of(),
                SECOND_NS,
                Nature.healthy(200_000),
                new Swarm.Pace(50, 2_000, 20_000, 0),
                new Swarm.Load(4, 20_000_000, 100, 200, 500, 100),
                new Swarm.Compaction(0, 0, 0),
                Swarm.Operation.NONE);
        RaftWorld world = new RaftWorld(swarm, new SeededRandom(seed), RandomSettings.unchanging(), new Trace(null));
        world.openAll();
        new Clients(world).start();
        world.run(5 * SECOND_NS, () -> false);
        assertTrue(world.clientChecker.acknowledgedCount() > 10, "nothing is committed in peace");
        return world;
    }

    /** Kills the member, damages its disk, and restarts it. */
    static void damage(RaftWorld world, SimMember member) {
        world.checker.tainted(member.id);
        world.kill(member);
        String segment = member.disk.names().stream()
                .filter(name -> name.startsWith("segments/"))
                .findFirst()
                .orElseThrow();
        member.disk.flipBit(segment, FIRST_RECORDS_OFFSET + world.random.below(2_000), world.random.below(8));
        world.open(member);
        assertTrue(member.node().inspection().core().isQuarantined(), "damage was not found");
    }

    private static void run(RaftWorld world, long seconds) {
        world.run(world.nowNs() + seconds * SECOND_NS, () -> false);
    }

    /** Two of three, or three of five, have lost acknowledged entries: there is no leader, and clients learn why. */
    @ParameterizedTest
    @MethodSource("seeds")
    void stopsCommittingWithDamagedMajority(long seed) {
        int voterCount = seed % 2 == 0 ? 3 : 5;
        RaftWorld world = worldUnderLoad(voterCount, seed);
        int damagedCount = voterCount / 2 + 1;
        for (int i = 0; i < damagedCount; i++) {
            damage(world, world.members.get(i));
        }
        run(world, 5);
        long before = world.clientChecker.acknowledgedCount();
        int mostCount = 0;
        for (int i = 0; i < 100; i++) {
            world.run(world.nowNs() + SECOND_NS / 3, () -> false);
            for (SimMember member : world.members) {
                assertTrue(member.node().inspection().core().role() != Role.LEADER, "a hollow quorum has a leader");
                mostCount = Math.max(mostCount, member.node().status().group().quarantinedVoterCount());
            }
        }
        assertEquals(before, world.clientChecker.acknowledgedCount(), "a hollow quorum commits");
        assertEquals(damagedCount, mostCount, "nobody says why the group stands still");
    }

    /** A minority is damaged: the group continues and refills them. */
    @ParameterizedTest
    @MethodSource("seeds")
    void continuesWithDamagedMinority(long seed) {
        int voterCount = seed % 2 == 0 ? 3 : 5;
        RaftWorld world = worldUnderLoad(voterCount, seed);
        long before = world.clientChecker.acknowledgedCount();
        for (int i = 0; i < voterCount / 2; i++) {
            damage(world, world.members.get(i));
        }
        run(world, 20);
        assertTrue(world.clientChecker.acknowledgedCount() > before + 100);
        for (SimMember member : world.members) {
            assertEquals(false, member.node().inspection().core().isQuarantined());
        }
    }
}
