package dev.steppe.multiregion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.job.RolloutStrategy.Approval;
import dev.steppe.model.job.RolloutStrategy.Commit;
import dev.steppe.model.job.RolloutStrategy.Waiting;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.region.FederationOutput.Effect;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The guarantees of {@code engine/docs/jobs/rollouts.md}, each in one interleaving. */
final class RolloutWorldTest {
    private static final List<String> TALK = WorldJobs.TALK_REGIONS;
    private static final long SEED = 20;

    @Test
    void runsRegionsInOrderAfterTwoRequestPairsEach() {
        RolloutWorld world = withVersion0(OnFailure.DEFAULT);
        long token = world.submit("amsterdam", app("v1", 1, OnFailure.DEFAULT));
        world.settle();
        Effect.Registered registered = assertInstanceOf(Effect.Registered.class, world.responses.get(token));
        SortedMap<String, Integer> pairs = new TreeMap<>();
        TALK.forEach(region -> pairs.put(region, 2));
        assertEquals(pairs, registered.pairs());
        assertEquals(1, registered.version());
        assertEquals(TALK, startOrder(world, registered.rolloutId()));
        assertAll(world, registered.rolloutId(), DeploymentStatus.SUCCESSFUL, "v1");
        assertEquals(1, world.checks.runningMaxCount(registered.rolloutId()));
    }

    /** The example in the comment of {@link MultiregionWatcher}. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void passesTheSameStatusesWhetherOrNotABlockedRegionLosesItsLeader(boolean losesLeader) {
        List<String> regions = TALK.subList(0, 3);
        RolloutWorld world = new RolloutWorld(SEED, regions);
        String rollout = started(world, WorldJobs.app("v1", regions, 1, OnFailure.DEFAULT, true));

        List<String> lines = new ArrayList<>();
        world.runUntil("all are successful", () -> {
            String line = world.statuses(rollout, regions).stream()
                    .map(DeploymentStatus::text)
                    .collect(Collectors.joining(" "));
            if (lines.isEmpty() || !line.equals(lines.get(lines.size() - 1))) {
                lines.add(line);
                if (losesLeader && line.equals("blocked pending pending")) {
                    world.loseLeaderAndMessages(world.region("tokyo"));
                }
            }
            return line.equals("successful successful successful");
        });

        // The two releases arrive in any order.
        lines.removeAll(List.of("successful blocked unblocking", "blocked successful unblocking"));
        assertEquals(
                List.of(
                        "pending pending pending",
                        "running pending pending",
                        "blocked pending pending",
                        "blocked running pending",
                        "blocked blocked pending",
                        "blocked blocked running",
                        "blocked blocked blocked",
                        "blocked blocked unblocking",
                        "successful successful unblocking",
                        "successful successful successful"),
                lines);
    }

    /** The operator is quicker than the region that took the submission. */
    @Test
    void startsARegionThatWasPausedBeforeItsStartOnceItIsResumed() {
        RolloutWorld world = withVersion0(OnFailure.DEFAULT);
        long token = world.submit("amsterdam", app("v1", 1, OnFailure.DEFAULT));
        world.runUntil("tokyo has registered it", () -> newest(world, "tokyo").status() == DeploymentStatus.PENDING);
        long id = newest(world, "tokyo").id();
        world.propose("tokyo", new Command.PauseDeployment(id, true));
        world.runUntil("an hour has passed", () -> world.nowMs() > 3_600_000);
        assertEquals(DeploymentStatus.PENDING, newest(world, "tokyo").status());
        world.propose("tokyo", new Command.PauseDeployment(id, false));
        world.settle();
        assertAll(world, world.rolloutOf(token), DeploymentStatus.SUCCESSFUL, "v1");
    }

