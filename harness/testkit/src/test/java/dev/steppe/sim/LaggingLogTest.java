package dev.steppe.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.steppe.fault.SeededRandom;
import dev.steppe.fault.Swarm;
import dev.steppe.raft.api.ChangeListener;
import dev.steppe.raft.api.MembershipChange;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.node.NodeInspection;
import dev.steppe.transport.memory.PacketModel.Nature;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member with a full disk can be elected with entries that its core has accepted and its log has not stored. */
class LaggingLogTest {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private RaftWorld world;
    private SimMember healthy;
    private SimMember full;

    /** Only a sole voter keeps leading while its log is stuck. Its learner has forced the entries, so R10 holds. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void acceptsAMatchBeyondTheLeadersOwnLog(long seed) {
        fillTheFollowersDiskOfTwoVoters(seed);
        change(new MembershipChange.Demote(healthy.id));
        world.kill(healthy);
        world.open(healthy);
        run(5 * SECOND_NS);

        NodeInspection leader = full.node().inspection();
        assertEquals(Role.LEADER, leader.core().role());
        assertTrue(leader.core().matchIndexOf(healthy.id) > leader.log().lastIndex());
    }

    private void fillTheFollowersDiskOfTwoVoters(long seed) {
        Swarm swarm = new Swarm(
                3,
                List.of(),
                SECOND_NS,
                Nature.healthy(200_000),
                new Swarm.Pace(50, 2_000, 20_000, 0),
                new Swarm.Load(4, 20_000_000, 3_000, 0, 0, 100),
                new Swarm.Compaction(0, 0, 0),
                Swarm.Operation.NONE);
        world = new RaftWorld(swarm, new SeededRandom(seed), RandomSettings.unchanging(), new Trace(null));
        world.openAll();
        run(5 * SECOND_NS);
        healthy = world.members.stream()
                .filter(member -> member.node().inspection().core().role() == Role.LEADER)
                .findFirst()
                .orElseThrow();
        full = world.member(healthy.id % 3 + 1);
        SimMember removed = world.member(full.id % 3 + 1);
        change(new MembershipChange.Remove(removed.id));
        world.kill(removed);

        full.disk.limitTo(
                full.disk.names().stream().mapToLong(full.disk::lengthBytes).sum());
        Clients clients = new Clients(world);
        clients.start();
        long committedIndex;
        do {
            committedIndex = world.checker.committedIndex();
            run(SECOND_NS / 5);
        } while (world.checker.committedIndex() > committedIndex);
        clients.stop();
    }

    private void change(MembershipChange change) {
        ChangeListener listener = new ChangeListener() {
            @Override
            public void onDone() {}

            @Override
            public void onRefused(String reason) {
                fail(reason);
            }

            @Override
            public void onUnknown(String reason) {}
        };
        assertEquals(ProposeVerdict.ACCEPTED, healthy.node().changeMembership(change, listener));
        healthy.wakeConsensus(world.nowNs());
        run(SECOND_NS);
    }

    private void run(long durationNs) {
        world.run(world.nowNs() + durationNs, () -> false);
    }
}
