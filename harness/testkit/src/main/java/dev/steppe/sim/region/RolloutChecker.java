package dev.steppe.sim.region;

import dev.steppe.check.InvariantViolated;
import dev.steppe.command.Command;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.state.StateView;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the invariants of rollouts over all regions after each entry. {@link EntryChecker} checks the rules that
 * concern one entry, {@link StopChecker} those of stops in all regions, and {@link RestPhase} the rules that hold once
 * faults have ended. A violation names its rule, S for safety and L for liveness:
 *
 * <ul>
 *   <li>S1: At most {@code max_parallel} regions are running or paused.
 *   <li>S2: No region starts before those ahead of it, apart from the first {@code max_parallel}.
 *   <li>S3: No region succeeds before every region was complete, unless an operator unblocked it. In a strict rollout
 *       none succeeds before all are unblocking, or if another has failed.
 *   <li>S4: All regions of a rollout stage the same version, job file, region list and strategy. Only a rollback gives
 *       a staged version a higher number.
 *   <li>S5: The versions of a job only ascend, and a staged version is above the current version.
 *   <li>S6: A version that is withdrawn before its start has changed no allocation and no other rollout. A rollout is
 *       superseded only once a newer one has started that shares a region with it, and a started deployment is
 *       cancelled only by the start of a newer version in its own region.
 *   <li>S7: A region places nothing of a version before its turn, or after giving the version up. A drain may still
 *       move a replica of that version that serves.
 *   <li>S8: A status never goes back, and a final status never changes.
 *   <li>S9: A rollback concerns one region and belongs to no rollout. It is in the same entry as the failure, and
 *       changes what runs.
 *   <li>S10: At most one rollout of a job is active in a region.
 *   <li>S11: A region fails with another region only as the failure policy specifies.
 *   <li>S12: A request of an older rollout changes nothing.
 *   <li>S14: Only a region itself writes its status, or requests PREPARE and COMMIT for it.
 *   <li>S15: The same log produces the same state on every server.
 *   <li>S16: Whatever happens to other regions, a healthy allocation of the current version is not stopped.
 *   <li>S17: A stop from another region spares every version that was submitted after it.
 *   <li>S18: It spares no version that was accepted before it, unless it waits for a staged version.
 *   <li>S19: An approval makes no region successful, however often it arrives.
 *   <li>S20: A deferred region gets a version only after that has succeeded in another region.
 *   <li>S21: No plan stops a serving replica and leaves its group more than {@code max_parallel} below its count.
 *   <li>L1: Once all faults have ended, a version that works succeeds in every region.
 *   <li>L2: Every rollout ends, or reaches a status that only an operator can change. A region does not wait if the
 *       policy fails it with another region.
 *   <li>L3: No slot stays empty for longer than a tick while a region awaits its turn.
 *   <li>L7: A region that is no longer listed stops the job once the others run the new version.
 *   <li>L8: No region keeps planning while each of its plans is rejected.
 *   <li>L9: A recorded stop is confirmed by every region, and none goes on running a version that was accepted before.
 *   <li>L10 to L13: see {@link ServingChecker}.
 * </ul>
 *
 * <p>No check of its own has the rule that no decision compares clocks of two regions: the clocks here are hours apart
 * and run at different speeds, so that such a decision breaks other rules. Only the times of submissions and stops come
 * from one wall clock.
 */
final class RolloutChecker {
    /** An operator's request is carried out within this time, or never. */
    private static final long REQUEST_MAX_MS = 20_000;

    private final RegionWorld world;
    private final EntryChecker entries;
    private final StopChecker stops;
    private final TreeMap<String, RolloutHistory> rollouts = new TreeMap<>();

    private long mayUnblockUntilMs;

    RolloutChecker(RegionWorld world) {
        this.world = world;
        entries = new EntryChecker(this);
        stops = new StopChecker(world);
    }

    StopChecker stops() {
        return stops;
    }

    /** An operator has sent a request that may make a region successful without the others. */
    void unblockRequested() {
        mayUnblockUntilMs = world.nowMs() + REQUEST_MAX_MS;
    }

    Collection<RolloutHistory> rollouts() {
        return rollouts.values();
    }

    /** The rollout that was staged last; null if there is none. */
    @Nullable
    RolloutHistory newest() {
        return rollouts.values().stream()
                .max(Comparator.comparingInt(history -> history.sequence))
                .orElse(null);
    }

    /** The rollout of this version in this region; null if it belongs to none, as a rollback of the same number. */
    @Nullable
    RolloutHistory rolloutOf(SimRegion region, long version) {
        for (RolloutHistory history : rollouts.values()) {
            Deployment part = region.part(history.first.rolloutId());
            if (part != null && part.version().jobVersion() == version) {
                return history;
            }
        }
        return null;
    }