    @Test
    void leavesATokyoThatIsBlockedToTheStallTimeOrTheOperator() {
        RolloutWorld world = withVersion0(OnFailure.DEFAULT);
        world.region("bangalore").worker.broken.add("v1");
        String rollout = started(world, app("v1", 1, OnFailure.DEFAULT));
        world.runUntil(
                "bangalore took the later ones along", () -> count(world, rollout, DeploymentStatus.FAILED) == 3);
        assertEquals(DeploymentStatus.BLOCKED, world.part("tokyo", rollout).status());
        assertEquals(StatusReason.UNHEALTHY, world.part("bangalore", rollout).reason());
        assertEquals(StatusReason.PEER, world.part("amsterdam", rollout).reason());
        world.propose(
                "tokyo",
                new Command.MoveRollout(
                        RolloutVerb.UNBLOCK, rollout, WorldJobs.APP, 1, StatusReason.OPERATOR, "tokyo"));
        world.settle();
        assertEquals(DeploymentStatus.SUCCESSFUL, world.part("tokyo", rollout).status());
        assertEquals(List.of("v1", "v0", "v0", "v0"), releases(world));
    }

    @Test
    void leavesABlockedTokyoToTheOperator() {
        RolloutWorld world = withVersion0(OnFailure.DEFAULT);
        world.region("bangalore").worker.broken.add("v1");
        String rollout = started(world, app("v1", 1, OnFailure.DEFAULT));
        world.runUntil("a day has passed", () -> world.nowMs() > 86_400_000);
        assertEquals(DeploymentStatus.BLOCKED, world.part("tokyo", rollout).status());
        assertEquals(List.of("v1", "v0", "v0", "v0"), releases(world));
    }

    @Test
    void failsABlockedTokyoTenMinutesAfterTheLastProgressIfTheStrategySaysSo() {
        RolloutWorld world = withVersion0(OnFailure.DEFAULT);
        world.region("bangalore").worker.broken.add("v1");
        RolloutStrategy strategy =
                new RolloutStrategy(1, OnFailure.DEFAULT, Waiting.FAIL, Waiting.DEFAULT, 0, Approval.NONE, Commit.FAST);
        String rollout = started(world, WorldJobs.with(strategy, app("v1", 1, OnFailure.DEFAULT)));
        world.runUntil(
                "bangalore took the later ones along", () -> count(world, rollout, DeploymentStatus.FAILED) == 3);
        long lastProgressMs = world.nowMs();
        world.settle();
        long waitedMs = world.nowMs() - lastProgressMs;
        assertEquals(StatusReason.STALL, world.part("tokyo", rollout).reason());
        assertTrue(waitedMs >= 600_000 && waitedMs < 620_000, "waited " + waitedMs + " ms");
        assertEquals(List.of("v0", "v0", "v0", "v0"), releases(world));
    }

    @Test
    void returnsEveryRegionThatHadBegunWithFailAll() {
        RolloutWorld world = withVersion0(OnFailure.FAIL_ALL);
        world.region("bangalore").worker.broken.add("v1");
        String rollout = started(world, app("v1", 1, OnFailure.FAIL_ALL));
        world.settle();
        assertAll(world, rollout, DeploymentStatus.FAILED, "v0");
        for (String region : List.of("tokyo", "bangalore")) {
            JobVersion job = world.region(region).view().job(WorldJobs.APP);
            assertEquals(2, job.version(), region + " runs the old spec as a version of its own");
            assertEquals(0, job.specVersion(), region);
            Deployment revert = newest(world, region);
            assertEquals(DeploymentStatus.SUCCESSFUL, revert.status(), region);
            assertNull(revert.membership(), "S9: a revert belongs to no rollout");
        }
        for (String region : List.of("amsterdam", "sao-paulo")) {
            assertEquals(0, world.region(region).view().job(WorldJobs.APP).version(), region + " never changed");
        }
    }

    @Test
    void continuesWithoutTheFailedRegionWithFailLocal() {
        RolloutWorld world = withVersion0(OnFailure.FAIL_LOCAL);
        world.region("bangalore").worker.broken.add("v1");
        String rollout = started(world, app("v1", 1, OnFailure.FAIL_LOCAL));
        world.runUntil("the others are blocked", () -> count(world, rollout, DeploymentStatus.BLOCKED) == 3);
        assertEquals(DeploymentStatus.FAILED, world.part("bangalore", rollout).status());
        assertEquals(List.of("v1", "v0", "v1", "v1"), releases(world));
    }

