package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.node.InvokedGroup.Server;
import dev.steppe.raft.node.ProposalRecord.Outcome;
import dev.steppe.raft.storage.memory.PowerLossModel;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Releases of a state machine that compute different hashes for the same state. */
class NewReleaseTest {
    private static final RaftConfig.Options OFTEN =
            RaftConfig.Options.DEFAULT.with(new RaftConfig.Snapshots(64 << 10, 16 << 10, 1 << 20));

    private static void commit(InvokedGroup group, int count) {
        long applied = group.proposalRecord.count(Outcome.APPLIED) + count;
        group.until(
                () -> {
                    Server leader = group.leader();
                    if (group.proposalRecord.count(Outcome.WAITING) < 50) {
                        group.proposalRecord.propose(leader.node, 100);
                    }
                    return group.proposalRecord.count(Outcome.APPLIED) >= applied;
                },
                "the group does not go on");
    }

    private static long[] snapshotIndexes(InvokedGroup group) {
        return group.servers.stream()
                .mapToLong(server -> server.node.status().group().snapshotIndex())
                .toArray();
    }

    private static void takeSnapshots(InvokedGroup group) {
        long[] before = snapshotIndexes(group);
        group.servers.forEach(server -> server.node.snapshotNow());
        group.until(
                () -> {
                    long[] now = snapshotIndexes(group);
                    return IntStream.range(0, now.length).allMatch(i -> now[i] > before[i]);
                },
                "no snapshots");
    }

    private static void replace(Server server, int release) {
        server.stop();
        server.build = machine -> machine.release = release;
        server.start();
    }

    @Test
    void opensTheSnapshotsOfTheReleaseBefore() {
        InvokedGroup group = new InvokedGroup(3, 81);
        commit(group, 500);
        takeSnapshots(group);
        group.servers.forEach(Server::stop);
        group.servers.forEach(server -> {
            server.build = machine -> machine.release = 1;
            server.start();
        });
        group.servers.forEach(server -> assertEquals(1, server.machine.restoreCount));
        commit(group, 10);
        group.agree();
    }

    @Test
    void restoreEachOtherFromTheirSnapshots() {
        InvokedGroup group = new InvokedGroup(3, 83, RaftConfig.Limits.TINY, OFTEN);
        commit(group, 100);
        Server away = group.follower();
        away.crash(PowerLossModel.LOSE_ALL);
        group.servers.stream().filter(server -> server != away).forEach(server -> replace(server, 1));
        commit(group, 6_000);
        assertTrue(group.leader().node.status().group().firstIndex() > 1_000, "the log has not lost its beginning");
        away.start();
        group.until(() -> away.machine.restoreCount == 1, "no snapshot came");
        replace(away, 1);
        commit(group, 1_100);
        group.agree();
    }

    @Test
    void computeTheHashOfTheReleaseBefore() {
        InvokedGroup group = new InvokedGroup(1, 84);
        commit(group, 100);
        takeSnapshots(group);
        Server only = group.server(1);
        only.stop();
        only.build = machine -> {
            machine.release = 2;
            machine.knowsFormerHashes = true;
            machine.error = 1;
        };
        OperatingFault refusal = assertThrows(OperatingFault.class, only::open);
        assertTrue(refusal.getMessage().contains("was captured"), refusal.getMessage());
        only.build = only.build.andThen(machine -> machine.error = 0);
        only.start();
        commit(group, 1);
    }

    /** The changed hash of the empty state reveals it. */
    @Test
    void openSnapshotsWithoutAHashVersion() {
        InvokedGroup group = new InvokedGroup(3, 86);
        commit(group, 100);
        takeSnapshots(group);
        group.servers.forEach(Server::stop);
        group.servers.forEach(server -> {
            server.build = machine -> machine.seed = 7;
            server.start();
        });
        group.servers.forEach(server -> server.crash(PowerLossModel.LOSE_ALL));
        group.servers.forEach(Server::start);
        commit(group, 10);
        group.agree();
        takeSnapshots(group);
        Server server = group.server(1);
        server.crash(PowerLossModel.KEEP_ALL);
        server.build = machine -> {
            machine.seed = 7;
            machine.error = 1;
        };
        assertThrows(OperatingFault.class, server::open, "its own snapshot is compared again");
    }

    /** An undeclared change of the hash looks like a different state. */
    @Test
    void areAdvisedToRaiseTheHashVersion() {
        InvokedGroup group = new InvokedGroup(1, 85);
        commit(group, 100);
        takeSnapshots(group);
        Server only = group.server(1);
        only.stop();
        only.build = machine -> machine.error = 1;
        OperatingFault refusal = assertThrows(OperatingFault.class, only::open);
        assertTrue(refusal.getMessage().contains("hashVersion() must return another number"), refusal.getMessage());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void haltNoMemberWhileTwoReleasesRun(boolean isSaid) {
        InvokedGroup group = new InvokedGroup(3, 82);
        commit(group, 100);
        for (Server server : group.servers) {
            server.stop();
            server.build = machine -> {
                machine.release = isSaid ? 1 : 0;
                machine.seed = isSaid ? 0 : 7;
            };
            server.start();
            commit(group, 2_100);
        }
        group.agree();
        assertTrue(group.leader().machine.appliedIndex > 6 * 1_024);
    }

    /** A build that does not state how it computes hashes is compared with those of the first version. */
    @Test
    void areComparedWithBuildsThatKnowOneHashVersion() {
        InvokedGroup group = new InvokedGroup(3, 87);
        Server older = group.follower();
        older.stop();
        older.messageVersion = 0;
        older.start();
        group.servers.stream().filter(server -> server != older).forEach(server -> replace(server, 1));
        commit(group, 2_100);
        group.servers.stream().filter(server -> server != older).forEach(server -> replace(server, 0));
        older.machine.error = 1;
        AssertionError halted = assertThrows(AssertionError.class, () -> commit(group, 2_100));
        assertTrue(halted.getMessage().contains("member " + older.id), halted.getMessage());
    }
}
