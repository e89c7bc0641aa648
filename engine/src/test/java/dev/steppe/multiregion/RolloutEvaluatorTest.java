package dev.steppe.multiregion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.job.RolloutStrategy.Approval;
import dev.steppe.model.job.RolloutStrategy.Commit;
import dev.steppe.model.job.RolloutStrategy.Waiting;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.region.spi.RegionView;
import dev.steppe.region.spi.RolloutEvent;
import dev.steppe.region.spi.RolloutIntent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * One region's watcher, with responses from the test: r0 of five regions, two at a time, which waits until 600,000 ms.
 */
final class RolloutEvaluatorTest {
    private static final List<String> REGIONS = List.of("r0", "r1", "r2", "r3", "r4");
    private static final long STALL_MS = 600_000;

    private final MultiregionWatcher watcher = new MultiregionWatcher(WatcherSettings.DEFAULT);
    private final List<RolloutIntent> said = new ArrayList<>();
    private Waiting onStall = Waiting.FAIL;
    private int refreshCount;
    private long nowMs;

    /** A region that loses a race reads again; it never starts the next region with the slots of an old status. */
    @Test
    void looksAgainAfterALostRaceInsteadOfStartingTheNext() {
        begin("BBPPP");
        looked("BBPPP");
        assertEquals("r2", move(RolloutVerb.RUN).region());
        answered("r2", VerbOutcome.ALREADY);
        assertInstanceOf(RolloutIntent.Look.class, only());
        looked("BBRPP");
        assertEquals("r3", move(RolloutVerb.RUN).region(), "RM4: the slot that is left is filled at once");
        answered("r3", VerbOutcome.APPLIED);
        looked("BBRRP");
        assertEquals(List.of(), said);
    }

    @Test
    void goesOnWithTheSameStatusOnlyWhileEveryStartIsApplied() {
        begin("BBPPP");
        looked("BBPPP");
        assertEquals("r2", move(RolloutVerb.RUN).region());
        answered("r2", VerbOutcome.APPLIED);
        assertEquals("r3", move(RolloutVerb.RUN).region());
        answered("r3", VerbOutcome.UNKNOWN);
        assertEquals(List.of(), said, "what is not known is looked at with the tick");
        tick(5_000);
        assertInstanceOf(RolloutIntent.Look.class, only());
    }

    /** A start may overtake the request. A cancelled version that runs would have no deadline and no rollback. */
    @Test
    void givesASupersededTurnUpOnlyWhileItIsPending() {
        begin("PPPPP");
        looked("PCPPP");
        assertEquals(StatusReason.SUPERSEDED, move(RolloutVerb.UNSTAGE).reason());
    }

    /** Both regions saw the other one running; the hint of the second completion triggers another look. */
    @Test
    void handsOffWhenAPeerIsCompleteAfterItLooked() {
        begin("BRPPP");
        looked("BRRPP");
        assertEquals(List.of(), said);
        hint();
        looked("BBRPP");
        assertEquals("r3", move(RolloutVerb.RUN).region());
    }

    /** The same, but the hint is lost. */
    @Test
    void handsOffWithTheTickWhenNoHintArrives() {
        begin("BRPPP");
        looked("BRRPP");
        tick(4_999);
        assertEquals(List.of(), said);
        tick(5_000);
        looked("BBRPP");
        assertEquals("r3", move(RolloutVerb.RUN).region());
    }

    @Test
    void looksOnceMoreIfSomethingChangedWhileItLooked() {
        begin("BRRPP");
        hint();
        hint();
        assertEquals(1, said.size());
        looked("BRRPP");
        looked("BRRPP");
        assertEquals(List.of(), said);
    }

