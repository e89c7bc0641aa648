package dev.steppe.queue;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.model.quota.QuotaLimit;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A quota or a limit while a {@link StartForecast} plays the queue. */
final class ForecastAccount {
    final AccountId id;
    private final QuotaLimit limit;
    private final TreeMap<Long, Usage> freedAt = new TreeMap<>(); // by log time; without what never ends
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
        } else if (freedAt.merge(endMs, part, Usage::plus).equals(Usage.NONE)) {
            freedAt.remove(endMs);
        }
        if (endMs == Ending.SOME_TIME && untimed == null) {
            untimed = job;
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
        return new QuotaBudget(id.name(), limit, inUse).shortage(need) == null;
    }

    int fittingCount(Usage each, Usage inUse, int countMax) {
        return new QuotaBudget(id.name(), limit, inUse).fittingCount(each, countMax);
    }

    /** When {@code need} fits beside {@code held}, from {@code nowMs} on; {@link Ending#NEVER} if it never does. */
    long startMs(Usage need, Usage held, long nowMs) {
        Usage inUse = used.plus(held);
        long startMs = nowMs;
        for (Map.Entry<Long, Usage> freed : freedAt.entrySet()) {
            if (admits(need, inUse)) {
                return startMs;
            }
            inUse = inUse.minus(freed.getValue());
            startMs = Math.max(nowMs, freed.getKey());
        }
        return admits(need, inUse) ? startMs : Ending.NEVER;
    }

    /**
     * What is in use when a job that holds {@code held} starts; at an unknown start, only as much has ended as must.
     */
    Usage usedAt(long startMs, Usage held) {
        Usage inUse = used;
        for (Usage freed : freedAt.headMap(startMs, true).values()) {
            if (startMs >= Ending.SOME_TIME && admits(held, inUse)) {
                break;
            }
            inUse = inUse.minus(freed);
        }
        return inUse;
    }
}
