package dev.steppe.multiregion;

import static dev.steppe.multiregion.RegionSamples.REGIONS;
import static dev.steppe.multiregion.RegionSamples.deployment;
import static dev.steppe.multiregion.RegionSamples.view;
import static dev.steppe.multiregion.WorldJobs.APP;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.region.spi.RegionView;
import dev.steppe.region.spi.RolloutEvent;
import dev.steppe.region.spi.RolloutEvent.Answered;
import dev.steppe.region.spi.RolloutEvent.Looked;
import dev.steppe.region.spi.RolloutEvent.Submitted;
import dev.steppe.region.spi.RolloutIntent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A submission in region b, request by request. Every region runs version 0. */
final class SubmissionStepsTest {
    private static final Job NEXT = WorldJobs.app("v1", REGIONS, 1, OnFailure.DEFAULT, false);
    private static final long NOW_MS = 1_000;
    private static final long RETRY_MS = NOW_MS + WatcherSettings.DEFAULT.tickMs();

    private final MultiregionWatcher watcher = new MultiregionWatcher(WatcherSettings.DEFAULT);
    private final List<RolloutIntent> open = new ArrayList<>();
    private final RegionView[] regions = {view("a", 0, null), view("b", 0, null), view("c", 0, null)};

    @BeforeEach
    void lead() {
        watcher.onStart("b", 3, 0, open::add);
        watcher.onRegions(REGIONS);
    }

    @Test
    void stagesTheArbiterFirstAndStartsOnceItStillLeads() {
        submit(NEXT);
        look();
        answer(VerbOutcome.APPLIED, "stage a");
        answer(VerbOutcome.ALREADY, "stage b", "stage c");
        send(new Looked(take("look [b]").get(0).requestId(), List.of(new Looked.Seen("b", null))));
        send(RegionSamples.looked(take("look [b]").get(0).requestId(), regions[1]));

        answer(VerbOutcome.APPLIED, "RUN a NONE", "reply b-3-77 1 ");
        take();
        assertEquals(Long.MAX_VALUE, watcher.nextDeadlineMs());
    }

    @ParameterizedTest
    @CsvSource({"UNKNOWN, false, true", "REFUSED, true, true", "REFUSED, false, false", "APPLIED, true, false"})
    void repeatsAnUnansweredOrHeldStartAfterATick(VerbOutcome outcome, boolean isHeld, boolean isRepeated) {
        stageEverywhere();
        send(RegionSamples.looked(take("look [b]").get(0).requestId(), regions[1]));
        Deployment pending =
                RegionSamples.stallingBy(isHeld ? RolloutMembership.HELD_MS : 0, deployment(DeploymentStatus.PENDING));

        send(new Answered(
                take("RUN a NONE", "reply b-3-77 1 ").get(0).requestId(), "a", outcome, view("a", 0, pending), ""));

        assertEquals(isRepeated ? RETRY_MS : Long.MAX_VALUE, watcher.nextDeadlineMs());
        watcher.onTime(RETRY_MS - 1, open::add);
        take();
        watcher.onTime(RETRY_MS, open::add);
        assertEquals(isRepeated ? List.of("RUN a NONE") : List.of(), described());
    }

    @Test
    void takesBackOnlyFromAnArbiterThatDidNotAnswer() {
        submit(NEXT);
        look();
        answer(VerbOutcome.UNKNOWN, "stage a");

        answer(
                VerbOutcome.UNKNOWN,
                "reply  -1 region a did not answer whether it registered the job; it is taken back everywhere: submit"
                        + " again",
                "UNSTAGE a ABORTED");
        watcher.onTime(RETRY_MS, open::add);
        take("UNSTAGE a ABORTED");
    }

    @Test
    void saysThatAnotherVersionCameFirst() {
        submit(NEXT);
        look();

        send(new Answered(take("stage a").get(0).requestId(), "a", VerbOutcome.REFUSED, view("a", 1, null), "why"));

        take(
                "reply  -1 region a did not register the job: why; another version came first: look at the job, then"
                        + " submit again",
                "UNSTAGE a ABORTED");
    }

    @Test
    void takesBackInItsOwnRegionBeforeItRefuses() {
        submit(NEXT);
        look();
        answer(VerbOutcome.APPLIED, "stage a");
        answer(VerbOutcome.REFUSED, "stage b", "stage c");

        answer(VerbOutcome.APPLIED, "UNSTAGE b ABORTED");

        take("reply  -1 region b did not register the job: why", "UNSTAGE a ABORTED", "UNSTAGE c ABORTED");
    }

