package dev.steppe.multiregion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.StatusReason;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A status is written as one word a region, in list order; the first letter is the state: P R B U S, Q for blocked with
 * too few healthy allocations, F for failed with a peer, X for failed by itself, Z for failed by a stall, C superseded,
 * A aborted, D stopped (detached), ? unread, - absent. The region that looks is in brackets.
 */
final class RolloutRulesTest {
    @Test
    void startsTheFirstPendingRegionWhileASlotIsFree() {
        assertEquals(starts("r1"), step("[B] P P P", 1, OnFailure.DEFAULT));
        assertEquals(starts("r2"), step("[B] R P P", 2, OnFailure.DEFAULT));
        assertEquals(starts("r1", "r2"), step("[B] P P P", 2, OnFailure.DEFAULT));
        assertEquals(starts("r1", "r2", "r3"), step("[B] P P P", 0, OnFailure.DEFAULT));
    }

    @Test
    void startsNobodyWithoutASlotOrBeforeItIsComplete() {
        assertEquals(rest(), step("B [B] R P", 1, OnFailure.DEFAULT));
        assertEquals(rest(), step("R [B] R P P", 2, OnFailure.DEFAULT));
        assertEquals(rest(), step("B [R] P P", 2, OnFailure.DEFAULT));
        assertEquals(rest(), step("B [P] P P", 2, OnFailure.DEFAULT));
    }

    @Test
    void keepsThePlaceOfAPausedRegion() {
        assertEquals(rest(), step("[B] H P P", 1, OnFailure.DEFAULT));
        assertEquals(starts("r2"), step("[B] H P P", 2, OnFailure.DEFAULT));
    }

    @Test
    void countsASilentRegionAsRunningAndSkipsNone() {
        assertEquals(rest(), step("[B] ? P P", 1, OnFailure.DEFAULT));
        assertEquals(rest(), step("[B] ? P P", 2, OnFailure.DEFAULT), "r1 may be pending: r2 is not before it");
        RolloutMemory memory = new RolloutMemory(false);
        memory.observe(status("[B] R P P", 2, OnFailure.DEFAULT));
        assertEquals(
                starts("r2"),
                RolloutRules.next(status("[B] ? P P", 2, OnFailure.DEFAULT), memory),
                "r1 was past pending when last seen");
        assertEquals(rest(), step("[B] - P P", 2, OnFailure.DEFAULT));
    }

    @Test
    void passesTheBarrierWhereverItStandsInTheList() {
        assertInstanceOf(RolloutStep.Prepare.class, step("[B] B B B", 1, OnFailure.DEFAULT));
        assertInstanceOf(RolloutStep.Prepare.class, step("B B B [B]", 0, OnFailure.DEFAULT));
        assertInstanceOf(RolloutStep.Prepare.class, step("S [B] U B", 0, OnFailure.DEFAULT));
        assertEquals(rest(), step("B R B [B]", 0, OnFailure.DEFAULT), "RM3: the last one finished first");
        assertEquals(rest(), step("B ? B [B]", 0, OnFailure.DEFAULT));
    }

    @Test
    void prefersTheLastRegionThatTakesPart() {
        assertEquals(false, status("[B] B B", 0, OnFailure.DEFAULT).isSelfLast());
        assertEquals(true, status("B B [B]", 0, OnFailure.DEFAULT).isSelfLast());
        assertEquals(true, status("B [B] D", 0, OnFailure.DEFAULT).isSelfLast());
    }

    @Test
    void releasesTheOthersThenItself() {
        assertEquals(new RolloutStep.Release(List.of("r0", "r2")), step("B [U] B S", 1, OnFailure.DEFAULT));
        assertInstanceOf(RolloutStep.Finish.class, step("S [U] S S", 1, OnFailure.DEFAULT));
        assertInstanceOf(RolloutStep.Finish.class, step("S [U] ? S", 1, OnFailure.DEFAULT));
        assertEquals(new RolloutStep.Release(List.of("r0")), step("B [U] ? S", 1, OnFailure.DEFAULT));
    }

    @Test
    void nothingGoesOnOverARegionThatLostItsHealth() {
        assertEquals(rest(), step("Q [B] P P", 1, OnFailure.DEFAULT));
        assertEquals(rest(), step("[Q] P P", 1, OnFailure.DEFAULT));
        assertEquals(rest(), step("Q B [B]", 1, OnFailure.DEFAULT));
        assertEquals(new RolloutStep.Release(List.of("r1")), step("Q B [U]", 1, OnFailure.DEFAULT));
        assertEquals(rest(), step("Q S [U]", 1, OnFailure.DEFAULT));
        assertInstanceOf(RolloutStep.Prepare.class, step("[B] S S", 1, OnFailure.DEFAULT), "it has recovered");
    }

