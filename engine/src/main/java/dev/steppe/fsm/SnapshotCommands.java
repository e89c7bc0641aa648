package dev.steppe.fsm;

import dev.steppe.base.InvariantBroken;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.time.LogShift;
import dev.steppe.state.StateImageReader;
import dev.steppe.state.StateLoader;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateTx;
import java.util.List;
import java.util.Locale;

/**
 * Replaces the state by an operator's snapshot ({@code engine/docs/internals/snapshots.md}). Its image arrives in
 * chunks, which wait in the key-value table, so that a server that restarts or joins meanwhile has them too.
 *
 * <p>The chunks are stored under {@code snapshot-upload/}, and from apply level 3 on form one zlib stream. The first
 * chunk removes every other upload. The garbage collector removes an upload that has made no progress for four minutes.
 */
final class SnapshotCommands {
    private static final String CHUNKS = Command.StageSnapshot.KEY_PREFIX;
    /**
     * The minimum gap above the indexes of both logs, which leaves room for entries that a lost region wrote after the
     * snapshot was saved.
     */
    private static final long INDEX_GAP = 1 << 20;
    /** The highest index that can be restored: half of the range that the id of an evaluation can hold. */
    private static final long INDEX_MAX = 1L << 46;
    /**
     * How long the fence lasts at most. It ends by itself in case the epoch entry is lost without a change of leader.
     */
    private static final long FENCE_MS = 10_000;

    private final StateStore store;

    SnapshotCommands(StateStore store) {
        this.store = store;
    }

    /** Stores a chunk. The first chunk of an upload removes the chunks of all other uploads, finished or not. */
    static CommandOutcome stage(EntryTx entry, Command.StageSnapshot command) {
        StateTx state = entry.state();
        if (command.number() == 0) {
            dropChunks(state, entry.index());
        } else if (state.keyValue(key(command.uploadId(), command.number() - 1)) == null) {
            return entry.refused(RefusalCode.SNAPSHOT_UPLOAD_REPLACED);
        }
        state.putKeyValue(key(command.uploadId(), command.number()), command.chunk(), entry.index());
        return entry.done();
    }

    CommandOutcome restore(EntryTx entry, Command.RestoreSnapshot command) {
        List<KeyValue> chunks = entry.state().keyValues(prefix(command.uploadId()), "", Integer.MAX_VALUE);
        if (chunks.isEmpty() || chunks.size() != command.chunkCount()) {
            return entry.refused(RefusalCode.SNAPSHOT_UPLOAD_REPLACED);
        }
        dropChunks(entry.state(), entry.index());
        StagedImage image = new StagedImage(chunks, entry.state().follows(ApplyRule.IMAGES_ARE_COMPACT));
        StateImageReader reader = new StateImageReader(image);
        StateLoader loader;
        try (image) {
            loader = reader.read();
        } catch (OperatingFault | InvariantBroken | IllegalArgumentException fault) {
            // Only the loader has seen the rows, and a bad file must not stop the servers.
            return entry.refused(RefusalCode.SNAPSHOT_UNREADABLE, String.valueOf(fault.getMessage()));
        }
        int level = entry.state().level();
        if (loader.level() > level) {
            return entry.refused(RefusalCode.LEVEL_TOO_LOW, "restore this snapshot");
        }
        long highestIndex = Math.max(entry.index(), Math.max(reader.index(), command.minIndex()));
        if (highestIndex > INDEX_MAX) {
            return entry.refused(RefusalCode.SNAPSHOT_UNREADABLE, "index " + highestIndex + " is too high");
        }
        long index = highestIndex + INDEX_GAP;
        long logTimeMs = Math.max(entry.nowMs(), reader.logTimeMs());
        LogShift before = entry.state().shift();
        store.become(loader, index, logTimeMs);
        StateTx restored = store.tx();
        AllocationId last = restored.lastAllocationId();
        long term = Math.max(entry.term(), last == null ? 0 : last.term()) + 1;
        SettingCommands.raise(restored, level, index);
        store.putShift(new LogShift(
                before.index() + index - entry.index(),
                before.term() + term - entry.term(),
                before.logTimeMs() + logTimeMs - entry.nowMs(),
                index,
                logTimeMs + FENCE_MS));
        dropChunks(restored, index); // The snapshot may have been saved during an upload.
        return new CommandOutcome.Done(index);
    }

    private static void dropChunks(StateTx state, long index) {
        for (KeyValue chunk : state.keyValues(CHUNKS, "", Integer.MAX_VALUE)) {
            state.dropKeyValue(chunk.key(), index);
        }
    }

    private static String prefix(long uploadId) {
        return CHUNKS + Long.toHexString(uploadId) + "/";
    }

    private static String key(long uploadId, int number) {
        return prefix(uploadId) + String.format(Locale.ROOT, "%08x", number);
    }
}
