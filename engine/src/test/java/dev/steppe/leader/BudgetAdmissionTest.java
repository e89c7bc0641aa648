package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Busy;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.leader.retention.Growth;
import dev.steppe.leader.retention.Growth.Limit;
import dev.steppe.leader.retention.ReclaimableSpace;
import dev.steppe.leader.retention.StateBudget;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.server.ServerFixture;
import dev.steppe.state.table.RowSize;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class BudgetAdmissionTest {
    private static final long BUDGET_BYTES = 80 << 20;
    private static final long MARK_BYTES = 70 << 20;

    private final ManualLog log = new ManualLog();
    private final StateBudget budget = new StateBudget(log);
    private final List<Answer> responses = new ArrayList<>();
    private int unplannedCount;
    private long endedBytes;
    private long unseenBytes;
    private int demandCount;
    private final BudgetAdmission admission = new BudgetAdmission(budget, () -> unplannedCount, new History());

    @BeforeEach
    void limit() {
        budget.limit(BUDGET_BYTES);
        log.register("n1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void leavesTheLastEighthToRunningWork(boolean isNewWork) {
        long roomBytes = (isNewWork ? MARK_BYTES : BUDGET_BYTES) - log.view().sizeBytes();

        assertNull(admission.refusal(new Growth(roomBytes, limitOf(isNewWork)), log.view()));
        assertEquals(full(0, 80), admission.refusal(new Growth(roomBytes + 1, limitOf(isNewWork)), log.view()));
        assertNull(admit(roomBytes + 1, isNewWork));
        assertNotNull(admit(roomBytes, isNewWork));

        assertEquals(List.of(new Refused(7, full(0, 80))), responses);
        assertEquals(2, admission.refusedCount());
    }

    @Test
    void passesWhatAddsNothingEvenBeyondTheBudget() {
        budget.limit(1);

        assertNull(admission.refusal(new Growth(0, Limit.NEW_WORK), log.view()));
        assertNotNull(admit(0, true));
    }

    @Test
    void countsACommandUntilItsResponse() {
        Consumer<Answer> first = admit(40 << 20, true);
        assertNull(admit(40 << 20, true));
        assertNotNull(admission.refusal(new Growth(40 << 20, Limit.NEW_WORK), log.view()));

        first.accept(new Accepted(6, 1, -1));

        assertEquals(List.of(new Busy(7), new Accepted(6, 1, -1)), responses);
        assertNotNull(admit(MARK_BYTES - log.view().sizeBytes(), true));
    }

    @Test
    void keepsRoomForTheRowsOfUnplannedEvaluationsFromNewWorkOnly() {
        unplannedCount = 10;
        long roomBytes =
                MARK_BYTES - log.view().sizeBytes() - 10L * (RowSize.QUEUED_BYTES + RowSize.CLASS_VERDICT_BYTES);

        assertNull(admit(roomBytes + 1, true));
        admit(roomBytes, true).accept(new Accepted(7, 1, -1));
        assertNotNull(admit(BUDGET_BYTES - log.view().sizeBytes(), false));
    }

    @Test
    void asksForPatienceOnlyIfABacklogThatIsPlannedTakesMoreThanAnEighth() {
        unplannedCount = 1_000_000;
        long bytes = MARK_BYTES - log.view().sizeBytes() - BUDGET_BYTES / 8;

        admit(bytes - 1, true);
        admit(bytes, true);
        log.pausePlanning(true);
        admit(1, true);

        assertEquals(List.of(new Busy(7), new Refused(7, full(0, 80)), new Refused(7, full(0, 80))), responses);
    }

    @Test
    void isBusyInsteadOfRefusingIfHistoryWouldMakeTheRoom() {
        long roomBytes = MARK_BYTES - log.view().sizeBytes();
        endedBytes = 60;
        unseenBytes = 40;

        admit(roomBytes + 100, true);
        admit(roomBytes + 101, true);

        assertEquals(List.of(new Busy(7), new Refused(7, full(0, 80))), responses);
        assertEquals(List.of(1, 1L), List.of(demandCount, admission.refusedCount()));
    }

    @Test
    void postponesResultsOnlyIfHistoryWouldMakeTheirRoom() {
        ReportItem end = ReportItem.ended(new AllocationId(1, 1), Outcome.SUCCEEDED)
                .with(ReportItem.RESULT, Opaque.of(new byte[40_000]));
        Command call = new Command.SyncSession("session", 0, new NodeReport("n1", List.of(end)), List.of());
        long roomBytes = (100 << 20) - log.view().sizeBytes();
        endedBytes = 100;

        admission.reserve(new Growth(roomBytes - 40_000, Limit.CHANGE));
        assertFalse(admission.postponesResults(call, log.view()));
        admission.reserve(new Growth(100, Limit.CHANGE));
        assertTrue(admission.postponesResults(call, log.view()));
        admission.reserve(new Growth(1, Limit.CHANGE));
        assertFalse(admission.postponesResults(call, log.view()));

        assertEquals(1, demandCount);
    }

    @Test
    void keepsNewWorkASixteenthBelowItsMarkWhileAsMuchHistoryIsLeft() {
        long bytes = MARK_BYTES - log.view().sizeBytes() - BUDGET_BYTES / 16;
        endedBytes = BUDGET_BYTES / 16;
        admit(bytes + 1, true).accept(new Accepted(7, 1, -1));
        endedBytes++;

        assertNull(admit(bytes + 1, true));
        admit(bytes, true).accept(new Accepted(7, 2, -1));
        assertNotNull(admit(BUDGET_BYTES - log.view().sizeBytes(), false));

        assertEquals(List.of(new Accepted(7, 1, -1), new Busy(7), new Accepted(7, 2, -1)), responses);
    }

    @ParameterizedTest
    @CsvSource({"100, 100", "99000000, 10485760"})
    void lendsTheRoomOfHistoryToACommandThatCannotWait(long historyBytes, long lentBytes) {
        long bytes = MARK_BYTES - log.view().sizeBytes() + lentBytes;
        endedBytes = historyBytes;

        assertNull(admission.refusal(new Growth(bytes, Limit.NEW_WORK), log.view()));
        assertNotNull(admission.refusal(new Growth(bytes + 1, Limit.NEW_WORK), log.view()));
    }

    @ParameterizedTest
    @CsvSource({"4, ''", "5, [dropped to save memory]"})
    void dropsAMessageBeyondTheBudgetUnlessItReplacesOneAsLong(int level, String expected) {
        ManualLog region = ManualLog.withNode(level);
        AllocationId id =
                region.place(ServerFixture.job(JobKey.of("web"), 1)).get(0).id();
        ReportItem running = new ReportItem(id, ClientStatus.RUNNING, Health.HEALTHY);
        Command report = Command.Report.of("n1", List.of(running.withMessage("50 %")));
        budget.limit(1);

        assertEquals(
                Command.Report.of("n1", List.of(running.withMessage(expected))),
                admission.fitted(report, region.view()));
        region.write(Command.Report.of("n1", List.of(running.withMessage("40 %"))));
        assertEquals(report, admission.fitted(report, region.view()));
        assertEquals(1, admission.trimmer().trimCount());
    }

    private static Limit limitOf(boolean isNewWork) {
        return isNewWork ? Limit.NEW_WORK : Limit.CHANGE;
    }

    private static Refusal full(long sizeMiB, long budgetMiB) {
        return Refusal.of(RefusalCode.STATE_FULL, sizeMiB, budgetMiB, 1);
    }

    private Consumer<Answer> admit(long bytes, boolean isNewWork) {
        return admission.admit(new Growth(bytes, limitOf(isNewWork)), log.view(), 7, responses::add);
    }

    private final class History implements ReclaimableSpace {
        @Override
        public long endedBytes() {
            return endedBytes;
        }

        @Override
        public long possibleBytes() {
            return endedBytes + unseenBytes;
        }

        @Override
        public void demand() {
            demandCount++;
        }
    }
}
