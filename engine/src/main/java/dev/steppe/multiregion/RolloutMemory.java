package dev.steppe.multiregion;

import dev.steppe.model.rollout.Deployment;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What a region remembers of a rollout between two looks. Lost with the leadership. Owned by its evaluator. */
final class RolloutMemory {
    private final boolean inheritsSubmission;
    private final List<String> started = new ArrayList<>();
    private final TreeSet<String> dropped = new TreeSet<>();
    private @Nullable Deployment successWithoutSelf;
    private boolean hasFailedOthers;
    private boolean hasBegun;
    private boolean isSuperseded;

    /**
     * Creates an empty memory.
     *
     * @param inheritsSubmission whether an earlier leader of this region coordinated the submission, so that nobody
     *     else completes what it began
     */
    RolloutMemory(boolean inheritsSubmission) {
        this.inheritsSubmission = inheritsSubmission;
    }

    boolean inheritsSubmission() {
        return inheritsSubmission;
    }

    /** Regions known to be past pending from earlier reads and answers. */
    List<String> started() {
        return started;
    }

    /**
     * The status by which this region decides. Once the region has seen the rollout succeed without it, it treats the
     * regions that do not answer as successful. A region that was lost since, even the region where it saw the success,
     * must not keep a version such as a revert from this region.
     */
    RolloutStatus complete(RolloutStatus read) {
        successWithoutSelf = successWithoutSelf == null ? read.successWithoutSelf() : successWithoutSelf;
        return successWithoutSelf == null ? read : read.withSilentRegionsAs(successWithoutSelf);
    }

    /** Adds what a look shows. */
    void observe(RolloutStatus status) {
        isSuperseded |= status.self().knowsOfSuccessor();
        for (RegionStatus regionStatus : status.regions()) {
            hasBegun |= regionStatus.hasRun();
            if (regionStatus.isPastPending() && !started.contains(regionStatus.region())) {
                started.add(regionStatus.region());
            }
        }
    }

    /** Whether some region was seen to have run the version. */
    boolean hasBegun() {
        return hasBegun;
    }

    /** Whether a newer rollout of this region has begun anywhere, even if that has cancelled no part of this one. */
    boolean isSuperseded() {
        return isSuperseded;
    }

    void setSuperseded() {
        isSuperseded = true;
    }

    /** Whether this region has failed the regions that its failure reaches. */
    boolean hasFailedOthers() {
        return hasFailedOthers;
    }

    void setFailedOthers() {
        hasFailedOthers = true;
    }

    /** The {@code former} regions that have not yet confirmed that the job was stopped there. */
    List<String> undropped(List<String> former) {
        return former.stream().filter(region -> !dropped.contains(region)).toList();
    }

    void setDropped(String region) {
        dropped.add(region);
    }
}
