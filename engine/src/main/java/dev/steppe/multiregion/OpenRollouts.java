package dev.steppe.multiregion;

import dev.steppe.deadline.DeadlineQueue;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.RolloutMembership;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The rollouts that still have work in this region, by id, by job and by the time of their next pass. An event costs
 * only the rollouts that it concerns. Owned by the watcher.
 */
final class OpenRollouts {
    private final TreeMap<String, RolloutEvaluator> byId = new TreeMap<>();
    private final TreeMap<JobKey, TreeMap<String, RolloutEvaluator>> byJob = new TreeMap<>();
    private final DeadlineQueue<String> passes = new DeadlineQueue<>();
    private final ArrayDeque<RolloutEvaluator> changed = new ArrayDeque<>();

    @Nullable
    RolloutEvaluator get(String rolloutId) {
        return byId.get(rolloutId);
    }

    void add(RolloutEvaluator rollout) {
        byId.put(rollout.id(), rollout);
        byJob.computeIfAbsent(rollout.job(), _ -> new TreeMap<>()).put(rollout.id(), rollout);
        rollout.reportPassesTo(changed::add);
    }

    /** Starts a pass of each rollout of {@code job}. */
    void wake(JobKey job, long nowMs) {
        TreeMap<String, RolloutEvaluator> ofJob = byJob.get(job);
        if (ofJob != null) {
            ofJob.values().forEach(rollout -> rollout.wake(nowMs));
        }
    }

    /** The newest rollout of {@code job} that is under way in this region; null if none is. */
    @Nullable
    RolloutMembership underWay(JobKey job) {
        return byJob.getOrDefault(job, new TreeMap<>()).values().stream()
                .map(RolloutEvaluator::underWay)
                .filter(Objects::nonNull)
                .max(Comparator.comparingLong(Deployment::id))
                .map(Deployment::membership)
                .orElse(null);
    }

    /**
     * The rollout {@code rolloutId} of {@code job}, even if it is superseded; null unless it is open in this region.
     */
    @Nullable
    RolloutMembership open(JobKey job, String rolloutId) {
        RolloutEvaluator rollout = byId.get(rolloutId);
        return rollout == null || !rollout.job().equals(job) ? null : rollout.open();
    }

    /** Starts the passes that are due. */
    void wakeDue(long nowMs) {
        for (String rolloutId : passes.takeDue(nowMs)) {
            Objects.requireNonNull(byId.get(rolloutId)).wake(nowMs);
        }
    }

    /** Schedules or removes the rollouts that began or ended a pass since the last call. */
    void settle() {
        for (RolloutEvaluator rollout = changed.poll(); rollout != null; rollout = changed.poll()) {
            if (!rollout.equals(byId.get(rollout.id()))) {
                continue; // A late response to a rollout that is done.
            }
            for (RolloutEvaluator other :
                    Objects.requireNonNull(byJob.get(rollout.job())).values()) {
                other.learnFrom(rollout);
            }
            if (rollout.isDone()) {
                remove(rollout.id(), rollout.job());
            } else {
                passes.set(rollout.id(), rollout.nextDeadlineMs());
            }
        }
    }

    private void remove(String rolloutId, JobKey job) {
        byId.remove(rolloutId);
        byJob.computeIfPresent(job, (key, ofJob) -> ofJob.remove(rolloutId) != null && ofJob.isEmpty() ? null : ofJob);
        passes.remove(rolloutId);
    }

    long nextDeadlineMs() {
        return passes.nextMs();
    }

    void clear() {
        byId.clear();
        byJob.clear();
        passes.clear();
        changed.clear();
    }
}
