package dev.steppe.sim;

import dev.steppe.fault.CoverageMark;
import dev.steppe.fault.SeededRandom;
import dev.steppe.fault.Swarm;
import dev.steppe.raft.api.ChangeListener;
import dev.steppe.raft.api.MembershipChange;
import dev.steppe.raft.api.MembershipChange.AddLearner;
import dev.steppe.raft.api.MembershipChange.Demote;
import dev.steppe.raft.api.MembershipChange.Promote;
import dev.steppe.raft.api.MembershipChange.Remove;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftStatus.Role;
import dev.steppe.raft.quorum.Membership;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A simulated operator, who requests membership changes and leadership transfers at random times from members that
 * consider themselves leader. Never requests a change that would leave the group without an intact majority. Removed
 * servers keep running and sending messages until they rejoin, with their old data or an empty disk.
 */
final class Operator {
    private static final int VOTERS_MAX = 5;
    private static final int LEARNERS_MAX = 3;

    private final RaftWorld world;
    private final Swarm.Operation operation;
    private final SeededRandom random;

    Operator(RaftWorld world) {
        this.world = world;
        operation = world.swarm.operation();
        random = world.random.split();
    }

    /** Schedules the first request; each request schedules the next. */
    void start() {
        world.events.at(world.nowNs() + 1 + random.entropy().nextBelow(2 * operation.requestGapNs()), () -> {
            SimMember target = target();
            if (target != null) {
                request(target);
                target.wakeConsensus(world.nowNs());
            }
            start();
        });
    }

    private @Nullable SimMember target() {
        List<SimMember> able = world.running().stream()
                .filter(member -> !world.faultBudget.isRequested(member))
                .toList();
        List<SimMember> leading = able.stream()
                .filter(member -> member.node().status().role() == Role.LEADER)
                .toList();
        if (!leading.isEmpty()) {
            return random.of(leading);
        }
        return able.isEmpty() || !random.hits(50) ? null : random.of(able);
    }

    private void request(SimMember target) {
        Membership now = target.membership();
        if (now == null) {
            return;
        }
        if (random.hits(operation.transferPermille())) {
            transfer(target, now);
            return;
        }
        MembershipChange change = draw(now);
        Membership next = change == null ? null : next(now, change);
        if (change != null && next != null && world.faultBudget.mayBecome(next)) {
            world.tell(target, "is asked for " + change);
            world.faultBudget.requested(target, next);
            if (target.node().changeMembership(change, new Change(target, change, next)) != ProposeVerdict.ACCEPTED) {
                world.faultBudget.decided(target);
            }
        }
    }

    private void transfer(SimMember requested, Membership now) {
        int targetId = random.hits(300)
                ? 0
                : now.voters().get(random.below(now.voterCount())).memberId();
        world.tell(requested, "is asked to hand over to " + targetId);
        ProposeVerdict verdict = requested.node().transferLeadership(targetId, new Transfer());
        if (verdict == ProposeVerdict.ACCEPTED && targetId != 0 && random.hits(150)) {
            SimMember target = world.member(targetId);
            if (target != requested && target.isUp()) {
                world.coverage.met(CoverageMark.TRANSFER_TARGET_DIED);
                world.kill(target);
                world.reopenLater(target);
            }
        }
    }

    private @Nullable MembershipChange draw(Membership now) {
        int dice = random.below(10);
        boolean isFull = now.voterCount() >= Math.max(VOTERS_MAX, world.swarm.voterCount());
        if (dice < 4 && !now.learners().isEmpty() && !isFull) {
            return new Promote(random.of(now.learners()).memberId());
        }
        if (dice < 7 && now.learners().size() < LEARNERS_MAX) {
            return newcomer(now);
        }
        boolean isOfVoters = now.learners().isEmpty() || random.hits(700);
        int memberId = victim(isOfVoters ? now.voters() : now.learners());
        if (isOfVoters && now.voterCount() == 1) {
            return null;
        }
        return isOfVoters && random.hits(400) ? new Demote(memberId) : new Remove(memberId);
    }

    /** Often a server with a damaged disk. */
    private int victim(List<Membership.Server> servers) {
        List<Membership.Server> unsound = servers.stream()
                .filter(server -> !world.faultBudget.isSound(server.memberId()))
                .toList();
        return random.of(unsound.isEmpty() || random.hits(300) ? servers : unsound)
                .memberId();
    }

