package dev.steppe.multiregion;

import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.region.spi.RegionView;
import dev.steppe.region.spi.RolloutEvent.Looked;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides the next step of a rollout. The result depends on the status alone, so any number of regions may run these
 * rules at the same time; see {@code engine/docs/jobs/rollouts.md}, Strategy and Completion.
 *
 * <p>Why never more than max_parallel regions run: a region is started only as the first pending one of a status. If
 * starting X is APPLIED, X was pending since it was read; another region that started one meanwhile must have started X
 * or one before it, and those before X were past pending when read. So nothing was started in between, and the number
 * of running regions can only have dropped. Any other response to a start ends the pass, and the next one reads again.
 * The first regions of the list, which the coordinator starts without reading, are at most max_parallel, and no later
 * one is started before all of them are past pending.
 *
 * <p>When all regions are blocked, the last in the list becomes unblocking, releases the others, and succeeds last.
 * After a grace time any region may do so, since the last may have lost its leader or completed before the others.
 */
final class RolloutRules {
    private static final RolloutStep AWAIT = new RolloutStep.Await();
    private static final RolloutStep DONE = new RolloutStep.Done();

    private RolloutRules() {}

    /**
     * The next step of the region that read the status.
     *
     * @param memory of the same region
     */
    static RolloutStep next(RolloutStatus status, RolloutMemory memory) {
        RegionStatus self = status.self();
        if (!self.isRead()) {
            return AWAIT;
        }
        if (self.deployment() == null) {
            return DONE;
        }
        return self.isTerminal() ? afterEnd(status, memory) : whileOpen(status, memory);
    }

    private static RolloutStep whileOpen(RolloutStatus status, RolloutMemory memory) {
        if (status.isCatchUpOfStoppedJob()) {
            return new RolloutStep.Cancel(StatusReason.STOPPED);
        }
        // A rollout that is complete everywhere only has to be committed.
        StatusReason ending = memory.isSuperseded() && !status.isComplete() ? StatusReason.SUPERSEDED : status.ending();
        if (ending == StatusReason.SUPERSEDED && !status.self().is(DeploymentStatus.PENDING)) {
            return whileSuperseded(status);
        }
        if (ending != StatusReason.NONE) {
            return new RolloutStep.Cancel(ending);
        }
        if (status.isReachedByFailure(status.rollout().position())) {
            return new RolloutStep.FailSelf();
        }
        if (status.self().is(DeploymentStatus.UNBLOCKING)) {
            return status.isStrict() ? commit(status) : release(status);
        }
        // An operator has released a region early. That region starts no others, so the pending ones start themselves.
        if (status.self().is(DeploymentStatus.PENDING) && status.any(DeploymentStatus.SUCCESSFUL)) {
            return handOff(status, memory);
        }
        if (!status.self().is(DeploymentStatus.BLOCKED)) {
            return memory.inheritsSubmission() ? completeStart(status, memory) : AWAIT;
        }
        return status.isComplete() ? new RolloutStep.Prepare() : handOff(status, memory);
    }

    /**
     * The version has started here, and a newer one elsewhere. This region starts and releases no other. Its deployment
     * stays, with its repairs, its deadline and its rollback, until the start of the newer version cancels it.
     */
    private static RolloutStep whileSuperseded(RolloutStatus status) {
        if (status.isStrict()
                && status.self().is(DeploymentStatus.UNBLOCKING)
                && status.any(DeploymentStatus.SUCCESSFUL)) {
            return new RolloutStep.Finish();
        }
        if (status.isReachedByFailure(status.rollout().position())) {
            return new RolloutStep.FailSelf();
        }
        return status.hasStagedVersion() ? new RolloutStep.Keep() : new RolloutStep.Abandon();
    }

    /**
     * Whether another rollout is under way without the region of {@code superseded}, and has failed nowhere.
     *
     * @param newest the newest deployment of each region, of any rollout
     */
    static boolean goesOnWithout(RolloutMembership superseded, Looked newest) {
        Set<String> underWay = new TreeSet<>();
        Set<String> failed = new TreeSet<>();
        for (Looked.Seen region : newest.seen()) {
            Deployment part = region.view() == null ? null : region.view().deployment();
            RolloutMembership other = part == null ? null : part.membership();
            if (part == null || other == null) {
                continue;
            }
            if (part.status() == DeploymentStatus.FAILED
                    || part.codedReason().code().equals(ReasonCode.PEER_FAILED)) {
                // The region that failed may be none of those that were read.
                failed.add(other.rolloutId());
            } else if (!part.status().isTerminal() && !other.regions().contains(superseded.region())) {
                underWay.add(other.rolloutId());
            }
        }
        underWay.remove(superseded.rolloutId()); // A region that catches up adds itself to its own list only.
        return !failed.containsAll(underWay);
    }

    /**
     * Whether a newer rollout, which was not withdrawn, has ended in the region of {@code superseded} before its turn.
     */
    static boolean hasSuccessorEndedUnstarted(RolloutMembership superseded, Looked newest) {
        for (Looked.Seen region : newest.seen()) {
            Deployment part = region.view() == null ? null : region.view().deployment();
            RolloutMembership own = part == null ? null : part.membership();
            if (part != null && own != null && region.region().equals(superseded.region())) {
                return !own.rolloutId().equals(superseded.rolloutId())
                        && part.status().isTerminal()
                        && part.reason() != StatusReason.ABORTED;
            }
        }
        return false;
    }

