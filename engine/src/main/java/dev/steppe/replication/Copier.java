package dev.steppe.replication;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.ReplicatedKind;
import dev.steppe.keyvalue.ReplicationHistory;
import dev.steppe.keyvalue.ReplicationHistory.Version;
import dev.steppe.keyvalue.ReplicationStatus;
import dev.steppe.keyvalue.ReplicationStatus.Phase;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.replication.Replicator.Effects;
import dev.steppe.replication.Replicator.Outcome;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Writes the objects of the authoritative region into the own log, one entry at a time. Each entry also writes the
 * {@link ReplicationStatus}, on condition that nobody else has. Owned by {@link Follower}.
 */
final class Copier {
    private static final int BATCH_OBJECTS_MAX = 256;
    private static final int BATCH_CHARS = 128 << 10;
    private static final int SHOWN_DIFFERENCES_MAX = 64;
    private static final long RETRY_MIN_MS = 250;
    private static final long RETRY_MAX_MS = 15_000;

    private final Authority authority;
    private final ObjectSet objects;
    private final Effects effects;
    /** Objects that may differ from those of the authoritative region. */
    private final TreeSet<ObjectKey> suspects = new TreeSet<>();
    /** Objects that do differ, and why. They are examined again, less and less often. */
    private final TreeMap<ObjectKey, String> differences = new TreeMap<>();
    /** Null while {@link #objects} is no whole version. */
    private @Nullable ReplicationHistory history;
    /** Null until the term knows better than the stored status. */
    private @Nullable String error;

    /** Null unless the region was authoritative. */
    private @Nullable Demotion demotion;

    private boolean hasStarted;
    private boolean hasWork;
    private boolean isWriting;
    /** The objects of a refused batch are written one by one, so that only the culprit waits. */
    private int singleCount;

    private long writeMs;
    private long retryMs;
    private long retryGapMs = RETRY_MIN_MS;

    /** The content of one entry. */
    private static final class Batch {
        private final List<ObjectKey> keys = new ArrayList<>();
        private final List<Write> writes = new ArrayList<>();
        private Command.@Nullable Combinable command;
        private int chars;
    }

    Copier(Authority authority, ObjectSet objects, Effects effects) {
        this.authority = authority;
        this.objects = objects;
        this.effects = effects;
    }

    void onChange(String keyText) {
        ObjectKey key = ObjectKey.parse(keyText);
        if (key != null) {
            suspects.add(key);
            if (key.kind() != ReplicatedKind.TOKEN) { // Nothing waits for a token, and tokens change often.
                retryGapMs = RETRY_MIN_MS;
                retryMs = 0;
            }
        }
    }

    /** The objects are the newest version of {@code newHistory}; null if they are only a part of it. */
    void onVersion(@Nullable ReplicationHistory newHistory) {
        history = newHistory;
        hasWork = true;
    }

    void onError(String newError) {
        error = newError;
        hasWork = true;
    }

    /** A token may have been revoked here. */
    void onAclChange(StateView view) {
        for (String accessorId : ReplicationStatus.REVOCATIONS.keys(view)) {
            hasWork |= suspects.add(ObjectKey.ofToken(accessorId));
        }
    }

    int doWork(StateView view, long nowMs) {
        if (isWriting || nowMs < writeMs) {
            return 0;
        }
        if (!differences.isEmpty() && nowMs >= retryMs) {
            hasWork |= suspects.addAll(differences.keySet());
            retryMs = nowMs + retryGapMs;
            retryGapMs = Math.min(RETRY_MAX_MS, 2 * retryGapMs);
        }
        if (!hasWork) {
            return 0;
        }
        hasWork = false;
        if (!hasStarted) {
            hasStarted = true;
            ReplicationStatus.COPIES.keys(view).forEach(this::onChange);
        }
        ReplicationStatus stored = ReplicationStatus.in(view);
        Batch batch = new Batch();
        ReplicationStatus status = advance(error == null ? stored : stored.withError(error), batch, view, nowMs);
        if (!batch.writes.isEmpty() || !status.equals(stored)) {
            warnOfChange(stored, status);
            KeyValue row = ReplicationStatus.TABLE.stored(view, "");
            batch.writes.add(ReplicationStatus.TABLE.put("", status, row == null ? 0 : row.modifyIndex()));
            Command.WriteKeyValues rows = new Command.WriteKeyValues(batch.writes);
            isWriting = true;
            effects.propose(
                    batch.command == null ? rows : new Command.WithKeyValues(batch.command, rows),
                    outcome -> onOutcome(batch.keys, outcome, nowMs));
        }
        return 1;
    }

    /** Fills the next batch, and returns the status after it. */
    private ReplicationStatus advance(ReplicationStatus status, Batch batch, StateView view, long nowMs) {
        ReplicationHistory offer = history;
        if (offer == null) {
            return status;
        }
        KeyValue ownHistory = ReplicationHistory.TABLE.stored(view, "");
        if (ownHistory != null) {
            // The successor may lack the last changes, so an operator must accept its state, as in any divergence.
            batch.writes.addAll(demotion(view).next(view));
            return status.at(Phase.DIVERGED, Version.outsideHistories(ownHistory.modifyIndex()), offer.head());
        }
        if (!offer.contains(status.accepted())) {
            return status.at(Phase.DIVERGED, status.accepted(), offer.head());
        }
        Phase phase = status.phase() == Phase.FOLLOWING ? Phase.FOLLOWING : Phase.RESUMING;
        fill(batch, phase, view, view.timeline().confirmedWallMs(nowMs));
        if (!suspects.isEmpty()) {
            hasWork = true;
            return status.at(phase, offer.head(), offer.head());
        }
        if (ReplicationStatus.COMPLETED.stored(view, "") == null) {
            batch.writes.add(ReplicationStatus.COMPLETED.put("", Opaque.NONE, 0));
        }
        SortedMap<String, String> shown = new TreeMap<>();
        differences.entrySet().stream()
                .limit(SHOWN_DIFFERENCES_MAX)
                .forEach(difference -> shown.put(difference.getKey().text(), difference.getValue()));
        return status.at(Phase.FOLLOWING, offer.head(), offer.head()).withDifferences(shown);
    }

