package dev.steppe.leader.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Drains;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.History.Transition;
import dev.steppe.planner.Past;
import dev.steppe.state.StateSamples;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which changes and times move a drain of {@code n1} on. */
final class DrainProgressTest {
    private static final Allocation.Status SERVING = NodeRows.running(ClientStatus.RUNNING, Health.HEALTHY);
    private static final Command FINISH = new Command.FinishDrain(List.of("n1"));

    private final NodeRows rows = new NodeRows();
    private final NodeDrainer drainer = new NodeDrainer((view, leaving, nowMs, moves) -> Long.MAX_VALUE);
    private final List<Command> proposals = new ArrayList<>();
    private final Job web = rows.job(StateSamples.job("web", 2, 10));

    @Test
    void repeatsAMarkAfterFiveSecondsUnlessAViewShowsIt() {
        rows.put(1, web, "n1", SERVING);
        assertEquals(List.of(move(1)), start(DrainSpec.atOnce()));
        rows.node("n1", NodeStatus.READY);
        assertEquals(List.of(), publish(1_000));
        assertEquals(List.of(), at(4_999));
        assertEquals(List.of(move(1)), at(5_000));

        History marked = History.NONE.withTransition(new Transition(true, false, false, false));
        rows.put(1, web, "n1", row -> row.status(SERVING).history(marked));
        rows.drain("n1", DrainSpec.atOnce());
        publish(6_000);

        assertEquals(Long.MAX_VALUE, drainer.nextDeadlineMs());
    }

    @Test
    void waitsWithABatchJobForTheDeadlineAndStopsItThen() {
        rows.put(1, rows.job(StateSamples.job("run", 1, 10).withType(JobType.BATCH)), "n1", SERVING);
        assertEquals(List.of(), start(DrainSpec.within(Duration.ofSeconds(9))));
        assertEquals(9_000, drainer.nextDeadlineMs());

        Transition stop = new Transition(true, false, false, true);
        assertEquals(
                List.of(new Command.MarkAllocations(List.of(NodeRows.id(1)), stop, Trigger.NODE_DRAIN)), at(9_000));
    }

