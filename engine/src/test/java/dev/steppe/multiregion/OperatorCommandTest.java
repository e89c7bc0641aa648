package dev.steppe.multiregion;

import static dev.steppe.multiregion.RegionSamples.REGIONS;
import static dev.steppe.multiregion.RegionSamples.deployment;
import static dev.steppe.multiregion.RegionSamples.view;
import static dev.steppe.multiregion.WorldJobs.APP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.OnFailure;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.region.spi.RegionView;
import dev.steppe.region.spi.RolloutEvent.Answered;
import dev.steppe.region.spi.RolloutEvent.Commanded;
import dev.steppe.region.spi.RolloutIntent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The requests and the report of an operator's command to a rollout. */
final class OperatorCommandTest {
    private static final long TICKET = 77;
    private static final long NOW_MS = 20_000;

    private final IntentOutbox outbox = new IntentOutbox();
    private final SeenRollouts seen = new SeenRollouts();
    private final RegionView[] regions = {
        view("a", 1, deployment(DeploymentStatus.BLOCKED)),
        view("b", 1, deployment(DeploymentStatus.RUNNING)),
        view("c", 0, deployment(DeploymentStatus.PENDING))
    };
    private OperatorCommand command;

    @ParameterizedTest
    @CsvSource({
        "hold, '', a HOLD b HOLD c HOLD",
        "resume, b, b RESUME",
        "abort, '', a FAIL b FAIL c FAIL",
        "release, '', a UNBLOCK b COMPLETE"
    })
    void movesEachRegionThatTheVerbConcerns(String verb, String region, String moves) {
        begin(verb, "r", region);
        answerLook();

        assertEquals(
                moves,
                sent().stream()
                        .map(RolloutIntent.Move.class::cast)
                        .map(move -> move.region() + " " + move.verb().name())
                        .collect(Collectors.joining(" ")));
        assertFalse(command.isOver());
    }

    @ParameterizedTest
    @CsvSource({
        "APPLIED, ALREADY, ''",
        "UNKNOWN, REFUSED, 'region a did not answer, so why; region b refused: why'",
        "APPLIED, SUPERSEDED, region b refused: why"
    })
    void reportsOnceEveryRegionHasAnswered(VerbOutcome ofA, VerbOutcome ofB, String problems) {
        begin("release", "", "");
        answerLook();
        List<RolloutIntent> moves = sent();

        outbox.answered(new Answered(moves.get(0).requestId(), "a", ofA, null, "why"), NOW_MS);
        assertEquals(List.of(), sent());
        outbox.answered(new Answered(moves.get(1).requestId(), "b", ofB, null, "why"), NOW_MS);
        answerLook();

        RolloutIntent.Report report = assertInstanceOf(RolloutIntent.Report.class, sent().get(0));
        assertEquals(problems, report.refusal());
        assertEquals("r", report.report().rolloutId());
        assertTrue(command.isOver());
    }

    @Test
    void refusesAnUnknownVerbAtOnce() {
        begin("skip", "", "");

        assertRefused("a rollout takes no command skip; there are status, hold, resume, release, abort");
    }

    @Test
    void refusesARegionWithoutAPartOrWithoutAnythingToDo() {
        begin("hold", "", "d");
        answerLook();
        assertRefused("region d has no part in the rollout of job " + APP + "; its regions are a, b, c");

        begin("release", "", "c");
        answerLook();
        assertRefused("the rollout of job " + APP + " in region c has nothing to release");
    }

    @Test
    void movesNeitherAnEndedRegionNorAnotherRollout() {
        regions[0] = view("a", 1, deployment(DeploymentStatus.FAILED));
        regions[1] = view("b", 0, null);
        regions[2] = view(
                "c",
                1,
                deployment(DeploymentStatus.RUNNING)
                        .withMembership(RegionSamples.rollout("other", OnFailure.DEFAULT, REGIONS), 1));

        begin("abort", "", "");
        answerLook();

        assertRefused("the rollout of job " + APP + " has nothing to abort");
    }

    @Test
    void refusesAJobWithoutTheNamedRollout() {
        begin("hold", "old", "");
        answerLook();
        assertRefused("job " + APP + " now has rollout r (version 1), not old; nothing was changed: look at the newest"
                + " rollout first");

        Arrays.setAll(regions, i -> view(REGIONS.get(i), 0, null));
        begin("status", "r", "");
        answerLook();
        assertRefused("job " + APP + " has no rollout");
    }

    @Test
    void aStatusUsesWhatWasSeenInTheLastTickUnlessTheJobHasChanged() {
        long tickAgoMs = NOW_MS - WatcherSettings.DEFAULT.tickMs();
        seen.add(APP, RegionSamples.looked(0, regions), tickAgoMs - 1);
        begin("status", "", "");
        assertInstanceOf(RolloutIntent.Look.class, sent().get(0));

        seen.add(APP, RegionSamples.looked(0, regions), tickAgoMs);
        begin("status", "", "");
        assertInstanceOf(RolloutIntent.Report.class, sent().get(0));

        seen.changed(APP);
        begin("status", "", "");
        assertInstanceOf(RolloutIntent.Look.class, sent().get(0));
    }

    private void begin(String verb, String rolloutId, String region) {
        Commanded commanded = new Commanded(TICKET, APP, rolloutId, verb, new TreeMap<>(Map.of("region", region)));
        command = new OperatorCommand(WatcherSettings.DEFAULT, outbox, commanded, REGIONS, REGIONS.get(0), seen);
        command.begin(null, null, NOW_MS);
    }

    private void answerLook() {
        RolloutIntent look = assertInstanceOf(RolloutIntent.Look.class, sent().get(0));
        outbox.looked(RegionSamples.looked(look.requestId(), regions), NOW_MS);
    }

    private void assertRefused(String message) {
        assertEquals(List.of(new RolloutIntent.Report(TICKET, message, null)), sent());
        assertTrue(command.isOver());
    }

    private List<RolloutIntent> sent() {
        List<RolloutIntent> intents = new ArrayList<>();
        outbox.flush(intents::add);
        return intents;
    }
}
