package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.raft.api.ChangeWords;
import dev.steppe.raft.message.RaftMessage;
import dev.steppe.raft.message.RaftMessageDecoder;
import dev.steppe.raft.node.InvokedGroup.Server;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A follower learns of a new term while its disk hangs. Not even a message that promises nothing may name the term. */
class UnforcedTermTest {
    private static final String LOG = "log";
    private static final String APPLY = "apply";

    private final InvokedGroup group = new InvokedGroup(3, 25);
    private final Server follower = group.follower();
    private final List<Class<?>> sentInNewTerm = new ArrayList<>();

    @Test
    void reportsNoHash() {
        group.agree();
        for (int i = 0; i < 210; i++) {
            IntStream.range(0, 10).forEach(unused -> group.proposalRecord.propose(group.leader().node, 16));
            runWithout(1, APPLY);
        }
        changeTerm();

        runWithout(500, LOG);

        assertTrue(follower.machine.appliedIndex > 2_048, "the report of a second mark would push the first out");
        assertEquals(List.of(), sentInNewTerm);
    }

    @Test
    void tellsNoServerOfItsRemoval() {
        group.until(() -> follower.node.inspection().core().membershipIndex() > 0, "no membership is logged");
        group.agree();
        changeTerm();

        group.join(4);
        runWithout(5_000, LOG);

        assertEquals(List.of(), sentInNewTerm);
        group.until(() -> sentInNewTerm.contains(RaftMessage.Removal.class), "the stranger is never told");
    }

    private void changeTerm() {
        Server leader = group.leader();
        long oldTerm = leader.node.status().term();
        RaftMessageDecoder decoder = new RaftMessageDecoder(InvokedGroup.CLUSTER_ID, 24);
        group.network.tapBy((from, to, buffer, offset, length) -> {
            assertEquals(RaftMessageDecoder.Verdict.DECODED, decoder.decode(buffer, offset, length));
            if (from.memberId() == follower.id && decoder.message().term() > oldTerm) {
                sentInNewTerm.add(decoder.message().getClass());
            }
        });
        Server third = group.servers.stream()
                .filter(server -> server != leader && server != follower)
                .findFirst()
                .orElseThrow();
        leader.node.transferLeadership(third.id, new ChangeWords());
        runWithout(200, LOG, APPLY);
        assertEquals(oldTerm + 1, follower.node.status().term());
    }

    /** Runs all agents but those of the follower that have these roles. */
    private void runWithout(int roundCount, String... roles) {
        for (int round = 0; round < roundCount; round++) {
            follower.node.agents().stream()
                    .filter(agent -> !Set.of(roles).contains(agent.roleName()))
                    .forEach(InvokedGroup::work);
            group.roundBeside(follower);
        }
    }
}
