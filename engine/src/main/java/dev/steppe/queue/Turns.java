package dev.steppe.queue;

import dev.steppe.claim.Precedence;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;

/**
 * Orders the holders of one priority by their shares. Used only with weights, and owned by {@link ReservationTracker}.
 *
 * <p>Shares themselves are no order, since each job measures them on its own nodes, and keeps a margin against the
 * namespaces that it has held against. So a namespace's turn is the <em>number</em> of namespaces to which it yields,
 * and among equal numbers the namespace that has had that number longest comes first. For example, A yields to nobody,
 * and B to A. If B's share falls just below A's, B yields to nobody either, but A stays first. Once B is lower by one
 * allocation of A, A yields to B, and B is first.
 */
final class Turns {
    /** The bits of a turn that record since when its namespace has had its number. */
    private static final int SENIORITY_BITS = 40;

    private final QueueParts parts;
    private final Rivals rivals;
    private long lastSeniority;

    /** The holders of a namespace that stay in the order of their positions. A quota joins those of all pools. */
    private record Tenant(int priority, String namespace, String pool) {}

    private record Rank(String namespace, long yieldCount) {}

    Turns(QueueParts parts, Rivals rivals) {
        this.parts = parts;
        this.rivals = rivals;
    }

    /** The present precedence of each holder. The holders come in their previous order. */
    List<Precedence> of(List<Candidate> holders) {
        List<SortedSet<String>> yields = new ArrayList<>(holders.size());
        Map<Tenant, Integer> counts = new HashMap<>(); // look-up only
        Map<Rank, Long> known = new HashMap<>(); // look-up only
        for (Candidate holder : holders) {
            Precedence before = holder.booking.precedence();
            SortedSet<String> earlier = before.yieldsTo();
            // A job that has placed something has used its margin.
            boolean hasPlaced =
                    holder.urgency == Urgency.MUST_SEARCH && holder.booking.hasSearched() && !holder.goesOn();
            yields.add(
                    earlier == null || hasPlaced
                            ? rivals.yieldsOf(holder)
                            : rivals.yieldsAfterChanges(holder, earlier));
            counts.merge(tenantOf(holder), yields.getLast().size(), Math::min);
            if (before.turn() != Candidate.LAST_TURN) {
                known.putIfAbsent(new Rank(holder.namespace(), before.turn() >>> SENIORITY_BITS), before.turn());
                lastSeniority = Math.max(lastSeniority, before.turn() & ((1L << SENIORITY_BITS) - 1));
            }
        }
        List<Precedence> precedences = new ArrayList<>(holders.size());
        for (int i = 0; i < holders.size(); i++) {
            Candidate holder = holders.get(i);
            long turn = known.computeIfAbsent(
                    new Rank(holder.namespace(), counts.getOrDefault(tenantOf(holder), 0)),
                    rank -> rank.yieldCount << SENIORITY_BITS | ++lastSeniority);
            Precedence before = holder.booking.precedence();
            precedences.add(new Precedence(before.job(), before.position(), before.byAge(), yields.get(i), turn));
        }
        return precedences;
    }

    private Tenant tenantOf(Candidate holder) {
        Demand.Needs needs = holder.waiter.demands.getFirst().needs;
        String pool = needs == null || parts.view().quotaOf(holder.namespace()) != null
                ? ""
                : needs.job().nodePool();
        return new Tenant(holder.waiter.position.priority(), holder.namespace(), pool);
    }
}
