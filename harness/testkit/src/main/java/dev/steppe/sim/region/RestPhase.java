package dev.steppe.sim.region;

import dev.steppe.check.InvariantViolated;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The end of a run: the faults end, and every region has to serve: first while the partitions last, then while
 * approvals are withheld, and then once every rollout has come to rest. After that one more has to succeed.
 */
final class RestPhase {
    /** How often operators look for what they have paused. */
    private static final long RESUME_EVERY_MS = 5_000;
    /** Longer than any chain of deadlines: each region may time out, one after the other. */
    private static final long REST_MAX_MS = 900_000;

    /** After this long, every submission from before has been decided; it could still replace a newer one. */
    private static final long SUBMISSION_MAX_MS = 15_000;

    /** Longer than a new leader waits for the first heartbeat of a node. */
    private static final long AGREEMENT_MAX_MS = 120_000;

    /** The return of the nodes, a progress deadline and a rollback, several times over. */
    private static final long SERVICE_MAX_MS = 240_000;
    /** Several attempts to deliver a stop. */
    private static final long STOP_MAX_MS = 20_000;

    private static final long SUBMIT_EVERY_MS = 15_000;
    /** A submission takes less than this. */
    private static final long UNCHANGED_MS = 2_000;

    private static final int SUBMISSIONS_MAX = 8;
    /** A region takes a few seconds for a release that works and its approval, and the next one starts at once. */
    private static final long REGION_MAX_MS = 15_000 + 2 * RESUME_EVERY_MS;

    /** One tick of the watcher, and what a round trip takes. */
    private static final long START_MAX_MS = 6_000;

    private static final long WATCH_EVERY_MS = 500;

    private final RegionWorld world;
    private final SimOperator operator;
    private final ServingChecker serving;
    private boolean isApproving;

    RestPhase(RegionWorld world, SimOperator operator) {
        this.world = world;
        this.operator = operator;
        serving = new ServingChecker(world);
    }

    void run() {
        world.course().calm(true);
        operator.rest();
        world.tell("all", "faults end");
        SimRegion lost = world.setting().isOneLostForGood() ? world.regions().get(0) : null;
        List<SimRegion> living =
                world.regions().stream().filter(region -> region != lost).toList();
        if (lost != null) {
            lost.goDown();
            world.met(RegionMark.REGION_LOST_FOR_GOOD);
        }
        living.forEach(region -> {
            region.comeBack();
            world.fleet().breakStarts(region, 0);
            region.nodes().forEach(SimNode::recover);
        });
        restore(living);
        await("L13", living, serving::unreportedWait);
        await("L10", living, serving::shortage);
        await("L13", living, serving::unreportedWait);
        living.forEach(region -> world.cutOff(region, false));
        world.run(SUBMISSION_MAX_MS, () -> false);
        boolean isWhole = world.run(AGREEMENT_MAX_MS, () -> living.stream().allMatch(RestPhase::hasWholeNodes));
        check(isWhole, "TK10", living, "has a node that stays too small", RestPhase::hasWholeNodes);
        awaitService(living);
        isApproving = true;
        awaitService(living);
        awaitStops(living);
        awaitAgreement(living);
        if (!living.isEmpty()) {
            rollOut(living);
            awaitAgreement(living);
        }
    }

    private void awaitService(List<SimRegion> living) {
        boolean isAtRest = world.run(REST_MAX_MS, () -> living.stream().allMatch(this::isAtRest));
        check(isAtRest, "L2", living, "did not come to rest", this::isAtRest);
        await("L12", living, serving::lag);
        await("L11", living, serving::abandonedRelease);
        await("L10", living, serving::shortage);
    }

    /** Waits until no region has a {@code fault}. Only the watcher of Steppe promises that. */
    private void await(String rule, List<SimRegion> living, Function<SimRegion, String> fault) {
        Predicate<SimRegion> isSound =
                region -> !world.plugin().isOwn() || fault.apply(region).isEmpty();
        long delayMaxMs = world.setting().group().reschedule().maxDelayMs();
        if (!world.run(SERVICE_MAX_MS + delayMaxMs, () -> living.stream().allMatch(isSound))) {
            SimRegion faulty =
                    living.stream().filter(isSound.negate()).findFirst().orElseThrow();
            check(false, rule, living, fault.apply(faulty), isSound);
        }
    }

    private static boolean hasWholeNodes(SimRegion region) {
        return region.nodes().stream().map(SimNode::declared).allMatch(declared -> {
            NodeRow row = region.view().node(declared.id());
            return row == null || row.node().capacity().equals(declared.capacity());
        });
    }

