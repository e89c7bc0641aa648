package dev.steppe.keyvalue;

import dev.steppe.command.Command.DeregisterJob;
import dev.steppe.command.Command.StopGlobally;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateReads;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A stop of a job in all regions that one other region has not confirmed yet. The region that received the stop has the
 * row, and its leader deletes it.
 *
 * @param command what is requested of the other region
 * @param tokenHash the hash of the secret of the global token that ordered the stop; empty if there was none
 * @param refusal why the other region has not carried it out; empty if it has not responded
 * @param wasDenied whether the other region has ever denied the token; a later deletion must not overturn that
 */
public record StopIntent(StopGlobally command, String tokenHash, String refusal, boolean wasDenied) {
    private static final String STOP = ":stop";
    private static final String PURGE = ":purge";

    /**
     * The region that is to stop a job. A purge has a row of its own: a later stop must neither replace it, nor extend
     * it to later versions.
     */
    public record Key(String region, JobKey job, boolean isPurge) {
        /** The keys of the stop and of the purge. */
        public static List<Key> both(String region, JobKey job) {
            return List.of(new Key(region, job, false), new Key(region, job, true));
        }

        private String text() {
            return KeyCodec.ofJob(job) + region + (isPurge ? PURGE : STOP);
        }

        private static @Nullable Key parse(String text) {
            JobKey job = KeyCodec.jobOf(text);
            boolean isPurge = text.endsWith(PURGE);
            return job == null || !(isPurge || text.endsWith(STOP))
                    ? null
                    : new Key(text.substring(text.lastIndexOf('/') + 1, text.lastIndexOf(':')), job, isPurge);
        }
    }

    public static final KeyValueTable<Key, StopIntent> TABLE = new KeyValueTable<>(
            "global-stop/",
            new KeyCodec<>(Key::text, Key::parse),
            RowCodec.json(1, StopIntent::fields, StopIntent::of),
            KeyValueTable.Owner.none());

    /** All rows that can be read, by job and region. */
    public static List<KeyValueTable.Row<Key, StopIntent>> all(StateReads state) {
        return under(TABLE.prefix(), state);
    }

    /** The rows of one job that can be read, by region. */
    public static List<KeyValueTable.Row<Key, StopIntent>> ofJob(StateReads state, JobKey job) {
        return under(TABLE.prefix() + KeyCodec.ofJob(job), state);
    }

    private static List<KeyValueTable.Row<Key, StopIntent>> under(String prefix, StateReads state) {
        List<KeyValueTable.Row<Key, StopIntent>> rows = new ArrayList<>();
        for (KeyValue stored : state.keyValues(prefix, "", Integer.MAX_VALUE)) {
            Key key = TABLE.keyOf(stored.key());
            KeyValueTable.Row<Key, StopIntent> row = key == null ? null : readable(state, key);
            if (row != null) {
                rows.add(row);
            }
        }
        return rows;
    }

    /** The row; null if there is none, or if it cannot be read: a guess must not stop a job. */
    public static KeyValueTable.@Nullable Row<Key, StopIntent> readable(StateReads state, Key key) {
        try {
            return TABLE.get(state, key);
        } catch (UnreadableRow unreadable) {
            return null;
        }
    }

    public StopIntent withRefusal(String newRefusal, boolean isDenial) {
        return new StopIntent(command, tokenHash, newRefusal, wasDenied || isDenial);
    }

    private JsonFields fields() {
        DeregisterJob stop = command.stop();
        return new JsonFields()
                .put("Namespace", stop.job().namespace())
                .put("JobID", stop.job().id())
                .put("Purge", stop.purge())
                .put("EvalPriority", stop.evalPriority())
                .put("NoShutdownDelay", stop.noShutdownDelay())
                .put("Version", command.version())
                .put("TimeMs", command.timeMs())
                .put("FromRegion", command.fromRegion())
                .put("TokenHash", tokenHash)
                .put("Refusal", refusal)
                .put("Denied", wasDenied);
    }

    private static StopIntent of(JsonFields fields) {
        DeregisterJob stop = new DeregisterJob(
                new JobKey(fields.text("Namespace"), fields.text("JobID")),
                fields.flag("Purge"),
                (int) fields.number("EvalPriority"),
                fields.flag("NoShutdownDelay"));
        return new StopIntent(
                new StopGlobally(stop, fields.number("Version"), fields.number("TimeMs"), fields.text("FromRegion")),
                fields.text("TokenHash"),
                fields.text("Refusal"),
                fields.flag("Denied"));
    }
}
