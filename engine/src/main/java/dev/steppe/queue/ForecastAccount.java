package dev.steppe.queue;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.model.quota.QuotaLimit;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A quota or a limit while a {@link StartForecast} plays the queue. */
final class ForecastAccount {
    final AccountId id;
    private final QuotaLimit limit;
    private final TreeMap<Long, Usage> freedAt = new TreeMap<>(); // by log time; without what never ends
    private final Map<String, TreeMap<Long, Usage>> freedByNamespace = new TreeMap<>(); // the same
    private Usage used = Usage.NONE;
    private Usage lasting = Usage.NONE;
    private @Nullable JobKey untimed;

    ForecastAccount(AccountId id, QuotaLimit limit) {
        this.id = id;
        this.limit = limit;
    }

    /** Allocations of the job take {@code part} until {@code endMs}; a negative part takes that back. */
    void add(JobKey job, Usage part, long endMs) {
        used = used.plus(part);
        if (endMs == Ending.NEVER) {
            lasting = lasting.plus(part);
        } else {
            addEnd(freedAt, endMs, part);
            addEnd(freedByNamespace.computeIfAbsent(job.namespace(), _ -> new TreeMap<>()), endMs, part);
        }
        if (endMs == Ending.SOME_TIME && untimed == null) {
            untimed = job;
        }
    }

    private static void addEnd(Map<Long, Usage> ends, long endMs, Usage part) {
        if (ends.merge(endMs, part, Usage::plus).equals(Usage.NONE)) {
            ends.remove(endMs);
        }
    }

    Usage used() {
        return used;
    }

    /** What stays in use when all batch work has ended. */
    Usage lasting() {
        return lasting;
    }

    /** A job that uses it, and has no time limit. */
    @Nullable
    JobKey untimed() {
        return untimed;
    }

    /** At how many different times something comes free. */
    int endCount() {
        return freedAt.size();
    }

    boolean admits(Usage need, Usage inUse) {
        return new QuotaBudget(id.name(), limit, inUse).fits(need);
    }

    int fittingCount(Usage each, Usage inUse, int countMax) {
        return new QuotaBudget(id.name(), limit, inUse).fittingCount(each, countMax);
    }

    /** When {@code need} fits beside {@code held}, from {@code nowMs} on; {@link Ending#NEVER} if it never does. */
    long startMs(Usage need, Usage held, long nowMs) {
        return startMs(need, held, Map.of(), nowMs);
    }

    /** The same if {@code heldEnds} of what is held come free too. */
    long startMs(Usage need, Usage held, Map<Long, Usage> heldEnds, long nowMs) {
        TreeMap<Long, Usage> ends = heldEnds.isEmpty() ? freedAt : new TreeMap<>(freedAt);
        heldEnds.forEach((endMs, part) -> addEnd(ends, endMs, part));
        Usage inUse = used.plus(held);
        long startMs = nowMs;
        for (Map.Entry<Long, Usage> freed : ends.entrySet()) {
            if (admits(need, inUse)) {
                return startMs;
            }
            inUse = inUse.minus(freed.getValue());
            startMs = Math.max(nowMs, freed.getKey());
        }
        return admits(need, inUse) ? startMs : Ending.NEVER;
    }

    /** What comes free by that time, except from the namespaces that may take it back. */
    Usage freedBy(long timeMs, Predicate<String> isRival) {
        return freedByNamespace.entrySet().stream()
                .filter(ends -> !isRival.test(ends.getKey()))
                .flatMap(ends -> ends.getValue().headMap(timeMs, true).values().stream())
                .reduce(Usage.NONE, Usage::plus);
    }
}