    @Test
    void leavesTheBarrierToTheLastRegionForAWhile() {
        begin("BBBBB");
        looked("BBBBB");
        assertEquals(List.of(), said);
        assertEquals(2_000, watcher.nextDeadlineMs());
        tick(2_000);
        looked("BBBBB");
        assertEquals("r0", move(RolloutVerb.PREPARE).region());
        answered("r0", VerbOutcome.APPLIED);
        looked("UBBSB");
        assertEquals(
                List.of("r1", "r2", "r4"),
                said.stream()
                        .map(intent -> ((RolloutIntent.Move) intent).region())
                        .toList());
        respondToAll(VerbOutcome.APPLIED);
        looked("USSSS");
        assertEquals("r0", move(RolloutVerb.COMMIT).region());
        answered("r0", VerbOutcome.APPLIED);
        looked("SSSSS");
        assertEquals(Long.MAX_VALUE, watcher.nextDeadlineMs(), "the rollout needs no further pass");
        tick(3_600_000);
        assertEquals(List.of(), said);
    }

    @Test
    void writesProgressElsewhereDownOnceATick() {
        begin("BRRPP");
        looked("BRRPP");
        assertEquals(0, refreshCount);
        nowMs = 100;
        hint();
        looked("BBRPP");
        assertEquals(1, refreshCount);
        assertEquals("r3", move(RolloutVerb.RUN).region());
        answered("r3", VerbOutcome.APPLIED);
        looked("BBRRP");
        assertEquals(1, refreshCount, "too early for another one");
        tick(5_100);
        looked("BBRRP");
        assertEquals(2, refreshCount);
    }

    @Test
    void failsByAStallOnlyAfterTwoStillTicks() {
        begin("BFFFF");
        nowMs = STALL_MS + 1;
        looked("BFFFF");
        assertEquals(List.of(), said, "the first status proves nothing");
        tick(STALL_MS + 5_001);
        looked("BFFFF");
        assertEquals(List.of(), said);
        tick(STALL_MS + 10_002);
        looked("BFFFF");
        RolloutIntent.Move fail = move(RolloutVerb.FAIL);
        assertEquals("r0", fail.region());
        assertEquals(StatusReason.STALL, fail.reason());
    }

    @Test
    void doesNotFailByAStallWhileAPeerIsPaused() {
        begin("BHFFF");
        looked("BHFFF");
        for (int i = 1; i < 5; i++) {
            tick(STALL_MS + i * 6_000L);
            looked("BHFFF");
            assertEquals(List.of(), said);
        }
    }

    @Test
    void doesNotFailByAStallWhileAPeerRunsOrIsSilent() {
        begin("BRRFF");
        looked("BRRFF");
        for (int i = 1; i < 5; i++) {
            tick(STALL_MS + i * 6_000L);
            looked(i % 2 == 0 ? "BRRFF" : "B?RFF");
            assertEquals(List.of(), said);
        }
    }

    @Test
    void holdsARegionThatWaitsForItsTurn() {
        holdPending("PBPPP");
        assertEquals(List.of(), said);
    }

    /** The region that took the submission was interrupted before it had registered the version everywhere. */
    @Test
    void doesNotHoldAVersionThatNoRegionStarted() {
        holdPending("PP-PP");
        assertEquals(StatusReason.STALL, move(RolloutVerb.FAIL).reason());
    }

    /** The own region waits for longer than the stall time, which its strategy ignores. */
    private void holdPending(String regions) {
        onStall = Waiting.HOLD;
        watcher.onStart("r0", 1, nowMs, this::say);
        watcher.onEvent(new RolloutEvent.Changed(view("r0", 'P')), nowMs, this::say);
        looked(regions);
        tick(STALL_MS - 1);
        looked(regions);
        assertEquals(List.of(), said);
        tick(STALL_MS + 5_000);
        looked(regions);
    }

    @Test
    void forgetsEverythingWithTheLeadership() {
        begin("BRPPP");
        watcher.onStop();
        assertEquals(Long.MAX_VALUE, watcher.nextDeadlineMs());
        looked("BBPPP");
        assertEquals(List.of(), said);
    }

    @Test
    void keepsWhatTheSinkDoesNotTake() {
        watcher.onStart("r0", 2, nowMs, this::say);
        watcher.onEvent(new RolloutEvent.Changed(view("r0", 'B')), nowMs, intent -> false);
        assertEquals(0, watcher.nextDeadlineMs(), "it wants to be called again at once");
        watcher.onTime(nowMs, this::say);
        assertInstanceOf(RolloutIntent.Look.class, only());
    }

