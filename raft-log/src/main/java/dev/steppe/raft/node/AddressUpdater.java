package dev.steppe.raft.node;

import dev.steppe.raft.core.CoreSettings;
import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.core.RaftInput;
import dev.steppe.raft.quorum.Membership;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps members reachable when their addresses change. A leader writes the new address of a member to the log; a member
 * that has had no leader for long also dials the members that normally dial it. Owned by the consensus agent.
 */
final class AddressUpdater {
    private static final long MOVES_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ConsensusAgent.MemberLinks memberLinks;
    private long movesDueNs;
    private long searchDueNs = Long.MIN_VALUE;

    AddressUpdater(ConsensusAgent.MemberLinks memberLinks) {
        this.memberLinks = memberLinks;
    }

    /**
     * Returns a membership change for the core that records a member's new address; null if there is none. If the core
     * refuses the change, a later call repeats it.
     */
    @Nullable
    RaftInput poll(RaftCore core, long nowNs) {
        if (core.leaderId() != CoreSettings.NOBODY || searchDueNs == Long.MIN_VALUE) {
            searchDueNs = nowNs + 2 * core.electionMinNs();
        } else if (nowNs >= searchDueNs) {
            searchDueNs = nowNs + 2 * core.electionMinNs();
            memberLinks.connect(core.membership());
        }
        if (core.role() != RaftCore.Role.LEADER || nowNs < movesDueNs) {
            return null;
        }
        movesDueNs = nowNs + MOVES_NS;
        Membership moved = memberLinks.moved(core.membership());
        return moved == null ? null : new RaftInput.MembershipRequested(moved);
    }
}
