package dev.steppe.multiregion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.model.job.Interpolation;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.job.RolloutStrategy.Approval;
import dev.steppe.model.job.RolloutStrategy.Commit;
import dev.steppe.model.job.RolloutStrategy.Waiting;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutReport;
import dev.steppe.region.FederationOutput.Effect;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What the strategy of a rollout, its submission and the commands of operators change, each in one interleaving. */
final class RolloutStrategyTest {
    private static final List<String> TALK = WorldJobs.TALK_REGIONS;
    private static final SortedMap<String, String> NO_ARGUMENTS = Collections.emptySortedMap();

    private final RolloutWorld world = new RolloutWorld(5, TALK);

    private static Job app(String release, List<String> regions, RolloutStrategy strategy) {
        return WorldJobs.with(strategy, WorldJobs.app(release, regions, 1, OnFailure.DEFAULT, true));
    }

    private static RolloutStrategy strategy(long bakeMs, Approval approval, Commit commit) {
        OnFailure policy = commit == Commit.STRICT ? OnFailure.FAIL_ALL : OnFailure.DEFAULT;
        return new RolloutStrategy(1, policy, Waiting.DEFAULT, Waiting.DEFAULT, bakeMs, approval, commit);
    }

    private String started(Job job) {
        long token = world.submit("amsterdam", job);
        world.runUntil("answered", () -> world.responses.containsKey(token));
        return world.rolloutOf(token);
    }

    private void register(List<String> regions) {
        started(app("v0", regions, RolloutStrategy.of(0, OnFailure.DEFAULT)));
        world.settle();
    }

    private boolean is(String region, String rollout, DeploymentStatus status) {
        return world.part(region, rollout).status() == status;
    }

    private RolloutReport report(String region, String verb, SortedMap<String, String> arguments) {
        long token = world.command(region, verb, arguments);
        world.runUntil("answered", () -> world.responses.containsKey(token));
        Effect.Reported reported = assertInstanceOf(Effect.Reported.class, world.responses.get(token));
        assertEquals("", reported.refusal());
        return reported.report();
    }

    @Test
    void letsARegionBakeBeforeTheNextOneStarts() {
        register(TALK);
        String rollout = started(app("v1", TALK, strategy(3_600_000, Approval.NONE, Commit.FAST)));
        world.runUntil(
                "tokyo is complete",
                () -> world.part("tokyo", rollout).groups().get(0).healthyCount() == 3);
        long completeMs = world.nowMs();
        world.runUntil("bangalore starts", () -> is("bangalore", rollout, DeploymentStatus.RUNNING));
        long bakedMs = world.nowMs() - completeMs;
        assertTrue(bakedMs >= 3_600_000 && bakedMs < 3_700_000, "baked for " + bakedMs + " ms");
        world.settle();
        assertEquals(Collections.nCopies(4, DeploymentStatus.SUCCESSFUL), world.statuses(rollout, TALK));
    }

    @Test
    void waitsForTheApprovalOfTheCanaryRegion() {
        register(TALK);
        String rollout = started(app("v1", TALK, strategy(0, Approval.FIRST, Commit.FAST)));
        world.runUntil("two hours have passed", () -> world.nowMs() > 7_200_000);
        assertEquals(DeploymentStatus.RUNNING, world.part("tokyo", rollout).status());
        assertEquals(DeploymentStatus.PENDING, world.part("bangalore", rollout).status());
        RolloutReport before = report("sao-paulo", "status", NO_ARGUMENTS);
        assertEquals(
                "an approval: release it, or abort", before.regions().get(0).waitsFor());
        assertEquals("tokyo to complete", before.regions().get(1).waitsFor());
        report("sao-paulo", "release", new TreeMap<>(java.util.Map.of("region", "tokyo")));
        world.settle();
        assertEquals(Collections.nCopies(4, DeploymentStatus.SUCCESSFUL), world.statuses(rollout, TALK));
    }

    /** Once a region has promised, it does not fail any more, so that no region is successful without the others. */
    @Test
    void commitsAllRegionsOrNone() {
        register(TALK);
        String rollout = started(app("v1", TALK, strategy(0, Approval.NONE, Commit.STRICT)));
        world.runUntil("tokyo has promised", () -> is("tokyo", rollout, DeploymentStatus.UNBLOCKING));
        world.cutOff.add("sao-paulo");
        long cutOffMs = world.nowMs();
        world.runUntil("two hours have passed", () -> world.nowMs() > cutOffMs + 7_200_000);
        long successfulCount = world.statuses(rollout, TALK).stream()
                .filter(status -> status == DeploymentStatus.SUCCESSFUL)
                .count();
        assertTrue(successfulCount == 0 || successfulCount >= 3, world.statuses(rollout, TALK)::toString);
        world.cutOff.clear();
        world.settle();
        assertEquals(Collections.nCopies(4, DeploymentStatus.SUCCESSFUL), world.statuses(rollout, TALK));
    }

