package dev.steppe.sim.region;

import dev.steppe.command.CommandOutcome;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.raft.api.ChangeListener;
import dev.steppe.raft.api.MembershipChange;
import dev.steppe.raft.api.ProposalListener;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftServer;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.api.ReadListener;
import dev.steppe.raft.api.SessionListener;
import dev.steppe.raft.api.SessionOpening;
import dev.steppe.raft.quorum.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.agrona.DirectBuffer;

/**
 * One member of a region on its {@link RegisterLog}. A leader that was replaced learns it later: until then it accepts
 * proposals, which are lost, and reads, which are refused.
 */
final class SimRaft implements RaftServer<CommandOutcome> {
    private static final RaftStatus.TimingStatus TIMING =
            new RaftStatus.TimingStatus(new RaftStatus.Broadcast(0, 0, 0), 1_000, 0, 1_000_000, false);
    private static final String LOST = "this server has lost its leadership";

    private final SimRegion region;
    private final SimServer server;
    private final int memberId;
    private final Membership membership;
    private final List<ProposalListener<CommandOutcome>> orphans = new ArrayList<>();
    private boolean isLeading;
    private int leaderId = -1;
    private long term;

    SimRaft(SimRegion region, SimServer server, int memberId) {
        this.region = region;
        this.server = server;
        this.memberId = memberId;
        membership = Membership.of(List.of(new Membership.Server(memberId, 0, "simulated", 0)), List.of());
    }

    int memberId() {
        return memberId;
    }

    boolean isLeading() {
        return isLeading;
    }

    void lead(long newTerm) {
        isLeading = true;
        leaderId = memberId;
        term = newTerm;
    }

    void follow(long newTerm, int newLeaderId) {
        isLeading = false;
        leaderId = newLeaderId;
        term = newTerm;
        orphans.forEach(listener -> listener.onLost(LOST));
        orphans.clear();
    }

    @Override
    public ProposeVerdict propose(
            DirectBuffer buffer, int offset, int length, ProposalListener<CommandOutcome> listener) {
        if (!isLeading) {
            return ProposeVerdict.NOT_LEADER;
        }
        if (region.isLedBy(server, term)) {
            region.propose(buffer, offset, length, listener);
        } else {
            orphans.add(listener);
        }
        return ProposeVerdict.ACCEPTED;
    }

    @Override
    public ProposeVerdict read(ReadListener listener) {
        if (!isLeading) {
            return ProposeVerdict.NOT_LEADER;
        }
        long readTerm = term;
        region.world().after(region.roundTripMs(), () -> {
            if (region.isLedBy(server, readTerm)) {
                listener.onReadable(region.view().index());
            } else {
                listener.onRefused(LOST);
            }
            server.wake();
        });
        return ProposeVerdict.ACCEPTED;
    }

    @Override
    public long logTimeMs() {
        return region.clockMs();
    }

    @Override
    public OptionalInt membersLevel() {
        return OptionalInt.of(ApplyRule.NEWEST_LEVEL);
    }

    @Override
    public RaftStatus status() {
        long index = region.view().index();
        return new RaftStatus(
                memberId,
                isLeading ? RaftStatus.Role.LEADER : RaftStatus.Role.FOLLOWER,
                term,
                leaderId,
                new RaftStatus.Indexes(index, index, index, index),
                0,
                RaftStatus.Durability.FORCED,
                TIMING,
                new RaftStatus.GroupStatus(0, membership, false, 0, 0, 1));
    }

    @Override
    public ProposeVerdict openSession(SessionOpening listener) {
        return ProposeVerdict.CLOSED;
    }

    @Override
    public ProposeVerdict propose(
            long sessionId,
            long sequence,
            DirectBuffer buffer,
            int offset,
            int length,
            SessionListener<CommandOutcome> listener) {
        return ProposeVerdict.CLOSED;
    }

    @Override
    public ProposeVerdict changeMembership(MembershipChange change, ChangeListener listener) {
        return ProposeVerdict.CLOSED;
    }

    @Override
    public ProposeVerdict transferLeadership(int targetId, ChangeListener listener) {
        return ProposeVerdict.CLOSED;
    }

    @Override
    public void snapshotNow() {}

    @Override
    public int doWork() {
        return 0;
    }

    @Override
    public void close() {}
}