    private void awaitStops(List<SimRegion> living) {
        StopChecker stops = world.checker().stops();
        if (!world.run(STOP_MAX_MS, () -> stops.omission(living).isEmpty())) {
            throw new InvariantViolated("L9", stops.omission(living));
        }
    }

    /** The servers of each region come to believe what runs on its nodes. */
    private void awaitAgreement(List<SimRegion> living) {
        for (SimRegion region : living) {
            TaskChecker checker = region.taskChecker();
            if (!world.run(AGREEMENT_MAX_MS, () -> checker.disagreement().isEmpty())) {
                throw new InvariantViolated(
                        "TK2", region.name() + ": " + checker.disagreement().orElse(""));
            }
        }
    }

    /** Operators end what they have begun; repeated, because a request may be lost. */
    private void restore(List<SimRegion> living) {
        for (SimRegion region : living) {
            operator.returnNodes(region);
            operator.resume(region);
            if (isApproving) {
                operator.approve(region);
            }
        }
        world.after(RESUME_EVERY_MS, () -> restore(living));
    }

    /** Whether nothing moves in the region any more, or only after a decision of an operator. */
    private boolean isAtRest(SimRegion region) {
        boolean[] isMoving = {!region.hasLeader()};
        region.view()
                .forEachOpenDeployment(deployment -> isMoving[0] |= !waitsForOperator(deployment)
                        && !waitsForApproval(deployment)
                        && !waitsForSuccessor(region, deployment));
        return !isMoving[0];
    }

    /** Whether operators withhold an approval, which every region of the job may be waiting for. */
    private boolean waitsForApproval(Deployment deployment) {
        boolean isWaiting = deployment.status() == DeploymentStatus.PENDING
                || deployment.status().isAwaitingOthers();
        return !isApproving
                && (isUnapproved(deployment)
                        || (isWaiting
                                && world.regions().stream()
                                        .flatMap(region -> region.view().deploymentsOfJob(SimJobs.APP).stream())
                                        .anyMatch(RestPhase::isUnapproved)));
    }

    /** Whether it is complete, and a newer version awaits its turn, whose own deployment has to come to rest. */
    private static boolean waitsForSuccessor(SimRegion region, Deployment deployment) {
        return (deployment.status().isAwaitingOthers() || isUnapproved(deployment))
                && region.view().staged(SimJobs.APP) != null;
    }

    private static boolean isUnapproved(Deployment deployment) {
        RolloutMembership membership = deployment.membership();
        return membership != null && membership.stallByMs() == RolloutMembership.UNAPPROVED_MS;
    }

    /** Whether the rollout cannot succeed, and its strategy keeps the region as it is. */
    private boolean waitsForOperator(Deployment deployment) {
        RolloutMembership membership = deployment.membership();
        if (membership == null || membership.failsStalled(deployment.status())) {
            return false;
        }
        boolean isWaiting = deployment.status() == DeploymentStatus.PENDING
                || deployment.status().isAwaitingOthers();
        boolean cannotSucceed = world.setting().isOneLostForGood()
                || world.checker().rollouts().stream()
                        .anyMatch(history ->
                                history.first.rolloutId().equals(membership.rolloutId()) && !history.over.isEmpty());
        return isWaiting && cannotSucceed && !hasToFail(membership);
    }

    /** Whether the policy fails the region with a readable failed region, even if it started after the failure. */
    private boolean hasToFail(RolloutMembership membership) {
        return world.plugin().isOwn()
                && !world.setting().isOneLostForGood()
                && world.checker().rollouts().stream()
                        .anyMatch(history -> history.first.rolloutId().equals(membership.rolloutId())
                                && history.isReachedByFailure(membership.region()));
    }

    private static boolean hasEnded(SimRegion region) {
        boolean[] isOpen = {region.view().staged(SimJobs.APP) != null || !region.hasLeader()};
        region.view().forEachOpenDeployment(deployment -> isOpen[0] = true);
        return !isOpen[0];
    }

