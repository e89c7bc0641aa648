package dev.steppe.replication;

import dev.steppe.keyvalue.ReplicationStatus;
import dev.steppe.state.StateReads;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** Names a replicated object. Ordered so that an object comes after those to which it may refer. */
record ObjectKey(ReplicatedKind kind, String name) implements Comparable<ObjectKey> {
    private static final Comparator<ObjectKey> ORDER =
            Comparator.comparing(ObjectKey::kind).thenComparing(ObjectKey::name);

    static ObjectKey ofToken(String accessorId) {
        return new ObjectKey(ReplicatedKind.TOKEN, accessorId);
    }

    /** The inverse of {@link #text}; null for a kind of a later build. */
    static @Nullable ObjectKey parse(String text) {
        for (ReplicatedKind kind : ReplicatedKind.ALL) {
            String prefix = kind.word() + "/";
            if (text.startsWith(prefix)) {
                return new ObjectKey(kind, text.substring(prefix.length()));
            }
        }
        return null;
    }

    /** {@code KIND/NAME}. */
    String text() {
        return kind.keyOf(name);
    }

    /** Whether the region has the object from the authoritative region. */
    boolean isCopyIn(StateReads state) {
        return ReplicationStatus.COPIES.stored(state, text()) != null;
    }

    @Override
    public int compareTo(ObjectKey other) {
        return ORDER.compare(this, other);
    }
}