    /**
     * Whether the newest rollout of some region has ended without having started anywhere, as after a withdrawal. That
     * rollout hides its predecessor, which may still be under way.
     */
    static boolean hidesEarlierRollout(Looked newest) {
        Map<String, Boolean> neverStarted = new HashMap<>(); // by rollout; its order has no effect
        for (Looked.Seen region : newest.seen()) {
            RegionView view = region.view();
            Deployment part = view == null ? null : view.deployment();
            RolloutMembership rollout = part == null ? null : part.membership();
            if (view != null && part != null && rollout != null) {
                boolean hasNeverStarted =
                        part.status().isTerminal() && part.version().jobVersion() > view.version();
                neverStarted.merge(rollout.rolloutId(), hasNeverStarted, Boolean::logicalAnd);
            }
        }
        return neverStarted.containsValue(true);
    }

    /**
     * Completes what the coordinator of the submission began and can no longer do: starts the first regions if all have
     * registered the version, or withdraws it.
     */
    private static RolloutStep completeStart(RolloutStatus status, RolloutMemory memory) {
        if (!status.allRead()) {
            return AWAIT;
        }
        if (status.regions().stream().allMatch(region -> region.deployment() != null)) {
            return handOff(status, memory);
        }
        List<String> pending = status.regions().stream()
                .filter(region -> region.is(DeploymentStatus.PENDING))
                .map(RegionStatus::region)
                .toList();
        boolean hasBegun = status.regions().stream().anyMatch(RegionStatus::isPastPending);
        return hasBegun ? AWAIT : new RolloutStep.Withdraw(pending);
    }

    /**
     * The end of a strict rollout: a region that is unblocking does not fail by itself any more, so once all are, each
     * may complete. A successful region proves that all were unblocking.
     */
    private static RolloutStep commit(RolloutStatus status) {
        boolean isDecided = status.any(DeploymentStatus.SUCCESSFUL)
                || status.regions().stream()
                        .allMatch(region -> region.isDetached() || region.isAtLeast(DeploymentStatus.UNBLOCKING));
        return isDecided ? new RolloutStep.Finish() : AWAIT;
    }

    /**
     * Releases the other blocked regions; a region that the policy fails together with a failed region fails by itself.
     * A region that does not answer is not waited for: once it reads that the others are successful, it releases
     * itself.
     */
    private static RolloutStep release(RolloutStatus status) {
        List<String> waiting = new ArrayList<>();
        for (int i = 0; i < status.regions().size(); i++) {
            RegionStatus other = status.regions().get(i);
            if (i != status.rollout().position()
                    && other.isAtLeast(DeploymentStatus.BLOCKED)
                    && !other.isTerminal()
                    && !other.hasLostHealth()
                    && !other.isPausedWhileWaiting()
                    && !status.isReachedByFailure(i)) {
                waiting.add(other.region());
            }
        }
        List<String> targets = status.steerable(waiting);
        if (!targets.isEmpty()) {
            return new RolloutStep.Release(targets);
        }
        return !status.hasLostHealth() && !status.isPausedWhileWaiting() ? new RolloutStep.Finish() : AWAIT;
    }

    /** What a region still does for the others after its own deployment has ended. */
    private static RolloutStep afterEnd(RolloutStatus status, RolloutMemory memory) {
        RegionStatus self = status.self();
        if (status.ending() != StatusReason.NONE) {
            return DONE;
        }
        // A region that was failed by another one fails no further regions.
        if (self.is(DeploymentStatus.FAILED) && !memory.hasFailedOthers() && self.reason() != StatusReason.PEER) {
            List<String> failing = status.steerable(reached(status));
            if (!failing.isEmpty()) {
                return new RolloutStep.FailOthers(failing);
            }
        }
        List<String> former = memory.undropped(status.rollout().formerRegions());
        if (self.is(DeploymentStatus.SUCCESSFUL) && !former.isEmpty() && !status.any(DeploymentStatus.FAILED)) {
            return status.isSuccessful() ? new RolloutStep.Drop(former) : AWAIT;
        }
        boolean isOver = status.allRead() && !status.any(DeploymentStatus.PENDING);
        // A stall means that nothing moves anywhere: a region that failed by it starts no other.
        if (isOver || isFrozen(status) || self.reason() == StatusReason.STALL) {
            return DONE;
        }
        // Before the first region starts, the coordinator may still withdraw the version.
        boolean hasBegun = status.regions().stream().anyMatch(RegionStatus::hasRun);
        return hasBegun ? handOff(status, memory) : AWAIT;
    }

    private static List<String> reached(RolloutStatus status) {
        // The stall time is decided once for the rollout, so that regions do not give up one after the other.
        boolean isGivenUp = status.self().reason() == StatusReason.STALL
                && status.rollout().strategy().onStall() == RolloutStrategy.Waiting.FAIL;
        OnFailure policy = isGivenUp ? OnFailure.FAIL_ALL : status.rollout().onFailure();
        List<String> regions = new ArrayList<>();
        for (int i = 0; i < status.regions().size(); i++) {
            RegionStatus other = status.regions().get(i);
            if (FailurePolicy.reaches(policy, status.rollout().position(), i) && !other.isTerminal()) {
                regions.add(other.region());
            }
        }
        return regions;
    }

    private static RolloutStep handOff(RolloutStatus status, RolloutMemory memory) {
        List<String> targets = isFrozen(status) || status.hasLostHealth()
                ? List.of()
                : status.steerable(status.startable(memory.started()));
        return targets.isEmpty() ? AWAIT : new RolloutStep.Start(targets);
    }

    private static boolean isFrozen(RolloutStatus status) {
        return status.any(DeploymentStatus.FAILED)
                && FailurePolicy.freezes(status.rollout().onFailure());
    }
}
