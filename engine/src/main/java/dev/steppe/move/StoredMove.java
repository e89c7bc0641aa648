package dev.steppe.move;

import dev.steppe.keyvalue.JsonFields;
import dev.steppe.keyvalue.KeyCodec;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.RowCodec;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.reason.ReleasedSpelling;
import dev.steppe.reconcile.DisruptionBudget;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.VerifyView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A requested move and its progress ({@code engine/docs/internals/moves.md}).
 *
 * @param position its position in the order of all moves
 * @param toNodeId empty in the skipped move by which a drain records that it has found no target
 * @param reason why it waits for its target, was skipped or has failed; otherwise none
 * @param holdsRoom whether the queue keeps other jobs from the capacity that the move needs and frees
 */
public record StoredMove(
        long position, String toNodeId, Terms terms, Phase phase, CodedReason reason, boolean holdsRoom) {
    /** The most moves of one request, which is one entry of the log. */
    public static final int MOVES_MAX = 10_000;

    /**
     * The most moves that are under way to one node at a time, so that only few moves fail on a node that starts
     * nothing.
     */
    public static final int PER_TARGET_MAX = 3;

    /** The moves, keyed by the allocation that moves, which owns the row. */
    public static final KeyValueTable<AllocationId, StoredMove> TABLE = new KeyValueTable<>(
            "move/",
            new KeyCodec<>(AllocationId::toString, StoredMove::idOf),
            RowCodec.json(1, move -> move.toFields(true), StoredMove::ofFields),
            (state, id, row) -> state.allocation(id) == null);

    private static final RowCodec<StoredMove> SPELLED =
            RowCodec.json(1, move -> move.toFields(false), StoredMove::ofFields);

    /**
     * What the request allows.
     *
     * @param allowsOutage whether the move may leave its group without a serving allocation
     * @param isForced whether it ignores the budget of its job and the pace of its target
     * @param roomFor the job that gets the capacity that the move frees; null if none
     * @param isOfDrain whether the leader has added the move, to empty a node or to make room for that
     */
    public record Terms(
            boolean allowsOutage,
            boolean isForced,
            @Nullable JobKey roomFor,
            boolean isOfDrain) {
        /** The terms of a request that names only its moves. */
        public static final Terms PLAIN = new Terms(false, false, null, false);

        /** The terms of the move of a single allocation. */
        public static final Terms FORCED = new Terms(true, true, null, false);

        /** The terms of a request below apply level 4, which was made when every move stopped its allocation first. */
        static final Terms EARLIER = new Terms(true, false, null, false);

        /** The terms of a move that leaves a draining node. */
        static final Terms OF_DRAIN = new Terms(true, false, null, true);

        /**
         * The terms of a move that makes room for a drain. Such a move may be an outage only if its node drains too.
         */
        static final Terms BESIDE_DRAIN = new Terms(false, false, null, true);

        /**
         * How many replicas the group may lack once the move has stopped its allocation first. A gang that restarts as
         * a whole has no limit, since all its members stop when one does.
         */
        public int lackingMax(Job job, TaskGroup group) {
            int limit = group.policies().migrate().maxParallel();
            if (isForced || !DisruptionBudget.protects(job) || MemberLoss.of(job) == MemberLoss.RESTART) {
                return DisruptionBudget.UNLIMITED;
            }
            return allowsOutage ? limit : Math.min(limit, group.count() - 1);
        }
    }

    /** The phase of a move; stored by name. */
    public enum Phase {
        /**
         * A move that was stored below apply level 4. It begins with a mark to migrate, and only the allocation shows
         * its progress.
         */
        UNTRACKED,
        WAITING,
        /** The next plan of the job places the successor, and stops nothing. */
        PLACING_BESIDE,
        /** The next plan of the job stops the allocation and places the successor, or does neither. */
        PLACING_INSTEAD,
        /**
         * The allocation and its successor are both live, and the successor is on trial: the allocation still counts
         * for its group.
         */
        PAIRED,
        /** The allocation was stopped, and the successor, which counts for the group, is not healthy yet. */
        STARTING,
        DONE,
        FAILED,
        SKIPPED;

        /** Whether the move has begun, and has no successor yet. */
        public boolean isPlacing() {
            return this == PLACING_BESIDE || this == PLACING_INSTEAD;
        }

        /** Whether the move has begun, and is not over. */
        public boolean isUnderWay() {
            return isPlacing() || this == PAIRED || this == STARTING;
        }

        public boolean isOver() {
            return this == DONE || this == FAILED || this == SKIPPED;
        }
    }

    /** A move as a region below apply level 4 stores it. */
    public static StoredMove untracked(long position, String toNodeId, CodedReason skipReason) {
        return new StoredMove(position, toNodeId, Terms.EARLIER, Phase.UNTRACKED, skipReason, false);
    }

    /** The row for a state of this apply level. */
    public Opaque encodeAt(int level) {
        RowCodec<StoredMove> codec = ApplyRule.REASONS_ARE_CODES.holdsAt(level) ? TABLE.values() : SPELLED;
        return codec.encode(new StoredMove(position, toNodeId, terms, phase, reason.at(level), holdsRoom));
    }

    private JsonFields toFields(boolean hasCodes) {
        JsonFields fields = new JsonFields().put("Position", position).put("To", toNodeId);
        if (phase == Phase.UNTRACKED) {
            return fields.put("Skipped", ReleasedSpelling.MOVE.spell(reason));
        }
        JobKey roomFor = terms.roomFor();
        fields.put("Phase", phase.name());
        if (hasCodes) {
            fields.putUnlessEmpty("CodedReason", reason.isNone() ? List.of() : reason.words());
        } else {
            fields.put("Reason", ReleasedSpelling.MOVE.spell(reason));
        }
        if (terms.isOfDrain()) {
            fields.put("OfDrain", true);
        }
        return fields.put("HoldsRoom", holdsRoom)
                .put("AllowsOutage", terms.allowsOutage())
                .put("Forced", terms.isForced())
                .put("RoomFor", roomFor == null ? "" : KeyCodec.ofJob(roomFor));
    }

    private static StoredMove ofFields(JsonFields fields) {
        if (fields.text("Phase").isEmpty()) {
            return untracked(
                    fields.number("Position"), fields.text("To"), ReleasedSpelling.MOVE.parse(fields.text("Skipped")));
        }
        List<String> words = fields.texts("CodedReason");
        return new StoredMove(
                fields.number("Position"),
                fields.text("To"),
                new Terms(
                        fields.flag("AllowsOutage"),
                        fields.flag("Forced"),
                        KeyCodec.jobOf(fields.text("RoomFor")),
                        fields.flag("OfDrain")),
                Phase.valueOf(fields.text("Phase")),
                words.isEmpty() ? ReleasedSpelling.MOVE.parse(fields.text("Reason")) : CodedReason.ofWords(words),
                fields.flag("HoldsRoom"));
    }

    static @Nullable AllocationId idOf(String text) {
        return TaskStateKeys.allocationOf(TaskStateKeys.PREFIX + text);
    }

    /** Whether the key of a stored value is that of a move. */
    public static boolean isKey(String storedKey) {
        return storedKey.startsWith(TABLE.prefix());
    }

    /** The move of the allocation; null if it has none, or the row cannot be read. */
    public static @Nullable StoredMove of(VerifyView state, AllocationId id) {
        KeyValue row = state.keyValue(TABLE.storedKey(id));
        try {
            return row == null ? null : TABLE.decode(row);
        } catch (UnreadableRow unreadable) {
            return null;
        }
    }

    /**
     * The move of the allocation if it is {@linkplain Phase#UNTRACKED untracked} and was not skipped; otherwise null.
     */
    public static @Nullable StoredMove untrackedOf(VerifyView state, AllocationId id) {
        StoredMove move = of(state, id);
        return move != null && move.phase == Phase.UNTRACKED && move.reason.isNone() ? move : null;
    }

    /** The index of the entry that has stored the move. */
    public long requestIndex() {
        return position / MOVES_MAX;
    }

    /** Whether the move has neither begun nor ended; {@code row} is its allocation, null if that was collected. */
    public boolean isWaiting(@Nullable AllocationCursor row) {
        return phase == Phase.WAITING
                || (phase == Phase.UNTRACKED
                        && reason.isNone()
                        && row != null
                        && !row.isTerminal()
                        && !row.transition().migrate());
    }

    /** Whether a state of this level would store the same reason for {@code other}. */
    public boolean hasReason(CodedReason other, int level) {
        CodedReason stored = other.at(level);
        return reason.equals(stored) || reason.equals(ReleasedSpelling.MOVE.parse(ReleasedSpelling.MOVE.spell(stored)));
    }

    /** A copy of the move in another phase, without a reason. */
    public StoredMove in(Phase newPhase) {
        return in(newPhase, ReasonCode.NONE.reason());
    }

    /**
     * A copy of the move in another phase. A move that is over holds no capacity, unless it has freed capacity for a
     * job.
     */
    public StoredMove in(Phase newPhase, CodedReason newReason) {
        boolean mayHold = !newPhase.isOver() || (newPhase == Phase.DONE && terms.roomFor() != null);
        return new StoredMove(position, toNodeId, terms, newPhase, newReason, holdsRoom && mayHold);
    }

    /** A copy of the move that holds its capacity, or does not. */
    public StoredMove holdingRoom(boolean holds) {
        return new StoredMove(position, toNodeId, terms, phase, reason, holds);
    }
}
