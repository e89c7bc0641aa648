package dev.steppe.keyvalue;

import dev.steppe.model.job.JobKey;
import org.jspecify.annotations.Nullable;

/**
 * An operator's abort of a rollout that one other region has not confirmed yet. The region that received the abort has
 * the row, and its leader deletes it.
 *
 * @param version the version of the job in that rollout
 * @param tokenHash the hash of the secret of the global token that ordered the abort; empty if there was none
 */
public record AbortIntent(long version, String tokenHash) {
    /** The region that is to fail its deployment of the rollout. */
    public record Key(JobKey job, String region, String rolloutId) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            return text().compareTo(other.text());
        }

        private String text() {
            return KeyCodec.ofJob(job) + region + ":" + KeyCodec.escaped(rolloutId);
        }

        private static @Nullable Key parse(String text) {
            JobKey job = KeyCodec.jobOf(text);
            int start = text.lastIndexOf('/') + 1;
            int colon = text.indexOf(':', start);
            return job == null || colon < 0
                    ? null
                    : new Key(job, text.substring(start, colon), KeyCodec.unescaped(text.substring(colon + 1)));
        }
    }

    public static final KeyValueTable<Key, AbortIntent> TABLE = new KeyValueTable<>(
            "rollout-abort/",
            new KeyCodec<>(Key::text, Key::parse),
            RowCodec.json(
                    1,
                    intent -> new JsonFields().put("Version", intent.version).put("TokenHash", intent.tokenHash),
                    fields -> new AbortIntent(fields.number("Version"), fields.text("TokenHash"))),
            KeyValueTable.Owner.none());
}
