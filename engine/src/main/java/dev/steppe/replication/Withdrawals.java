package dev.steppe.replication;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.ReplicationStatus;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateReads;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records that the authoritative region has deleted or narrowed a policy, role or token. The records are published with
 * the objects, and let a diverged region distinguish a withdrawal from what a restore has lost. Stateless, any thread.
 *
 * <p>From apply level 3, the entry that deletes or narrows a policy, role or global token also records its time. So
 * does an entry that attaches a {@code deny}, or creates a policy while a region is diverged. The newest 4,096 records
 * are published with the objects. A follower stores the newest time that it has received. Once diverged, it accepts an
 * object with a later record if that is a deletion, or provably adds no right; the deletion of a token holds whatever
 * its time.
 *
 * <p>Each pull reports the newest version that the follower has committed, and the withdrawals that it could not carry
 * out. The authoritative leader keeps this in a row for each region, for which the response to such an entry waits. A
 * region without a row, or of an earlier release, is queried over HTTP instead.
 */
final class Withdrawals {
    /** The time of a token's deletion, which holds whenever it was made. */
    static final long FINAL = 0;

    /** The value in place of a time if there is no record. */
    static final long NONE = -1;

    /** The most records that are kept; older records are forgotten. */
    private static final int RECORDS_MAX = 4_096;

    /** What the published keys begin with. Earlier releases ignore them, like any kind that they do not know. */
    private static final String PUBLISHED = "withdrawal/";

    private static final KeyValueTable<String, Long> TABLE = ReplicationStatus.WITHDRAWALS;

    private Withdrawals() {}

    /** The writes that record the withdrawals; none below level 3, and none for a secret that was given as a name. */
    static List<Write> record(StateReads state, List<ObjectKey> withdrawn, long wallTimeMs) {
        List<ObjectKey> keys = withdrawn.stream()
                .filter(key -> !key.kind().read(state, "", key.name()).isEmpty()
                        || AclTables.ACCESSORS.stored(state, Secrets.hash(key.name())) == null)
                .toList();
        if (keys.isEmpty() || !state.follows(ApplyRule.RECORDS_WITHDRAWALS)) {
            return List.of();
        }
        List<Write> writes = new ArrayList<>();
        keys.forEach(key -> writes.add(TABLE.put(key.text(), wallTimeMs, Command.ANY_INDEX)));
        List<String> written = writes.stream().map(Write::key).toList();
        List<KeyValue> rows = state.keyValues(TABLE.prefix(), "", Integer.MAX_VALUE);
        if (rows.size() >= RECORDS_MAX) {
            rows.stream()
                    .filter(row -> !written.contains(row.key()))
                    .sorted(Comparator.comparingLong(KeyValue::modifyIndex))
                    .limit(keys.size())
                    .forEach(row -> writes.add(Write.delete(row.key(), Command.ANY_INDEX)));
        }
        return Collections.unmodifiableList(writes);
    }

    /** The published key of the record of the object {@code keyText}. */
    static String publishedKey(String keyText) {
        return PUBLISHED + keyText;
    }

    /** The published value; with the index, so that a repeated withdrawal makes a new version. Empty without a row. */
    static String publishedValue(StateReads state, String keyText) {
        try {
            KeyValueTable.Row<String, Long> row = TABLE.get(state, keyText);
            return row == null ? "" : row.value() + " " + row.modifyIndex();
        } catch (UnreadableRow unreadable) {
            return "";
        }
    }

    /** The inverse of {@link #publishedKey}; null for any other key. */
    static @Nullable ObjectKey objectOf(String publishedKey) {
        return publishedKey.startsWith(PUBLISHED) ? ObjectKey.parse(publishedKey.substring(PUBLISHED.length())) : null;
    }

    /** When the object was last withdrawn according to the published {@code objects}; may be {@link #NONE}. */
    static long timeMs(ObjectSet objects, ObjectKey key) {
        String value = objects.get(publishedKey(key.text()));
        int end = value.indexOf(' ');
        try {
            return end < 0 ? NONE : Long.parseLong(value, 0, end, 10);
        } catch (NumberFormatException unreadable) {
            return NONE;
        }
    }

    /** The time of the newest withdrawal that the region has received while it followed. */
    static long followedMs(StateReads state) {
        try {
            return ReplicationStatus.WITHDRAWN.valueOr(state, "", FINAL);
        } catch (UnreadableRow unreadable) {
            return FINAL;
        }
    }
}
