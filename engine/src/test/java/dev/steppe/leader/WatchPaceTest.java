package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.AssignmentChanges;
import dev.steppe.gateway.GatewayMessage.ChangedVariables;
import dev.steppe.gateway.GatewayMessage.VariablesMark;
import dev.steppe.gateway.GatewayMessage.Watch;
import dev.steppe.gateway.GatewayMessage.WatchVariables;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the clients that wait for allocations or variables get their responses. */
final class WatchPaceTest {
    private final ManualLog log = ManualLog.withNode();
    private final NodeWatches nodes = new NodeWatches();
    private final VariableWatches variables = new VariableWatches((nodeId, known, view) -> List.of("key"));
    private final List<Answer> responses = new ArrayList<>();
    private StateView seen = log.view();

    @BeforeEach
    void follow() {
        log.onView = view -> {
            nodes.onView(seen, view);
            variables.onView(view);
            seen = view;
        };
    }

    @Test
    void respondsToTheChangesOfTenMillisecondsTogether() {
        watch(0);
        long nowMs = log.nowMs;
        for (long dueMs : List.of(nowMs, nowMs + 10)) {
            watch(log.view().index());
            log.place(job("job-" + dueMs, 1));
            assertEquals(0, dueMs == nowMs ? 0 : nodes.doWork(log.view(), dueMs - 1));
            assertEquals(1, nodes.doWork(log.view(), dueMs));
        }
        watch(log.view().index());

        assertEquals(0, nodes.doWork(log.view(), nowMs + 29_999));
        assertEquals(1, nodes.doWork(log.view(), nowMs + 30_000));
    }

    @ParameterizedTest
    @CsvSource({"1000, AssignmentChanges", "1001, Assigned"})
    void namesEverythingInsteadOfVeryManyChanges(int count, String kind) {
        log.write(new Command.RegisterNodes(List.of(Node.of("n1", "dc1", new Resources(900_000, 900_000, 900_000)))));
        watch(0);
        long index = log.view().index();
        log.place(job("web", count));

        watch(index);

        assertEquals(kind, responses.get(1).getClass().getSimpleName());
    }

    @Test
    void namesAnAllocationAgainThatWasUpdatedInPlaceAndOneThatWasStopped() {
        AllocationId id = log.place(job("web", 1)).get(0).id();
        watch(0);
        long index = log.view().index();
        log.place(job("web", 1).withPriority(60));
        watch(index);
        assertEquals(
                1, ((AssignmentChanges) responses.get(1)).assignments().get(0).jobVersion());

        index = log.view().index();
        log.write(new Command.StopJob(JobKey.of("web")));
        log.commit(log.planOf(JobKey.of("web")));
        watch(index);

        assertEquals(new AssignmentChanges(7, log.view().index(), index, List.of(), List.of(id)), responses.get(2));
    }

    @Test
    void namesEverythingOnceAfterEachForcedCollection() {
        watch(0);
        for (int expectedCount : List.of(1, 0)) {
            watch(log.view().index());
            nodes.onForcedCollection(5);
            log.nowMs += 10;
            assertEquals(expectedCount, nodes.doWork(log.view(), log.nowMs));
        }
    }

    @Test
    void returnsOnlyTheNewestRequestOfEachNodeAndNeverRespondsToIt() {
        watch(0);
        List.of(1, 2).forEach(id -> nodes.add(new Watch(id, "n1", seen.index()), responses::add, seen, 0));
        List.of(3, 4).forEach(id -> variables.add(new WatchVariables(id, "n1", List.of()), responses::add, seen, 0));
        List<Long> again = new ArrayList<>();

        nodes.end(request -> again.add(request.message().requestId()));
        variables.end(request -> again.add(request.message().requestId()));
        responses.clear();
        variables.add(new WatchVariables(5, "n1", List.of()), responses::add, seen, 0);

        assertEquals(List.of(2L, 4L), again);
        assertEquals(List.of(), responses);
    }

    @Test
    void tellsAtMost256NodesOfAVariableInOneCycle() {
        var unknown = new VariablesMark(new AllocationId(1, 1), 0);
        variables.add(new WatchVariables(7, "n1", List.of(unknown)), responses::add, seen, 0);
        List<VariablesMark> known = ((ChangedVariables) responses.get(0)).changed();
        IntStream.range(0, 258)
                .forEach(i -> variables.add(new WatchVariables(i, "n" + i, known), responses::add, seen, 0));
        variables.add(new WatchVariables(7, "n0", List.of()), responses::add, seen, 0);

        log.write(Write.put("key", Opaque.NONE, 0));

        assertEquals(
                List.of(256, 1, 0, 1),
                Stream.of(0, 0, 29_999, 30_000)
                        .map(nowMs -> variables.doWork(seen, nowMs))
                        .toList());
    }

    private void watch(long sinceIndex) {
        nodes.add(new Watch(7, "n1", sinceIndex), responses::add, log.view(), log.nowMs);
    }

    private static Job job(String id, int count) {
        return Job.of(
                id, TaskGroup.of("g", count, Task.of("t", "docker", 10, 10)).withUpdate(Update.NONE));
    }
}
