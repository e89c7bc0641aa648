package dev.steppe.leader.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.CommandTypes;
import dev.steppe.command.Submission;
import dev.steppe.keyvalue.Receipts;
import dev.steppe.keyvalue.Tables;
import dev.steppe.keyvalue.VariableLock;
import dev.steppe.leader.retention.Growth.Limit;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.HeapSize;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.planner.EngineWorld;
import dev.steppe.server.ServerFixture;
import dev.steppe.state.table.RowSize;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The estimate for each kind of command. Job {@code web} runs with three allocations. */
final class CommandGrowthTest {
    private static final Job WEB = job("web", 1, 2);
    private static final Opaque TEXT = Opaque.of("x".repeat(300));
    private static final String VARIABLE = Tables.VARIABLES.prefix() + "default/a";

    private final EngineWorld world = new EngineWorld();

    static Stream<Arguments> commands() {
        Job other = job("db", 2, 3);
        var dispatch = new Command.Dispatch(WEB.key(), new TreeMap<>(Map.of("a", "b")), TEXT, 0);
        var launch = new Command.LaunchPeriodic(WEB.key(), 0);
        long childBytes = 512 + HeapSize.withoutGroups(WEB) + 3 * RowSize.ALLOCATION_BYTES;
        long ownBytes = HeapSize.of(dispatch.items().get(0).meta()) + HeapSize.of(TEXT) * 4 / 3;
        Growth dispatched = new Growth(childBytes + ownBytes, Limit.NEW_WORK);
        long rowBytes = RowSize.of("a", TEXT);
        long variableBytes = RowSize.of(VARIABLE, TEXT);
        var pool = new Command.PutNodePool(NodePool.of("gpu"));
        long poolBytes = 512 + HeapSize.of("gpu");
        String lock = VariableLock.TABLE.prefix() + "default/a";
        return Stream.of(
                Arguments.of(submit(WEB), Growth.NONE),
                Arguments.of(submit(job("web", 1, 1)), new Growth(versionBytes(WEB, Opaque.NONE, 0), Limit.LAST)),
                Arguments.of(
                        new Command.ScaleGroup(WEB.key(), "b", 1, Command.ANY_INDEX, 0).withEvent(TEXT),
                        new Growth(versionBytes(WEB, TEXT, 0), Limit.UPKEEP)),
                Arguments.of(
                        new Command.TagVersion(WEB.key(), 0, "good"), new Growth(HeapSize.of("good"), Limit.UPKEEP)),
                Arguments.of(new Command.TagVersion(WEB.key(), 0, ""), Growth.NONE),
                Arguments.of(
                        put(Receipts.TABLE.prefix() + "a"),
                        new Growth(RowSize.of(Receipts.TABLE.prefix() + "a", TEXT), Limit.LAST)),
                Arguments.of(submit(WEB.withPriority(60)), new Growth(versionBytes(WEB, Opaque.NONE, 0), Limit.CHANGE)),
                Arguments.of(submit(job("web", 1, 4)), new Growth(versionBytes(WEB, Opaque.NONE, 2), Limit.NEW_WORK)),
                Arguments.of(
                        new Command.Submit(submit(other).items().get(0).with(Submission.SOURCE, TEXT)),
                        new Growth(versionBytes(other, TEXT, 5), Limit.NEW_WORK)),
                Arguments.of(dispatch, dispatched),
                Arguments.of(new Command.Dispatch(dispatch.items().get(0).named("new")), dispatched),
                Arguments.of(
                        new Command.Dispatch(
                                dispatch.items().get(0).named("new").with(ChildRequest.PRIORITY, 60)),
                        dispatched),
                Arguments.of(new Command.Dispatch(dispatch.items().get(0).named("old")), Growth.NONE),
                Arguments.of(
                        new Command.Dispatch(
                                JobKey.of("later"), dispatch.items().get(0).meta(), TEXT, 0),
                        new Growth(512 + ownBytes, Limit.NEW_WORK)),
                Arguments.of(launch, new Growth(childBytes, Limit.NEW_WORK)),
                Arguments.of(launch.forced(), new Growth(childBytes, Limit.NEW_WORK)),
                Arguments.of(
                        new Command.RecordScalingEvent(WEB.key(), "a", TEXT),
                        new Growth(HeapSize.of(TEXT), Limit.CHANGE)),
                Arguments.of(pool, new Growth(poolBytes, Limit.CHANGE)),
                Arguments.of(new Command.WithKeyValues(pool, put("a")), new Growth(poolBytes + rowBytes, Limit.CHANGE)),
                Arguments.of(
                        new Command.WithKeyValues(pool, put(VARIABLE)),
                        new Growth(poolBytes + variableBytes, Limit.NEW_WORK)),
                Arguments.of(
                        new Command.WithKeyValues(new Command.DeregisterJob(WEB.key(), false, 0, false), put("a")),
                        Growth.NONE),
                Arguments.of(put("a", "b"), new Growth(2 * rowBytes, Limit.CHANGE)),
                Arguments.of(put(VARIABLE, lock), new Growth(variableBytes, Limit.CHANGE)),
                Arguments.of(put("operator/a"), Growth.NONE),
                Arguments.of(
                        put(TaskStateKeys.PREFIX + "a"),
                        new Growth(RowSize.of(TaskStateKeys.PREFIX + "a", TEXT), Limit.UPKEEP)),
                Arguments.of(new Command.WriteKeyValues(List.of(Write.delete("a", 1))), Growth.NONE),
                Arguments.of(
                        new Command.ChangeVariable(
                                VARIABLE, Command.ChangeVariable.Operation.ACQUIRE, TEXT, 0, "", TEXT),
                        new Growth(variableBytes, Limit.CHANGE)),
                Arguments.of(new Command.StopJob(WEB.key()), Growth.NONE));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("commands")
    void estimatesWhatACommandAdds(Command command, Growth expected) {
        world.submit(WEB);
        world.submit(job("web/dispatch-old", 1, 1));

        assertEquals(expected, GrowthTable.of(command, world.view()));
    }

    @Test
    void everyCommandStatesItsGrowth() {
        assertEquals(
                List.of(),
                CommandTypes.all().stream()
                        .filter(type -> !GrowthTable.hasRow(type))
                        .toList(),
                "add a row to GrowthTable");
    }

    @Test
    void countsTheSourceAndTheAddedAllocationsOfAKeptVersion() {
        world.submit(WEB);
        world.submit(job("web", 1, 0));

        assertEquals(new Growth(versionBytes(WEB, TEXT, 2), Limit.UPKEEP), JobGrowth.of(WEB, TEXT, world.view()));
    }

    @Test
    void countsEvaluationsOnlyWhilePlanningIsPaused() {
        world.submit(WEB);
        Command evaluate = new Command.EvaluateJob(WEB.key(), false);
        assertEquals(Growth.NONE, GrowthTable.of(evaluate, world.view()));
        SchedulerConfig usual = SchedulerConfig.DEFAULT;

        world.apply(new Command.SetSchedulerConfig(
                new SchedulerConfig(usual.algorithm(), usual.preemption(), false, false, true)));

        Growth queued = new Growth(RowSize.QUEUED_BYTES, Limit.UPKEEP);
        assertEquals(queued, GrowthTable.of(evaluate, world.view()));
        assertEquals(queued, GrowthTable.of(submit(WEB), world.view()));
    }

    @Test
    void countsAnAllocationOfASystemJobForEachNode() {
        world.apply(new Command.RegisterNodes(List.of(ServerFixture.node("n1"), ServerFixture.node("n2"))));
        Job system = job("logs", 1, 1).withType(JobType.SYSTEM);

        assertEquals(
                versionBytes(system, Opaque.NONE, 4),
                GrowthTable.of(submit(system), world.view()).bytes());
    }

    @Test
    void takesAChangeOfAStoppedJobForNewWork() {
        world.submit(WEB);
        world.apply(new Command.StopJob(WEB.key()));

        assertEquals(
                new Growth(versionBytes(WEB, Opaque.NONE, 3), Limit.NEW_WORK),
                GrowthTable.of(submit(WEB.withPriority(60)), world.view()));
    }

    private static long versionBytes(Job job, Opaque source, long addedCount) {
        return 512 + HeapSize.of(job) + HeapSize.of(source) + addedCount * RowSize.ALLOCATION_BYTES;
    }

    private static Command.WriteKeyValues put(String... keys) {
        return new Command.WriteKeyValues(
                Stream.of(keys).map(key -> Write.put(key, TEXT, 0)).toList());
    }

    private static Command.Submit submit(Job job) {
        return new Command.Submit(job, Command.ANY_INDEX, 0);
    }

    private static Job job(String id, int firstCount, int secondCount) {
        Task task = Task.of("t", "exec", 100, 100);
        return Job.of(id, TaskGroup.of("a", firstCount, task), TaskGroup.of("b", secondCount, task));
    }
}