    private Demotion demotion(StateView view) {
        if (demotion == null) {
            demotion = new Demotion(authority.region(), view);
            demotion.keys().forEach(this::onChange);
        }
        return demotion;
    }

    /** ACLs change together, as far as they fit. Any other object may be in use, and has an entry of its own. */
    private void fill(Batch batch, Phase phase, StateView view, long wallTimeMs) {
        for (int count = 0; count < BATCH_OBJECTS_MAX && !suspects.isEmpty(); count++) {
            ObjectKey key = suspects.first();
            String value = objects.get(key.text());
            boolean fits = singleCount == 0 && key.kind().isAcl() && batch.chars + value.length() <= BATCH_CHARS;
            if (!batch.keys.isEmpty() && !fits) {
                return;
            }
            suspects.remove(key);
            try {
                List<Write> writes = examine(key, value, phase, view, wallTimeMs);
                if (!writes.isEmpty()) {
                    batch.command = key.kind()
                                    .read(view, authority.region(), key.name())
                                    .equals(value)
                            ? null
                            : key.kind().command(key.name(), value);
                    batch.keys.add(key);
                    batch.writes.addAll(writes);
                    batch.chars += value.length();
                    if (!key.kind().isAcl()) {
                        return;
                    }
                }
            } catch (IllegalArgumentException unreadable) {
                differences.put(key, "this release cannot read it: " + unreadable.getMessage());
            }
        }
    }

    /** The writes that give an object the {@code value} of the authoritative region; notes why, if it keeps another. */
    private List<Write> examine(ObjectKey key, String value, Phase phase, StateView view, long wallTimeMs) {
        String name = key.name();
        String present = key.kind().read(view, authority.region(), name);
        boolean isToken = key.kind() == ReplicatedKind.TOKEN;
        boolean isCopy = key.isCopyIn(view);
        if (isToken && AclTables.TOMBSTONES.stored(view, name) != null) {
            if (!value.isEmpty()) {
                return differs(key, "it is deleted here, but not in region " + authority.source());
            }
            return ReplicationStatus.REVOCATIONS.stored(view, name) == null
                    ? agrees(key)
                    : List.of(ReplicationStatus.REVOCATIONS.delete(name, Command.ANY_INDEX));
        }
        if (!isCopy && !present.isEmpty() && !present.equals(value)) {
            return value.isEmpty() ? agrees(key) : differs(key, "this region has its own");
        }
        AclToken token = isToken ? Revocations.tokenOf(value) : null;
        if (token != null && present.isEmpty() && token.isExpiredAt(wallTimeMs)) {
            return agrees(key); // The garbage collector may have been here first.
        }
        List<Write> writes = new ArrayList<>();
        if (!present.equals(value)) {
            writes.addAll(key.kind().writes(view, authority.region(), name, value));
            if (isToken && value.isEmpty() && phase == Phase.FOLLOWING) {
                writes.add(Revocations.tombstone(name, present));
            }
        }
        if (isCopy && value.isEmpty()) {
            writes.add(ReplicationStatus.COPIES.delete(key.text(), Command.ANY_INDEX));
        } else if (!value.isEmpty() && !(isCopy && present.equals(value))) {
            // Also for a copy that is marked already: a change of a pool may have no other row.
            writes.add(ReplicationStatus.COPIES.put(key.text(), Opaque.NONE, Command.ANY_INDEX));
        }
        return writes.isEmpty() ? agrees(key) : writes;
    }

    private List<Write> agrees(ObjectKey key) {
        differences.remove(key);
        return List.of();
    }

    private List<Write> differs(ObjectKey key, String reason) {
        differences.put(key, reason);
        return List.of();
    }

    private void onOutcome(List<ObjectKey> keys, Outcome outcome, long proposedMs) {
        isWriting = false;
        hasWork = true;
        singleCount = Math.max(0, singleCount - keys.size());
        if (outcome.isApplied()) {
            keys.forEach(differences::remove);
        } else if (outcome.refusal().isEmpty() || keys.isEmpty()) {
            suspects.addAll(keys);
            writeMs = proposedMs + RETRY_MIN_MS;
        } else if (keys.size() == 1) {
            differences.put(keys.get(0), outcome.refusal());
        } else {
            suspects.addAll(keys);
            singleCount = keys.size();
        }
    }

    private void warnOfChange(ReplicationStatus before, ReplicationStatus after) {
        if (after.phase() == Phase.DIVERGED && before.phase() != Phase.DIVERGED) {
            effects.warn(authority.divergence());
        }
        if (!after.error().isEmpty() && !after.error().equals(before.error())) {
            effects.warn("region " + authority.region() + " cannot replicate: " + after.error());
        }
    }
}
