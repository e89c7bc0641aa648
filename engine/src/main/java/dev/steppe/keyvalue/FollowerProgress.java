package dev.steppe.keyvalue;

import dev.steppe.state.StateReads;
import java.util.List;
import java.util.TreeSet;

/**
 * What the authoritative region knows of a region that pulls from it. Its leader writes the row.
 *
 * @param index the region has carried out the {@link ReplicationStatus#WITHDRAWALS} up to this entry, except for the
 *     withheld ones
 * @param withheld the withdrawals that the region has not carried out, by {@code KIND/NAME}
 */
public record FollowerProgress(State state, long index, List<String> withheld) {
    /** The progress of each follower, by region. */
    public static final KeyValueTable<String, FollowerProgress> TABLE = new KeyValueTable<>(
            "replication/follower/",
            KeyCodec.NAME,
            RowCodec.json(1, FollowerProgress::fields, FollowerProgress::of),
            KeyValueTable.Owner.none());

    /** The progress of a region without a row. */
    public static final FollowerProgress NONE = new FollowerProgress(State.UNKNOWN, 0, List.of());

    /** How the region follows. */
    public enum State {
        /** The region has never pulled, or runs a release that reports only what it has received. */
        UNKNOWN,
        FOLLOWING,
        DIVERGED,
        /** The region has stopped pulling. */
        UNREACHABLE
    }

    /** Takes an ordered copy. */
    public FollowerProgress {
        withheld = List.copyOf(withheld);
    }

    /** The progress of {@code region}; an unreadable row confirms nothing. */
    public static FollowerProgress of(StateReads state, String region) {
        try {
            return TABLE.valueOr(state, region, NONE);
        } catch (UnreadableRow unreadable) {
            return NONE;
        }
    }

    /** Whether the region has confirmed the withdrawal of {@code key} in entry {@code withdrawalIndex}. */
    public boolean confirms(String key, long withdrawalIndex) {
        return withdrawalIndex <= index && !withheld.contains(key);
    }

    /** The keys of the withdrawals that the region has not confirmed, in order. */
    public List<String> missingIn(StateReads reads) {
        String prefix = ReplicationStatus.WITHDRAWALS.prefix();
        TreeSet<String> missing = new TreeSet<>(withheld);
        reads.keyValues(prefix, "", Integer.MAX_VALUE).stream()
                .filter(row -> row.modifyIndex() > index)
                .forEach(row -> missing.add(row.key().substring(prefix.length())));
        return List.copyOf(missing);
    }

    private JsonFields fields() {
        return new JsonFields().put("State", state.name()).put("Index", index).putUnlessEmpty("Withheld", withheld);
    }

    private static FollowerProgress of(JsonFields fields) {
        return new FollowerProgress(
                State.valueOf(fields.text("State")), fields.number("Index"), fields.texts("Withheld"));
    }
}
