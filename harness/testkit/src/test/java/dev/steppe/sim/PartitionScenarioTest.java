package dev.steppe.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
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
 * Partial partitions in the simulation: a leader that reaches a majority stays, and one that reaches nobody steps down.
 * See {@code raft-log/FAULTS.md}, Network.
 */
@Tag("campaign")
@Tag("effort")
class PartitionScenarioTest {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Effort.times(1));
    }

    /** A healthy group under load, with a leader. */
    private static final class Scene {
        final RaftWorld world;
        final Clients clients;

        Scene(int voterCount, long seed) {
            Swarm swarm = new Swarm(
                    voterCount,
                    List.of(),
                    SECOND_NS,
                    Nature.healthy(200_000),
                    new Swarm.Pace(50, 2_000, 20_000, 0),
                    new Swarm.Load(4, 20_000_000, 100, 200, 500, 100),
                    new Swarm.Compaction(0, 0, 0),
                    Swarm.Operation.NONE);
            world = new RaftWorld(swarm, new SeededRandom(seed), RandomSettings.unchanging(), new Trace(null));
            world.openAll();
            clients = new Clients(world);
            clients.start();
            world.run(5 * SECOND_NS, () -> false);
            assertTrue(acknowledged() > 10, "nothing is committed in peace");
        }

        /** Ordinal of the leader of the latest term. */
        int leader() {
            int leader = -1;
            long term = 0;
            for (SimMember member : world.members) {
                var core = member.node().inspection().core();
                if (core.role() == Role.LEADER && core.term() > term) {
                    leader = member.id - 1;
                    term = core.term();
                }
            }
            return leader;
        }

        long term() {
            return world.members.stream()
                    .mapToLong(member -> member.node().inspection().core().term())
                    .max()
                    .orElseThrow();
        }

        long acknowledged() {
            return world.clientChecker.acknowledgedCount();
        }

        void cutBoth(int left, int right) {
            world.cut(left, right, true);
            world.cut(right, left, true);
        }

        /** Without load all logs become equal, so that only the leader's heartbeats prevent an election. */
        void idle(long seconds) {
            clients.stop();
            run(seconds);
            clients.start();
        }

        void run(long seconds) {
            world.run(world.nowNs() + seconds * SECOND_NS, () -> false);
        }

        int other(int ordinal, int step) {
            return (ordinal + step) % world.members.size();
        }
    }

    /** Cloudflare, November 2020: two of three members do not hear each other, but both hear the third. */
    @ParameterizedTest
    @MethodSource("seeds")
    void keepsALeaderThatIsStillHeardByAMajority(long seed) {
        for (int apart = 1; apart <= 2; apart++) {
            Scene scene = new Scene(3, seed);
            int leader = scene.leader();
            long term = scene.term();
            long before = scene.acknowledged();
            // Either the leader and one follower, or the two followers.
            scene.cutBoth(apart == 1 ? leader : scene.other(leader, 1), scene.other(leader, 2));
            scene.idle(10);
            scene.run(10);
            assertEquals(leader, scene.leader());
            assertEquals(term, scene.term());
            assertTrue(scene.acknowledged() > before + 100);
            scene.world.healAll();
            scene.run(5);
            assertEquals(term, scene.term(), "healing disturbs");
        }
    }

    /** A follower that is heard but hears nobody requests votes repeatedly. */
    @ParameterizedTest
    @MethodSource("seeds")
    void isNotDisturbedByOneThatCannotHear(long seed) {
        Scene scene = new Scene(5, seed);
        int leader = scene.leader();
        long term = scene.term();
        int deaf = scene.other(leader, 1);
        for (int other = 0; other < 5; other++) {
            if (other != deaf) {
                scene.world.cut(other, deaf, true);
            }
        }
        scene.idle(10);
        scene.run(10);
        scene.world.healAll();
        scene.run(5);
        assertEquals(leader, scene.leader());
        assertEquals(term, scene.term());
    }

    /** A leader that everyone hears, but that hears nobody, must step down and be replaced. */
    @ParameterizedTest
    @MethodSource("seeds")
    void deposesALeaderThatHearsNobody(long seed) {
        Scene scene = new Scene(3, seed);
        int deaf = scene.leader();
        scene.world.cut(scene.other(deaf, 1), deaf, true);
        scene.world.cut(scene.other(deaf, 2), deaf, true);
        scene.run(5);
        long before = scene.acknowledged();
        scene.run(15);
        assertNotEquals(deaf, scene.leader());
        assertTrue(scene.acknowledged() > before + 100);
    }

    /** Every member hears only the hub, which is not the leader; only the hub can lead (OmniPaxos: quorum loss). */
    @ParameterizedTest
    @MethodSource("seeds")
    void electsTheOnlyOneThatReachesAMajority(long seed) {
        Scene scene = new Scene(5, seed);
        int hub = scene.other(scene.leader(), 2);
        for (int from = 0; from < 5; from++) {
            for (int other = from + 1; other < 5; other++) {
                if (from != hub && other != hub) {
                    scene.cutBoth(from, other);
                }
            }
        }
        scene.run(20);
        assertEquals(hub, scene.leader());
        long term = scene.term();
        long before = scene.acknowledged();
        scene.run(20);
        assertEquals(term, scene.term(), "elections do not end");
        assertTrue(scene.acknowledged() > before + 100);
        scene.world.healAll();
        scene.run(5);
        assertTrue(scene.term() <= term + 2, "elections after healing");
    }
}
