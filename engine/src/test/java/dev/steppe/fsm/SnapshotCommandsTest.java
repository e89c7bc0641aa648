package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.CommandOutcome.Done;
import dev.steppe.command.CommandOutcome.Refused;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.ImageBytes;
import dev.steppe.state.StateImage;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateView;
import dev.steppe.worker.WorkerSessions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.DeflaterInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An operator's snapshot, restored into a log that is behind it in index, term and time. */
final class SnapshotCommandsTest {
    private static final int CHUNK_BYTES = 100;
    private static final Command EPOCH = new Command.BeginEpoch(1_800_000_000_000L, 5);

    private final Job saved = StateSamples.job("saved", 2, 100);
    private final Job later = StateSamples.job("later", 1, 100);
    private final FsmWorld origin = new FsmWorld();
    private final List<StateView> views = new ArrayList<>();
    private EngineFsm fsm = new EngineFsm(views::add);
    private byte[] image = new byte[0];
    private long index;

    @BeforeEach
    void save() throws OperatingFault {
        origin.apply(EPOCH);
        origin.nodes(StateSamples.node("n", 4_000));
        origin.runAll(saved, "n");
        for (int i = 0; i < 100; i++) {
            origin.submit(saved);
        }
        image = ImageBytes.of(new StateImage(origin.view()));
    }

    private CommandOutcome apply(Command command) {
        index++;
        CommandOutcome outcome = fsm.apply(new EntryPosition().at(index, 1, index), command);
        fsm.applied(index, index);
        return outcome;
    }

    private StateView view() {
        return views.get(views.size() - 1);
    }

    private static Command submit(Job job) {
        return new Command.Submit(job, Command.ANY_INDEX, 7);
    }

