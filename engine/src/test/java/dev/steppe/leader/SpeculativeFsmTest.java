package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.fsm.CollectedAllocation;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.fsm.HistorySink;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.raft.api.machine.SnapshotImage;
import dev.steppe.raft.api.machine.SnapshotSource;
import dev.steppe.server.ServerFixture;
import dev.steppe.state.ImageBytes;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The log time of an entry is its index. */
final class SpeculativeFsmTest {
    private static final Command COLLECT =
            new Command.Collect(new Cutoffs(0, 0, 0, 0, 0), List.of(), List.of(), List.of(), List.of(), List.of());

    private final List<AppendedView> appended = new ArrayList<>();
    private final List<StateView> committed = new ArrayList<>();
    private final List<Long> collectedAtMs = new ArrayList<>();
    private final SpeculativeFsm fsm = new SpeculativeFsm(appended::add, committed::add, new History());
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

    private final class History implements HistorySink {
        @Override
        public void collected(List<CollectedAllocation> rows, long logTimeMs, int level) {
            collectedAtMs.add(logTimeMs);
        }

        @Override
        public boolean exceedsSnapshot() {
            return true;
        }

        @Override
        public @Nullable SnapshotImage capture() {
            return null;
        }

        @Override
        public void restore(SnapshotSource section) {}
    }

    @Test
    void publishesAViewForEachCommandOfABatchOnRequest() {
        fsm.publishEveryEntryWhile(() -> true);
        int length = new CommandCodec().encode(submit("a"), buffer, 0);
        fsm.apply(new EntryPosition().at(1, 1, 1), buffer, 0, length);
        fsm.apply(new EntryPosition().at(2, 1, 2), buffer, 0, length);
        fsm.applied(3, 3); // The batch ends with an entry that is no command.
        fsm.applyUncommitted(new EntryPosition().at(4, 1, 4), buffer, 0, length);
        fsm.applyUncommitted(new EntryPosition().at(5, 1, 5), buffer, 0, length);
        fsm.appended(5, 5);
        assertEquals(3, committed.size());
        fsm.applied(5, 5);
        List<Long> indexes = committed.stream().map(StateView::index).toList();
        assertEquals(List.of(1L, 2L, 3L, 4L, 5L), indexes);
        assertEquals(1, committed.get(0).evaluationsOfJob(JobKey.of("a")).size());
    }

    @Test
    void publishesEachViewAgainWhenItIsCommitted() {
        append(1, submit("a"));
        append(2, submit("b"));
        append(3, submit("c"));
        assertEquals(List.of(), committed);
        fsm.applied(2, 2);
        assertEquals(List.of(1L, 2L), committed.stream().map(StateView::index).toList());
        assertEquals(
                List.of(true, true, false),
                appended.stream().map(AppendedView::isCommitted).toList());
    }

    @Test
    void hashesAndCapturesTheCommittedState() throws OperatingFault {
        commit(1, submit("a"));
        long hash = fsm.stateHash();
        append(2, submit("b"));
        assertEquals(hash, fsm.stateHash());
        SpeculativeFsm other = new SpeculativeFsm(view -> {}, view -> {}, HistorySink.NONE);
        other.restore(ImageBytes.source(ImageBytes.of(fsm.capture()), 4_096));
        assertEquals(hash, other.stateHash());
    }

    @Test
    void passesOnlyCommittedCollectionsToTheHistory() {
        commit(1, COLLECT);
        append(2, COLLECT);
        append(3, COLLECT);
        assertEquals(List.of(1L), collectedAtMs);
        fsm.applied(2, 2);
        assertEquals(List.of(1L, 2L), collectedAtMs);
        fsm.rollBack();
        commit(3, submit("a"));
        assertEquals(List.of(1L, 2L), collectedAtMs);
    }

    /** The lost job and its replacement get the same ordinal. */
    @Test
    void continuesFromTheCommittedViewAfterARollback() {
        commit(1, submit("a"));
        append(2, submit("lost"));
        append(3, submit("also-lost"));
        fsm.rollBack();
        commit(2, submit("b"));
        StateView view = committed.get(1);
        assertNull(view.job(JobKey.of("lost")));
        assertNotNull(view.job(JobKey.of("a")));
        assertEquals(1, view.journal().sinceIndex());
        assertEquals(List.of(JobKey.of("b")), view.journal().jobs());
        assertNull(committed.get(0).job(JobKey.of("b")));
        assertTrue(appended.get(3).isNewerThan(appended.get(2)));
        assertFalse(appended.get(3).follows(appended.get(0)));
    }

    @Test
    void restoresASnapshotThatEndsBeforeItsUncommittedEntries() throws OperatingFault {
        commit(1, submit("a"));
        byte[] image = ImageBytes.of(fsm.capture());
        append(2, submit("lost"));
        fsm.restore(ImageBytes.source(image, 4_096));
        fsm.applied(1, 1);
        assertEquals(committed.get(0).stateHash(), committed.get(1).stateHash());
        assertTrue(appended.get(2).isNewerThan(appended.get(1)));
    }

    @Test
    void requestsOneSnapshotForHistoryThatARestoredSnapshotLacks() throws OperatingFault {
        List<Integer> requestedAtViews = new ArrayList<>();
        fsm.onSnapshotRequested(() -> requestedAtViews.add(committed.size()));
        commit(1, submit("a"));
        fsm.restore(ImageBytes.source(ImageBytes.of(fsm.capture()), 4_096));
        fsm.applied(1, 1);
        commit(2, submit("b"));
        commit(3, submit("c"));
        assertEquals(List.of(3), requestedAtViews);
    }

    @Test
    void hashesInTheVersionsOfAPlainStateMachine() {
        EngineFsm plain = EngineFsm.ofLog(view -> {}, HistorySink.NONE);

        assertEquals(plain.hashVersion(), fsm.hashVersion());
        assertEquals(plain.formerStateHash(0), fsm.formerStateHash(0));
    }

    private static Command submit(String id) {
        return new Command.Submit(ServerFixture.job(JobKey.of(id), 1), Command.ANY_INDEX, 0);
    }

    private void append(long index, Command command) {
        int length = new CommandCodec().encode(command, buffer, 0);
        fsm.applyUncommitted(new EntryPosition().at(index, 1, index), buffer, 0, length);
        fsm.appended(index, index);
    }

    private void commit(long index, Command command) {
        int length = new CommandCodec().encode(command, buffer, 0);
        fsm.apply(new EntryPosition().at(index, 1, index), buffer, 0, length);
        fsm.applied(index, index);
    }
}
