package dev.steppe.sim.region;

import dev.steppe.check.InvariantViolated;
import dev.steppe.command.Command;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.StopCause;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.state.StateView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks what a single entry may change in its region. */
final class EntryChecker {
    private final RolloutChecker rollouts;
    /** The highest version that a region has ever had, also if it was only staged. */
    private final Map<String, Long> highestVersions = new HashMap<>(); // look-up only, never iterated

    /** The slots that have had a canary. */
    private final Set<CanarySlot> canarySlots = new HashSet<>(); // look-up only, never iterated

    private record CanarySlot(String region, Allocation.Slot slot, long jobVersion) {
        static CanarySlot of(SimRegion region, Allocation row) {
            return new CanarySlot(region.name(), row.slot(), row.origin().jobVersion());
        }
    }

    EntryChecker(RolloutChecker rollouts) {
        this.rollouts = rollouts;
    }

    void check(SimRegion region, Command command, StateView before, StateView after) {
        versions(region, before, after);
        oneAtATime(region, after);
        for (long id : after.journal().deployments()) {
            Deployment then = before.deployment(id);
            Deployment now = after.deployment(id);
            if (now != null
                    && then != null
                    && then.version().jobVersion() != now.version().jobVersion()) {
                renumbered(region, now, before, after);
            }
            if (now != null && then != null && now.status() != then.status()) {
                ended(region, then, now, before, after);
            }
        }
        for (AllocationId id : after.journal().allocations()) {
            Allocation then = before.allocation(id);
            Allocation now = after.allocation(id);
            boolean isEvicted = now != null && now.status().desired() == DesiredStatus.EVICT;
            require(
                    !isEvicted || !(command instanceof Command.RegisterNodes),
                    "TK10",
                    region,
                    "evicts an allocation from a node that has lost nothing");
            if (now != null && !now.slot().job().equals(SimJobs.APP)) {
                continue;
            }
            if (now != null && now.origin().canary()) {
                canarySlots.add(CanarySlot.of(region, now));
            }
            if (now != null && then == null) {
                placed(region, now, before, after);
                repaired(region, now, before);
            } else if (now != null && then != null && then.status().desired() == DesiredStatus.RUN) {
                stopped(region, command, then, now, before, after);
                budget(region, command, then, now, before, after);
            }
        }
        for (long id : after.journal().evaluations()) {
            Evaluation evaluation = after.evaluation(id);
            require(
                    evaluation == null || evaluation.trigger() != Evaluation.Trigger.MAX_PLAN_ATTEMPTS,
                    "L8",
                    region,
                    "plans in vain: each plan is refused");
        }
        if (command instanceof Command.StageJob stage) {
            staged(region, stage, before, after);
        } else if (command instanceof Command.MoveRollout move) {
            moved(region, move, before, after);
        }
    }

    private void versions(SimRegion region, StateView before, StateView after) {
        JobVersion then = before.job(SimJobs.APP);
        JobVersion now = after.job(SimJobs.APP);
        StagedSpec stagedThen = before.staged(SimJobs.APP);
        StagedSpec stagedNow = after.staged(SimJobs.APP);
        long highest = highestVersions.getOrDefault(region.name(), -1L);
        if (now != null && (then == null || then.version() != now.version())) {
            require(
                    then == null || now.version() > then.version(),
                    "S5",
                    region,
                    "goes back from version " + (then == null ? -1 : then.version()) + " to " + now.version());
            boolean isRun = stagedThen != null && now.specVersion() == now.version();
            require(
                    isRun || now.version() > highest,
                    "S5",
                    region,
                    "gives version " + now.version() + " to another spec, though it had version " + highest
                            + " before");
            highest = Math.max(highest, now.version());
            if (now.specVersion() != now.version()) {
                require(
                        then == null || then.specHash() != now.specHash() || hasOtherVersion(then, before),
                        "S9",
                        region,
                        "rolls back to version " + now.specVersion() + ", though it runs the same");
                region.world().met(RegionMark.REGION_REVERTED);
            }
        }
        if (stagedNow != null && (stagedThen == null || stagedThen.version() < stagedNow.version())) {
            require(
                    stagedNow.version() > highest,
                    "S5",
                    region,
                    "stages version " + stagedNow.version() + ", and had version " + highest + " before");
            highest = stagedNow.version();
        }
        highestVersions.put(region.name(), highest);
    }

    private static void renumbered(SimRegion region, Deployment now, StateView before, StateView after) {
        region.world().met(RegionMark.ROLLED_BACK_WHILE_WAITING);
        boolean isRolledBack = !isSameVersion(before.job(SimJobs.APP), after.job(SimJobs.APP));
        require(isRolledBack && now.status() == DeploymentStatus.PENDING, "S4", region, "numbers a version anew");
    }