    @Test
    void finishesAReleaseThatAFailureAfterTheBarrierInterrupted() {
        assertEquals(new RolloutStep.Release(List.of("r0", "r2")), step("B [U] B X", 1, OnFailure.FAIL_LOCAL));
        assertEquals(
                new RolloutStep.Release(List.of("r0")),
                step("B [U] X B", 1, OnFailure.DEFAULT),
                "the one after the failed one sees to itself");
        assertInstanceOf(RolloutStep.Finish.class, step("S [U] S X", 1, OnFailure.DEFAULT));
        assertInstanceOf(RolloutStep.FailSelf.class, step("S X [U] S", 1, OnFailure.DEFAULT));
    }

    @Test
    void followsTheTableOfFailAll() {
        for (String self : List.of("[P]", "[R]", "[B]", "[U]")) {
            assertInstanceOf(RolloutStep.FailSelf.class, step("X " + self, 1, OnFailure.FAIL_ALL), self);
            assertInstanceOf(RolloutStep.FailSelf.class, step(self + " X", 1, OnFailure.FAIL_ALL), self);
        }
        assertEquals(new RolloutStep.FailOthers(List.of("r0", "r2")), step("B [X] P", 1, OnFailure.FAIL_ALL));
    }

    @Test
    void followsTheTableOfTheDefault() {
        for (String self : List.of("[P]", "[R]", "[B]", "[U]")) {
            assertInstanceOf(RolloutStep.FailSelf.class, step("X " + self, 1, OnFailure.DEFAULT), self);
        }
        assertEquals(rest(), step("[R] X P", 2, OnFailure.DEFAULT));
        assertEquals(rest(), step("[B] X P", 2, OnFailure.DEFAULT), "the hand-off is frozen");
        assertEquals(new RolloutStep.FailOthers(List.of("r2", "r3")), step("B [X] P P", 1, OnFailure.DEFAULT));
    }

    @Test
    void followsTheTableOfFailLocal() {
        for (String self : List.of("[P]", "[R]")) {
            assertEquals(rest(), step("X " + self + " P", 1, OnFailure.FAIL_LOCAL), self);
        }
        assertEquals(starts("r2"), step("X [B] P", 1, OnFailure.FAIL_LOCAL));
        assertEquals(starts("r1"), step("[X] P P", 1, OnFailure.FAIL_LOCAL), "with max_parallel 1 nobody else would");
        assertEquals(rest(), step("X [B] B", 1, OnFailure.FAIL_LOCAL), "the barrier is out of reach");
        assertInstanceOf(RolloutStep.Done.class, step("[Z] P P", 1, OnFailure.FAIL_LOCAL));
    }

    /** Its coordinator may just be withdrawing the version. */
    @Test
    void startsNoRegionAfterAFailureBeforeTheFirstStart() {
        assertEquals(rest(), step("P [O] P", 1, OnFailure.FAIL_LOCAL));
        assertEquals(starts("r2"), step("B [O] P", 1, OnFailure.FAIL_LOCAL));
    }

    @Test
    void pushesAFailureOnceAndOnlyItsOwn() {
        RolloutStatus failed = status("B [X] P P", 1, OnFailure.DEFAULT);
        RolloutMemory memory = new RolloutMemory(false);
        memory.setFailedOthers();
        assertInstanceOf(RolloutStep.Done.class, RolloutRules.next(failed, memory));
        assertInstanceOf(RolloutStep.Done.class, step("X [F] P P", 1, OnFailure.DEFAULT));
        assertInstanceOf(RolloutStep.Done.class, step("B [X] F F", 1, OnFailure.DEFAULT));
    }

    @Test
    void endsWhereTheRolloutIsOverElsewhere() {
        assertEquals(new RolloutStep.Cancel(StatusReason.SUPERSEDED), step("C R [P]", 1, OnFailure.DEFAULT));
        assertEquals(new RolloutStep.Abandon(), step("C [R] P", 1, OnFailure.DEFAULT));
        assertEquals(new RolloutStep.Abandon(), step("B [B] C", 1, OnFailure.FAIL_LOCAL));
        assertEquals(new RolloutStep.Cancel(StatusReason.ABORTED), step("[P] A -", 1, OnFailure.DEFAULT));
        assertInstanceOf(RolloutStep.Done.class, step("[C] R P", 1, OnFailure.DEFAULT));
    }

    @Test
    void goesOnWithoutARegionWhoseOwnerStoppedTheJob() {
        assertEquals(starts("r2"), step("D [B] P", 1, OnFailure.DEFAULT));
        assertInstanceOf(RolloutStep.Prepare.class, step("D [B] B", 1, OnFailure.DEFAULT));
        assertEquals(starts("r1"), step("[D] P P", 1, OnFailure.DEFAULT));
    }