    /** The own region has the status of the first letter; the watcher starts a look. */
    private void begin(String regions) {
        watcher.onStart("r0", 2, nowMs, this::say);
        watcher.onEvent(new RolloutEvent.Changed(view("r0", regions.charAt(0))), nowMs, this::say);
        assertInstanceOf(RolloutIntent.Look.class, only());
    }

    /** Answers the latest look. */
    private void looked(String regions) {
        long lookId = said.stream()
                .filter(RolloutIntent.Look.class::isInstance)
                .mapToLong(RolloutIntent::requestId)
                .max()
                .orElse(-1);
        said.removeIf(RolloutIntent.Look.class::isInstance);
        List<RolloutEvent.Looked.Seen> seen = new ArrayList<>();
        for (int i = 0; i < REGIONS.size(); i++) {
            char letter = regions.charAt(i);
            seen.add(new RolloutEvent.Looked.Seen(REGIONS.get(i), letter == '?' ? null : view(REGIONS.get(i), letter)));
        }
        watcher.onEvent(new RolloutEvent.Looked(lookId, seen), nowMs, this::say);
    }

    private void answered(String region, VerbOutcome outcome) {
        RolloutIntent.Move move = (RolloutIntent.Move) only();
        assertEquals(region, move.region());
        said.clear();
        watcher.onEvent(new RolloutEvent.Answered(move.requestId(), region, outcome, null, ""), nowMs, this::say);
    }

    private void respondToAll(VerbOutcome outcome) {
        List<RolloutIntent> moves = List.copyOf(said);
        said.clear();
        for (RolloutIntent intent : moves) {
            RolloutIntent.Move move = (RolloutIntent.Move) intent;
            watcher.onEvent(
                    new RolloutEvent.Answered(move.requestId(), move.region(), outcome, null, ""), nowMs, this::say);
        }
    }

    private boolean say(RolloutIntent intent) {
        if (intent instanceof RolloutIntent.RefreshStall) {
            refreshCount++;
            return true;
        }
        return said.add(intent);
    }

    private void hint() {
        watcher.onEvent(new RolloutEvent.PeerChanged("r1", WorldJobs.APP), nowMs, this::say);
    }

    private void tick(long toMs) {
        nowMs = toMs;
        watcher.onTime(nowMs, this::say);
    }

    private RolloutIntent only() {
        assertEquals(1, said.size(), said.toString());
        return said.get(0);
    }

    private RolloutIntent.Move move(RolloutVerb verb) {
        RolloutIntent.Move move = assertInstanceOf(RolloutIntent.Move.class, only());
        assertEquals(verb, move.verb());
        assertTrue(move.rolloutId().equals("r0-1-1"));
        return move;
    }

    private RegionView view(String region, char letter) {
        DeploymentStatus status = switch (letter) {
            case 'P' -> DeploymentStatus.PENDING;
            case 'R' -> DeploymentStatus.RUNNING;
            case 'H' -> DeploymentStatus.PAUSED;
            case 'B' -> DeploymentStatus.BLOCKED;
            case 'U' -> DeploymentStatus.UNBLOCKING;
            case 'S' -> DeploymentStatus.SUCCESSFUL;
            case 'C' -> DeploymentStatus.CANCELLED;
            default -> DeploymentStatus.FAILED;
        };
        StatusReason reason =
                letter == 'F' ? StatusReason.UNHEALTHY : letter == 'C' ? StatusReason.SUPERSEDED : StatusReason.NONE;
        RolloutStrategy strategy =
                new RolloutStrategy(2, OnFailure.FAIL_LOCAL, onStall, Waiting.DEFAULT, 0, Approval.NONE, Commit.FAST);
        RolloutMembership rollout =
                new RolloutMembership("r0-1-1", region, REGIONS, strategy, 7, STALL_MS, STALL_MS, List.of(), 0);
        Deployment deployment = new Deployment(
                1, WorldJobs.APP, new Deployment.Version(1, 1), status, reason, "", List.of(), rollout, 1, 1);
        return new RegionView(
                region, 9, 0, WorldJobs.APP, 1, -1, 9, 1, 7, false, REGIONS, letter == '-' ? null : deployment);
    }
}