    @Test
    void stopsTheJobInARegionThatIsNoLongerListed() {
        register(TALK);
        List<String> fewer = List.of("tokyo", "amsterdam", "sao-paulo");
        String rollout = started(app("v1", fewer, RolloutStrategy.of(1, OnFailure.DEFAULT)));
        world.runUntil("amsterdam runs", () -> is("amsterdam", rollout, DeploymentStatus.RUNNING));
        assertEquals(false, world.region("bangalore").view().job(WorldJobs.APP).stopped(), "before the end");
        world.runUntil(
                "bangalore stopped",
                () -> world.region("bangalore").view().job(WorldJobs.APP).stopped());
        assertEquals(Collections.nCopies(3, DeploymentStatus.SUCCESSFUL), world.statuses(rollout, fewer));
    }

    @Test
    void keepsARegionThatIsNoLongerListedIfTheRolloutFails() {
        register(TALK);
        world.region("sao-paulo").worker.broken.add("v1");
        started(app("v1", List.of("tokyo", "sao-paulo"), RolloutStrategy.of(1, OnFailure.FAIL_ALL)));
        world.settle();
        long endMs = world.nowMs();
        world.runUntil("an hour has passed", () -> world.nowMs() > endMs + 3_600_000);
        assertEquals(false, world.region("bangalore").view().job(WorldJobs.APP).stopped());
    }

    /** Two submissions of a job that list no common region cannot meet in one of them. */
    @Test
    void refusesOneOfTwoSubmissionsWithDisjointLists() {
        for (int seed = 0; seed < 200; seed++) {
            RolloutWorld world = new RolloutWorld(seed, TALK);
            RolloutStrategy strategy = RolloutStrategy.of(0, OnFailure.DEFAULT);
            long east = world.submit("tokyo", app("east", List.of("tokyo", "bangalore"), strategy));
            long west = world.submit("sao-paulo", app("west", List.of("amsterdam", "sao-paulo"), strategy));
            world.runUntil("answered", () -> world.responses.containsKey(east) && world.responses.containsKey(west));
            boolean isBoth = world.responses.get(east) instanceof Effect.Registered
                    && world.responses.get(west) instanceof Effect.Registered;
            world.settle();
            long runningCount = TALK.stream()
                    .filter(region -> world.region(region).view().job(WorldJobs.APP) != null
                            && !world.region(region).view().job(WorldJobs.APP).stopped())
                    .map(region -> world.region(region).release())
                    .distinct()
                    .count();
            assertTrue(runningCount <= 1, "seed " + seed + " runs two versions");
            assertTrue(!isBoth || runningCount == 1, "seed " + seed);
        }
    }

    /** The region that took the submission loses its leader after all regions registered it, and none was started. */
    @Test
    void startsWhatALostCoordinatorHadRegistered() {
        register(TALK);
        world.submit("amsterdam", app("v1", TALK, RolloutStrategy.of(1, OnFailure.DEFAULT)));
        String rollout = "amsterdam-2-2";
        world.runUntil(
                "all have registered it", () -> !world.statuses(rollout, TALK).contains(null));
        world.loseLeader(world.region("amsterdam"));
        world.settle();
        assertEquals(Collections.nCopies(4, DeploymentStatus.SUCCESSFUL), world.statuses(rollout, TALK));
    }

    /** The same, before all regions registered it: nobody may start, and the version is withdrawn. */
    @Test
    void withdrawsWhatALostCoordinatorHadBegunToRegister() {
        register(TALK);
        world.submit("amsterdam", app("v1", TALK, RolloutStrategy.of(1, OnFailure.DEFAULT)));
        String rollout = "amsterdam-2-2";
        world.runUntil("amsterdam has registered it", () -> world.part("amsterdam", rollout) != null);
        world.cutOff.add("tokyo");
        world.loseLeader(world.region("amsterdam"));
        world.runUntil("a leader is back", () -> world.region("amsterdam").leader != null);
        world.cutOff.clear();
        world.settle();
        assertEquals(
                List.of("v0", "v0", "v0", "v0"),
                TALK.stream().map(region -> world.region(region).release()).toList());
    }