    @Test
    void refusesAJobThatHasChangedSinceItsPlan() {
        send(new Submitted(77, NEXT, 8, 0, new TreeMap<>(Map.of("c", 4L)), false));
        look();

        take("reply  -1 job " + APP + " has changed in region c since it was planned: plan it again");
    }

    @Test
    void stagesAnUnchangedJobOnlyIfItIsForced() {
        send(new Submitted(77, NEXT, RegionSamples.SOURCE_HASH, 0));
        look();
        take("reply  0 ");

        send(new Submitted(78, NEXT, RegionSamples.SOURCE_HASH, 0, new TreeMap<>(), true));
        look();
        take("stage a");
    }

    @Test
    void aRegionAtLevel0TakesOnlyABasicStrategy() {
        regions[2] = new RegionView("c", 1, 0, APP, 0, -1, 5, 0, 0, false, REGIONS, null);
        RolloutStrategy.Waiting hold = RolloutStrategy.Waiting.HOLD;
        submit(WorldJobs.with(
                new RolloutStrategy(
                        1,
                        OnFailure.DEFAULT,
                        hold,
                        hold,
                        0,
                        RolloutStrategy.Approval.NONE,
                        RolloutStrategy.Commit.FAST),
                NEXT));
        look();
        take("reply  -1 region c runs an older build, which knows only MaxParallel and OnFailure of"
                + " Multiregion.Strategy: update its servers, or remove the other members");

        stageEverywhere();
    }

    @Test
    void refusesAJobWithoutRegions() {
        submit(NEXT.withMultiregion(null));

        take("reply  -1 the job names no regions: submit it as a job of one region");
    }

    @Test
    void waitsOneSecondForARegionThatTheJobDoesNotList() {
        watcher.onRegions(List.of("a", "b", "c", "d"));
        submit(NEXT);
        send(RegionSamples.looked(take("look [d]", "look [a, b, c]").get(1).requestId(), regions));

        assertEquals(NOW_MS + 1_000, watcher.nextDeadlineMs());
        watcher.onTime(NOW_MS + 999, open::add);
        take();
        watcher.onTime(NOW_MS + 1_000, open::add);
        take("stage a");
    }

    @Test
    void aNewTermForgetsTheOpenRequests() {
        submit(NEXT);
        watcher.onStart("b", 4, NOW_MS, open::add);

        look();

        take();
    }

    private void stageEverywhere() {
        submit(NEXT);
        look();
        answer(VerbOutcome.APPLIED, "stage a");
        answer(VerbOutcome.APPLIED, "stage b", "stage c");
    }

    private void submit(Job job) {
        send(new Submitted(77, job, 8, 0));
    }

    private void look() {
        send(RegionSamples.looked(take("look [a, b, c]").get(0).requestId(), regions));
    }

    /** Expects these intents, and gives the outcome to those that change a region. */
    private void answer(VerbOutcome outcome, String... expected) {
        for (RolloutIntent intent : take(expected)) {
            if (intent instanceof RolloutIntent.Stage stage) {
                send(new Answered(stage.requestId(), stage.region(), outcome, null, "why"));
            } else if (intent instanceof RolloutIntent.Move move) {
                send(new Answered(move.requestId(), move.region(), outcome, null, "why"));
            }
        }
    }

    private void send(RolloutEvent event) {
        watcher.onEvent(event, NOW_MS, open::add);
    }

    /** Removes the intents sent so far, which must be the expected ones. */
    private List<RolloutIntent> take(String... expected) {
        assertEquals(List.of(expected), described());
        List<RolloutIntent> taken = List.copyOf(open);
        open.clear();
        return taken;
    }

    private List<String> described() {
        return open.stream().map(SubmissionStepsTest::describe).toList();
    }

    private static String describe(RolloutIntent intent) {
        if (intent instanceof RolloutIntent.Look look) {
            return "look " + look.regions();
        } else if (intent instanceof RolloutIntent.Stage stage) {
            return "stage " + stage.region();
        } else if (intent instanceof RolloutIntent.Move move) {
            return move.verb().name() + " " + move.region() + " "
                    + move.reason().name();
        }
        RolloutIntent.Reply reply = (RolloutIntent.Reply) intent;
        return "reply " + reply.rolloutId() + " " + reply.version() + " " + reply.refusal();
    }
}
