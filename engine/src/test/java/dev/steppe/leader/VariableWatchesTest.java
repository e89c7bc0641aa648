package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.ChangedVariables;
import dev.steppe.gateway.GatewayMessage.VariablesMark;
import dev.steppe.gateway.GatewayMessage.WatchVariables;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.planner.EngineWorld;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class VariableWatchesTest {
    private static final AllocationId ONE = AllocationId.of(1, 1, 1);
    private static final AllocationId OTHER = AllocationId.of(1, 1, 2);
    private static final AllocationId ELSEWHERE = AllocationId.of(1, 1, 3);

    private final EngineWorld region = new EngineWorld();
    private final VariableWatches watches =
            new VariableWatches((nodeId, known, view) -> known.allocation().equals(ELSEWHERE)
                    ? List.of()
                    : List.of("all", "of-" + known.allocation().sequence()));
    private final List<Answer> responses = new ArrayList<>();
    private long nowMs = 1_000;

    private void write(Write... writes) {
        region.apply(new Command.WriteKeyValues(List.of(writes)));
        watches.onView(region.view());
        watches.doWork(region.view(), nowMs);
    }

    private static Write put(AllocationId allocation) {
        return Write.put("of-" + allocation.sequence(), Opaque.of("{}"), Command.ANY_INDEX);
    }

    private void watch(List<VariablesMark> known) {
        watches.add(new WatchVariables(responses.size() + 1, "n1", known), responses::add, region.view(), nowMs);
    }

    private List<VariablesMark> last() {
        return ((ChangedVariables) responses.get(responses.size() - 1)).changed();
    }

    /** Waits for changes of both allocations. */
    private List<VariablesMark> watchBoth() {
        watch(List.of(new VariablesMark(ONE, 0), new VariablesMark(OTHER, 0), new VariablesMark(ELSEWHERE, 0)));
        List<VariablesMark> known = last();
        assertEquals(
                List.of(ONE, OTHER),
                known.stream().map(VariablesMark::allocation).toList(),
                "what the client does not know, it learns at once");
        watch(known);
        assertEquals(1, responses.size(), "nothing has changed");
        return known;
    }

    @Test
    void namesTheAllocationWhoseVariablesChange() {
        List<VariablesMark> before = watchBoth();
        write(Write.put("others", Opaque.of("{}"), Command.ANY_INDEX));
        assertEquals(1, responses.size(), "no task may read that");
        write(put(OTHER));
        assertEquals(1, last().size());
        assertEquals(OTHER, last().get(0).allocation());
        assertNotEquals(before.get(1), last().get(0));
    }

    @Test
    void findsWhatChangedWhileNobodyWaited() {
        write(put(ONE));
        List<VariablesMark> known = watchBoth();
        write(Write.delete("of-" + ONE.sequence(), Command.ANY_INDEX));
        assertEquals(2, responses.size());
        write(put(ONE));
        watch(known);
        assertEquals(ONE, last().get(0).allocation());
    }

    @Test
    void answersAfterTheLongestWaitAndWhenANewerRequestComes() {
        List<VariablesMark> known = watchBoth();
        watch(known);
        assertEquals(List.of(), last());
        nowMs += VariableWatches.WAIT_MAX_MS;
        watches.doWork(region.view(), nowMs);
        assertEquals(3, responses.size());
        assertEquals(List.of(), last());
    }

    @Test
    void returnsWhoWaitsWhenTheServerNoLongerLeads() {
        List<VariablesMark> known = watchBoth();
        List<LeaderMessage.Request> again = new ArrayList<>();
        watches.end(again::add);
        assertEquals(
                List.of(new WatchVariables(2, "n1", known)),
                again.stream().map(LeaderMessage.Request::message).toList());
    }
}