    /** A count belongs to the region, not to the version: neither a rollout nor a submission changes it. */
    @Test
    void keepsTheCountToWhichARegionWasScaled() {
        register(TALK);
        String rollout = started(app("v1", TALK, RolloutStrategy.of(1, OnFailure.DEFAULT)));
        world.runUntil("tokyo waits", () -> is("tokyo", rollout, DeploymentStatus.BLOCKED));
        scale("tokyo", 5);
        scale("sao-paulo", 1);
        world.settle();
        assertEquals(Collections.nCopies(4, DeploymentStatus.SUCCESSFUL), world.statuses(rollout, TALK));
        assertEquals(List.of(5, 3, 3, 1), counts());
        long same = world.submit("bangalore", app("v1", TALK, RolloutStrategy.of(1, OnFailure.DEFAULT)));
        world.runUntil("answered", () -> world.responses.containsKey(same));
        assertEquals("", world.rolloutOf(same), "the job has not changed");
        started(app("v2", TALK, RolloutStrategy.of(1, OnFailure.DEFAULT)));
        world.settle();
        assertEquals(List.of(5, 3, 3, 1), counts());
        JobVersion scaled = world.region("tokyo").view().job(WorldJobs.APP);
        assertEquals(
                app("v2", TALK, RolloutStrategy.of(1, OnFailure.DEFAULT)), Interpolation.submissionOf(scaled.spec()));
    }

    private void scale(String region, int count) {
        long before = world.region(region).view().index();
        world.propose(region, new Command.ScaleGroup(WorldJobs.APP, "web", count, Command.ANY_INDEX, 0));
        world.runUntil(
                "scaled",
                () -> counts().get(TALK.indexOf(region)) == count
                        && world.region(region).view().index() > before);
    }

    private List<Integer> counts() {
        return TALK.stream()
                .map(region -> world.region(region)
                        .view()
                        .job(WorldJobs.APP)
                        .spec()
                        .groups()
                        .get(0)
                        .count())
                .toList();
    }

    @Test
    void pausesResumesAndAbortsARolloutEverywhere() {
        register(TALK);
        String rollout = started(app("v1", TALK, RolloutStrategy.of(1, OnFailure.DEFAULT)));
        world.runUntil("tokyo runs", () -> is("tokyo", rollout, DeploymentStatus.RUNNING));
        RolloutReport held = report("bangalore", "hold", NO_ARGUMENTS);
        assertEquals(
                Collections.nCopies(4, "paused"),
                held.regions().stream().map(RolloutReport.RegionPart::status).toList());
        long heldMs = world.nowMs();
        world.runUntil("an hour has passed", () -> world.nowMs() > heldMs + 3_600_000);
        assertEquals(
                3,
                world.statuses(rollout, TALK).stream()
                        .filter(DeploymentStatus.PENDING::equals)
                        .count());
        report("sao-paulo", "resume", NO_ARGUMENTS);
        world.runUntil("bangalore runs", () -> is("bangalore", rollout, DeploymentStatus.RUNNING));
        report("tokyo", "abort", NO_ARGUMENTS);
        world.settle();
        assertEquals(Collections.nCopies(4, DeploymentStatus.FAILED), world.statuses(rollout, TALK));
        long again = world.command("tokyo", "abort", NO_ARGUMENTS);
        world.runUntil("answered", () -> world.responses.containsKey(again));
        Effect.Reported refused = assertInstanceOf(Effect.Reported.class, world.responses.get(again));
        assertEquals("the rollout of job default/app has nothing to abort", refused.refusal());
    }

    @Test
    void reportsTimesThatPassWhileARegionWritesNothing() {
        register(TALK);
        String rollout = started(app("v1", TALK, strategy(3_600_000, Approval.NONE, Commit.FAST)));
        world.runUntil(
                "tokyo is complete",
                () -> world.part("tokyo", rollout).groups().get(0).healthyCount() == 3);
        world.runFor(60_000);
        RolloutReport.RegionPart before =
                report("amsterdam", "status", NO_ARGUMENTS).regions().get(0);
        long beforeMs = world.nowMs();
        world.runFor(600_000);
        RolloutReport.RegionPart after =
                report("amsterdam", "status", NO_ARGUMENTS).regions().get(0);
        long passedMs = world.nowMs() - beforeMs;
        assertEquals(passedMs, after.sinceMs() - before.sinceMs(), 1_000);
        assertEquals(passedMs, before.dueMs() - after.dueMs(), 1_000);
    }

    /** Which regions have a deadline, by a report that is not from the watcher's cache. */
    private List<Boolean> deadlines() {
        world.runFor(12_000);
        return report("tokyo", "status", NO_ARGUMENTS).regions().stream()
                .map(part -> part.dueMs() >= 0)
                .toList();
    }

