package dev.steppe.leader.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.Command.ChangeVariable.Operation;
import dev.steppe.command.Submission;
import dev.steppe.keyvalue.Tables;
import dev.steppe.leader.retention.Growth.Limit;
import dev.steppe.model.job.HeapSize;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Preservation;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.pipeline.DependencyRows;
import dev.steppe.pipeline.DependencyRows.Role;
import dev.steppe.state.StateStore;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The commands whose effect depends on stored values. */
final class GrowthTest {
    private static final String KEY = Tables.VARIABLES.prefix() + "default/a";

    private final StateStore store = new StateStore();

    @Test
    void aPeriodicJobCountsTheParsedFormOfEachExpression() {
        Job plain = Job.batch("report");
        Lineage.Periodic times = new Lineage.Periodic(true, List.of("1 * * * *", "2 * * * *"), false, "UTC");

        long addedBytes = HeapSize.of(plain.withLineage(new Lineage(times, null, "", false))) - HeapSize.of(plain);

        assertTrue(addedBytes > 2 * 1_100, addedBytes + " bytes");
    }

    @Test
    void aNewVariableIsNewWorkUnlessItIsLocked() {
        assertEquals(Limit.NEW_WORK, ofVariable(Operation.PUT, 100).limit());
        assertEquals(Limit.CHANGE, ofVariable(Operation.ACQUIRE_AND_PUT, 100).limit());
    }

    @Test
    void aStoredVariableCountsOnlyWhatItGains() {
        store.tx().putKeyValue(KEY, Opaque.of("x".repeat(800)), 1);
        store.commit(1, 1);

        assertEquals(new Growth(800, Limit.CHANGE), ofVariable(Operation.PUT, 1_600));
        assertEquals(Growth.NONE, ofVariable(Operation.PUT, 800));
        assertEquals(Growth.NONE, ofVariable(Operation.ACQUIRE, 1_600));
        assertEquals(Growth.NONE, ofVariable(Operation.RENEW, 0));
        assertEquals(Growth.NONE, ofVariable(Operation.DELETE, 0));
    }

    @Test
    void aPreservedCountRequestsNoAllocations() {
        store.tx().putJob(new JobVersion(job(1), 0, 0, 0, false, false, 0, new JobVersion.Indexes(1, 1, 1, 0)));
        store.commit(1, 1);

        assertEquals(Growth.NONE, ofSubmission(new Preservation(true, false)));
        assertEquals(Limit.NEW_WORK, ofSubmission(new Preservation(false, true)).limit());
    }

    @Test
    void countsTheRowsOfDependencies() {
        String[] ids = IntStream.range(0, 100).mapToObj(i -> "job-" + i).toArray(String[]::new);
        Job waiting = job(1).afterSuccessOf(ids);
        long beforeBytes = store.view().sizeBytes();
        long estimateBytes = JobGrowth.of(waiting, Opaque.NONE, store.view()).bytes();

        for (String id : ids) {
            for (Role role : List.of(Role.FOLLOWS, Role.FOLLOWED_BY)) {
                String key = DependencyRows.TABLE.storedKey(new DependencyRows.Key(waiting.key(), role, id));
                store.tx().putKeyValue(key, Opaque.of("s"), 1);
            }
        }
        store.commit(1, 1);

        assertTrue(estimateBytes >= store.view().sizeBytes() - beforeBytes + HeapSize.of(waiting));
    }

    private Growth ofVariable(Operation operation, int valueBytes) {
        Opaque value = Opaque.of("x".repeat(valueBytes));
        return GrowthTable.of(
                new Command.ChangeVariable(KEY, operation, value, Command.ANY_INDEX, "", Opaque.NONE), store.view());
    }

    private Growth ofSubmission(Preservation preservation) {
        var submission = new Command.Submit(new Submission(job(9), Command.ANY_INDEX, 1));
        return GrowthTable.of(
                new Command.Submit(submission.items().get(0).with(Submission.PRESERVATION, preservation)),
                store.view());
    }

    private static Job job(int count) {
        return Job.of("web", TaskGroup.of("g", count, Task.of("t", "exec", 100, 100)));
    }
}
