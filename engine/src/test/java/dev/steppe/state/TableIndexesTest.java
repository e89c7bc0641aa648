package dev.steppe.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.TableIndexes.Table;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TableIndexesTest {
    private static final Job JOB = Job.of("web", TaskGroup.of("g", 1, Task.of("t", "exec", 100, 100)));

    private final StateStore store = new StateStore();
    private final EngineFsm fsm = new EngineFsm(store, view -> {});
    private long index;

    @Test
    void nameTheEntryAndNotTheEndOfItsBatch() {
        applyBatch(submit(), put("a"), new Command.SetSchedulerConfig(SchedulerConfig.DEFAULT), put("b"));

        TableIndexes indexes = store.view().tableIndexes();
        assertEquals(1, indexes.of(Table.JOBS));
        assertEquals(1, indexes.of(Table.EVALUATIONS));
        assertEquals(3, indexes.of(Table.SETTINGS));
        assertEquals(4, indexes.of(Table.KEY_VALUES));
        assertEquals(0, indexes.of(Table.NODES));
    }

    @Test
    void keepARemovalThroughASnapshotAndTheNextCommit() throws OperatingFault {
        applyBatch(submit(), new Command.PurgeJob(JOB.key(), 0), put("a"));

        TableIndexes loaded = reloaded().commit(index + 1, index).tableIndexes();
        assertEquals(2, loaded.of(Table.JOBS));
        assertEquals(store.view().tableIndexes(), loaded);
        assertEquals(loaded, StateStore.continuing(store.view()).view().tableIndexes());
    }

    @Test
    void beginAtTheEndOfAnOlderSnapshotAndAgreeOnceTheLevelRises() throws OperatingFault {
        store.tx().putLevel(2);
        applyBatch(submit(), put("a"));
        assertEquals(TableIndexes.allAt(2), reloaded().view().tableIndexes());

        applyBatch(new Command.RaiseLevel(3), put("b"));
        assertEquals(3, store.view().tableIndexes().of(Table.JOBS));
    }

    private void applyBatch(Command... commands) {
        for (Command command : commands) {
            index++;
            fsm.apply(new EntryPosition().at(index, 1, index), command);
        }
        fsm.applied(index, index);
    }

    private StateStore reloaded() throws OperatingFault {
        StateStore other = new StateStore();
        new EngineFsm(other, view -> {}).restore(ImageBytes.source(ImageBytes.of(fsm.capture()), 100));
        return other;
    }

    private static Command submit() {
        return new Command.Submit(JOB, Command.ANY_INDEX, 1);
    }

    private static Command put(String key) {
        return new Command.WriteKeyValues(
                List.of(Command.WriteKeyValues.Write.put(key, Opaque.of("x"), Command.ANY_INDEX)));
    }
}