    @Test
    void goesOnWithFailLocalWhenTheFirstRegionFailsAndItsLeaderIsLost() {
        RolloutWorld world = withVersion0(OnFailure.FAIL_LOCAL);
        world.region("tokyo").worker.broken.add("v1");
        String rollout = started(world, app("v1", 1, OnFailure.FAIL_LOCAL));
        world.runUntil("tokyo failed", () -> count(world, rollout, DeploymentStatus.FAILED) == 1);
        world.loseLeader(world.region("tokyo"));
        world.runUntil("the others are blocked", () -> count(world, rollout, DeploymentStatus.BLOCKED) == 3);
    }

    /** With every region running at once, the last in the list may be the first to finish. */
    @Test
    void endsSuccessfulWhenTheLastInTheListFinishesFirst() {
        RolloutWorld world = withVersion0(OnFailure.DEFAULT);
        for (String slow : List.of("tokyo", "bangalore", "amsterdam")) {
            world.region(slow).worker.isOnHold = true;
        }
        String rollout = started(world, app("v1", 0, OnFailure.DEFAULT));
        world.runUntil("sao-paulo waits", () -> count(world, rollout, DeploymentStatus.BLOCKED) == 1);
        assertEquals(DeploymentStatus.BLOCKED, world.part("sao-paulo", rollout).status());
        world.regions().forEach(region -> region.worker.isOnHold = false);
        world.settle();
        assertAll(world, rollout, DeploymentStatus.SUCCESSFUL, "v1");
    }

    /** The same, without a leader in the last region that could pass the barrier at once. */
    @Test
    void passesTheBarrierFromAnotherRegionWhenTheLastOneHasNoLeader() {
        RolloutWorld world = withVersion0(OnFailure.DEFAULT);
        String rollout = started(world, app("v1", 1, OnFailure.DEFAULT));
        world.runUntil("all are complete", () -> count(world, rollout, DeploymentStatus.BLOCKED) == 4);
        world.silenceWatcher(world.region("sao-paulo"));
        world.runUntil("all are successful", () -> count(world, rollout, DeploymentStatus.SUCCESSFUL) == 4);
    }

    @Test
    void answersAnUnchangedSubmissionWithoutARollout() {
        RolloutWorld world = withVersion0(OnFailure.DEFAULT);
        long token = world.submit("bangalore", app("v0", 0, OnFailure.DEFAULT));
        world.runUntil("answered", () -> world.responses.containsKey(token));
        Effect.Registered same = assertInstanceOf(Effect.Registered.class, world.responses.get(token));
        assertEquals("", same.rolloutId());
        assertEquals(0, same.version());
        assertEquals(0, world.region("tokyo").view().job(WorldJobs.APP).version());
    }

    @Test
    void rollsAnUnchangedSubmissionOutWhereARegionHadStopped() {
        RolloutWorld world = withVersion0(OnFailure.DEFAULT);
        world.propose("amsterdam", new Command.StopJob(WorldJobs.APP));
        world.settle();
        String rollout = started(world, app("v0", 0, OnFailure.DEFAULT));
        world.settle();
        assertAll(world, rollout, DeploymentStatus.SUCCESSFUL, "v0");
        assertFalse(world.region("amsterdam").view().job(WorldJobs.APP).stopped());
    }

    @Test
    void refusesASubmissionWhileARegionIsSilent() {
        RolloutWorld world = withVersion0(OnFailure.DEFAULT);
        world.cutOff.add("bangalore");
        long token = world.submit("tokyo", app("v1", 1, OnFailure.DEFAULT));
        world.runUntil("answered", () -> world.responses.containsKey(token));
        Effect.Refused refused = assertInstanceOf(Effect.Refused.class, world.responses.get(token));
        assertTrue(refused.message().contains("bangalore"), refused.message());
        world.cutOff.clear();
        world.settle();
        assertEquals(List.of("v0", "v0", "v0", "v0"), releases(world));
    }

