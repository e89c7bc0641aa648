package dev.steppe.queue;

import dev.steppe.claim.QueueSettings;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobTemplateCache;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the demands of waiting jobs that have nothing placed, so that jobs of one namespace which the queue cannot
 * tell apart have the same number. Valid while the settings, quotas and preemption of its view stay the same. Used for
 * one start of {@link UnreadWaiters}.
 */
final class DemandKeys {
    private final StateView view;
    private final DemandReader reader;
    private final boolean hasChecks;
    private final @Nullable JobKey roomFor;
    private final Map<List<Object>, Integer> numbers = new HashMap<>(); // look-up only

    DemandKeys(StateView view, PluginChecks checks) {
        this.view = view;
        CapacityMatcher.Indexes indexes = new CapacityMatcher.Indexes();
        Accounts accounts = new Accounts(new Calendar(view, indexes.evictions()), /* hasShares= */ false);
        reader = new DemandReader(view, accounts, checks, indexes.unsettled());
        hasChecks = !checks.isEmpty();
        roomFor = QueueSettings.of(view).roomFor();
    }

    /**
     * Returns the number of the job's demands; null if its start depends on more than its demands.
     *
     * @param byTemplate the numbers that were returned for the namespace of the job
     */
    @Nullable
    Integer numberOf(Evaluation blocked, JobVersion version, JobTemplateCache<Integer> byTemplate) {
        Job job = version.spec();
        // The check of an embedder may read the fields in which jobs of one template differ.
        if (hasChecks
                || version.stopped()
                || job.groups().isEmpty()
                || job.key().equals(roomFor)) {
            return null;
        }
        Integer known = byTemplate.get(job, job.groups().get(0));
        if (known != null || dependsOnMore(job)) {
            return known;
        }
        List<Object> key = new ArrayList<>();
        key.add(job.type());
        for (Demand demand : reader.demandsOf(new Waiter(blocked, view, 0), view)) {
            if (demand.needs == null) {
                return null;
            }
            key.addAll(List.of(demand.lane, demand.shape, demand.count));
        }
        Integer number = numbers.computeIfAbsent(key, _ -> numbers.size());
        byTemplate.put(job, job.groups().get(0), number);
        return number;
    }

    private static boolean dependsOnMore(Job job) {
        return job.type().isOnEveryNode()
                || job.allAtOnce()
                || job.groups().stream()
                        .anyMatch(group -> !group.needs().volumes().isEmpty());
    }
}
