package dev.steppe.sim;

import dev.steppe.raft.quorum.Membership;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which disk faults the group must survive, considering every membership that is or may become effective: a
 * quorum of copies always stays intact, and no disk is damaged that has the only copies of an entry (after the fault
 * atlas of TigerBeetle). Beyond this a group may legitimately stall, which no checker could distinguish from a bug.
 */
final class FaultBudget {
    private final RaftWorld world;
    private final Membership first;
    private final List<Request> requests = new ArrayList<>();

    /** A membership that was requested from a member, which may still append it. */
    private record Request(SimMember target, Object life, Membership next) {
        boolean isOver() {
            return !target.isUp() || target.node() != life;
        }
    }

    FaultBudget(RaftWorld world, Membership first) {
        this.world = world;
        this.first = first;
    }

    /** The committed membership; the initial one before any is. */
    Membership committed() {
        Membership membership = world.checker.committedMembership();
        return membership == null ? first : membership;
    }

    /** The committed membership, later ones in any log, and requested ones. */
    List<Membership> inPlay() {
        requests.removeIf(Request::isOver);
        List<Membership> all = new ArrayList<>();
        all.add(committed());
        for (SimMember member : world.members) {
            Membership own = member.membership();
            if (own != null && member.membershipIndex() > world.checker.committedIndex()) {
                all.add(own);
            }
        }
        requests.forEach(request -> all.add(request.next()));
        return all;
    }

    /** A membership was requested from a running member. */
    void requested(SimMember target, Membership next) {
        requests.add(new Request(target, target.node(), next));
    }

    /** The request to a member was answered, or its membership is in the log. */
    void decided(SimMember target) {
        requests.removeIf(request -> request.target == target);
    }

    /** Whether a request to the member is unanswered. */
    boolean isRequested(SimMember member) {
        requests.removeIf(Request::isOver);
        return requests.stream().anyMatch(request -> request.target == member);
    }

    /** Whether the data that this machine has forced under its id is intact. */
    boolean isSound(int memberId) {
        SimMember member = world.member(memberId);
        return !world.checker.isTainted(memberId) && !member.isOut && !member.isLost;
    }

    /** Whether the members are a majority of every possible membership. */
    boolean suffices(List<SimMember> some) {
        for (Membership membership : inPlay()) {
            long voterCount = some.stream()
                    .filter(member -> membership.isVoter(member.id))
                    .count();
            if (voterCount < membership.majorityCount()) {
                return false;
            }
        }
        return true;
    }

    /** Whether the membership would have a majority of intact voters. */
    boolean mayBecome(Membership next) {
        return unsoundCount(next, 0) <= (next.voterCount() - 1) / 2;
    }

    /** Whether the machine's disk may be damaged. */
    boolean mayDamage(SimMember member) {
        for (Membership membership : inPlay()) {
            if (unsoundCount(membership, member.id) > (membership.voterCount() - 1) / 2) {
                return false;
            }
        }
        return world.checker.isRedundant(member.id);
    }

    /**
     * Whether the machine may lose its disk: as for damage, and in addition no member may mistake the empty directory
     * for the lost one.
     */
    boolean mayWipe(SimMember member) {
        if (!mayDamage(member) || member.isLost) {
            return false;
        }
        for (SimMember other : world.members) {
            if (other != member && !isPinned(other.membership(), member.id)) {
                return false;
            }
        }
        return isPinned(committed(), member.id);
    }

    private static boolean isPinned(@Nullable Membership membership, int memberId) {
        Membership.Server server = membership == null ? null : membership.find(memberId);
        return server == null || server.directoryId() != 0;
    }

    private int unsoundCount(Membership membership, int moreId) {
        int count = 0;
        for (Membership.Server voter : membership.voters()) {
            boolean isUnsound = voter.memberId() == moreId || !isSound(voter.memberId());
            count += isUnsound ? 1 : 0;
        }
        return count;
    }
}