    private static boolean hasOtherVersion(JobVersion current, StateView view) {
        return view.allocationsOfJob(SimJobs.APP).stream()
                .anyMatch(row -> !row.isServerTerminal() && row.origin().jobVersion() != current.version());
    }

    /**
     * A successful version is stable; a failed one is replaced with the stable one in the same entry. If both are the
     * same release, there is nothing to replace: a rollback keeps the counts to which operators scaled the job.
     */
    private static void ended(SimRegion region, Deployment then, Deployment now, StateView before, StateView after) {
        long version = now.version().jobVersion();
        JobVersion row = after.jobVersion(SimJobs.APP, now.version().jobCreateIndex(), version);
        if (now.status() == DeploymentStatus.SUCCESSFUL) {
            require(
                    row == null || row.stable() || now.hasProvenNothing(),
                    "S9",
                    region,
                    "does not keep version " + version + " as stable");
            region.replicas().accepted(row == null ? "" : SimJobs.release(row.spec()));
        } else if (now.status() == DeploymentStatus.FAILED && now.membership() == null && row != null) {
            if (row.specVersion() == version) {
                region.world().met(RegionMark.UNTRIED_VERSION_FAILED);
            } else if (hasOtherVersion(row, before)) {
                region.world().met(RegionMark.ROLLBACK_FAILED);
            }
        }
        if (then.status().isActive()
                && now.status() == DeploymentStatus.CANCELLED
                && now.reason() == StatusReason.SUPERSEDED) {
            JobVersion next = after.job(SimJobs.APP);
            require(
                    !region.world().plugin().isOwn() || next == null || next.version() > version,
                    "S6",
                    region,
                    "cancels the deployment of version " + version + " before a newer version starts there");
        }
        JobVersion current = before.job(SimJobs.APP);
        JobVersion stable = before.stableVersion(SimJobs.APP);
        boolean canRevert = now.status() == DeploymentStatus.FAILED
                && then.status().isActive()
                && (now.reason() == StatusReason.SUPERSEDED
                        || then.groups().stream().anyMatch(Deployment.GroupState::autoRevert));
        if (canRevert
                && current != null
                && current.version() == version
                && !current.stopped()
                && stable != null
                && !SimJobs.release(stable.spec()).equals(SimJobs.release(current.spec()))) {
            JobVersion next = after.job(SimJobs.APP);
            require(
                    next != null && next.version() > version,
                    "S9",
                    region,
                    "stays at version " + version + ", which failed, though version " + stable.version()
                            + " is stable");
        }
    }

    private static void oneAtATime(SimRegion region, StateView after) {
        int activeCount = 0;
        for (Deployment deployment : after.deploymentsOfJob(SimJobs.APP)) {
            activeCount += deployment.status().isActive() ? 1 : 0;
        }
        require(activeCount <= 1, "S10", region, "has " + activeCount + " active deployments");
    }

    private void placed(SimRegion region, Allocation now, StateView before, StateView after) {
        long version = now.origin().jobVersion();
        JobVersion current = after.job(SimJobs.APP);
        RolloutHistory rollout = rollouts.rolloutOf(region, version);
        boolean hasHadItsTurn = rollout == null || rollout.started.contains(region.name());
        boolean isKnown = current != null && version <= current.version();
        require(
                hasHadItsTurn && isKnown,
                "S7",
                region,
                "places " + now.slot().name() + " of version " + version + " before its turn");
        JobVersion stable = after.stableVersion(SimJobs.APP);
        boolean hasOther = stable != null && stable.version() != version;
        boolean isCurrent = current != null && version == current.version();
        require(
                rollout == null
                        || !hasOther
                        || isMoved(now, before)
                        || !isGivenUp(region, rollout, version, isCurrent, before),
                "S7",
                region,
                "places " + now.slot().name() + " of version " + version + ", which it has given up");
    }

    /** The version that serves beside the canaries of a newer version is repaired, and not replaced by an older one. */
    private void repaired(SimRegion region, Allocation now, StateView before) {
        AllocationId previousId = now.previous();
        Allocation previous = previousId == null ? null : before.allocation(previousId);
        JobVersion current = before.job(SimJobs.APP);
        if (previous == null || current == null || previous.origin().canary()) {
            return;
        }
        long served = previous.origin().jobVersion();
        RolloutHistory rollout = rollouts.rolloutOf(region, served);
        // A deployment without a rollout fails too, such as the first one after a count of 0.
        boolean hasFailed = before.deploymentsOfJob(SimJobs.APP).stream()
                .anyMatch(deployment -> deployment.status() == DeploymentStatus.FAILED
                        && deployment.version().jobVersion() >= served);
        require(
                now.origin().jobVersion() >= served
                        || rollout == null
                        || hasFailed
                        || isGivenUp(region, rollout, served, served == current.version(), before),
                "S7",
                region,
                "replaces " + now.slot().name() + " of version " + served + ", which serves, in the older version "
                        + now.origin().jobVersion());
    }

