package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.raft.api.ChangeWords;
import dev.steppe.raft.api.MembershipChange;
import dev.steppe.raft.api.ProgressStatus;
import dev.steppe.raft.api.ProgressStatus.Feeding;
import dev.steppe.raft.api.ProgressStatus.FollowerProgress;
import dev.steppe.raft.api.ProgressStatus.SnapshotFailures;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.RaftGauges;
import dev.steppe.raft.node.InvokedGroup.Server;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.raft.storage.memory.PowerLossModel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** What the status shows about followers, state machines, snapshots and removed servers. */
class ProgressStatusTest {
    private static final int APPLY_AGENT = 3;
    private static final RaftConfig.Options OFTEN =
            RaftConfig.Options.DEFAULT.with(new RaftConfig.Snapshots(16 << 10, 0, 0));

    private static void change(InvokedGroup group, MembershipChange change) {
        ChangeWords words = new ChangeWords();
        group.until(
                () -> {
                    if (!words.words.contains("done")) {
                        group.leader().node.changeMembership(change, words);
                    }
                    return words.words.contains("done");
                },
                "the membership is not changed");
    }

    private static ProgressStatus progress(Server server) {
        return server.node.status().progress();
    }

    private static FollowerProgress of(Server leader, Server follower) {
        return progress(leader).followers().stream()
                .filter(progress -> progress.memberId() == follower.id)
                .findFirst()
                .orElseThrow();
    }

    private static void pass(InvokedGroup group, int ms) {
        for (int i = 0; i < ms; i++) {
            group.round();
        }
    }

    @Test
    void showsALeaderHowFarEachFollowerIs() {
        InvokedGroup group = new InvokedGroup(3, 611);
        group.commit(50);
        group.agree();
        pass(group, 300);
        Server leader = group.leader();
        Server follower = group.follower();
        FollowerProgress seen = of(leader, follower);
        assertEquals(2, progress(leader).followers().size());
        assertEquals(Feeding.REPLICATING, seen.feeding());
        assertEquals(leader.node.status().indexes().lastIndex(), seen.matchIndex());
        assertTrue(seen.isVoter() && seen.silentMs() <= 500, seen.toString());
        assertTrue(seen.roundTripUs() >= 0 && seen.roundTripUs() <= 10_000, seen.toString());
        assertEquals(List.of(), progress(follower).followers());
        follower.crash(PowerLossModel.KEEP_ALL);
        group.commit(10);
        pass(group, 3_000);
        assertTrue(of(leader, follower).silentMs() >= 2_500, "a follower that is gone is shown as heard");
        assertEquals(Feeding.PROBING, of(leader, follower).feeding());
    }

    @Test
    void showsHowMuchOfASnapshotWasSentToALearner() {
        InvokedGroup group = new InvokedGroup(1, 612, RaftConfig.Limits.TINY, OFTEN);
        group.commit(3_000);
        Server leader = group.leader();
        Server learner = group.join(2);
        change(group, new MembershipChange.AddLearner(new Membership.Server(2, 0, "server-2", 0)));
        learner.crash(PowerLossModel.KEEP_ALL);
        group.commit(3_000);
        pass(group, 300);
        FollowerProgress seen = of(leader, learner);
        assertFalse(seen.isVoter());
        assertEquals(Feeding.SNAPSHOT, seen.feeding());
        assertTrue(seen.sentBytes() > 0 && seen.sentBytes() <= seen.totalBytes(), seen.toString());
        learner.start();
        group.agree();
        pass(group, 300);
        assertEquals(Feeding.REPLICATING, of(leader, learner).feeding());
        assertEquals(0, of(leader, learner).totalBytes());
    }

    /** The state machine is paused while a command arrives every ten milliseconds. */
    @Test
    void showsForHowLongEntriesWaitToBeApplied() {
        InvokedGroup group = new InvokedGroup(1, 613);
        group.commit(50);
        group.agree();
        Server server = group.leader();
        assertEquals(0, progress(server).applyLagMs());
        for (int ms = 0; ms < 20_000; ms++) {
            if (ms % 10 == 0) {
                group.proposalRecord.propose(server.node, 100);
            }
            for (int agent = 0; agent < 5; agent++) {
                if (agent != APPLY_AGENT) {
                    InvokedGroup.work(server.node.agents().get(agent));
                }
            }
            group.clock.advanceNs(1_000_000);
        }
        long lagMs = progress(server).applyLagMs();
        assertTrue(lagMs > 19_000 && lagMs <= 20_000, lagMs + " ms");
        assertTrue(server.node.status().indexes().applyLag() > 100);
        group.agree();
        pass(group, 300);
        assertEquals(0, progress(server).applyLagMs());
        assertEquals(0, server.node.status().indexes().applyLag());
    }

    @Test
    void reportsWhyTheLastSnapshotFailed() {
        InvokedGroup group = new InvokedGroup(1, 614);
        group.commit(500);
        group.agree();
        Server server = group.leader();
        assertEquals(SnapshotFailures.NONE, progress(server).snapshotFailures());
        server.fillDisk();
        server.node.snapshotNow();
        group.until(() -> progress(server).snapshotFailures().refusedCount() > 0, "no word of it");
        SnapshotFailures failures = progress(server).snapshotFailures();
        assertEquals(server.node.status().indexes().appliedIndex(), failures.lastIndex());
        assertTrue(failures.lastReason().contains("no space"), failures.lastReason());
        assertEquals(0, failures.failedCount());
    }

    @Test
    void showsRemovalToALeaderButNotToAServerThatHasYetToJoin() {
        InvokedGroup group = new InvokedGroup(3, 615);
        group.commit(50);
        Server joining = group.join(4);
        Server old = group.leader();
        pass(group, 300);
        assertFalse(joining.node.status().group().isRemoved()
                || old.node.status().group().isRemoved());
        change(group, new MembershipChange.Remove(old.id));
        group.until(() -> !old.leads() && old.node.status().group().isRemoved(), "a removed server does not show it");
        assertFalse(group.leader().node.status().group().isRemoved());
    }

    /** After a restart, a server does not know that the entry which added it is committed. */
    @Test
    void showsNoRemovalToAnAddedServerThatRestartsAlone() {
        InvokedGroup group = new InvokedGroup(1, 616);
        group.commit(50);
        Server founder = group.leader();
        Server added = group.join(2);
        change(group, new MembershipChange.AddLearner(new Membership.Server(2, 0, "server-2", 0)));
        group.agree();
        added.stopAmongOthers();
        founder.stop();

        added.start();
        pass(group, 300);

        assertFalse(added.node.status().group().isRemoved());
    }

    @Test
    void givesEveryNumberAName() {
        InvokedGroup group = new InvokedGroup(3, 616);
        group.commit(50);
        pass(group, 300);
        Set<String> names = new TreeSet<>();
        List<Integer> followerIds = new ArrayList<>();
        RaftGauges.read(group.leader().node.status(), (name, followerId, value) -> {
            assertTrue(names.add(name + followerId), name);
            if (name.equals("steppe_raft_follower_match_index")) {
                followerIds.add(followerId);
                assertTrue(value > 50);
            }
        });
        assertEquals(2, followerIds.size());
    }
}
