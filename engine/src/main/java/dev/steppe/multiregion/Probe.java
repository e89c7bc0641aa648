package dev.steppe.multiregion;

import dev.steppe.base.Invariant;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.region.spi.RegionView;
import dev.steppe.region.spi.RolloutEvent.Looked;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The state of a job in all regions before a submission writes anything; see {@code engine/docs/jobs/rollouts.md},
 * Submission.
 */
final class Probe {
    private final TreeMap<String, RegionView> views = new TreeMap<>();
    private final TreeSet<String> unanswered = new TreeSet<>();

    /** Adds the views of a look. */
    void add(Looked looked) {
        for (Looked.Seen seen : looked.seen()) {
            if (seen.view() == null) {
                unanswered.add(seen.region());
            } else {
                views.put(seen.region(), seen.view());
            }
        }
    }

    /** Adds the views of another probe. */
    void add(Probe other) {
        views.putAll(other.views);
    }

    /** Regions that did not answer, sorted by name. */
    Collection<String> unanswered() {
        return unanswered;
    }

    /** The version above every version in any region that answered; 0 if no region has the job. */
    long nextVersion() {
        long highest = -1;
        for (RegionView view : views.values()) {
            highest = Math.max(highest, view.highestVersion());
        }
        return highest + 1;
    }

    /** The level of the rules in a region; 0 for a region that runs release 0.1.0. */
    int level(String region) {
        return view(region).level();
    }

    /** Regions that run a version of the job for several regions, and are not in {@code listed}; sorted by name. */
    List<String> formerRegions(List<String> listed) {
        TreeSet<String> former = new TreeSet<>();
        for (RegionView view : views.values()) {
            if (!view.stopped()) {
                former.addAll(view.regions());
            }
        }
        former.removeIf(region -> listed.contains(region) || isWithout(views.get(region)));
        return List.copyOf(former);
    }

    /** Whether the region answered, and does not run the job for several regions. */
    private static boolean isWithout(@Nullable RegionView view) {
        return view != null && (view.stopped() || view.regions().isEmpty());
    }

    /** Regions of an open rollout of the job that has none of {@code listed}; empty if there is no such rollout. */
    List<String> elsewhere(List<String> listed) {
        for (RegionView view : views.values()) {
            RolloutMembership open = open(view);
            if (open != null && Collections.disjoint(open.regions(), listed)) {
                return open.regions();
            }
        }
        return List.of();
    }

    /** The first region whose check index is not the expected one; empty if there is none. */
    String changedSince(SortedMap<String, Long> checkIndexes) {
        for (Map.Entry<String, Long> expected : checkIndexes.entrySet()) {
            RegionView view = views.get(expected.getKey());
            if (view != null && view.checkIndex() != expected.getValue()) {
                return expected.getKey();
            }
        }
        return "";
    }

    long checkIndex(String region) {
        return view(region).checkIndex();
    }

    /**
     * Whether every region already has the submitted spec, or is about to. A rollout that no region has started does
     * not count: its coordinator may be gone.
     *
     * @param regions the {@code listed} regions of the job, without the deferred ones
     */
    boolean isUnchanged(long sourceHash, List<String> listed, List<String> regions) {
        return regions.stream().allMatch(region -> isUnchanged(view(region), sourceHash, listed, regions));
    }

    private boolean isUnchanged(RegionView view, long sourceHash, List<String> listed, List<String> regions) {
        RolloutMembership open = open(view);
        if (open != null) {
            return open.sourceHash() == sourceHash
                    && open.regions().equals(regions)
                    && views.values().stream().anyMatch(regionView -> hasBegun(regionView, open.rolloutId()));
        }
        return view.sourceHash() == sourceHash
                && !view.stopped()
                && view.regions().equals(listed);
    }

    /**
     * Whether {@code now}, which a region returned when it refused to stage, differs from the probe only by the
     * progress of a rollout that the probe found there or in another region. Such progress is harmless: the rollout is
     * replaced anyway, and regions are not read at the same instant.
     */
    boolean isKnownProgress(RegionView now) {
        RegionView then = view(now.region());
        TreeSet<Long> known = new TreeSet<>(List.of(then.version(), then.stagedVersion()));
        for (RegionView view : views.values()) {
            Deployment deployment = view.deployment();
            if (deployment != null && !deployment.status().isTerminal()) {
                known.add(deployment.version().jobVersion());
            }
        }
        return known.contains(now.version())
                && (now.stagedVersion() == -1 || known.contains(now.stagedVersion()))
                && now.stopped() == then.stopped()
                && now.checkIndex() != then.checkIndex();
    }

    /** Replaces the view of one region. */
    void replace(RegionView now) {
        views.put(now.region(), now);
    }

    private static @Nullable RolloutMembership open(RegionView view) {
        Deployment deployment = view.deployment();
        return deployment == null || deployment.status().isTerminal() ? null : deployment.membership();
    }

    private static boolean hasBegun(RegionView view, String rolloutId) {
        Deployment deployment = view.deployment();
        return deployment != null
                && deployment.membership() != null
                && deployment.membership().rolloutId().equals(rolloutId)
                && deployment.status() != DeploymentStatus.PENDING
                && deployment.status() != DeploymentStatus.CANCELLED;
    }

    private RegionView view(String region) {
        RegionView view = views.get(region);
        if (view == null) {
            throw Invariant.broken("a region was not probed", region);
        }
        return view;
    }
}
