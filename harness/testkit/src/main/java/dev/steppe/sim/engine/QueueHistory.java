package dev.steppe.sim.engine;

import dev.steppe.claim.StoredUse;
import dev.steppe.command.Command;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.state.StateView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What the rules of the queue need to know of earlier entries. It also checks that past use is stored only after a
 * change (PL28).
 */
final class QueueHistory {
    /** One write may have been under way during the change. */
    private static final int STORES_MAX = 2;

    private final Findings findings;
    private final PastUseBounds pastUse;
    /** By the key of the row, since the last change. Look-up only. */
    private final Map<String, Integer> storeCounts = new HashMap<>();

    private long serviceStopMs;
    private long term;

    QueueHistory(Findings findings, boolean hasServerFaults) {
        this.findings = findings;
        pastUse = new PastUseBounds(findings, hasServerFaults);
    }

    /** Whether the entry only stores the past use of namespaces. */
    static boolean storesPastUse(AppliedEntry entry) {
        return entry.command() instanceof Command.WriteKeyValues writes
                && writes.writes().stream().allMatch(write -> StoredUse.TABLE.keyOf(write.key()) != null);
    }

    void follow(AppliedEntry entry) {
        StateView view = entry.after();
        boolean storesPastUse = storesPastUse(entry);
        boolean mayChangeUse = !storesPastUse && mayChangeUse(entry);
        pastUse.follow(entry, mayChangeUse);
        if (entry.term() != term || mayChangeUse) {
            storeCounts.clear();
        }
        term = entry.term();
        for (String key : storesPastUse ? view.journal().keys() : List.<String>of()) {
            boolean isDue = storeCounts.merge(key, 1, Integer::sum) <= STORES_MAX;
            findings.check(isDue, "PL28", "nothing has changed, but past use is stored again in", key);
            findings.met(EngineMark.PAST_USE_STORED);
        }
        for (Allocation row : view.journal().allocationRows()) {
            JobVersion job = row.isServerTerminal() ? view.job(row.slot().job()) : null;
            if (row.isServerTerminal()
                    && (job == null || (job.stopped() && job.spec().type() == JobType.SERVICE))) {
                serviceStopMs = view.logTimeMs();
            }
        }
    }

    /** Use is a fraction of the nodes and the limits. */
    private static boolean mayChangeUse(AppliedEntry entry) {
        StateView view = entry.after();
        return !view.journal().allocationRows().isEmpty()
                || !view.journal().keys().isEmpty()
                || view.nodeHash() != entry.before().nodeHash();
    }

    PastUseBounds pastUse() {
        return pastUse;
    }

    /** Log time at which an allocation of a stopped or purged service has last changed. */
    long serviceStopMs() {
        return serviceStopMs;
    }
}