    private String awaitingApproval(RolloutStrategy strategy) {
        register(TALK);
        String rollout = started(app("v1", TALK, strategy));
        world.runUntil("tokyo is complete", () -> world.part("tokyo", rollout).isBaking());
        return rollout;
    }

    @Test
    void reportsAStallTimeOnlyWhileItCounts() {
        awaitingApproval(strategy(0, Approval.EACH, Commit.FAST));
        assertEquals(List.of(false, false, false, false), deadlines(), "tokyo is running");
        world.cutOff.add("bangalore");
        report("tokyo", "release", new TreeMap<>(Map.of("region", "tokyo")));
        assertEquals(List.of(false, false, true, true), deadlines(), "nothing moves, and bangalore is unknown");
        report("tokyo", "hold", new TreeMap<>(Map.of("region", "sao-paulo")));
        assertEquals(List.of(false, false, false, false), deadlines(), "a region is paused");
    }

    @Test
    void reportsNoStallTimeWhileRegionsHoldForAnUnreachableOne() {
        awaitingApproval(new RolloutStrategy(
                1, OnFailure.DEFAULT, Waiting.DEFAULT, Waiting.HOLD, 0, Approval.EACH, Commit.FAST));
        world.cutOff.add("bangalore");
        report("tokyo", "release", new TreeMap<>(Map.of("region", "tokyo")));
        assertEquals(List.of(false, false, false, false), deadlines());
    }

    @Test
    void refusesACommandThatIsMeantForAnEarlierRollout() {
        String earlier = awaitingApproval(strategy(0, Approval.FIRST, Commit.FAST));
        report("tokyo", "status", NO_ARGUMENTS);
        String newer = started(app("v2", TALK, strategy(0, Approval.FIRST, Commit.FAST)));
        long token = world.command("tokyo", "abort", new TreeMap<>(Map.of("rollout", earlier)));
        world.runUntil("answered", () -> world.responses.containsKey(token));
        String refusal = assertInstanceOf(Effect.Reported.class, world.responses.get(token))
                .refusal();
        assertTrue(refusal.contains("has rollout " + newer + " (version 2), not " + earlier), refusal);
        assertTrue(world.statuses(newer, TALK).stream().noneMatch(DeploymentStatus::isTerminal));
        report("tokyo", "abort", new TreeMap<>(Map.of("rollout", newer)));
        assertEquals(Collections.nCopies(4, DeploymentStatus.FAILED), world.statuses(newer, TALK));
    }

    @Test
    void storesWhenARegionGotEachStatus() {
        String rollout = awaitingApproval(strategy(0, Approval.FIRST, Commit.FAST));
        world.runFor(60_000);
        assertEquals(0, report("tokyo", "hold", NO_ARGUMENTS).regions().get(1).sinceMs(), 1_000);
        world.runFor(30_000);
        report("tokyo", "resume", NO_ARGUMENTS);
        world.runFor(1_000);
        report("tokyo", "release", NO_ARGUMENTS);
        world.settle();
        List<RolloutMembership.StatusChange> history =
                world.part("bangalore", rollout).membership().history();
        assertEquals(
                "pending paused pending running blocked successful",
                String.join(
                        " ",
                        history.stream().map(change -> change.status().text()).toList()));
        assertEquals(30_000, history.get(2).atMs() - history.get(1).atMs(), 1_000);
    }

    @Test
    void keepsOnlyTheLastChangesOfAStatus() {
        String rollout = awaitingApproval(strategy(0, Approval.FIRST, Commit.FAST));
        for (int i = 0; i < RolloutMembership.HISTORY_MAX; i++) {
            report("tokyo", i % 2 == 0 ? "hold" : "resume", NO_ARGUMENTS);
        }
        List<RolloutMembership.StatusChange> history =
                world.part("bangalore", rollout).membership().history();
        assertEquals(RolloutMembership.HISTORY_MAX, history.size());
        assertEquals(DeploymentStatus.PAUSED, history.get(0).status());
    }

    /** Whoever watches a rollout does not make other regions read. */
    @Test
    void answersRepeatedQuestionsFromWhatWasRead() {
        register(TALK);
        RolloutReport first = report("tokyo", "status", NO_ARGUMENTS);
        world.cutOff.addAll(TALK);
        long token = world.command("tokyo", "status", NO_ARGUMENTS);
        Effect.Reported second = assertInstanceOf(Effect.Reported.class, world.responses.get(token), "at once");
        assertEquals(first.rolloutId(), second.report().rolloutId());
    }
}
