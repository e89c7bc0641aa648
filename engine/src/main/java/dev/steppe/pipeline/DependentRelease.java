package dev.steppe.pipeline;

import dev.steppe.apply.ApplyTx;
import dev.steppe.keyvalue.JsonFields;
import dev.steppe.keyvalue.KeyCodec;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.RowCodec;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.pipeline.DependencyBinding.Verdict;
import dev.steppe.pipeline.DependencyRows.Link;
import dev.steppe.pipeline.DependencyRows.Role;
import dev.steppe.state.StateReads;
import dev.steppe.state.StateTx;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Passes the end of a job on to the jobs that await it: each is released or canceled. If an entry runs out of steps,
 * the rest is stored as a row, and later entries continue with it ({@code engine/docs/internals/bounds.md#pipelines}).
 *
 * <p>Each part decides by the run that the awaited job has at that time. If 10,000 jobs await a job that fails, and
 * that job is submitted again after 4,000 were canceled, the other 6,000 await the new run. A stored verdict would
 * cancel them after their owner has submitted them again.
 *
 * @param originIndex the entry that began the release, or the cascade of cancellations to which it belongs
 * @param afterId the last waiting job that the release has reached; empty at first
 * @param hadSucceeded whether the job had succeeded; counts only once its outcome is forgotten
 * @param stagedIndex if not 0, no run has ended, but the run that this entry had staged was withdrawn
 */
public record DependentRelease(
        JobKey awaited, long originIndex, String afterId, boolean hadSucceeded, long stagedIndex) {
    /** The unfinished releases, the oldest origin first. Apply deletes the rows. */
    public static final KeyValueTable<String, DependentRelease> TABLE = new KeyValueTable<>(
            "releasing/",
            KeyCodec.NAME,
            RowCodec.json(1, DependentRelease::toFields, DependentRelease::ofFields),
            KeyValueTable.Owner.none());

    /** The waiting jobs that are read at a time. An entry finishes the page that it has begun. */
    private static final int PAGE_COUNT = 64;

    private JsonFields toFields() {
        return new JsonFields()
                .put("Namespace", awaited.namespace())
                .put("Job", awaited.id())
                .put("OriginIndex", originIndex)
                .put("After", afterId)
                .put("Succeeded", hadSucceeded)
                .put("StagedIndex", stagedIndex);
    }

    private static DependentRelease ofFields(JsonFields fields) {
        return new DependentRelease(
                new JobKey(fields.text("Namespace"), fields.text("Job")),
                fields.number("OriginIndex"),
                fields.text("After"),
                fields.flag("Succeeded"),
                fields.number("StagedIndex"));
    }

    /** The row of the oldest unfinished release; null if there is none. */
    public static @Nullable KeyValue first(StateReads state) {
        List<KeyValue> rows = state.keyValues(TABLE.prefix(), "", 1);
        return rows.isEmpty() ? null : rows.get(0);
    }

    /** Whether a release that entry {@code index} or an earlier entry has begun is unfinished. */
    public static boolean isAnyOpenUpTo(StateReads state, long index) {
        KeyValue first = first(state);
        return first != null && first.key().compareTo(TABLE.storedKey(sortable(index + 1))) < 0;
    }

    /** Whether a release that entry {@code index} has begun is unfinished. */
    public static boolean isAnyOpenOf(StateReads state, long index) {
        return !state.keyValues(TABLE.storedKey(sortable(index)), "", 1).isEmpty();
    }

    /**
     * Releases or cancels the jobs that await a job which has ended or was stopped. Costs O(log n) for each of them.
     */
    public static void begin(ApplyTx entry, JobKey awaited) {
        begin(entry, awaited, entry.index());
    }

    static void begin(ApplyTx entry, JobKey awaited, long originIndex) {
        if (isAwaited(entry.state(), awaited)) {
            boolean hasSucceeded =
                    DependencyBinding.verdictOf(entry.state(), awaited, Dependency.SUCCESS) == Verdict.MET;
            new DependentRelease(awaited, originIndex, "", hasSucceeded, 0).begin(entry);
        }
    }

    /**
     * Handles the withdrawal of staged versions of {@code awaited}. If they would have begun a run, that run counts as
     * stopped for the jobs that were bound to it. {@link RunEnds} releases the others, once the command has taken its
     * ids.
     *
     * @param runIndex {@link DependencyBinding#stagedRunIndex} before the withdrawal
     */
    public static void afterWithdrawal(ApplyTx entry, JobKey awaited, long runIndex) {
        if (runIndex != 0 && DependencyBinding.stagedRunIndex(entry.state(), awaited) == 0) {
            if (isAwaited(entry.state(), awaited)) {
                new DependentRelease(awaited, entry.index(), "", false, runIndex).begin(entry);
            }
            entry.noteWithdrawal(awaited);
        }
    }

    private static boolean isAwaited(StateReads state, JobKey job) {
        return state.hasGates()
                && !DependencyRows.of(state, job, Role.AWAITED_BY, 1).isEmpty();
    }

    private void begin(ApplyTx entry) {
        DependentRelease rest = advance(entry);
        if (rest != null) {
            entry.spend(1); // So no two rows of the entry have the same key.
            String place = sortable(ApplyTx.STEPS_MAX - entry.stepsLeft());
            rest.put(entry, TABLE.storedKey(sortable(originIndex) + sortable(entry.index()) + place));
        }
    }

    /** Continues the oldest releases, while the entry has steps left. Drops a row that cannot be read. */
    public static void advanceAll(ApplyTx entry) {
        StateTx state = entry.state();
        for (KeyValue row = first(state); row != null && entry.stepsLeft() > 0; row = first(state)) {
            entry.spend(1);
            DependentRelease release = valueOf(row);
            DependentRelease rest = release == null ? null : release.advance(entry);
            if (rest == null) {
                state.dropKeyValue(row.key(), entry.index());
            } else {
                rest.put(entry, row.key());
            }
            if (release != null) {
                RunEnds.settleNoted(entry, release.originIndex);
            }
        }
    }

    private static @Nullable DependentRelease valueOf(KeyValue row) {
        try {
            return TABLE.decode(row);
        } catch (UnreadableRow unreadable) {
            return null;
        }
    }

    /** Continues the release, and returns what is left for a later entry; null if it is finished. */
    private @Nullable DependentRelease advance(ApplyTx entry) {
        StateTx state = entry.state();
        Verdict ofSuccess = stagedIndex > 0 ? Verdict.FAILED : verdictOfSuccess(state);
        Verdict ofEnd = stagedIndex > 0 ? Verdict.OPEN : DependencyBinding.verdictOf(state, awaited, Dependency.END);
        if (ofSuccess == Verdict.OPEN && ofEnd == Verdict.OPEN) {
            return null;
        }
        String lastId = afterId;
        while (entry.stepsLeft() > 0) {
            List<Link> waiters = DependencyRows.after(state, awaited, Role.AWAITED_BY, lastId, PAGE_COUNT);
            for (Link link : waiters) {
                if (stagedIndex == 0 || (link.index() > stagedIndex && link.index() <= originIndex)) {
                    decide(entry, link, link.kind() == Dependency.SUCCESS ? ofSuccess : ofEnd);
                }
                entry.spend(1);
                lastId = link.other().id();
            }
            if (waiters.size() < PAGE_COUNT) {
                return null;
            }
        }
        return new DependentRelease(awaited, originIndex, lastId, hadSucceeded, stagedIndex);
    }

    private Verdict verdictOfSuccess(StateReads state) {
        Verdict verdict = DependencyBinding.verdictOf(state, awaited, Dependency.SUCCESS);
        JobVersion job = state.job(awaited);
        boolean isForgotten = (job == null || !RunOutcomes.isFor(job)) && RunOutcomes.row(state, awaited, job) == null;
        return verdict == Verdict.FAILED && hadSucceeded && isForgotten ? Verdict.MET : verdict;
    }

    private void decide(ApplyTx entry, Link link, Verdict verdict) {
        JobVersion waiter = entry.state().job(link.other());
        if (waiter != null && verdict == Verdict.MET) {
            Dependencies.meet(entry, waiter, new Link(awaited, link.kind(), entry.index()));
        } else if (waiter != null && verdict == Verdict.FAILED && !waiter.stopped()) {
            Dependencies.fail(entry, waiter, awaited);
        }
    }

    private void put(ApplyTx entry, String storedKey) {
        entry.state().putKeyValue(storedKey, TABLE.values().encode(this), entry.index());
    }

    /** A part of a key, ordered like the number. */
    static String sortable(long number) {
        return HexFormat.of().toHexDigits(number) + "/";
    }
}
