package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import dev.steppe.raft.message.RaftMessageDecoder;
import dev.steppe.raft.message.RaftMessageEncoder;
import dev.steppe.raft.node.InvokedGroup.Server;
import dev.steppe.raft.node.ProposalRecord.Outcome;
import dev.steppe.transport.memory.FrameFault;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Test;

/** A leader whose process was paused while the others continued. */
class PausedLeaderTest {
    private final RaftMessageDecoder decoder = new RaftMessageDecoder(InvokedGroup.CLUSTER_ID, 24);
    private final RaftMessageEncoder encoder = new RaftMessageEncoder(InvokedGroup.CLUSTER_ID);

    /** Runs every server but {@code paused}. */
    private static void roundsWithout(InvokedGroup group, Server paused, int rounds) {
        for (int round = 0; round < rounds; round++) {
            group.servers.stream().filter(server -> server != paused).forEach(server -> server.node.doWork());
            group.network.deliverAll(10_000);
            group.clock.advanceNs(1_000_000);
        }
    }

    @Test
    void abandonsItsOwnEntriesWhenItsSuccessorReplacesThem() {
        InvokedGroup group = new InvokedGroup(3, 31);
        Server old = group.leader();
        group.agree();
        for (int i = 0; i < 5; i++) {
            assertEquals(ProposeVerdict.ACCEPTED, group.proposalRecord.propose(old.node, 100));
        }
        // Its entries are written and forced, but it is paused before any of them is sent.
        group.servers.stream().filter(other -> other != old).forEach(other -> {
            group.network.cut(old.identity(), other.identity());
        });
        for (int i = 0; i < 10; i++) {
            old.node.doWork();
        }
        group.network.deliverAll(10_000);
        old.node.doWork();
        group.network.judgeBy((from, to, buffer, offset, length) -> {
            if (to.memberId() != old.id) {
                return FrameFault.DELIVER;
            }
            decoder.decode(buffer, offset, length);
            if (!(decoder.message() instanceof AppendRequest probe) || probe.entryCount() == 0) {
                return FrameFault.DROP;
            }
            // The old leader gets only the probe, and that as an older release repeats it: with its entries committed.
            probe.after(probe.prevIndex(), probe.prevTerm(), probe.lastIndex());
            encoder.encode(probe, (MutableDirectBuffer) buffer, offset);
            return FrameFault.DELIVER;
        });
        roundsWithout(group, old, 5_000);
        Server successor = group.servers.stream()
                .filter(other -> other != old && other.leads())
                .findFirst()
                .orElseThrow();
        for (int i = 0; i < 9; i++) {
            assertEquals(ProposeVerdict.ACCEPTED, group.proposalRecord.propose(successor.node, 100));
        }
        roundsWithout(group, old, 1_000);
        assertEquals(9, group.proposalRecord.count(Outcome.APPLIED));
        group.until(() -> group.proposalRecord.count(Outcome.WAITING) == 0, "the proposers are left waiting");
        assertEquals(5, group.proposalRecord.count(Outcome.UNKNOWN));
        group.servers.stream().filter(other -> other != old).forEach(other -> {
            group.network.heal(old.identity(), other.identity());
        });
        group.network.judgeBy((from, to, buffer, offset, length) -> FrameFault.DELIVER);
        group.agree();
        assertTrue(old.machine.commands.size() == 9);
    }
}
