package dev.steppe.keyvalue;

import dev.steppe.base.Required;
import dev.steppe.keyvalue.ReplicationHistory.Version;
import dev.steppe.model.job.Opaque;
import dev.steppe.state.StateReads;
import java.util.Collections;
import java.util.SortedMap;

/**
 * How far a region has copied the authoritative region. The leader writes it with every copy.
 *
 * @param accepted the newest version of which the region may hold a part
 * @param offered the newest version that the leader has received; differs from {@code accepted} while diverged
 * @param error why the leader receives nothing; empty if it does
 * @param differences why objects differ from those of the authoritative region, by key; the first few
 */
public record ReplicationStatus(
        Phase phase, Version accepted, Version offered, String error, SortedMap<String, String> differences) {
    /** The status of a region without a row. */
    public static final ReplicationStatus INITIAL =
            new ReplicationStatus(Phase.FOLLOWING, Version.NONE, Version.NONE, "", Collections.emptySortedMap());

    /** One row, whose key is the empty text. */
    public static final KeyValueTable<String, ReplicationStatus> TABLE = new KeyValueTable<>(
            "replication/status",
            KeyCodec.SINGLE,
            RowCodec.json(1, ReplicationStatus::fields, ReplicationStatus::of),
            KeyValueTable.Owner.none());

    /** One row without a value: the region has once copied a whole version. */
    public static final KeyValueTable<String, Opaque> COMPLETED =
            new KeyValueTable<>("replication/completed", KeyCodec.SINGLE, RowCodec.BYTES, KeyValueTable.Owner.none());

    /** A row without a value for each copy, by {@code KIND/NAME}. An object without such a row is the region's own. */
    public static final KeyValueTable<String, Opaque> COPIES =
            new KeyValueTable<>("replication/copy/", KeyCodec.NAME, RowCodec.BYTES, KeyValueTable.Owner.none());

    /**
     * The tokens that were revoked here, until the authoritative region has deleted them too. The value is the accessor
     * of the token that revoked them; empty if an embedder did.
     */
    public static final KeyValueTable<String, String> REVOCATIONS = new KeyValueTable<>(
            "replication/revocation/",
            KeyCodec.NAME,
            RowCodec.TEXT,
            (state, accessorId, row) -> AclTables.TOMBSTONES.stored(state, accessorId) == null);

    /**
     * What happened to the region's own policies, roles and tokens that conflicted with a copy, by {@code KIND/NAME}.
     */
    public static final KeyValueTable<String, String> CONFLICTS =
            new KeyValueTable<>("replication/conflict/", KeyCodec.NAME, RowCodec.TEXT, KeyValueTable.Owner.none());

    private static final RowCodec<Long> TIME = RowCodec.json(
            1, timeMs -> new JsonFields().put("TimeMs", timeMs.longValue()), fields -> fields.number("TimeMs"));

    /**
     * In the authoritative region: when it last deleted or narrowed a policy, role or global token, by
     * {@code KIND/NAME}. In Unix milliseconds; 0 for the deletion of a token.
     */
    public static final KeyValueTable<String, Long> WITHDRAWALS =
            new KeyValueTable<>("replication/withdrawal/", KeyCodec.NAME, TIME, KeyValueTable.Owner.none());

    /** One row with the newest time of the {@link #WITHDRAWALS} that the region has received while it followed. */
    public static final KeyValueTable<String, Long> WITHDRAWN =
            new KeyValueTable<>("replication/withdrawn", KeyCodec.SINGLE, TIME, KeyValueTable.Owner.none());

    private static final Version UNKNOWN = Version.outsideHistories(Long.MAX_VALUE);

    /** Whether the region follows the authoritative region. */
    public enum Phase {
        FOLLOWING,
        /** The history of the authoritative region lacks the accepted version. Only withdrawals are copied. */
        DIVERGED,
        /** The first copy after a divergence: a missing token may have been lost rather than deleted. */
        RESUMING
    }

    /** Takes an ordered copy. */
    public ReplicationStatus {
        differences = Required.map("ReplicationStatus.differences", differences);
    }

    /**
     * The status of a region. If the row is unreadable, the region counts as diverged, since it is unknown what it has
     * copied.
     */
    public static ReplicationStatus in(StateReads state) {
        try {
            return TABLE.valueOr(state, "", INITIAL);
        } catch (UnreadableRow unreadable) {
            return INITIAL.at(Phase.DIVERGED, UNKNOWN, UNKNOWN);
        }
    }

    /** A copy with another phase and other versions. */
    public ReplicationStatus at(Phase newPhase, Version newAccepted, Version newOffered) {
        return new ReplicationStatus(newPhase, newAccepted, newOffered, error, differences);
    }

    /** A copy with another error. */
    public ReplicationStatus withError(String newError) {
        return new ReplicationStatus(phase, accepted, offered, newError, differences);
    }

    /** A copy with other differences. */
    public ReplicationStatus withDifferences(SortedMap<String, String> newDifferences) {
        return new ReplicationStatus(phase, accepted, offered, error, newDifferences);
    }

    private JsonFields fields() {
        return new JsonFields()
                .put("Phase", phase.name())
                .put("Accepted", accepted.fields())
                .put("Offered", offered.fields())
                .put("Error", error)
                .putUnlessEmpty("Differences", differences);
    }

    private static ReplicationStatus of(JsonFields fields) {
        return new ReplicationStatus(
                Phase.valueOf(fields.text("Phase")),
                Version.of(fields.object("Accepted")),
                Version.of(fields.object("Offered")),
                fields.text("Error"),
                fields.textMap("Differences"));
    }
}