    @ParameterizedTest
    @ValueSource(strings = {"allocation", "job"})
    void movesOnASecondAfterItsLastRoundWhenAWaitingJobChanges(String change) {
        rows.store.tx().putLevel(4);
        rows.put(1, web, "n1", SERVING);
        putSibling(Allocation.Status.PENDING);
        assertEquals(List.of(), start(DrainSpec.withoutDeadline()));
        publish(100);
        assertEquals(Long.MAX_VALUE, drainer.nextDeadlineMs());

        if (change.equals("job")) {
            rows.store.tx().putJob(StateSamples.version(StateSamples.job("web", 1, 10), 1, 3));
        } else {
            putSibling(SERVING);
        }

        assertEquals(List.of(), publish(999));
        assertEquals(List.of(move(1)), at(1_000));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void waitsFiveMinutesForAClientToStopAnAllocation(boolean isFirstRow) {
        rows.put(1, web, isFirstRow ? "n1" : "n2", NodeRows.stopped(ClientStatus.RUNNING));
        rows.put(2, web, isFirstRow ? "n2" : "n1", NodeRows.stopped(ClientStatus.RUNNING));

        assertEquals(List.of(), start(DrainSpec.atOnce()));
        assertEquals(300_000, drainer.nextDeadlineMs());
        assertEquals(List.of(FINISH), at(300_000));
    }

    @Test
    void countsTheFiveMinutesFromTheStopAndNotFromThePlacement() {
        History old = History.NONE.toBuilder()
                .createTimeMs(1)
                .modifyTimeMs(Past.RUN_MS)
                .build();
        rows.put(
                1,
                web,
                "n1",
                row -> row.status(NodeRows.stopped(ClientStatus.RUNNING)).history(old));
        start(DrainSpec.atOnce());

        rows.drain("n1", DrainSpec.atOnce());
        assertEquals(List.of(), publish(Past.RUN_MS + 299_999));
        assertEquals(List.of(FINISH), at(Past.RUN_MS + 301_000));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void endsWhenTheClientHasStoppedAnAllocationOrIsDown(boolean isDown) {
        rows.put(1, web, "n1", SERVING);
        start(DrainSpec.withoutDeadline());
        rows.put(1, web, "n1", NodeRows.stopped(ClientStatus.RUNNING));
        assertEquals(List.of(), publish(1_000));

        if (isDown) {
            rows.node("n1", NodeStatus.DOWN);
            rows.drain("n1", DrainSpec.withoutDeadline());
        } else {
            rows.put(1, web, "n1", NodeRows.stopped(ClientStatus.COMPLETE));
        }

        assertEquals(List.of(FINISH), publish(2_000));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void findsADrainThatBeginsLaterAlsoInAMissedView(boolean isMissed) {
        rows.put(1, web, "n2", NodeRows.stopped(ClientStatus.RUNNING));
        drainer.start(rows.commit(), 0, proposals::add);
        rows.drain("n1", DrainSpec.atOnce());
        rows.drain("n2", DrainSpec.atOnce());
        if (isMissed) {
            rows.commit();
        }

        assertEquals(List.of(FINISH), publish(0));
    }

    @Test
    void proposesAnewInEachLeadershipAndNothingBetweenThem() {
        rows.put(1, web, "n2", SERVING);
        rows.drain("n2", DrainSpec.atOnce());
        start(DrainSpec.atOnce());

        assertEquals(List.of(move(1), FINISH), start(DrainSpec.atOnce()));
        drainer.stop();
        rows.drain("n1", DrainSpec.atOnce());
        assertEquals(List.of(), publish(9_000));
    }

    @Test
    void forgetsADrainThatHasEnded() {
        start(DrainSpec.atOnce());
        rows.store.tx().putDrains(rows.store.tx().node("n1"), Eligibility.ELIGIBLE, Drains.NONE, 2);
        publish(100);

        assertEquals(List.of(), at(5_000));
        assertEquals(Long.MAX_VALUE, drainer.nextDeadlineMs());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void movesSystemJobsLastUnlessItIgnoresThem(boolean ignores) {
        rows.put(1, rows.job(StateSamples.job("agent", 1, 10).withType(JobType.SYSTEM)), "n1", SERVING);
        rows.put(2, web, "n1", SERVING);
        DrainSpec spec = DrainSpec.withoutDeadline();
        assertEquals(List.of(), start(ignores ? spec.ignoringSystemJobs() : spec));

        rows.put(2, web, "n1", NodeRows.stopped(ClientStatus.COMPLETE));

        assertEquals(List.of(ignores ? FINISH : move(1)), publish(1_000));
    }

    @ParameterizedTest
    @CsvSource({"READY, RUNNING, 1", "INITIALIZING, RUNNING, 1", "DISCONNECTED, RUNNING, 0", "READY, UNKNOWN, 0"})
    void reliesOnlyOnAllocationsWhoseClientIsConnected(NodeStatus status, ClientStatus client, int markCount) {
        rows.store.tx().putLevel(4);
        rows.put(1, web, "n1", SERVING);
        putSibling(NodeRows.running(client, Health.HEALTHY));
        rows.node("n2", status);

        assertEquals(Collections.nCopies(markCount, move(1)), start(DrainSpec.withoutDeadline()));
    }

    @Test
    void aSecondDrainWaitsForAllocationsThatWereStoppedBeforeIt() {
        rows.put(1, web, "n2", NodeRows.stopped(ClientStatus.RUNNING));
        assertEquals(List.of(FINISH), start(DrainSpec.atOnce()));
        rows.drain("n2", DrainSpec.atOnce());
        assertEquals(List.of(), publish(1_000));

        rows.put(1, web, "n2", NodeRows.stopped(ClientStatus.COMPLETE));

        assertEquals(List.of(new Command.FinishDrain(List.of("n2"))), publish(2_000));
    }

    /** The second name of the group, on the other node. */
    private void putSibling(Allocation.Status status) {
        Allocation.Slot slot =
                new Allocation.Slot(web.key(), web.groups().get(0).name(), 1);
        rows.put(2, web, "n2", row -> row.slot(slot).status(status));
    }

    private List<Command> start(DrainSpec spec) {
        rows.drain("n1", spec);
        proposals.clear();
        drainer.start(rows.commit(), 0, proposals::add);
        return List.copyOf(proposals);
    }

    private List<Command> publish(long nowMs) {
        proposals.clear();
        drainer.published(rows.commit(), nowMs, proposals::add);
        return List.copyOf(proposals);
    }

    private List<Command> at(long nowMs) {
        proposals.clear();
        drainer.onTime(nowMs, proposals::add);
        return List.copyOf(proposals);
    }

    private static Command move(int sequence) {
        return new Command.MarkAllocations(
                List.of(NodeRows.id(sequence)), new Transition(true, false, false, false), Trigger.NODE_DRAIN);
    }
}