    private void rollOut(List<SimRegion> living) {
        List<String> names = living.stream().map(SimRegion::name).toList();
        String release = "";
        if (world.plugin().isOwn()) {
            watchSlots(world.nowMs());
        }
        for (int i = 0; i < SUBMISSIONS_MAX && !isCurrent(living, release); i++) {
            release = operator.submit(living.get(i % living.size()), names);
            String submitted = release;
            world.run(SUBMIT_EVERY_MS, () -> isCurrent(living, submitted));
        }
        String last = release;
        Predicate<SimRegion> isDone = region -> isServing(region, last);
        boolean isSuccessful =
                world.run(REGION_MAX_MS * living.size(), () -> living.stream().allMatch(isDone));
        check(isSuccessful, "L1", living, "did not get release " + last + ", which works", isDone);
        if (!world.plugin().isOwn()) {
            return;
        }
        await("L13", living, serving::needlessAttention);
        int rolloutCount = world.checker().rollouts().size();
        operator.submit(living.get(0), last, names);
        world.run(UNCHANGED_MS, () -> false);
        if (world.checker().rollouts().size() > rolloutCount) {
            throw new InvariantViolated("S6", "release " + last + " is rolled out again, though nothing has changed");
        }
        if (living.size() > 1) {
            leaveOut(living.get(living.size() - 1), names.subList(0, names.size() - 1));
        }
    }

    /** A region that is no longer listed stops the job, once the others have the new release. */
    private void leaveOut(SimRegion left, List<String> names) {
        operator.submit(world.region(names.get(0)), names);
        Predicate<SimRegion> isStopped = region -> {
            JobVersion current = region.view().job(SimJobs.APP);
            return current != null && current.stopped();
        };
        boolean isLeft = world.run(REGION_MAX_MS * (names.size() + 1), () -> isStopped.test(left));
        check(isLeft, "L7", List.of(left), "runs the job, though it is no longer listed", isStopped);
    }

    /** Once all faults are over, no slot is left empty while a region waits for its turn. */
    private void watchSlots(long emptySinceMs) {
        long sinceMs = emptySinceMs;
        RolloutHistory newest = world.checker().newest();
        if (newest == null || !newest.over.isEmpty() || !hasEmptySlot(newest)) {
            sinceMs = world.nowMs();
        }
        if (world.nowMs() - sinceMs > START_MAX_MS) {
            throw new InvariantViolated(
                    "L3", "no region was started for " + (world.nowMs() - sinceMs) + " ms, though one waits");
        }
        long watchedMs = sinceMs;
        world.after(WATCH_EVERY_MS, () -> watchSlots(watchedMs));
    }

    private boolean hasEmptySlot(RolloutHistory rollout) {
        int runningCount = 0;
        boolean isWaiting = false;
        for (String name : rollout.first.regions()) {
            Deployment part = world.region(name).part(rollout.first.rolloutId());
            isWaiting |= part != null && part.status() == DeploymentStatus.PENDING;
            runningCount += part != null && part.status() == DeploymentStatus.RUNNING ? 1 : 0;
        }
        return isWaiting && runningCount < rollout.first.parallelLimit();
    }

    /** Whether the release was accepted: it runs in the first region. */
    private static boolean isCurrent(List<SimRegion> living, String release) {
        JobVersion current = living.get(0).view().job(SimJobs.APP);
        return current != null && SimJobs.release(current.spec()).equals(release);
    }

    /** Whether the region has rolled out the release, and runs nothing else. */
    private static boolean isServing(SimRegion region, String release) {
        JobVersion current = region.view().job(SimJobs.APP);
        if (current == null || !SimJobs.release(current.spec()).equals(release) || !hasEnded(region)) {
            return false;
        }
        int runningCount = 0;
        for (Allocation allocation : region.view().allocationsOfJob(SimJobs.APP)) {
            if (allocation.status().desired() == DesiredStatus.RUN && !allocation.isTerminal()) {
                runningCount++;
                if (allocation.origin().jobVersion() != current.version()) {
                    return false;
                }
            }
        }
        boolean isRolledOut = false;
        for (Deployment deployment : region.view().deploymentsOfJob(SimJobs.APP)) {
            isRolledOut |= deployment.version().jobVersion() == current.version()
                    && deployment.status() == DeploymentStatus.SUCCESSFUL;
        }
        return isRolledOut && runningCount == current.spec().totalCount();
    }

    private static void check(
            boolean holds, String rule, List<SimRegion> regions, String what, Predicate<SimRegion> isDone) {
        if (!holds) {
            SimRegion region =
                    regions.stream().filter(isDone.negate()).findFirst().orElse(regions.get(0));
            StringBuilder detail = new StringBuilder(region.name() + " " + what);
            for (Deployment deployment : region.view().deploymentsOfJob(SimJobs.APP)) {
                detail.append("; version ")
                        .append(deployment.version().jobVersion())
                        .append(' ')
                        .append(deployment.status().text());
            }
            throw new InvariantViolated(rule, detail.toString());
        }
    }
}
