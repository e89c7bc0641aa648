package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.ReadListener;
import dev.steppe.raft.node.InvokedGroup.Server;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leases while an operator shortens the election time-outs server by server. */
class ChangedTimingTest {
    private static final RaftConfig.Timing SLOW = new RaftConfig.Timing(100, 5_000, 10_000);
    private static final RaftConfig.Timing QUICK = new RaftConfig.Timing(100, 500, 1_000);

    private final List<String> responses = new ArrayList<>();
    private final ReadListener listener = new ReadListener() {
        @Override
        public void onReadable(long appliedIndex) {
            responses.add("up to " + appliedIndex);
        }

        @Override
        public void onRefused(String reason) {
            responses.add("refused");
        }
    };

    @ParameterizedTest
    @ValueSource(longs = {431, 432, 433})
    void answersNoStaleReadByALeaseBeyondTheOthersTimeOuts(long seed) {
        InvokedGroup group = InvokedGroup.leasing(3, seed, SLOW);
        group.commit(20);
        Server old = group.leader();
        for (Server server : group.servers) {
            if (server != old) {
                server.stop();
                server.timing = QUICK;
                server.start();
                group.commit(20);
            }
        }
        for (int round = 0; round < 1_000; round++) {
            group.round(); // Directories are pinned, which ends the leases of the previous membership.
        }
        assertEquals(old, group.leader());
        old.node.read(listener);
        old.node.doWork();
        assertEquals(1, responses.size(), "there is no lease, so nothing is tested");
        for (Server server : group.servers) {
            if (server != old) {
                group.network.cut(old.identity(), server.identity());
                group.network.cut(server.identity(), old.identity());
            }
        }
        group.until(() -> group.leader() != old, "no other member is elected");
        group.commit(5);
        assertNotEquals(group.leader(), old);
        old.node.read(listener);
        for (int turn = 0; turn < 5; turn++) {
            old.node.doWork();
        }
        assertEquals(1, responses.size(), () -> "answered without the others: " + responses);
    }
}
