package dev.steppe.agent.state;

import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.api.ScalingPolicyWriter;
import dev.steppe.agent.object.ApiScalingPolicy;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.state.StateContent;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An index of the scaling policies of a region. The first read builds it from all jobs; from then on, each view costs
 * the jobs of its journal. A region without an autoscaler pays nothing. A result is at least as new as the state that
 * is passed. Any thread.
 */
public final class ScalingPolicies {
    private static final long NOT_BUILT = -1;

    private final SortedMap<String, ApiScalingPolicy> byId = new TreeMap<>();
    /** Only jobs that have policies. */
    private final SortedMap<JobKey, Derived> byJob = new TreeMap<>();

    private long viewIndex = NOT_BUILT;
    private long changeIndex;
    private long visitedCount;

    /** The policies of a job, and the entry that wrote the version which they come from. */
    private record Derived(long jobModifyIndex, boolean isStopped, List<String> ids) {
        boolean isOf(JobVersion version) {
            return jobModifyIndex == version.indexes().jobModifyIndex() && isStopped == version.stopped();
        }
    }

    ScalingPolicies() {}

    /** The last entry that added, changed or removed a policy; at first the last change of any job. */
    public synchronized long changeIndex(RegionState state) {
        catchUp(state);
        return changeIndex;
    }

    /** All policies, ordered by ID. */
    public synchronized List<ApiScalingPolicy> all(RegionState state) {
        catchUp(state);
        return List.copyOf(byId.values());
    }

    /** The policy with this ID; null if there is none. */
    public synchronized @Nullable ApiScalingPolicy find(String id, RegionState state) {
        catchUp(state);
        return byId.get(id);
    }

    /** Follows the feed. Called before readers see {@code state}, so that none of them has to visit all jobs. */
    synchronized void onState(RegionState state) {
        if (viewIndex != NOT_BUILT && state.view().journal().sinceIndex() == viewIndex) {
            if (state.view().journal().hasJobs()) {
                update(state.view().journal().jobs(), state);
            }
            viewIndex = state.view().index();
        }
    }

    private void catchUp(RegionState state) {
        if (state.view().index() <= viewIndex) {
            return;
        }
        Set<JobKey> jobs = new LinkedHashSet<>(byJob.keySet());
        StateContent content = state.view().content();
        for (int at = content.jobFrom(0); at != StateContent.NONE; at = content.jobFrom(at + 1)) {
            jobs.add(content.jobKeyAt(at));
        }
        // After a restore, another version may have been written by an entry with the same index.
        byJob.replaceAll((job, derived) -> new Derived(0, false, derived.ids()));
        update(jobs, state);
        changeIndex = viewIndex == NOT_BUILT ? state.changes().of(RegionState.Table.JOBS) : changeIndex;
        viewIndex = state.view().index();
    }

    private void update(Iterable<JobKey> jobs, RegionState state) {
        JobWriter versions = new JobWriter(state.rows());
        ScalingPolicyWriter writer = new ScalingPolicyWriter(state.rows());
        for (JobKey job : jobs) {
            visitedCount++;
            JobVersion version = versions.newest(job);
            Derived before = byJob.get(job);
            if (version != null && before != null && before.isOf(version)) {
                continue;
            }
            List<ApiScalingPolicy> policies = version == null ? List.of() : writer.policies(version);
            if (replace(before == null ? List.of() : before.ids(), policies)) {
                changeIndex = state.changes().of(RegionState.Table.JOBS);
            }
            if (version == null || policies.isEmpty()) {
                byJob.remove(job);
            } else {
                List<String> ids = policies.stream().map(ApiScalingPolicy::id).toList();
                byJob.put(job, new Derived(version.indexes().jobModifyIndex(), version.stopped(), ids));
            }
        }
    }

    /** Returns whether anything changed. */
    private boolean replace(List<String> oldIds, List<ApiScalingPolicy> policies) {
        Map<String, ApiScalingPolicy> removed = new HashMap<>(); // look-up only
        oldIds.forEach(id -> removed.put(id, byId.remove(id)));
        boolean isChanged = false;
        for (ApiScalingPolicy policy : policies) {
            ApiScalingPolicy old = removed.remove(policy.id());
            byId.put(policy.id(), policy);
            isChanged |= !policy.equals(old);
        }
        return isChanged || !removed.isEmpty();
    }

    /** How many jobs were read so far; for tests. */
    synchronized long visitedCount() {
        return visitedCount;
    }
}