    private Command.RestoreSnapshot stage(long uploadId, byte[] bytes, int chunkBytes) {
        int count = 0;
        for (int from = 0; from < bytes.length; from += chunkBytes) {
            byte[] chunk = Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + chunkBytes));
            assertEquals(
                    Done.class,
                    apply(new Command.StageSnapshot(uploadId, count++, Opaque.of(chunk)))
                            .getClass());
        }
        return new Command.RestoreSnapshot(uploadId, count, 0);
    }

    @Test
    void aRestoredSessionHasNotSupersededTheWorkerThatCameAfterIt() throws OperatingFault {
        origin.apply(new Command.OpenSession("n", "old", origin.index(), List.of()));
        long openIndex = origin.index();
        assertTrue(WorkerSessions.isTaken(origin.view(), "n", openIndex));

        apply(stage(1, ImageBytes.of(new StateImage(origin.view())), 10_000));

        assertTrue(WorkerSessions.isOpen(view(), "n", "old"));
        assertFalse(WorkerSessions.isTaken(view(), "n", openIndex + 1));
        assertTrue(WorkerSessions.isTaken(view(), "n", openIndex - 1));
    }

    private void restart() throws OperatingFault {
        long hash = fsm.stateHash();
        long viewIndex = view().index();
        byte[] bytes = ImageBytes.of(fsm.capture());
        fsm = new EngineFsm(views::add);
        fsm.restore(ImageBytes.source(bytes, 64));
        fsm.applied(index, index);
        assertEquals(hash, fsm.stateHash());
        assertEquals(viewIndex, view().index());
    }

    private static RefusalCode codeOf(CommandOutcome outcome) {
        return ((Refused) outcome).refusal().code();
    }

    @Test
    void continuesAboveBothLogsAcrossRestarts() throws OperatingFault {
        apply(submit(later));
        Command restore = stage(1, image, image.length / 2);
        restart();

        long restoredIndex = ((Done) apply(restore)).index();
        restart();
        apply(EPOCH);

        assertNull(view().job(later.key()));
        assertEquals(origin.state().allocationsOfJob(saved.key()), view().allocationsOfJob(saved.key()));
        assertEquals(List.of(), view().keyValues("", "", 1));
        assertTrue(restoredIndex > origin.index());
        assertEquals(origin.logTimeMs() + 1, view().logTimeMs());
        assertEquals(FsmWorld.TERM + 1, 1 + view().shift().term());
        assertEquals(restoredIndex + 2, ((CommandOutcome.JobRegistered) apply(submit(later))).index());
    }

    @Test
    void refusesCommandsFromBeforeTheRestoreUntilTheLeaderBeginsAgain() {
        apply(stage(1, image, CHUNK_BYTES));

        assertEquals(RefusalCode.STATE_JUST_RESTORED, codeOf(apply(new Command.StopJob(saved.key()))));
        apply(EPOCH);
        apply(submit(later));
        assertNotNull(view().job(later.key()));
    }

    private byte[] compressed() throws IOException {
        try (InputStream zlib = new DeflaterInputStream(new ByteArrayInputStream(image))) {
            return zlib.readAllBytes();
        }
    }

    @Test
    void restoresACompressedImageOnlyIfItIsWhole() throws IOException {
        byte[] damaged = compressed();
        damaged[damaged.length - 1]++;
        byte[] cut = Arrays.copyOf(damaged, damaged.length - 1);
        assertEquals(RefusalCode.SNAPSHOT_UNREADABLE, codeOf(apply(stage(1, damaged, CHUNK_BYTES))));
        assertEquals(RefusalCode.SNAPSHOT_UNREADABLE, codeOf(apply(stage(2, cut, CHUNK_BYTES))));

        apply(stage(3, compressed(), 1));
        assertEquals(origin.state().allocationsOfJob(saved.key()), view().allocationsOfJob(saved.key()));
    }

    @Test
    void refusesACompressedImageAtLevel2() throws IOException {
        fsm = EngineFsm.ofLog(views::add, HistorySink.NONE);
        apply(new Command.RaiseLevel(2));

        assertEquals(RefusalCode.SNAPSHOT_UNREADABLE, codeOf(apply(stage(1, compressed(), CHUNK_BYTES))));
    }

    @Test
    void goesForwardWithEachRestore() {
        long first = ((Done) apply(stage(1, image, CHUNK_BYTES))).index();
        long termShift = view().shift().term();
        apply(EPOCH);

        long second = ((Done) apply(stage(2, image, CHUNK_BYTES))).index();

        assertTrue(second > first);
        assertEquals(termShift + 1, view().shift().term());
    }

    @Test
    void keepsItsLevelAndEstimatesTimesForASnapshotOfLevel1() throws OperatingFault {
        FsmWorld older = FsmWorld.atLevel1();
        older.submit(saved);
        apply(EPOCH);
        int level = view().level();

        apply(stage(1, ImageBytes.of(new StateImage(older.view())), CHUNK_BYTES));
        restart();
        apply(EPOCH);
        long laterIndex = ((CommandOutcome.JobRegistered) apply(submit(later))).index();
        restart();

        assertEquals(level, view().level());
        assertEquals(7, view().timeline().writtenMs(older.index()));
        assertEquals(0, view().timeline().salt(older.index()));
        assertEquals(5, view().timeline().salt(laterIndex));
    }

    @Test
    void refusesAnUploadThatAnotherHasReplaced() {
        Command first = stage(1, image, CHUNK_BYTES);
        Command second = stage(2, image, CHUNK_BYTES);

        assertEquals(RefusalCode.SNAPSHOT_UPLOAD_REPLACED, codeOf(apply(new Command.StageSnapshot(1, 1, Opaque.NONE))));
        assertEquals(RefusalCode.SNAPSHOT_UPLOAD_REPLACED, codeOf(apply(first)));
        assertEquals(Done.class, apply(second).getClass());
    }

    @Test
    void keepsItsStateIfAnImageIsDamaged() {
        Random random = new Random(27);
        int refusedCount = 0;
        for (int round = 0; round < 500; round++) {
            fsm = new EngineFsm(views::add);
            apply(submit(later));
            byte[] damaged = image.clone();
            damaged[random.nextInt(Math.min(damaged.length, 1_500))] ^= (byte) (1 << random.nextInt(8));
            if (apply(stage(round, damaged, damaged.length)) instanceof Refused) {
                refusedCount++;
                assertNotNull(view().job(later.key()));
                assertEquals(List.of(), view().keyValues("", "", 1));
            }
        }
        assertTrue(refusedCount > 100, refusedCount + " refused");
    }
}
