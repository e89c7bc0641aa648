package dev.steppe.sim;

import dev.steppe.fault.CoverageMark;
import dev.steppe.raft.api.ChangeListener;
import dev.steppe.raft.api.MembershipChange;
import dev.steppe.raft.api.MembershipChange.AddLearner;
import dev.steppe.raft.api.MembershipChange.Demote;
import dev.steppe.raft.api.MembershipChange.Promote;
import dev.steppe.raft.api.MembershipChange.Remove;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.quorum.Membership;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A simulated operator, who requests membership changes and leadership transfers. Never requests a change that would
 * leave the group without an intact majority. Removed servers keep running and sending messages until they rejoin, with
 * their old data or an empty disk.
 */
final class Operator {
    private final RaftWorld world;

    Operator(RaftWorld world) {
        this.world = world;
    }

    /** The machines that are in no membership that may still apply. */
    static List<SimMember> outsiders(RaftWorld world, Membership now) {
        return world.members.stream()
                .filter(member -> now.ordinalOf(member.id) < 0)
                .filter(member ->
                        world.faultBudget.inPlay().stream().allMatch(membership -> membership.ordinalOf(member.id) < 0))
                .toList();
    }

    /** Does nothing unless the recipient runs and has no other change to decide. */
    void request(Request request) {
        SimMember target = world.find(request.member())
                .filter(member -> world.running().contains(member) && !world.faultBudget.isRequested(member))
                .orElse(null);
        Membership now = target == null ? null : target.membership();
        if (target == null || now == null) {
            return;
        }
        if (request instanceof Request.Transfer transfer) {
            transfer(target, transfer);
        } else {
            change(target, now, changeOf(request, now));
        }
        target.wakeConsensus(world.nowNs());
    }

    private void change(SimMember target, Membership now, @Nullable MembershipChange change) {
        Membership next = change == null ? null : next(now, change);
        if (change != null && next != null && world.faultBudget.mayBecome(next)) {
            world.tell(target, "is asked for " + change);
            world.faultBudget.requested(target, next);
            if (target.node().changeMembership(change, new Change(target, change, next)) != ProposeVerdict.ACCEPTED) {
                world.faultBudget.decided(target);
            }
        }
    }

    private void transfer(SimMember requested, Request.Transfer transfer) {
        int targetId = transfer.successor();
        world.tell(requested, "is asked to hand over to " + targetId);
        ProposeVerdict verdict = requested.node().transferLeadership(targetId, new Transfer());
        if (verdict == ProposeVerdict.ACCEPTED && targetId != 0 && transfer.killsSuccessor()) {
            world.find(targetId)
                    .filter(target -> target != requested && target.isUp())
                    .ifPresent(target -> {
                        world.coverage.met(CoverageMark.TRANSFER_TARGET_DIED);
                        world.kill(target);
                        world.reopenLater(target);
                    });
        }
    }

    /** Null if the request does not suit the membership. */
    private @Nullable MembershipChange changeOf(Request request, Membership now) {
        if (request instanceof Request.AddLearner addition) {
            return newcomer(addition, now);
        } else if (request instanceof Request.Promote promotion) {
            return contains(now.learners(), promotion.server()) ? new Promote(promotion.server()) : null;
        } else if (request instanceof Request.Demote demotion) {
            return isSpareVoter(now, demotion.server()) ? new Demote(demotion.server()) : null;
        }
        int server = ((Request.Remove) request).server();
        return contains(now.learners(), server) || isSpareVoter(now, server) ? new Remove(server) : null;
    }

    private static boolean isSpareVoter(Membership now, int memberId) {
        return now.voterCount() > 1 && contains(now.voters(), memberId);
    }

    private static boolean contains(List<Membership.Server> servers, int memberId) {
        return servers.stream().anyMatch(server -> server.memberId() == memberId);
    }

    /** Starts the server if necessary; null if it cannot join. */
    private @Nullable MembershipChange newcomer(Request.AddLearner addition, Membership now) {
        if (outsiders(world, now).stream().noneMatch(member -> member.id == addition.server())) {
            return null;
        }
        SimMember server = world.member(addition.server());
        boolean isFirstTime = server.membership() == null;
        boolean isWiped =
                !isFirstTime && (server.isLost || !world.faultBudget.isSound(server.id) || addition.isWiped());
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
        long directoryId = addition.omitsDirectory() && !server.wasWiped ? 0 : server.directoryId();
        if (!isFirstTime) {
            world.coverage.met(isWiped ? CoverageMark.CAME_BACK_EMPTY : CoverageMark.CAME_BACK);
        }
        return new AddLearner(new Membership.Server(server.id, directoryId, server.host, 0));
    }

    private static @Nullable Membership next(Membership now, MembershipChange change) {
        return switch (change) {
            case AddLearner add -> now.withLearner(add.server());
            case Promote promote -> now.promoted(promote.memberId());
            case Demote demote -> now.demoted(demote.memberId());
            case Remove remove -> now.without(remove.memberId());
            case null, default -> null;
        };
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
