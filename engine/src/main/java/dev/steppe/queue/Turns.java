package dev.steppe.queue;

import dev.steppe.claim.Precedence;
import java.util.ArrayList;
import java.util.Comparator;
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
 *
 * <p>The holders of a namespace that measure on the same nodes share their margin, and so have the least of their
 * numbers. On other nodes the namespace may have another number. Its holders still stay in the order of their
 * positions, but only by moving the later holder back. If A's small share of some GPUs moved its jobs for CPUs ahead,
 * these would pass the reservations of B, to which they yield.
 */
final class Turns {
    /** The bits of a turn that record since when its namespace has had its number. */
    private static final int SENIORITY_BITS = 40;

    private final QueueParts parts;
    private final Rivals rivals;
    private long lastSeniority;

    /** The holders of a namespace that stay in the order of their positions. A quota joins those of all pools. */
    private record Tenant(int priority, String namespace, String pool) {}

    /** The holders of a tenant that measure shares on the same nodes. */
    private record Peers(Tenant tenant, Shares.Arena arena) {}

    private record Rank(String namespace, long yieldCount) {}

    Turns(QueueParts parts, Rivals rivals) {
        this.parts = parts;
        this.rivals = rivals;
    }

    /** The present precedence of each holder. The holders come in their previous order. */
    List<Precedence> of(List<Candidate> holders) {
        List<SortedSet<String>> yields = new ArrayList<>(holders.size());
        Map<Rank, Long> known = new HashMap<>(); // look-up only
        for (Candidate holder : holders) {
            Precedence before = holder.booking.precedence();
            SortedSet<String> earlier = before.yieldsTo();
            // A job that has placed something has used its margin.
            boolean hasPlaced = holder.urgency == Urgency.MUST_SEARCH
                    && holder.booking.hasSearched()
                    && !holder.booking.goesOn(holder.waiter);
            yields.add(
                    earlier == null || hasPlaced
                            ? rivals.yieldsOf(holder)
                            : rivals.yieldsAfterChanges(holder, earlier));
            if (before.turn() != Candidate.LAST_TURN) {
                known.putIfAbsent(new Rank(holder.namespace(), before.turn() >>> SENIORITY_BITS), before.turn());
                lastSeniority = Math.max(lastSeniority, before.turn() & ((1L << SENIORITY_BITS) - 1));
            }
        }
        int[] counts = yieldCounts(holders, yields);
        List<Precedence> precedences = new ArrayList<>(holders.size());
        for (int i = 0; i < holders.size(); i++) {
            Candidate holder = holders.get(i);
            long turn = known.computeIfAbsent(
                    new Rank(holder.namespace(), counts[i]),
                    rank -> rank.yieldCount << SENIORITY_BITS | ++lastSeniority);
            Precedence before = holder.booking.precedence();
            precedences.add(new Precedence(before.job(), before.position(), before.byAge(), yields.get(i), turn));
        }
        return precedences;
    }

    /** The number that decides the turn of each holder; see the comment on the class. */
    private int[] yieldCounts(List<Candidate> holders, List<SortedSet<String>> yields) {
        List<Peers> peers = new ArrayList<>(holders.size());
        List<Integer> byPosition = new ArrayList<>(holders.size());
        Map<Peers, Integer> least = new HashMap<>(); // look-up only
        for (int i = 0; i < holders.size(); i++) {
            peers.add(new Peers(tenantOf(holders.get(i)), rivals.arenaOf(holders.get(i))));
            least.merge(peers.getLast(), yields.get(i).size(), Math::min);
            byPosition.add(i);
        }
        byPosition.sort(Comparator.comparing(holders::get, Candidate.BY_POSITION));
        int[] counts = new int[holders.size()];
        Map<Tenant, Integer> ofEarlier = new HashMap<>(); // look-up only
        for (int i : byPosition) {
            Tenant tenant = peers.get(i).tenant;
            counts[i] = Math.max(least.getOrDefault(peers.get(i), 0), ofEarlier.getOrDefault(tenant, 0));
            // A job that no node suits yields to all, and must not move the jobs behind it back.
            if (holders.get(i).booking.search().foundCount() > 0) {
                ofEarlier.put(tenant, counts[i]);
            }
        }
        return counts;
    }

    private Tenant tenantOf(Candidate holder) {
        Demand.Needs needs = holder.waiter.demands.getFirst().needs;
        String pool = needs == null || parts.view().quotaOf(holder.namespace()) != null
                ? ""
                : needs.job().nodePool();
        return new Tenant(holder.waiter.position.priority(), holder.namespace(), pool);
    }
}