    /** A drain moves a replica that serves as it is and under its name, which spreads no version. */
    private static boolean isMoved(Allocation successor, StateView before) {
        AllocationId previousId = successor.previous();
        Allocation previous = previousId == null ? null : before.allocation(previousId);
        NodeRow node = previous == null ? null : before.node(previous.nodeId());
        return previous != null
                && node != null
                && isReportedUp(previous, before)
                && previous.slot().equals(successor.slot())
                && previous.origin().jobVersion() == successor.origin().jobVersion()
                && node.drains().current() != null;
    }

    /**
     * A region gives a version up when that fails, or is cancelled and still the current one. A version that a newer
     * one has replaced goes on serving while canaries of the newer one are tried; but not if it had only canaries
     * itself, nor after a newer one failed, which leads back to the stable version.
     */
    private boolean isGivenUp(
            SimRegion region, RolloutHistory rollout, long version, boolean isCurrent, StateView before) {
        if (isCurrent || rollout.hasFailedIn(region.name())) {
            return rollout.over.contains(region.name()) || rollout.isGivenUpIn(region.name());
        }
        boolean hasServed = before.allocationsOfJob(SimJobs.APP).stream()
                .anyMatch(allocation -> allocation.origin().jobVersion() == version
                        && !allocation.origin().canary());
        boolean isLeftBehind = rollouts.rollouts().stream()
                .anyMatch(newer -> newer.sequence > rollout.sequence
                        && newer.started.contains(region.name())
                        && newer.hasFailedIn(region.name()));
        return !hasServed || isLeftBehind;
    }

    /** Only its own region has a reason to stop an allocation. */
    private void stopped(
            SimRegion region, Command command, Allocation then, Allocation now, StateView before, StateView after) {
        if (now.status().desired() == DesiredStatus.RUN || !(command instanceof Command.CommitPlans)) {
            return;
        }
        JobVersion current = after.job(SimJobs.APP);
        NodeRow node = after.node(now.nodeId());
        boolean isWanted = current != null
                && !current.stopped()
                && then.origin().jobVersion() == current.version()
                && then.slot().ordinal() < countOf(current, then.slot().group())
                && !(canarySlots.contains(CanarySlot.of(region, now)) && hasTwin(now, after));
        boolean isWell = then.status().health() != Health.UNHEALTHY
                && !(current != null && isSurplusAndDown(region, then, current, before, after))
                && (then.status().client() == ClientStatus.RUNNING
                        || then.status().client() == ClientStatus.PENDING)
                && node != null
                && node.isReady()
                && !then.history().transition().migrate()
                && !then.history().transition().reschedule()
                && !then.origin().canary();
        require(
                !isWanted || !isWell,
                "S16",
                region,
                "stops " + now.slot().name() + " of version " + then.origin().jobVersion()
                        + ", which is current and well");
    }

    /** Whether the replica is down and known to be, and the group has its count without it and without a successor. */
    private static boolean isSurplusAndDown(
            SimRegion region, Allocation replica, JobVersion current, StateView before, StateView after) {
        String group = replica.slot().group();
        long keptCount = after.allocationsOfJob(SimJobs.APP).stream()
                .filter(row -> !row.isTerminal() && before.allocation(row.id()) != null)
                .filter(row -> row.slot().group().equals(group))
                .count();
        return before.isFailing(replica.id())
                && !region.replicas().isUp(replica.id())
                && keptCount >= countOf(current, group);
    }

