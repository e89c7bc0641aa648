package dev.steppe.multiregion;

import dev.steppe.base.Invariant;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.region.spi.RegionView;
import dev.steppe.region.spi.RolloutEvent.Looked;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The status of every region in a rollout, in list order, as of one look. Immutable. */
final class RolloutStatus {
    private final RolloutMembership rollout;
    private final List<RegionStatus> regions;
    private final @Nullable RegionView ownView;

    RolloutStatus(RolloutMembership rollout, List<RegionStatus> statuses) {
        this(rollout, statuses, null);
    }

    private RolloutStatus(RolloutMembership rollout, List<RegionStatus> statuses, @Nullable RegionView ownView) {
        if (statuses.size() != rollout.regions().size()) {
            throw Invariant.broken(
                    "a rollout's status must cover each of its regions: found, listed",
                    statuses.size(),
                    rollout.regions().size());
        }
        this.rollout = rollout;
        this.regions = List.copyOf(statuses);
        this.ownView = ownView;
    }

    /** Builds the status of the rollout of {@code own} from {@code looked}; a missing region counts as unread. */
    static RolloutStatus of(Deployment own, RolloutMembership rollout, Looked looked) {
        TreeMap<String, RegionView> views = new TreeMap<>();
        for (Looked.Seen seen : looked.seen()) {
            if (seen.view() != null) {
                views.put(seen.region(), seen.view());
            }
        }
        List<RegionStatus> statuses = new ArrayList<>();
        for (String region : rollout.regions()) {
            statuses.add(
                    RegionStatus.of(region, views.get(region), own.version().jobVersion()));
        }
        if (statuses.stream().noneMatch(RegionStatus::hasRun)) {
            statuses.replaceAll(status -> withoutGuess(status, views.get(status.region())));
        }
        return new RolloutStatus(rollout, statuses, views.get(rollout.region()));
    }

    /**
     * The deployment of a region in which the rollout has succeeded without the region that read the status, which is
     * thus catching up; null if there is none.
     */
    @Nullable
    Deployment successWithoutSelf() {
        for (RegionStatus status : regions) {
            Deployment part = status.deployment();
            RolloutMembership theirs = part == null ? null : part.membership();
            if (theirs != null
                    && status.is(DeploymentStatus.SUCCESSFUL)
                    && !theirs.regions().contains(rollout.region())) {
                return part;
            }
        }
        return null;
    }

    /** A copy in which {@code standIn} is the deployment of each other region that did not answer. */
    RolloutStatus withSilentRegionsAs(Deployment standIn) {
        List<RegionStatus> statuses = new ArrayList<>(regions);
        statuses.replaceAll(status -> status.isRead() || status.region().equals(rollout.region())
                ? status
                : new RegionStatus(status.region(), true, standIn, false));
        return new RolloutStatus(rollout, statuses, ownView);
    }

    /**
     * Withdraws the guess that a region was overtaken. Before any region has started, a region may lack the deployment
     * because it has refused the version. A higher number that no rollout made, such as that of a rollback, then does
     * not show that a newer version was submitted. The submission is withdrawn like any other that did not reach all
     * regions.
     */
    private static RegionStatus withoutGuess(RegionStatus status, @Nullable RegionView view) {
        return status.isOvertaken() && view != null && view.sourceHash() == 0
                ? new RegionStatus(status.region(), true, null, false)
                : status;
    }

    RolloutMembership rollout() {
        return rollout;
    }

    /** The status of each region, in list order. */
    List<RegionStatus> regions() {
        return regions;
    }

    /** The region that read the status. */
    RegionStatus self() {
        return regions.get(rollout.position());
    }

    /** Whether the region that read the status is blocked by a failed one, and has yet to record that. */
    boolean hasUnrecordedFailure() {
        Deployment own = self().deployment();
        return own != null
                && own.status() == DeploymentStatus.BLOCKED
                && own.description().isEmpty()
                && any(DeploymentStatus.FAILED)
                && canRecordObservations();
    }

    /** Whether the level of the region that read the status lets it record what it has seen elsewhere. */
    boolean canRecordObservations() {
        return ownView != null && ApplyRule.BLOCKED_REGIONS_RECORD_FAILURES.holdsAt(ownView.level());
    }

    /**
     * Whether the region that read the status was deferred, and its job was stopped just before the catch-up arrived. A
     * stop does not change the check index, so the catch-up was staged all the same.
     */
    boolean isCatchUpOfStoppedJob() {
        return ownView != null && ownView.stopped() && self().is(DeploymentStatus.PENDING) && isCatchUp();
    }

    private boolean isCatchUp() {
        return regions.stream()
                .map(RegionStatus::deployment)
                .map(deployment -> deployment == null ? null : deployment.membership())
                .anyMatch(other -> other != null && !other.regions().contains(rollout.region()));
    }