    /** The released region may drop former regions, or have another leader: it starts no others then. */
    @Test
    void startsAPendingRegionAfterAnOperatorReleasedOneBeforeIt() {
        assertEquals(starts("r1"), step("S [P] P", 1, OnFailure.DEFAULT));
        assertEquals(starts("r1"), step("S P [P]", 1, OnFailure.DEFAULT));
        assertEquals(rest(), step("S R [P]", 1, OnFailure.DEFAULT));
        assertEquals(rest(), step("S ? [P]", 1, OnFailure.DEFAULT));
        assertEquals(rest(), step("S [P] P X", 1, OnFailure.DEFAULT), "the hand-off is frozen");
    }

    @Test
    void restsWhileItCannotReadItself() {
        assertEquals(rest(), step("B [?] P", 1, OnFailure.DEFAULT));
        assertInstanceOf(RolloutStep.Done.class, step("B [-] P", 1, OnFailure.DEFAULT));
    }

    /** An operator has unblocked r0 early, and r1 is silent, so that r0 stands for it. */
    @Test
    void aRegionThatCatchesUpActsOnlyOnItself() {
        assertEquals(starts("r3"), stepOfCatchUp("S S B [P]", 1));
        assertEquals(rest(), stepOfCatchUp("S S P [P]", 1));
        assertEquals(starts("r3"), stepOfCatchUp("S S P [P]", 2));
        assertInstanceOf(RolloutStep.Finish.class, stepOfCatchUp("S S B [U]", 1));
        assertInstanceOf(RolloutStep.Done.class, stepOfCatchUp("S S B [X]", 1));
    }

    /** The step of the last region, which the rollout of the others has deferred. */
    private static RolloutStep stepOfCatchUp(String regions, int maxParallel) {
        RolloutStatus own = status(regions, maxParallel, OnFailure.FAIL_ALL);
        String others = "[" + regions.substring(0, regions.lastIndexOf(' '));
        List<RegionStatus> statuses =
                new ArrayList<>(status(others, maxParallel, OnFailure.FAIL_ALL).regions());
        statuses.add(own.self());
        return RolloutRules.next(new RolloutStatus(own.rollout(), statuses), new RolloutMemory(false));
    }

    private static RolloutStep step(String regions, int maxParallel, OnFailure policy) {
        return RolloutRules.next(status(regions, maxParallel, policy), new RolloutMemory(false));
    }

    private static RolloutStep rest() {
        return new RolloutStep.Await();
    }

    private static RolloutStep starts(String... regions) {
        return new RolloutStep.Start(List.of(regions));
    }

    private static RolloutStatus status(String regions, int maxParallel, OnFailure policy) {
        String[] words = regions.split(" ", -1);
        List<String> names = new ArrayList<>();
        int self = -1;
        for (int i = 0; i < words.length; i++) {
            names.add("r" + i);
            if (words[i].startsWith("[")) {
                self = i;
            }
        }
        RolloutMembership rollout =
                new RolloutMembership("tokyo-2-1", names.get(self), names, maxParallel, policy, 7, 600_000, 0);
        List<RegionStatus> statuses = new ArrayList<>();
        for (int i = 0; i < words.length; i++) {
            statuses.add(status(names.get(i), words[i].replace("[", "").charAt(0), rollout));
        }
        return new RolloutStatus(rollout, statuses);
    }

    private static RegionStatus status(String region, char letter, RolloutMembership rollout) {
        if (letter == '?') {
            return RegionStatus.unread(region);
        }
        if (letter == '-') {
            return new RegionStatus(region, true, null, false);
        }
        DeploymentStatus status = switch (letter) {
            case 'P' -> DeploymentStatus.PENDING;
            case 'R' -> DeploymentStatus.RUNNING;
            case 'H' -> DeploymentStatus.PAUSED;
            case 'B', 'Q' -> DeploymentStatus.BLOCKED;
            case 'U' -> DeploymentStatus.UNBLOCKING;
            case 'S' -> DeploymentStatus.SUCCESSFUL;
            case 'X', 'F', 'Z', 'O' -> DeploymentStatus.FAILED;
            default -> DeploymentStatus.CANCELLED;
        };
        StatusReason reason = switch (letter) {
            case 'X' -> StatusReason.UNHEALTHY;
            case 'F' -> StatusReason.PEER;
            case 'O' -> StatusReason.OPERATOR;
            case 'Z' -> StatusReason.STALL;
            case 'C' -> StatusReason.SUPERSEDED;
            case 'A' -> StatusReason.ABORTED;
            case 'D' -> StatusReason.STOPPED;
            default -> StatusReason.NONE;
        };
        Deployment.GroupState group = new Deployment.GroupState(
                "web", false, 0, letter == 'P' || letter == 'O' ? 0 : 5, 2, 2, letter == 'Q' ? 1 : 2, 0);
        Deployment deployment = new Deployment(
                1, JobKey.of("app"), new Deployment.Version(1, 1), status, reason, "", List.of(group), rollout, 1, 1);
        return new RegionStatus(region, true, deployment, false);
    }
}
