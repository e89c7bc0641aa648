package dev.steppe.leader.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.Submission;
import dev.steppe.keyvalue.Tables;
import dev.steppe.keyvalue.VariableLock;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.job.HeapSize;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.planner.EngineWorld;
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
        Growth dispatched = new Growth(childBytes + ownBytes, true);
        long rowBytes = RowSize.of("a", TEXT);
        long variableBytes = RowSize.of(VARIABLE, TEXT);
        var pool = new Command.PutNodePool(NodePool.of("gpu"));
        String lock = VariableLock.TABLE.prefix() + "default/a";
        return Stream.of(
                Arguments.of(submit(WEB), Growth.NONE),
                Arguments.of(submit(job("web", 1, 1)), Growth.NONE),
                Arguments.of(submit(WEB.withPriority(60)), new Growth(versionBytes(WEB, Opaque.NONE, 0), false)),
                Arguments.of(submit(job("web", 1, 4)), new Growth(versionBytes(WEB, Opaque.NONE, 2), true)),
                Arguments.of(
                        new Command.Submit(submit(other).items().get(0).with(Submission.SOURCE, TEXT)),
                        new Growth(versionBytes(other, TEXT, 5), true)),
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
                        new Growth(512 + ownBytes, true)),
                Arguments.of(launch, new Growth(childBytes, true)),
                Arguments.of(launch.forced(), new Growth(childBytes, true)),
                Arguments.of(
                        new Command.RecordScalingEvent(WEB.key(), "a", TEXT), new Growth(HeapSize.of(TEXT), false)),
                Arguments.of(pool, new Growth(512, false)),
                Arguments.of(new Command.WithKeyValues(pool, put("a")), new Growth(512 + rowBytes, false)),
                Arguments.of(new Command.WithKeyValues(pool, put(VARIABLE)), new Growth(512 + variableBytes, true)),
                Arguments.of(
                        new Command.WithKeyValues(new Command.DeregisterJob(WEB.key(), false, 0, false), put("a")),
                        Growth.NONE),
                Arguments.of(put("a", "b"), new Growth(2 * rowBytes, false)),
                Arguments.of(put(VARIABLE, lock), new Growth(variableBytes, false)),
                Arguments.of(put("operator/a", TaskStateKeys.PREFIX + "a"), Growth.NONE),
                Arguments.of(new Command.WriteKeyValues(List.of(Write.delete("a", 1))), Growth.NONE),
                Arguments.of(
                        new Command.ChangeVariable(
                                VARIABLE, Command.ChangeVariable.Operation.ACQUIRE, TEXT, 0, "", TEXT),
                        new Growth(variableBytes, false)),
                Arguments.of(new Command.StopJob(WEB.key()), Growth.NONE));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("commands")
    void estimatesWhatACommandAdds(Command command, Growth expected) {
        world.submit(WEB);
        world.submit(job("web/dispatch-old", 1, 1));

        assertEquals(expected, Growth.of(command, world.view()));
    }

    @Test
    void takesAChangeOfAStoppedJobForNewWork() {
        world.submit(WEB);
        world.apply(new Command.StopJob(WEB.key()));

        assertEquals(
                new Growth(versionBytes(WEB, Opaque.NONE, 3), true),
                Growth.of(submit(WEB.withPriority(60)), world.view()));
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