    /** Amsterdam has registered the newer version when Sao Paulo turns out to be away. */
    @Test
    void goesOnWithTheRolloutUnderWayWhenANewerOneIsRefused() {
        RolloutWorld world = withVersion0(OnFailure.DEFAULT);
        String rollout = started(world, app("v1", 1, OnFailure.DEFAULT));
        world.runUntil("tokyo runs", () -> count(world, rollout, DeploymentStatus.RUNNING) == 1);
        long token = world.submit("tokyo", app("v2", 1, OnFailure.DEFAULT));
        StateView before = world.region("amsterdam").view();
        long version1 = before.staged(WorldJobs.APP).version();
        world.runUntil("amsterdam registered v2", () -> {
            StagedSpec staged = world.region("amsterdam").view().staged(WorldJobs.APP);
            return staged != null && staged.version() > version1;
        });
        world.cutOff.add("sao-paulo");
        world.runUntil("refused", () -> world.responses.containsKey(token));
        assertInstanceOf(Effect.Refused.class, world.responses.get(token));
        world.cutOff.clear();
        world.settle();
        assertAll(world, rollout, DeploymentStatus.SUCCESSFUL, "v1");
    }

    @Test
    void waitsForAsLongAsAnOperatorHoldsARegionBack() {
        RolloutWorld world = withVersion0(OnFailure.DEFAULT);
        String rollout = started(world, app("v1", 1, OnFailure.DEFAULT));
        world.propose(
                "bangalore",
                new Command.PauseDeployment(world.part("bangalore", rollout).id(), true));
        world.runUntil("tokyo is blocked", () -> count(world, rollout, DeploymentStatus.BLOCKED) == 1);
        long heldMs = world.nowMs();
        world.runUntil("an hour has passed", () -> world.nowMs() > heldMs + 3_600_000);
        assertEquals(3, count(world, rollout, DeploymentStatus.PENDING), "none is skipped, and none gives up");
        world.propose(
                "bangalore",
                new Command.PauseDeployment(world.part("bangalore", rollout).id(), false));
        world.propose(
                "tokyo",
                new Command.PauseDeployment(world.part("tokyo", rollout).id(), true));
        world.runUntil("all others are complete", () -> count(world, rollout, DeploymentStatus.BLOCKED) == 4);
        long completeMs = world.nowMs();
        world.runUntil("an hour has passed", () -> world.nowMs() > completeMs + 3_600_000);
        assertEquals(4, count(world, rollout, DeploymentStatus.BLOCKED));
        world.propose(
                "tokyo",
                new Command.PauseDeployment(world.part("tokyo", rollout).id(), false));
        world.settle();
        assertAll(world, rollout, DeploymentStatus.SUCCESSFUL, "v1");
    }

    /** Its successors must not follow a version that has broken, nor may it become the version to return to. */
    @Test
    void failsARegionThatBreaksWhileItWaitsForTheOthers() {
        RolloutWorld world = withVersion0(OnFailure.DEFAULT);
        String rollout = started(world, app("v1", 1, OnFailure.DEFAULT));
        world.runUntil("tokyo is blocked", () -> count(world, rollout, DeploymentStatus.BLOCKED) == 1);
        Allocation allocation = world.region("tokyo").view().allocationsOfJob(WorldJobs.APP).stream()
                .filter(row -> !row.isTerminal())
                .findFirst()
                .orElseThrow();
        ReportItem broken =
                new ReportItem(allocation.id(), Allocation.ClientStatus.RUNNING, Allocation.Health.UNHEALTHY);
        world.propose("tokyo", Command.Report.of(allocation.nodeId(), List.of(broken)));
        world.settle();
        assertAll(world, rollout, DeploymentStatus.FAILED, "v0");
        assertEquals(StatusReason.UNHEALTHY, world.part("tokyo", rollout).reason());
    }