    /** Counts the replicas that serve, and those of whose end the servers cannot have been told yet. */
    private static void budget(
            SimRegion region, Command command, Allocation then, Allocation now, StateView before, StateView after) {
        JobVersion current = after.job(SimJobs.APP);
        NodeRow node = after.node(then.nodeId());
        Replicas replicas = region.replicas();
        boolean isStopped = command instanceof Command.CommitPlans
                && now.isTerminal()
                && replicas.isUp(then.id())
                && isReportedUp(then, before);
        if (!isStopped || current == null || current.stopped() || node == null || node.status() != NodeStatus.READY) {
            return;
        }
        // A rehearsal brings a job of its own, whose groups may allow any number of replicas to stop.
        TaskGroup group = current.spec().group(then.slot().group()).orElse(null);
        if (group == null
                || group.update().isNone()
                || current.spec().type() != JobType.SERVICE
                || MemberLoss.of(current.spec()) == MemberLoss.RESTART) {
            return;
        }
        long upCount = after.allocationsOfJob(SimJobs.APP).stream()
                .filter(row -> row.slot().group().equals(group.name()))
                .filter(row -> !row.isTerminal())
                .filter(row -> replicas.isUp(row.id()) || (replicas.isDownUnseen(row) && seemsUp(row, after)))
                .count();
        int lackingMax = now.status().cause() == StopCause.DRAINED
                ? group.policies().migrate().maxParallel()
                : group.update().maxParallel();
        require(
                then.origin().canary() || upCount >= group.count() - lackingMax,
                "S21",
                region,
                "stops " + then.slot().name() + ", which serves, and leaves " + upCount + " replicas");
    }

    /** Whether the servers have no sign that the replica is down: neither a report, nor the silence of its node. */
    private static boolean seemsUp(Allocation allocation, StateView view) {
        NodeRow node = view.node(allocation.nodeId());
        return node != null && node.status() == NodeStatus.READY && isReportedUp(allocation, view);
    }

    private static boolean isReportedUp(Allocation allocation, StateView view) {
        return allocation.status().client() == ClientStatus.RUNNING
                && allocation.status().health() != Health.UNHEALTHY
                && !view.isFailing(allocation.id());
    }

    /** A canary shares its slot with another allocation, which may have been replaced by one of the same version. */
    private static boolean hasTwin(Allocation stopped, StateView after) {
        return after.allocationsOfJob(SimJobs.APP).stream()
                .anyMatch(other -> !other.isTerminal()
                        && other.slot().equals(stopped.slot())
                        && other.origin().jobVersion() == stopped.origin().jobVersion()
                        && other.createIndex() < stopped.modifyIndex());
    }

    private static int countOf(JobVersion version, String group) {
        return version.spec().group(group).map(TaskGroup::count).orElse(0);
    }

    /** A staged version is inert. */
    private static void staged(SimRegion region, Command.StageJob stage, StateView before, StateView after) {
        require(
                isSameVersion(before.job(SimJobs.APP), after.job(SimJobs.APP))
                        && after.journal().allocations().isEmpty(),
                "S6",
                region,
                "changes what runs by staging version " + stage.version());
        for (long id : after.journal().deployments()) {
            Deployment then = before.deployment(id);
            Deployment now = after.deployment(id);
            require(
                    then == null || then.equals(now),
                    "S6",
                    region,
                    "ends the deployment of version "
                            + (then == null ? -1 : then.version().jobVersion()) + " by staging version "
                            + stage.version());
        }
    }

    private static void moved(SimRegion region, Command.MoveRollout move, StateView before, StateView after) {
        Deployment part = partOf(move, before);
        // A region that is told to drop the job is no part of the rollout.
        boolean isStale = move.verb() != RolloutVerb.DROP
                && (part == null
                        || part.version().jobVersion() < move.version()
                        || part.status().isTerminal());
        require(
                !isStale || before.stateHash() == after.stateHash(),
                "S12",
                region,
                "is changed by " + move.verb() + " of version " + move.version() + ", which is over");
        boolean isOwnVerb = move.verb() == RolloutVerb.PREPARE || move.verb() == RolloutVerb.COMMIT;
        require(
                !isOwnVerb || move.fromRegion().equals(region.name()),
                "S14",
                region,
                "is told " + move.verb() + " by " + move.fromRegion());
        if (move.verb() == RolloutVerb.UNSTAGE) {
            require(
                    after.journal().allocations().isEmpty(),
                    "S6",
                    region,
                    "changes allocations by withdrawing version " + move.version());
        }
    }

    private static @Nullable Deployment partOf(Command.MoveRollout move, StateView view) {
        Deployment part = null;
        for (Deployment deployment : view.deploymentsOfJob(move.job())) {
            if (deployment.membership() != null
                    && deployment.membership().rolloutId().equals(move.rolloutId())) {
                part = deployment;
            }
        }
        return part;
    }

    private static boolean isSameVersion(@Nullable JobVersion then, @Nullable JobVersion now) {
        if (then == null || now == null) {
            return then == null && now == null;
        }
        return then.version() == now.version();
    }

    private static void require(boolean holds, String rule, SimRegion region, String detail) {
        if (!holds) {
            throw new InvariantViolated(rule, region.name() + " " + detail);
        }
    }
}
