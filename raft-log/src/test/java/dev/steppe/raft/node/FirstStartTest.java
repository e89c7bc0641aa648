package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.raft.api.StartStatus;
import dev.steppe.raft.api.StartStatus.Awaited;
import dev.steppe.raft.api.StartStatus.Reason;
import dev.steppe.raft.node.InvokedGroup.Server;
import dev.steppe.raft.storage.memory.MemoryDisk;
import dev.steppe.raft.storage.memory.PowerLossModel;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The status of a member whose group has not begun. */
class FirstStartTest {
    private final InvokedGroup group = new InvokedGroup(3, 911);

    private static StartStatus start(Server server) {
        return server.node.status().start();
    }

    private Awaited onlyAwaited(Server server, Reason reason) {
        group.until(
                () -> start(server).awaited().size() == 1
                        && start(server).awaited().get(0).reason() == reason,
                "member " + server.id + " does not say " + reason + " but " + start(server));
        return start(server).awaited().get(0);
    }

    @Test
    void waitsOnlyUntilEveryFirstVoterWasReached() {
        assertEquals(2, start(group.server(1)).awaited().size());
        group.unstarted();
        group.leader();
        group.until(
                () -> group.servers.stream().noneMatch(server -> start(server).isWaiting()), "a member waits");
    }

    @Test
    void reportsAMissingMember() {
        group.server(3).crash(PowerLossModel.LOSE_ALL);
        Awaited third = onlyAwaited(group.server(1), Reason.NO_CONNECTION);
        assertEquals(new Awaited(3, "server-3", Reason.NO_CONNECTION, "no server listens at server-3."), third);
        // The lower id normally dials; after a while without a leader the others do as well.
        group.server(3).start();
        group.unstarted();
        group.leader();
    }

    @Test
    void reportsAMissingMemberThatWouldDialItself() {
        group.server(1).crash(PowerLossModel.LOSE_ALL);
        group.until(
                () -> start(group.server(3))
                        .awaited()
                        .equals(List.of(
                                new Awaited(1, "server-1", Reason.NO_CONNECTION, "no server listens at server-1."))),
                "member 3 says " + start(group.server(3)));
    }

    @Test
    void reportsAMemberOfAnotherGroup() {
        Server stranger = group.server(3);
        stranger.crash(PowerLossModel.LOSE_ALL);
        stranger.disk = new MemoryDisk();
        stranger.belongTo(0xBAD);
        stranger.start();
        Awaited third = onlyAwaited(group.server(1), Reason.OTHER_GROUP);
        assertEquals("this is cluster bad, and member 1 is of cluster 4d.", third.sentence());
    }

    @Test
    void reportsThatItsGroupKnowsAnotherDirectory() {
        group.unstarted();
        group.leader();
        group.until(
                () -> group.servers.stream().allMatch(FirstStartTest::isPinned),
                "the log does not say which directories belong to the group");
        Server wiped = group.follower();
        wiped.crash(PowerLossModel.LOSE_ALL);
        wiped.disk = new MemoryDisk();
        wiped.start();
        group.until(
                () -> start(wiped).awaited().stream().allMatch(awaited -> awaited.reason() == Reason.OTHER_DIRECTORY),
                "it says " + start(wiped));
        assertEquals(2, start(wiped).awaited().size());
        String message = start(wiped).awaited().get(0).sentence();
        assertTrue(message.endsWith("remove member " + wiped.id + " and add it as a learner"), message);
    }

    private static boolean isPinned(Server server) {
        return server.node.status().group().membership().servers().stream()
                .allMatch(member -> member.directoryId() != 0);
    }
}
