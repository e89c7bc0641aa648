package dev.steppe.agent.routes.job;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutOptions;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/** Warns of the regions that a version of a job drops, and of those that its rollout defers. */
final class RegionWarnings {
    private RegionWarnings() {}

    /** For a plan of {@code job}, as far as the region of {@code view} knows where the job runs. */
    static List<String> ofPlan(StateView view, Job job) {
        return warnings(dropped(view, job), List.of());
    }

    /**
     * For the response to a submission, which has created {@code version} between the two views. The rollout has read
     * all regions, so its deployment knows best; a region that takes no part has none.
     */
    static List<String> ofSubmission(StateView before, StateView after, Job job, long version, RolloutOptions options) {
        for (Deployment deployment : after.deploymentsOfJob(job.key())) {
            RolloutMembership rollout = deployment.membership();
            if (rollout != null
                    && deployment.createIndex() > before.index()
                    && deployment.version().jobVersion() == version) {
                return warnings(
                        rollout.formerRegions(),
                        regionsOf(job).stream()
                                .filter(region -> !rollout.regions().contains(region))
                                .toList());
            }
        }
        return warnings(dropped(before, job), options.deferredRegions());
    }

    private static Collection<String> dropped(StateView view, Job job) {
        TreeSet<String> dropped = new TreeSet<>();
        JobVersion current = view.job(job.key());
        if (current != null && !current.stopped()) {
            dropped.addAll(regionsOf(current.spec()));
        }
        StagedSpec staged = view.staged(job.key());
        if (staged != null) {
            dropped.addAll(regionsOf(staged.spec()));
        }
        regionsOf(job).forEach(dropped::remove);
        return job.multiregion() == null ? List.of() : dropped;
    }

    private static List<String> regionsOf(Job job) {
        Multiregion multiregion = job.multiregion();
        return multiregion == null ? List.of() : multiregion.regionNames();
    }

    private static List<String> warnings(Collection<String> dropped, List<String> deferred) {
        List<String> warnings = new ArrayList<>();
        for (String region : dropped) {
            warnings.add("this version drops region " + region + ": the job is stopped there once the rollout has"
                    + " succeeded. To go on without a region that keeps serving, list it and defer it");
        }
        for (String region : deferred) {
            warnings.add("region " + region + " is deferred: it keeps its version, and catches up once the rollout has"
                    + " succeeded and it can be reached");
        }
        return warnings;
    }
}