    @Test
    void staysWhileAPeerIsSilentAndGoesOnWhenItIsBackIfToldTo() {
        RolloutWorld world = new RolloutWorld(SEED, TALK, new WatcherSettings(5_000, 2_000, 600_000, false));
        world.submit("tokyo", app("v0", 0, OnFailure.DEFAULT));
        world.settle();
        String rollout = started(world, app("v1", 1, OnFailure.DEFAULT));
        world.runUntil("tokyo runs", () -> count(world, rollout, DeploymentStatus.RUNNING) == 1);
        world.cutOff.add("bangalore");
        long cutMs = world.nowMs();
        world.runUntil("an hour has passed", () -> world.nowMs() > cutMs + 3_600_000);
        assertEquals(DeploymentStatus.BLOCKED, world.part("tokyo", rollout).status());
        assertEquals(DeploymentStatus.PENDING, world.part("amsterdam", rollout).status());
        world.cutOff.clear();
        world.settle();
        assertAll(world, rollout, DeploymentStatus.SUCCESSFUL, "v1");
    }

    /** Regions that cannot read the others fail on their own. */
    @Test
    void failsOnItsOwnWhileAPeerIsSilent() {
        RolloutWorld world = withVersion0(OnFailure.DEFAULT);
        String rollout = started(world, app("v1", 1, OnFailure.DEFAULT));
        world.runUntil("tokyo is blocked", () -> count(world, rollout, DeploymentStatus.BLOCKED) == 1);
        world.runUntil("bangalore runs", () -> count(world, rollout, DeploymentStatus.RUNNING) == 1);
        world.region("bangalore").worker.isOnHold = true;
        world.cutOff.add("bangalore");
        world.runUntil(
                "those that had not started gave up",
                () -> world.part("amsterdam", rollout).status() == DeploymentStatus.FAILED
                        && world.part("sao-paulo", rollout).status() == DeploymentStatus.FAILED);
        assertEquals(StatusReason.STALL, world.part("amsterdam", rollout).reason());
        assertEquals(DeploymentStatus.BLOCKED, world.part("tokyo", rollout).status());
    }

    /** Tokyo alone takes longer than the stall time; regions that wait for it do not fail, because it runs. */
    @Test
    void waitsForARegionThatRunsHoweverLongItTakes() {
        RolloutWorld world = withVersion0(OnFailure.DEFAULT);
        world.region("tokyo").worker.isOnHold = true;
        String rollout = started(world, app("v1", 2, OnFailure.DEFAULT));
        for (int healthyCount = 0; healthyCount < 3; healthyCount++) {
            long sinceMs = world.nowMs();
            world.runUntil("nine minutes have passed", () -> world.nowMs() > sinceMs + 540_000);
            assertEquals(3, count(world, rollout, DeploymentStatus.BLOCKED));
            world.region("tokyo").worker.isOnHold = false;
            int before = healthyCount;
            world.runUntil("one more is healthy", () -> healthyCount(world.part("tokyo", rollout)) > before);
            world.region("tokyo").worker.isOnHold = true;
        }
        world.region("tokyo").worker.isOnHold = false;
        world.settle();
        assertAll(world, rollout, DeploymentStatus.SUCCESSFUL, "v1");
    }

    /** It would otherwise keep its place for ever: nothing there becomes unhealthy. */
    @Test
    void failsARegionInWhichNothingHappensForTheStallTime() {
        RolloutWorld world = withVersion0(OnFailure.DEFAULT);
        world.region("tokyo").worker.isOnHold = true;
        String rollout = started(world, app("v1", 1, OnFailure.DEFAULT));
        world.runUntil("all failed", () -> count(world, rollout, DeploymentStatus.FAILED) == 4);
        assertEquals(
                StatusReason.PROGRESS_DEADLINE, world.part("tokyo", rollout).reason());
    }

