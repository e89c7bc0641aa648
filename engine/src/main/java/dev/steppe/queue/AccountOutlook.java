package dev.steppe.queue;

import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Usage;
import dev.steppe.rank.preempt.PreemptionSearch;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The live allocations of one account, in the order in which they end. Owned by the {@link Calendar}. */
final class AccountOutlook {
    private final AccountId account;
    private final Map<AllocationId, Ending> byId = new HashMap<>(); // look-up only
    private final TreeSet<Ending> byTime = new TreeSet<>(Ending.BY_TIME);
    private final TreeMap<Integer, Usage> byPriority = new TreeMap<>();
    private Usage live = Usage.NONE;
    private Usage lasting = Usage.NONE;

    AccountOutlook(AccountId account) {
        this.account = account;
    }

    void add(Ending ending) {
        byId.put(ending.id(), ending);
        byTime.add(ending);
        count(ending, ending.partOf(account));
    }

    void remove(AllocationId id) {
        Ending ending = byId.remove(id);
        if (ending != null) {
            byTime.remove(ending);
            count(ending, ending.partOf(account).times(-1));
        }
    }

    private void count(Ending ending, Usage part) {
        byPriority.merge(ending.priority(), part, Usage::plus);
        live = live.plus(part);
        lasting = ending.endMs() == Ending.NEVER ? lasting.plus(part) : lasting;
    }

    /** The live allocations by the time of their end; read-only. */
    NavigableSet<Ending> endings() {
        return byTime;
    }

    /** What stays in use when all batch work has ended, and the other allocations for which {@code mayEnd} holds. */
    Usage lasting(@Nullable Predicate<Ending> mayEnd) {
        Usage left = lasting;
        if (mayEnd != null) {
            for (Ending ending : byTime.descendingSet()) {
                if (ending.endMs() < Ending.NEVER) {
                    break;
                }
                left = mayEnd.test(ending) ? left.minus(ending.partOf(account)) : left;
            }
        }
        return left;
    }

    /** What all live allocations take. */
    Usage live() {
        return live;
    }

    /** The most that a job of this priority can free by preemption. */
    Usage evictable(int priority) {
        Usage sum = Usage.NONE;
        for (Usage part : byPriority
                .headMap(PreemptionSearch.victimPriorityMax(priority), true)
                .values()) {
            sum = sum.plus(part);
        }
        return sum;
    }
}