    void check(SimRegion region, Command command, StateView before, StateView after) {
        for (long id : after.journal().deployments()) {
            Deployment then = before.deployment(id);
            Deployment now = after.deployment(id);
            if (now != null
                    && then != null
                    && now.status().isAwaitingOthers()
                    && then.isHealthy()
                    && !now.isHealthy()) {
                world.met(RegionMark.HEALTH_LOST_WHILE_BLOCKED);
            }
            if (now != null && (then == null || then.status() != now.status())) {
                world.tell(region.name(), line(now));
                changed(region, command, then, now);
            }
        }
        entries.check(region, command, before, after);
        stops.check(region, command, before, after);
    }

    private static String line(Deployment now) {
        RolloutMembership membership = now.membership();
        return "version " + now.version().jobVersion() + (membership == null ? " (alone)" : "") + " is "
                + now.status().text() + (now.description().isEmpty() ? "" : ": " + now.description());
    }

    private void changed(SimRegion region, Command command, @Nullable Deployment then, Deployment now) {
        if (then != null) {
            boolean isForward = !then.status().isTerminal()
                    && (now.status().isAbsorbed()
                            || now.status().compareTo(then.status()) > 0
                            || now.status() == DeploymentStatus.PAUSED);
            require(
                    isForward,
                    "S8",
                    region,
                    now,
                    "its status was " + then.status().text());
        }
        RolloutMembership membership = now.membership();
        if (membership == null) {
            boolean isAlone =
                    now.status() != DeploymentStatus.PENDING && !now.status().isAwaitingOthers();
            require(isAlone, "S9", region, now, "it belongs to no rollout, and waits for other regions");
            return;
        }
        long version = now.version().jobVersion();
        RolloutHistory history = rollouts.computeIfAbsent(
                membership.rolloutId(), id -> new RolloutHistory(membership, version, rollouts.size()));
        if (!history.first.regions().contains(region.name())) {
            caughtUp(region, history, membership, now);
            return;
        }
        boolean isSameVersion = then != null || version == history.version;
        require(
                isSameVersion && history.agrees(membership),
                "S4",
                region,
                now,
                "other regions have another submission");
        switch (now.status()) {
            case PENDING, PAUSED -> {}
            case UNBLOCKING -> history.promised.add(region.name());
            case RUNNING -> started(region, history, now);
            case BLOCKED -> history.complete.add(region.name());
            case SUCCESSFUL -> successful(region, command, history, now);
            case FAILED -> failed(region, history, now);
            case CANCELLED -> cancelled(region, history, now);
        }
        parallel(region, history, now);
    }

    private void caughtUp(SimRegion region, RolloutHistory history, RolloutMembership membership, Deployment now) {
        require(membership.sourceHash() == history.first.sourceHash(), "S4", region, now, "it is another submission");
        require(!history.successful.isEmpty(), "S20", region, now, "it is deferred, and no region has succeeded");
        if (now.status() == DeploymentStatus.RUNNING) {
            world.met(RegionMark.REGION_CAUGHT_UP);
            history.started.add(region.name());
        } else if (now.status().isAbsorbed()) {
            history.abandoned.add(region.name());
            if (now.status() == DeploymentStatus.CANCELLED && now.reason() == StatusReason.SUPERSEDED) {
                history.supersededInCatchUp.add(region.name());
            }
        }
    }

    /** The first batch is started at once, so its own order is open. */
    private void started(SimRegion region, RolloutHistory history, Deployment now) {
        if (!history.started.add(region.name())) {
            return; // An operator has resumed it.
        }
        List<String> list = history.first.regions();
        int position = list.indexOf(region.name());
        boolean isInFirstBatch = position < history.first.parallelLimit();
        for (String earlier : list.subList(0, position)) {
            boolean hadItsTurn = history.started.contains(earlier) || history.over.contains(earlier);
            requireOwn(isInFirstBatch || hadItsTurn, "S2", region, now, "it starts before " + earlier);
        }
        long readyCount = history.complete.stream()
                .filter(name -> !history.over.contains(name))
                .count();
        if (readyCount > 1) {
            world.met(RegionMark.SEVERAL_STARTERS);
        }
    }