    /** A server outside the group, started if necessary; null if none can join. */
    private @Nullable MembershipChange newcomer(Membership now) {
        List<SimMember> outside = world.members.stream()
                .filter(member -> now.ordinalOf(member.id) < 0)
                .filter(member ->
                        world.faultBudget.inPlay().stream().allMatch(membership -> membership.ordinalOf(member.id) < 0))
                .toList();
        if (outside.isEmpty()) {
            return null;
        }
        SimMember server = random.of(outside);
        boolean isFirstTime = server.membership() == null;
        boolean isWiped = !isFirstTime && (server.isLost || !world.faultBudget.isSound(server.id) || random.hits(500));
        if (isWiped && !world.faultBudget.mayWipe(server)) {
            return null;
        }
        if (isWiped) {
            world.wipe(server);
            server.isLost = false;
        }
        if (isFirstTime || isWiped) {
            world.openAsNewcomer(server);
        }
        if (!server.isUp()) {
            return null;
        }
        // An unspecified directory is only safe while the server has never had another one: messages from that one may
        // still be in flight.
        long directoryId = random.hits(200) && !server.wasWiped ? 0 : server.directoryId();
        if (!isFirstTime) {
            world.coverage.met(isWiped ? CoverageMark.CAME_BACK_EMPTY : CoverageMark.CAME_BACK);
        }
        return new AddLearner(new Membership.Server(server.id, directoryId, server.host, 0));
    }

    private static @Nullable Membership next(Membership now, MembershipChange change) {
        if (change instanceof AddLearner add) {
            return now.withLearner(add.server());
        } else if (change instanceof Promote promote) {
            return now.promoted(promote.memberId());
        } else if (change instanceof Demote demote) {
            return now.demoted(demote.memberId());
        } else if (change instanceof Remove remove) {
            return now.without(remove.memberId());
        }
        return null;
    }

    /** Waits for the outcome of a membership change. */
    private final class Change implements ChangeListener {
        private final SimMember recipient;
        private final MembershipChange change;
        private final Membership next;

        Change(SimMember target, MembershipChange change, Membership next) {
            this.recipient = target;
            this.change = change;
            this.next = next;
        }

        @Override
        public void onDone() {
            end("is done with " + change);
            if (change instanceof AddLearner) {
                world.coverage.met(CoverageMark.LEARNER_ADDED);
            } else if (change instanceof Promote) {
                world.coverage.met(CoverageMark.VOTER_PROMOTED);
            } else if (change instanceof Demote demote) {
                world.coverage.met(CoverageMark.VOTER_DEMOTED);
                noteLeader(demote.memberId());
            } else if (change instanceof Remove remove) {
                world.coverage.met(CoverageMark.MEMBER_REMOVED);
                noteLeader(remove.memberId());
            }
            if (!next.isSteady()) {
                world.coverage.met(CoverageMark.VOTERS_EVEN);
            } else if (next.voterCount() == 1) {
                world.coverage.met(CoverageMark.VOTERS_ONE);
            }
        }

        private void noteLeader(int memberId) {
            world.coverage.met(CoverageMark.LEADER_REMOVED, memberId == recipient.id ? 1 : 0);
        }

        @Override
        public void onRefused(String reason) {
            end("refuses " + change + ": " + reason);
            world.coverage.met(CoverageMark.CHANGE_REFUSED);
        }

        @Override
        public void onUnknown(String reason) {
            end("does not know what becomes of " + change);
            world.coverage.met(CoverageMark.CHANGE_UNKNOWN);
        }

        private void end(String what) {
            world.tell(recipient, what);
            world.faultBudget.decided(recipient);
        }
    }

    /** Waits for the outcome of a leadership transfer. */
    private final class Transfer implements ChangeListener {
        @Override
        public void onDone() {
            world.coverage.met(CoverageMark.TRANSFER_DONE);
        }

        @Override
        public void onRefused(String reason) {
            world.coverage.met(
                    reason.contains("in time") ? CoverageMark.TRANSFER_FAILED : CoverageMark.TRANSFER_REFUSED);
        }

        @Override
        public void onUnknown(String reason) {
            world.coverage.met(CoverageMark.TRANSFER_FAILED);
        }
    }
}
