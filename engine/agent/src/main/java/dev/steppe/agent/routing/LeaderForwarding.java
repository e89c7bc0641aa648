package dev.steppe.agent.routing;

import dev.steppe.agent.http.Destination;
import dev.steppe.agent.http.ServedElsewhere;
import dev.steppe.agent.state.Region;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.state.StateView;
import java.util.EnumSet;
import java.util.Set;

/** Passes on the requests whose response depends on the claims of the queue, which only the leader has. Stateless. */
public final class LeaderForwarding {
    private LeaderForwarding() {}

    /**
     * Throws {@link ServedElsewhere} unless the call is stale, or no other leader is known.
     *
     * @param since the rule from whose level on every server answers the call as this one would
     */
    public static void preferLeader(Call call, Region region, ApplyRule since) {
        RaftStatus raft = region.access().status();
        boolean isFollower = raft.leaderId() >= 0 && raft.leaderId() != raft.memberId();
        Destination leader = isFollower && !call.query().flag("stale") ? region.server(raft.leaderId()) : null;
        if (leader != null && region.access().view().follows(since)) {
            throw new ServedElsewhere(leader);
        }
    }

    /**
     * Passes a plan on to the leader while jobs wait. Returns false if it has to be made here without their claims. A
     * leader of an earlier release gets no plan, since it may refuse a job that this server accepts.
     */
    public static boolean plansWithClaims(Call call, Region region) {
        RaftStatus raft = region.access().status();
        if (raft.leaderId() == raft.memberId()
                || !isAnyJobWaiting(region.access().view())) {
            return true;
        }
        preferLeader(call, region, ApplyRule.QUEUE_HAS_A_POLICY);
        return false;
    }

    private static boolean isAnyJobWaiting(StateView view) {
        Set<Evaluation.Status> statuses = EnumSet.noneOf(Evaluation.Status.class);
        view.forEachOpenEvaluation(row -> statuses.add(row.status()));
        return statuses.contains(Evaluation.Status.BLOCKED);
    }
}