    private static int healthyCount(Deployment deployment) {
        return deployment.groups().get(0).healthyCount();
    }

    @Test
    void goesOnWithoutARegionWhoseJobWasStopped() {
        RolloutWorld world = withVersion0(OnFailure.DEFAULT);
        world.region("tokyo").worker.isOnHold = true;
        String rollout = started(world, app("v1", 1, OnFailure.DEFAULT));
        world.runUntil("tokyo runs", () -> count(world, rollout, DeploymentStatus.RUNNING) == 1);
        world.propose("tokyo", new Command.StopJob(WorldJobs.APP));
        world.settle();
        assertEquals(3, count(world, rollout, DeploymentStatus.SUCCESSFUL));
        assertEquals(StatusReason.STOPPED, world.part("tokyo", rollout).reason());
    }

    /** The region counts as detached however long the others take: its deployment outlives its job. */
    @Test
    void goesOnWithoutARegionWhoseJobWasPurgedMeanwhile() {
        RolloutWorld world = new RolloutWorld(SEED, TALK);
        world.region("tokyo").worker.isOnHold = true;
        String rollout = started(world, app("v0", 1, OnFailure.DEFAULT));
        world.propose(
                "sao-paulo",
                new Command.PauseDeployment(world.part("sao-paulo", rollout).id(), true));
        world.runUntil("tokyo runs", () -> count(world, rollout, DeploymentStatus.RUNNING) == 1);
        world.propose("tokyo", new Command.StopJob(WorldJobs.APP));
        world.runUntil("the others wait", () -> count(world, rollout, DeploymentStatus.BLOCKED) == 2);
        purge(world, "tokyo");
        long purgedMs = world.nowMs();
        world.runUntil("an hour has passed", () -> world.nowMs() > purgedMs + 3_600_000);
        world.propose(
                "sao-paulo",
                new Command.PauseDeployment(world.part("sao-paulo", rollout).id(), false));
        world.settle();
        assertEquals(3, count(world, rollout, DeploymentStatus.SUCCESSFUL));
    }

    @Test
    void triesCanariesInEveryRegionAndGoesOnByItself() {
        RolloutWorld world = withVersion0(OnFailure.DEFAULT);
        String rollout = started(world, withCanary(app("v1", 1, OnFailure.DEFAULT), true));
        world.settle();
        assertAll(world, rollout, DeploymentStatus.SUCCESSFUL, "v1");
        assertEquals(TALK, startOrder(world, rollout));
        for (String region : TALK) {
            Deployment.Canaries canaries =
                    world.part(region, rollout).groups().get(0).canaries();
            assertEquals(1, canaries.desiredCount(), region);
            assertEquals(1, canaries.placed().size(), region);
            assertTrue(canaries.promoted(), region);
        }
    }

    /** A region that waits for its promotion runs, however long that takes, and keeps the others waiting. */
    @Test
    void waitsInEveryRegionUntilItsCanariesArePromoted() {
        RolloutWorld world = withVersion0(OnFailure.DEFAULT);
        String rollout = started(world, withCanary(app("v1", 1, OnFailure.DEFAULT), false));
        for (int i = 0; i < TALK.size(); i++) {
            String region = TALK.get(i);
            world.runUntil(region + " has a healthy canary", () -> healthyCount(world, region, rollout) == 1);
            long waitsSinceMs = world.nowMs();
            world.runUntil("an hour has passed", () -> world.nowMs() > waitsSinceMs + 3_600_000);
            assertEquals(DeploymentStatus.RUNNING, world.part(region, rollout).status());
            assertEquals(1, healthyCount(world, region, rollout));
            assertEquals(i, count(world, rollout, DeploymentStatus.BLOCKED));
            assertEquals(TALK.size() - 1 - i, count(world, rollout, DeploymentStatus.PENDING));
            world.propose(
                    region,
                    new Command.PromoteDeployment(world.part(region, rollout).id(), List.of()));
        }
        world.settle();
        assertAll(world, rollout, DeploymentStatus.SUCCESSFUL, "v1");
    }