    /**
     * The {@code targets} that the region which read the status may start, release or fail. A region that catches up
     * acts only on itself. It treats silent regions as successful, which is wrong if an operator has unblocked a region
     * early, and the others do not count it as a member.
     */
    List<String> steerable(List<String> targets) {
        return isCatchUp() ? targets.stream().filter(rollout.region()::equals).toList() : targets;
    }

    /** Whether a version awaits its turn in the region that read the status. */
    boolean hasStagedVersion() {
        return ownView != null && ownView.stagedVersion() >= 0;
    }

    /**
     * The number with which the version was submitted, as far as it is known; {@code Long.MAX_VALUE} if it is not. A
     * region that rolled back while the version was staged has a higher number.
     */
    long version() {
        return regions.stream()
                .map(RegionStatus::deployment)
                .filter(Objects::nonNull)
                .mapToLong(deployment -> deployment.version().jobVersion())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    boolean allRead() {
        return regions.stream().allMatch(RegionStatus::isRead);
    }

    /** Whether no region has run the version yet. */
    boolean isUnbegun() {
        return allRead() && regions.stream().noneMatch(RegionStatus::hasRun);
    }

    /** Whether the stall time counts: no region is running or paused, and none that is awaited is unreachable. */
    boolean mayStall(WatcherSettings settings) {
        boolean failsUnread = switch (rollout.strategy().onUnreachable()) {
            case DEFAULT -> settings.failsUnread();
            case HOLD -> false;
            case FAIL -> true;
        };
        return regions.stream().noneMatch(region -> region.isRollingOut() || region.isPausedWhileWaiting())
                && (allRead() || failsUnread);
    }

    /**
     * Whether {@code region} fails after the stall time. Regardless of the strategy, it does not wait for its turn in a
     * rollout that has not begun: the submission was interrupted, and nobody may be left to start it.
     */
    boolean failsStalled(RegionStatus region) {
        Deployment deployment = region.deployment();
        RolloutMembership membership = deployment == null ? null : deployment.membership();
        return deployment != null
                && membership != null
                && (membership.failsStalled(deployment.status())
                        || (deployment.status() == DeploymentStatus.PENDING && isUnbegun()));
    }

    /** Whether regions become successful all or none. */
    boolean isStrict() {
        return rollout.strategy().commit() == RolloutStrategy.Commit.STRICT;
    }

    /** Whether every participating region is successful. */
    boolean isSuccessful() {
        return regions.stream().allMatch(region -> region.isDetached() || region.is(DeploymentStatus.SUCCESSFUL));
    }

    boolean any(DeploymentStatus status) {
        return regions.stream().anyMatch(region -> region.is(status));
    }

    /** Why the rollout is over; NONE if it is not. */
    StatusReason ending() {
        for (RegionStatus regionStatus : regions) {
            if (regionStatus.ending() != StatusReason.NONE) {
                return regionStatus.ending();
            }
        }
        return StatusReason.NONE;
    }

    /** Whether the failure policy fails the region at {@code position} with a failed one. */
    boolean isReachedByFailure(int position) {
        for (int failed = 0; failed < regions.size(); failed++) {
            if (regions.get(failed).hasFailed() && FailurePolicy.reaches(rollout.onFailure(), failed, position)) {
                return true;
            }
        }
        return false;
    }

    /** Whether every participating region is complete: the barrier. Detached regions do not participate. */
    boolean isComplete() {
        return regions.stream().allMatch(region -> region.isDetached() || region.isAtLeast(DeploymentStatus.BLOCKED))
                && !isPausedWhileWaiting()
                && !hasLostHealth();
    }

    /** Whether an operator has paused a region that waits. */
    boolean isPausedWhileWaiting() {
        return regions.stream().anyMatch(RegionStatus::isPausedWhileWaiting);
    }

    /** Whether a region that was complete has lost healthy allocations: it recovers, or fails. */
    boolean hasLostHealth() {
        return regions.stream().anyMatch(RegionStatus::hasLostHealth);
    }

    /**
     * Whether the region that read the status is the last participating one in the list: it passes the barrier first.
     */
    boolean isSelfLast() {
        for (int i = regions.size() - 1; i > rollout.position(); i--) {
            if (!regions.get(i).isDetached()) {
                return false;
            }
        }
        return true;
    }

    /**
     * The regions to start, in order: pending regions from the head of the list, as many as there are free slots. A
     * region that did not answer uses a slot, and blocks those after it unless it is in {@code started}: none is
     * skipped, nor one that an operator has paused.
     */
    List<String> startable(List<String> started) {
        int slots = rollout.parallelLimit();
        for (RegionStatus regionStatus : regions) {
            if (regionStatus.isRollingOut() || !regionStatus.isRead()) {
                slots--;
            }
        }
        List<String> targets = new ArrayList<>();
        for (RegionStatus status : regions) {
            if (targets.size() >= slots) {
                break;
            }
            if (status.is(DeploymentStatus.PENDING) && !status.isPausedWhileWaiting()) {
                targets.add(status.region());
            } else if (!status.isPastPending() && !started.contains(status.region())) {
                break;
            }
        }
        return targets;
    }
}
