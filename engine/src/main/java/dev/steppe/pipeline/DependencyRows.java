package dev.steppe.pipeline;

import dev.steppe.keyvalue.KeyCodec;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.RowCodec;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateReads;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The dependencies of runs, as a graph. Each dependency has one row under the dependent job and one under the awaited
 * job, so either job finds it without reading any other. Open and met dependencies have different keys, so the end of a
 * job reads only the open dependencies. Stateless, any thread.
 *
 * <p>Both rows belong to the dependent. An open dependency is removed with that job, and a met dependency with its
 * stored outcome. So a pipeline stays connected although steps in its middle were collected.
 */
public final class DependencyRows {
    /**
     * The table of dependencies. Apply removes the rows. A value is one byte, {@code s} for a success and {@code e} for
     * an end.
     */
    public static final KeyValueTable<Key, Dependency> TABLE = new KeyValueTable<>(
            "dependency/",
            new KeyCodec<>(DependencyRows::encode, DependencyRows::decode),
            RowCodec.binary(DependencyRows::bytesOf, DependencyRows::kindOf),
            KeyValueTable.Owner.none());

    private static final Opaque OF_SUCCESS = Opaque.of("s");
    private static final Opaque OF_END = Opaque.of("e");

    /** The role of a job in a dependency. */
    public enum Role {
        /** The dependent, while the dependency is not met. */
        AWAITS("awaits"),
        AWAITED_BY("awaited-by"),
        /** The dependent, once the dependency is met. */
        FOLLOWS("follows"),
        FOLLOWED_BY("followed-by");

        private final String word;

        Role(String word) {
            this.word = word;
        }

        /** The role of the other job. */
        public Role opposite() {
            return switch (this) {
                case AWAITS -> AWAITED_BY;
                case AWAITED_BY -> AWAITS;
                case FOLLOWS -> FOLLOWED_BY;
                case FOLLOWED_BY -> FOLLOWS;
            };
        }

        public boolean isOfDependent() {
            return this == AWAITS || this == FOLLOWS;
        }
    }

    /** Names one row; {@code otherId} is in the namespace of {@code job}. */
    public record Key(JobKey job, Role role, String otherId) {}

    /**
     * One dependency as one of its jobs sees it.
     *
     * @param index the entry that opened it, or met it
     */
    public record Link(JobKey other, Dependency kind, long index) {}

    private DependencyRows() {}

    /** Up to {@code limit} dependencies in which the job has this role, ordered by the other job's id. */
    public static List<Link> of(StateReads state, JobKey job, Role role, int limit) {
        return after(state, job, role, "", limit);
    }

    /**
     * Up to {@code limit} dependencies in which the job has this role, after the dependency with the job
     * {@code afterId}; empty = from the first on.
     */
    static List<Link> after(StateReads state, JobKey job, Role role, String afterId, int limit) {
        String prefix = TABLE.storedKey(new Key(job, role, ""));
        List<KeyValue> rows = state.keyValues(prefix, prefix + KeyCodec.escaped(afterId), limit);
        List<Link> links = new ArrayList<>(rows.size());
        for (KeyValue row : rows) {
            JobKey other =
                    new JobKey(job.namespace(), KeyCodec.unescaped(row.key().substring(prefix.length())));
            links.add(new Link(other, kindOf(row.value()), row.modifyIndex()));
        }
        return links;
    }

    /** All dependencies in which the job has this role. */
    public static List<Link> of(StateReads state, JobKey job, Role role) {
        return of(state, job, role, Integer.MAX_VALUE);
    }

    /** Whether a job that exists awaits or follows this one. Mostly reads a single row. */
    public static boolean hasDependent(StateReads state, JobKey job) {
        for (Role role : List.of(Role.AWAITED_BY, Role.FOLLOWED_BY)) {
            List<Link> next = of(state, job, role, 1);
            while (!next.isEmpty() && state.job(next.get(0).other()) == null) {
                next = after(state, job, role, next.get(0).other().id(), 1);
            }
            if (!next.isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the link belongs to {@code dependent}, and not to a purged job with the same key, whose met dependencies
     * stay.
     */
    static boolean isCurrent(Link link, JobVersion dependent) {
        return link.index() >= dependent.indexes().createIndex();
    }

    /** Whether the job has any role in any dependency. */
    public static boolean isInPipeline(StateReads state, JobKey job) {
        return !state.keyValues(TABLE.prefix() + KeyCodec.ofJob(job), "", 1).isEmpty();
    }

    /**
     * Whether any job has a row. In a region without pipelines, this one search saves a search for each job of a batch.
     */
    public static boolean existIn(StateReads state) {
        return !state.keyValues(TABLE.prefix(), "", 1).isEmpty();
    }

    private static Opaque bytesOf(Dependency kind) {
        return kind == Dependency.END ? OF_END : OF_SUCCESS;
    }

    /** The kind of a stored value. An unknown value counts as the stricter kind. */
    private static Dependency kindOf(Opaque value) {
        return value.equals(OF_END) ? Dependency.END : Dependency.SUCCESS;
    }

    private static String encode(Key key) {
        return KeyCodec.ofJob(key.job()) + key.role().word + "/" + KeyCodec.escaped(key.otherId());
    }

    private static @Nullable Key decode(String text) {
        String[] parts = text.split("/", -1);
        for (Role role : Role.values()) {
            if (parts.length == 4 && !parts[0].isEmpty() && !parts[1].isEmpty() && role.word.equals(parts[2])) {
                JobKey job = new JobKey(KeyCodec.unescaped(parts[0]), KeyCodec.unescaped(parts[1]));
                return new Key(job, role, KeyCodec.unescaped(parts[3]));
            }
        }
        return null;
    }
}
