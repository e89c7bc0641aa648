package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.Entropy;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.node.InvokedGroup.Server;
import dev.steppe.raft.node.ProposalRecord.Outcome;
import dev.steppe.raft.storage.memory.MemoryDisk;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.transport.memory.FrameFault;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * A server that meets a fault while its process continues: its other agents are inside their duty cycles, and may run
 * many more before their threads notice.
 */
class FailStopTest {
    private static final int SEEDS = 40;
    private static final int PROPOSALS = 200;

    private long sentCount;

    @Test
    void writesSendsAndAcknowledgesNothingAfterAFault() {
        long unknownCount = 0;
        for (int seed = 1; seed <= SEEDS; seed++) {
            unknownCount += stopAtSomePoint(seed);
        }
        assertTrue(unknownCount > SEEDS, "it stopped in the middle of its work");
    }

    /** Returns how many proposals had no response by then. */
    private long stopAtSomePoint(int seed) {
        String world = "seed " + seed;
        Random random = new Random(seed);
        InvokedGroup group = new InvokedGroup(3, seed);
        Server leader = group.leader();
        group.agree();
        for (int i = 0; i < PROPOSALS; i++) {
            if (leader.leads()) {
                group.proposalRecord.propose(leader.node, 64);
            }
            group.raggedRound(random);
        }
        leader.failStop.halt(HaltSwitch.BROKEN, "no such luck", new IllegalStateException());
        group.network.deliverAll(10_000); // Delivers what was sent before the fault.

        long stepCount = leader.disk.stepCount();
        long appliedCount = group.proposalRecord.count(Outcome.APPLIED);
        long waitingCount = group.proposalRecord.count(Outcome.WAITING);
        sentCount = 0;
        group.network.judgeBy((from, to, buffer, offset, length) -> {
            sentCount += from.memberId() == leader.id ? 1 : 0;
            return FrameFault.DELIVER;
        });
        for (int i = 0; i < 2_000; i++) {
            InvokedGroup.work(leader.node.agents().get(random.nextInt(5)));
            if (i % 50 == 0) {
                group.network.deliverAll(100);
                group.clock.advanceNs(1_000_000);
            }
        }
        leader.node.close();
        assertEquals(stepCount, leader.disk.stepCount(), world);
        assertEquals(0, sentCount, world);
        assertEquals(appliedCount, group.proposalRecord.count(Outcome.APPLIED), world);
        assertEquals(0, group.proposalRecord.count(Outcome.WAITING), world);
        assertEquals(ProposeVerdict.CLOSED, group.proposalRecord.propose(leader.node, 64), world);
        assertEquals(1, leader.halts.halts().size(), world);
        return waitingCount;
    }

    /** For example a state machine whose library is not on the class path. */
    @Test
    void releasesADirectoryThatItCouldNotOpen() throws OperatingFault {
        MemoryDisk disk = new MemoryDisk();
        RaftConfig config = new RaftConfig(
                InvokedGroup.CLUSTER_ID,
                "north",
                1,
                List.of(new Member(1, "server-1", 0)),
                RaftConfig.Timing.DEFAULT,
                InvokedGroup.SMALL);
        CountingMachine machine = new CountingMachine();
        Entropy broken = new Entropy() {
            private int drawCount;

            @Override
            public long nextLong() {
                if (++drawCount == 2) { // The first draw is for the directory id; the directory is locked by then.
                    throw new NoClassDefFoundError("no such luck");
                }
                return drawCount;
            }
        };
        HaltSwitch.Recorder halts = new HaltSwitch.Recorder();
        assertThrows(
                NoClassDefFoundError.class,
                () -> RaftNode.open(config, disk.hold(), NodeWorld.alone(() -> 0, broken, halts), machine, machine));
        RaftNode.open(config, disk.hold(), NodeWorld.alone(() -> 0, () -> 7, halts), machine, machine)
                .close();
    }
}