    @Test
    void triesNoCanariesOfANewJob() {
        RolloutWorld world = new RolloutWorld(SEED, TALK);
        String rollout = started(world, withCanary(app("v0", 1, OnFailure.DEFAULT), false));
        world.settle();
        assertAll(world, rollout, DeploymentStatus.SUCCESSFUL, "v0");
        for (String region : TALK) {
            assertEquals(
                    0, world.part(region, rollout).groups().get(0).canaries().desiredCount(), region);
        }
    }

    private static int healthyCount(RolloutWorld world, String region, String rollout) {
        return world.part(region, rollout).groups().get(0).healthyCount();
    }

    /** One canary, and a progress deadline of ten minutes. */
    private static Job withCanary(Job job, boolean autoPromote) {
        Update update = new Update(1, 1_000, 60_000, 600_000, true).withCanary(1, autoPromote);
        return job.withGroups(
                job.groups().stream().map(group -> group.withUpdate(update)).toList());
    }

    /** Collects everything that may be collected of a stopped job without allocations, regardless of its age. */
    private static void purge(RolloutWorld world, String region) {
        StateView view = world.region(region).view();
        List<Long> evaluations = view.evaluationsOfJob(WorldJobs.APP).stream()
                .map(Evaluation::id)
                .toList();
        List<Long> deployments = view.deploymentsOfJob(WorldJobs.APP).stream()
                .map(Deployment::id)
                .toList();
        for (long id : evaluations) {
            world.propose(
                    region,
                    new Command.ConcludeEvaluations(
                            world.region(region).term,
                            List.of(new Command.ConcludeEvaluations.Conclusion(
                                    id, Evaluation.Status.COMPLETE, view.index(), List.of()))));
        }
        world.runUntil(
                "all is answered",
                () -> world.region(region).view().evaluationsOfJob(WorldJobs.APP).stream()
                        .allMatch(evaluation -> evaluation.status().isTerminal()));
        long index = world.region(region).view().index();
        Cutoffs all = new Cutoffs(index, index, index, index, index);
        world.propose(
                region,
                new Command.Collect(all, List.of(WorldJobs.APP), List.of(), evaluations, deployments, List.of()));
        world.runUntil("the job is gone", () -> world.region(region).view().job(WorldJobs.APP) == null);
    }

    private static RolloutWorld withVersion0(OnFailure policy) {
        RolloutWorld world = new RolloutWorld(SEED, TALK);
        world.submit("tokyo", app("v0", 0, policy));
        world.settle();
        assertEquals(List.of("v0", "v0", "v0", "v0"), releases(world));
        return world;
    }

    private static Job app(String release, int maxParallel, OnFailure policy) {
        return WorldJobs.app(release, TALK, maxParallel, policy, true);
    }

    private static String started(RolloutWorld world, Job job) {
        long token = world.submit("amsterdam", job);
        world.runUntil("answered", () -> world.responses.containsKey(token));
        return world.rolloutOf(token);
    }

    private static long count(RolloutWorld world, String rollout, DeploymentStatus status) {
        return world.statuses(rollout, TALK).stream()
                .filter(deploymentStatus -> deploymentStatus == status)
                .count();
    }

    private static void assertAll(RolloutWorld world, String rollout, DeploymentStatus status, String release) {
        assertEquals(List.of(status, status, status, status), world.statuses(rollout, TALK));
        assertEquals(List.of(release, release, release, release), releases(world));
    }

    private static List<String> releases(RolloutWorld world) {
        return TALK.stream().map(name -> world.region(name).release()).toList();
    }

    private static Deployment newest(RolloutWorld world, String region) {
        List<Deployment> all = world.region(region).view().deploymentsOfJob(WorldJobs.APP);
        return all.get(all.size() - 1);
    }

    private static List<String> startOrder(RolloutWorld world, String rollout) {
        return new ArrayList<>(world.checks.startOrder(rollout));
    }
}
