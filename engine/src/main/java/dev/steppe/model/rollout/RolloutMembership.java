package dev.steppe.model.rollout;

import dev.steppe.base.Internal;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.RolloutStrategy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The part of one region's deployment in a multi-region rollout. Has its own copy of the region list and the strategy,
 * so that later changes of the job do not affect a running rollout
 * ({@code engine/docs/jobs/rollouts.md#a-copy-for-each-region}).
 *
 * @param rolloutId identity of the submission
 * @param region region of this deployment
 * @param regions the regions of the job that are not deferred, in rollout order
 * @param strategy how the version moves over them
 * @param sourceHash hash of the spec as submitted, before interpolation; equal in every region
 * @param stallAfterMs how long the deployment may be PENDING or BLOCKED without progress in any region
 * @param stallByMs log time of this region at which that period ends; 0 = not armed (terminal, or running and not yet
 *     complete); {@link #HELD_MS} = an operator holds it as it is. While RUNNING, the time until which a complete
 *     region has to stay healthy, or {@link #UNAPPROVED_MS}
 * @param formerRegions regions that had the job before and are no longer listed
 * @param statusSinceMs log time of this region at which the status changed last; 0 = before that was recorded
 * @param history the last {@link #HISTORY_MAX} changes of the status, oldest first; empty below apply level 3, and in
 *     the views that regions exchange
 */
public record RolloutMembership(
        String rolloutId,
        String region,
        List<String> regions,
        RolloutStrategy strategy,
        long sourceHash,
        long stallAfterMs,
        long stallByMs,
        List<String> formerRegions,
        long statusSinceMs,
        List<StatusChange> history) {
    /** The most changes in a history. Only repeated pauses make a history so long. */
    public static final int HISTORY_MAX = 64;

    /** The value of {@code stallByMs} if an operator has paused the deployment while it was PENDING or BLOCKED. */
    public static final long HELD_MS = Long.MAX_VALUE - 1;

    /** The value of {@code stallByMs} if the deployment is complete, and the next region starts once it is approved. */
    public static final long UNAPPROVED_MS = Long.MAX_VALUE - 2;

    /**
     * A deployment got a status; a hold counts as PAUSED.
     *
     * @param atMs log time of its region
     */
    public record StatusChange(DeploymentStatus status, long atMs) {}

    /** Takes ordered copies; rejects a region that is not in the list. */
    public RolloutMembership {
        // JSON that an earlier release wrote lacks this.
        history = Objects.requireNonNullElse(history, List.of());
        regions = List.copyOf(regions);
        formerRegions = List.copyOf(formerRegions);
        history = List.copyOf(history);
        if (!regions.contains(region)) {
            throw new IllegalArgumentException("region " + region + " is not in the rollout's list " + regions);
        }
    }

    /** A membership without a history. */
    public RolloutMembership(
            String rolloutId,
            String region,
            List<String> regions,
            RolloutStrategy strategy,
            long sourceHash,
            long stallAfterMs,
            long stallByMs,
            List<String> formerRegions,
            long statusSinceMs) {
        this(
                rolloutId,
                region,
                regions,
                strategy,
                sourceHash,
                stallAfterMs,
                stallByMs,
                formerRegions,
                statusSinceMs,
                List.of());
    }

    /** A membership with the defaults of all values that release 0.1.0 did not know. */
    public RolloutMembership(
            String rolloutId,
            String region,
            List<String> regions,
            int maxParallel,
            OnFailure onFailure,
            long sourceHash,
            long stallAfterMs,
            long stallByMs) {
        this(
                rolloutId,
                region,
                regions,
                RolloutStrategy.of(maxParallel, onFailure),
                sourceHash,
                stallAfterMs,
                stallByMs,
                List.of(),
                0);
    }

    /** How many regions may be RUNNING at once; 0 = all. */
    public int maxParallel() {
        return strategy.maxParallel();
    }

    /** Which other regions fail if one fails. */
    public OnFailure onFailure() {
        return strategy.onFailure();
    }

    /** Whether an operator has paused the deployment while it was PENDING or BLOCKED. */
    public boolean isHeld() {
        return stallByMs == HELD_MS;
    }

    /**
     * Whether a region in {@code status} has promised not to fail any more: in a strict rollout, once it is unblocking.
     */
    public boolean isPromised(DeploymentStatus status) {
        return strategy.commit() == RolloutStrategy.Commit.STRICT && status == DeploymentStatus.UNBLOCKING;
    }

    /**
     * Whether a region that waits in {@code status} fails at its stall time. A complete region fails only if the
     * strategy demands it: the region serves the new version, and an operator can roll it back.
     */
    public boolean failsStalled(DeploymentStatus status) {
        return switch (strategy.onStall()) {
            case DEFAULT -> status == DeploymentStatus.PENDING;
            case HOLD -> false;
            case FAIL -> status == DeploymentStatus.PENDING || status == DeploymentStatus.BLOCKED;
        };
    }

    /** Position of this region in the list, from 0. */
    public int position() {
        return regions.indexOf(region);
    }

    /** How many regions may be running at once: {@code maxParallel}, or all of them. */
    public int parallelLimit() {
        return maxParallel() == 0 ? regions.size() : Math.min(maxParallel(), regions.size());
    }

    /** The same membership with another stall time. */
    public RolloutMembership withStallByMs(long newStallByMs) {
        return new RolloutMembership(
                rolloutId,
                region,
                regions,
                strategy,
                sourceHash,
                stallAfterMs,
                newStallByMs,
                formerRegions,
                statusSinceMs,
                history);
    }

    /** The same membership after the status changed at log time {@code newSinceMs}. */
    public RolloutMembership withStatusSinceMs(long newSinceMs) {
        return new RolloutMembership(
                rolloutId,
                region,
                regions,
                strategy,
                sourceHash,
                stallAfterMs,
                stallByMs,
                formerRegions,
                newSinceMs,
                history);
    }

    /** The same membership with a further change at the end of its history, unless that ends with this status. */
    @Internal
    public RolloutMembership withChange(StatusChange change) {
        if (!history.isEmpty() && history.get(history.size() - 1).status() == change.status()) {
            return this;
        }
        List<StatusChange> changes = new ArrayList<>(history);
        changes.add(change);
        return withHistory(changes.subList(Math.max(0, changes.size() - HISTORY_MAX), changes.size()));
    }

    /** The same membership with another history. */
    @Internal
    public RolloutMembership withHistory(List<StatusChange> newHistory) {
        return new RolloutMembership(
                rolloutId,
                region,
                regions,
                strategy,
                sourceHash,
                stallAfterMs,
                stallByMs,
                formerRegions,
                statusSinceMs,
                newHistory);
    }

    /** The same membership with the strategy and the former regions from the region's copy of the job. */
    public RolloutMembership withStrategyOf(Multiregion multiregion) {
        Multiregion.Replaced replaced = multiregion.replaced();
        return new RolloutMembership(
                rolloutId,
                region,
                regions,
                multiregion.strategy(),
                sourceHash,
                stallAfterMs,
                stallByMs,
                replaced == null ? List.of() : replaced.formerRegions(),
                statusSinceMs,
                history);
    }

    /** The same membership with another strategy. */
    @Internal
    public RolloutMembership withStrategy(RolloutStrategy newStrategy) {
        return new RolloutMembership(
                rolloutId,
                region,
                regions,
                newStrategy,
                sourceHash,
                stallAfterMs,
                stallByMs,
                formerRegions,
                statusSinceMs,
                history);
    }

    /** The same membership as far as release 0.1.0 knew it. */
    public RolloutMembership toBasic() {
        return new RolloutMembership(
                rolloutId,
                region,
                regions,
                RolloutStrategy.of(maxParallel(), onFailure()),
                sourceHash,
                stallAfterMs,
                stallByMs,
                List.of(),
                0);
    }
}
