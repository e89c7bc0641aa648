package dev.steppe.queue;

import dev.steppe.claim.Precedence;
import dev.steppe.claim.Promise;
import dev.steppe.model.job.JobKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Finds holders of which each waits behind the next on a node or an account, and the last behind the first. Used once.
 *
 * <p>With shares, {@link Precedence#isAheadOf} is no order: age decides within a namespace, and between namespaces the
 * shares that a holder remembers, then its turn. For example, A1 is older than A2, which has reserved before B. A1
 * places an allocation and reserves again, now after B. Each of the three then plans to follow another, so their starts
 * move further away with every correction, and none starts even on an idle node.
 *
 * <p>The search goes depth-first from each holder to the holders ahead of it, and reads the claims of a holder once.
 */
final class CircleSearch {
    private static final int CLAIMS_PER_UNIT = 4;

    private final ClaimTable claims;
    private final Map<JobKey, Candidate> candidates;
    private final Set<Candidate> visited = new HashSet<>(); // look-up only
    private final Set<Candidate> finished = new HashSet<>(); // look-up only
    private final List<Candidate> path = new ArrayList<>();
    private long claimCount;

    CircleSearch(ClaimTable claims, Map<JobKey, Candidate> candidates) {
        this.claims = claims;
        this.candidates = candidates;
    }

    /** The members of one circle; empty if these holders are in none, and behind none. */
    List<Candidate> from(Collection<Candidate> holders) {
        for (Candidate holder : holders) {
            if (leadsToCircle(holder)) {
                return List.copyOf(path);
            }
        }
        return List.of();
    }

    /** See {@link PlanningBudget}. */
    long units() {
        return 1 + visited.size() + claimCount / CLAIMS_PER_UNIT;
    }

    /** If so, {@link #path} is that circle. */
    private boolean leadsToCircle(Candidate holder) {
        if (!holder.holdsAnything() || finished.contains(holder)) {
            return false;
        }
        if (!visited.add(holder)) {
            path.subList(0, path.indexOf(holder)).clear();
            return true;
        }
        path.add(holder);
        Precedence own = holder.reservation.precedence();
        for (int ordinal : holder.reservation.nodes()) {
            if (leadsToCircle(claims.reservationsOn(ordinal), own)) {
                return true;
            }
        }
        for (Account account : holder.waiter.accounts) {
            if (leadsToCircle(account.reserved(), own)) {
                return true;
            }
        }
        path.remove(path.size() - 1);
        finished.add(holder);
        return false;
    }

    private boolean leadsToCircle(List<? extends Promise> promises, Precedence own) {
        claimCount += promises.size();
        for (Promise promise : promises) {
            Precedence other = promise.precedence();
            if (other.isAheadOf(own) && leadsToCircle(Objects.requireNonNull(candidates.get(other.job())))) {
                return true;
            }
        }
        return false;
    }
}