    private void successful(SimRegion region, Command command, RolloutHistory history, Deployment now) {
        boolean isUnblocked = command instanceof Command.MoveRollout move
                && move.verb() == RolloutVerb.UNBLOCK
                && move.reason() == StatusReason.OPERATOR;
        if (isUnblocked) {
            require(world.nowMs() <= mayUnblockUntilMs, "S19", region, now, "operators have only approved");
            world.met(RegionMark.OPERATOR_UNBLOCKED);
            history.isForced = true;
        } else {
            requireOwn(
                    history.wasCompleteEverywhere(), "S3", region, now, "only " + history.complete + " were complete");
        }
        history.complete.add(region.name());
        history.successful.add(region.name());
        requireOwn(
                !history.isStrict() || history.promised.containsAll(history.first.regions()),
                "S3",
                region,
                now,
                "in a strict rollout only " + history.promised + " were ready for that");
        requireOwn(isAllOrNone(history), "S3", region, now, "in a strict rollout that failed in " + history.failed);
        if (history.successful.containsAll(history.first.regions())) {
            world.met(RegionMark.ROLLOUT_SUCCESSFUL);
        }
    }

    private void failed(SimRegion region, RolloutHistory history, Deployment now) {
        if (now.reason() == StatusReason.SUPERSEDED) {
            world.met(RegionMark.VERSION_ABANDONED);
            history.abandoned.add(region.name());
            cancelled(region, history, now);
            return;
        }
        switch (now.reason()) {
            case PEER -> {
                world.met(RegionMark.REGION_FAILED_WITH_PEER);
                requireOwn(
                        history.isReachedByFailure(region.name()),
                        "S11",
                        region,
                        now,
                        "the policy " + history.first.onFailure() + " does not fail it with " + history.failed);
            }
            case UNHEALTHY -> world.met(RegionMark.REGION_UNHEALTHY);
            case PROGRESS_DEADLINE -> world.met(RegionMark.REGION_OUT_OF_TIME);
            case STALL -> {
                world.met(RegionMark.REGION_STALLED);
                history.isStalled = true;
            }
            case OPERATOR -> history.isForced = true;
            default -> {}
        }
        history.failed.add(region.name());
        history.over.add(region.name());
        requireOwn(
                isAllOrNone(history), "S3", region, now, "in a strict rollout that succeeded in " + history.successful);
    }

    private static boolean isAllOrNone(RolloutHistory history) {
        return !history.isStrict() || history.failed.isEmpty() || history.successful.isEmpty();
    }

    private void cancelled(SimRegion region, RolloutHistory history, Deployment now) {
        history.over.add(region.name());
        switch (now.reason()) {
            case STOPPED -> {
                world.met(RegionMark.REGION_DETACHED);
                history.detached.add(region.name());
                history.isForced = true;
            }
            case ABORTED -> {
                world.met(RegionMark.VERSION_WITHDRAWN);
                require(history.started.isEmpty(), "S6", region, now, "it is withdrawn though it runs elsewhere");
            }
            case SUPERSEDED -> {
                world.met(RegionMark.ROLLOUT_SUPERSEDED);
                history.isSuperseded |= isOvertaken(history);
                require(history.isSuperseded, "S6", region, now, "no region runs a newer version");
            }
            default -> {}
        }
    }

    /**
     * Whether a newer version became current in a region of the rollout, or in another one of a rollout that shares
     * one.
     */
    private boolean isOvertaken(RolloutHistory history) {
        List<String> regions = history.first.regions();
        boolean isCurrent = world.regions().stream().anyMatch(region -> {
            JobVersion current = region.view().job(SimJobs.APP);
            return current != null
                    && current.version() > history.version
                    && current.specVersion() == current.version()
                    && regions.contains(region.name());
        });
        return isCurrent
                || rollouts.values().stream()
                        .anyMatch(newer -> newer.sequence > history.sequence
                                && !newer.started.isEmpty()
                                && regions.stream()
                                        .anyMatch(name -> world.region(name).part(newer.first.rolloutId()) != null));
    }

    private void parallel(SimRegion changed, RolloutHistory history, Deployment now) {
        int runningCount = 0;
        for (String name : history.first.regions()) {
            Deployment part = world.region(name).part(history.first.rolloutId());
            boolean isRunning = part != null
                    && (part.status() == DeploymentStatus.RUNNING || part.status() == DeploymentStatus.PAUSED);
            runningCount += isRunning ? 1 : 0;
        }
        int limit = history.first.parallelLimit();
        requireOwn(runningCount <= limit, "S1", changed, now, runningCount + " regions are running, at most " + limit);
    }

    /** A rule that only the watcher of Steppe keeps. */
    private void requireOwn(boolean holds, String rule, SimRegion region, Deployment now, String detail) {
        require(holds || !world.plugin().isOwn(), rule, region, now, detail);
    }

    static void require(boolean holds, String rule, SimRegion region, Deployment now, String detail) {
        if (!holds) {
            throw new InvariantViolated(rule, "in " + region.name() + " " + line(now) + "; " + detail);
        }
    }
}
