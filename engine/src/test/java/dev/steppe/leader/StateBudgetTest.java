package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.Busy;
import dev.steppe.gateway.GatewayMessage.Propose;
import dev.steppe.keyvalue.Tables;
import dev.steppe.leader.retention.StateBudget;
import dev.steppe.metrics.StateUsage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Server 1 of three. */
final class StateBudgetTest {
    private final ManualLog log = new ManualLog();
    private final StateBudget budget = new StateBudget(log);
    private final List<Ask> requests = new ArrayList<>();
    private Consumer<Answer> onResponse;

    @BeforeEach
    void limit() {
        log.membership = ManualLog.group(3, 0);
        budget.limit(5_000);
    }

    @ParameterizedTest
    @CsvSource({"4999, 4999, 2", "5000, 5000, 1"})
    void takesTheSmallestBudgetOfTheMembers(long otherBytes, long expectedBytes, int memberId) {
        log.write(
                Tables.STATE_BUDGETS.put(1, 10L, 0),
                Tables.STATE_BUDGETS.put(2, otherBytes, 0),
                Tables.STATE_BUDGETS.put(9, 10L, 0));

        check(log, 0);

        assertEquals(expectedBytes, budget.bytes());
        assertEquals(new StateUsage(log.view().sizeBytes(), expectedBytes, memberId), budget.usage(log.view()));
    }

    @Test
    void sendsItsBudgetWithOneRequestAtATimeUntilItIsStored() {
        log.membership = ManualLog.group(2, 0);
        assertEquals(List.of(1, 0), List.of(check(log, 0), check(log, 250)));
        onResponse.accept(new Busy(0));
        log.write(Tables.STATE_BUDGETS.put(1, 4_000L, 0));
        long storedIndex = log.view().index();
        assertEquals(List.of(0, 1), List.of(check(log, 499), check(log, 500)));
        onResponse.accept(new Busy(0));
        log.write(Tables.STATE_BUDGETS.put(1, 5_000L, Command.ANY_INDEX));
        assertEquals(0, check(log, 750));

        assertEquals(
                Stream.of(0L, storedIndex)
                        .map(index -> new Propose(
                                0, new Command.WriteKeyValues(List.of(Tables.STATE_BUDGETS.put(1, 5_000L, index)))))
                        .toList(),
                requests);
    }

    @ParameterizedTest
    @ValueSource(strings = {"leaderless", "alone", "removed", "old"})
    void sendsNothingThatNobodyWouldStoreOrRead(String situation) {
        log.leaderId = situation.equals("leaderless") ? -1 : 2;
        log.membership = ManualLog.group(situation.equals("alone") ? 1 : 3, 0);
        log.isRemoved = situation.equals("removed");

        assertEquals(0, check(situation.equals("old") ? new ManualLog(0) : log, 0));
    }

    @Test
    void sendsItsBudgetToALeaderWithTheLowestId() {
        log.leaderId = 0;

        assertEquals(1, check(log, 0));
    }

    private int check(ManualLog state, long nowMs) {
        return budget.doWork(state.view(), nowMs, (request, receiver) -> {
            requests.add(request);
            onResponse = receiver;
        });
    }
}
