package dev.steppe.planner;

import dev.steppe.claim.Claims;
import dev.steppe.claim.NodeClaim;
import dev.steppe.model.job.JobKey;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that the queue has granted, by job. Following new {@link Claims} costs a comparison of references for each
 * node, and an update for each claim that has changed. Owned by one planner.
 */
final class GrantedNodes {
    private final Map<JobKey, NavigableSet<Integer>> byJob = new HashMap<>(); // never iterated
    private final BitSet claimed = new BitSet();
    private Claims shown = Claims.NONE;
    private int nodeCount;

    /** Updates the nodes to these claims. */
    @SuppressWarnings("ReferenceEquality") // The queue keeps the object of a claim that has not changed.
    void show(Claims claims) {
        int end = claims.sharesNodesWith(shown) ? 0 : Math.max(claims.endOrdinal(), shown.endOrdinal());
        for (int ordinal = 0; ordinal < end; ordinal++) {
            if (claims.on(ordinal) != shown.on(ordinal)) {
                remove(ordinal, shown.on(ordinal));
                add(ordinal, claims.on(ordinal));
                claimed.set(ordinal, claims.on(ordinal) != null);
            }
        }
        shown = claims;
    }

    private void remove(int ordinal, @Nullable NodeClaim claim) {
        if (claim != null && !claim.grants().isEmpty()) {
            nodeCount--;
            for (NodeClaim.Grant grant : claim.grants()) {
                NavigableSet<Integer> nodes = byJob.get(grant.job());
                if (nodes != null && nodes.remove(ordinal) && nodes.isEmpty()) {
                    byJob.remove(grant.job());
                }
            }
        }
    }

    private void add(int ordinal, @Nullable NodeClaim claim) {
        if (claim != null && !claim.grants().isEmpty()) {
            nodeCount++;
            for (NodeClaim.Grant grant : claim.grants()) {
                byJob.computeIfAbsent(grant.job(), _ -> new TreeSet<>()).add(ordinal);
            }
        }
    }

    /** The ordinals of the job's nodes. Read-only, and valid until the next {@link #show}. */
    NavigableSet<Integer> of(JobKey job) {
        return byJob.getOrDefault(job, Collections.emptyNavigableSet());
    }

    /** The number of nodes with a grant for any job. */
    int nodeCount() {
        return nodeCount;
    }

    /** The nodes with a grant or a reservation. Read-only, and valid until the next {@link #show}. */
    BitSet claimed() {
        return claimed;
    }
}
