package dev.steppe.replication;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.ReplicationHistory;
import dev.steppe.keyvalue.ReplicationHistory.Version;
import dev.steppe.keyvalue.ReplicationStatus;
import dev.steppe.keyvalue.ReplicationStatus.Phase;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.region.RegionMessage.Progress;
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
 *
 * <p>It writes only what belongs to a whole version. What apply refuses is tried again, at least every 15 seconds.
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
    /** While the region has diverged: the ACLs that may have been withdrawn since they were last examined. */
    private final TreeSet<ObjectKey> withdrawn = new TreeSet<>();
    /** Objects that do differ, and why. They are examined again, less and less often. */
    private final TreeMap<ObjectKey, String> differences = new TreeMap<>();
    /** The history whose newest version {@link #objects} is; null while the objects are no whole version. */
    private @Nullable ReplicationHistory history;
    /** The last error of this term, or empty; null until the term has news that replace the stored status. */
    private @Nullable String error;

    /** The conversion of the region's objects into copies; null unless the region was authoritative. */
    private @Nullable Demotion demotion;

    private Progress progress = new Progress(0, 0, false, List.of());
    private long newestWithdrawalMs;
    private boolean hasStarted;
    private boolean hasWork;
    private boolean isWriting;
    /**
     * How many more objects get an entry each. A refused batch is written one object at a time, so that only the object
     * which caused the refusal waits.
     */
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
        /** The step if the entry only makes room for its object, with the warning for the operator; otherwise null. */
        private Displacement.@Nullable Step step;
    }

    Copier(Authority authority, ObjectSet objects, Effects effects) {
        this.authority = authority;
        this.objects = objects;
        this.effects = effects;
    }

    void onChange(String keyText) {
        ObjectKey ofWithdrawal = Withdrawals.objectOf(keyText);
        if (ofWithdrawal != null) {
            suspect(ofWithdrawal);
            newestWithdrawalMs = Math.max(newestWithdrawalMs, Withdrawals.timeMs(objects, ofWithdrawal));
        }
        ObjectKey key = ObjectKey.parse(keyText);
        if (key != null) {
            suspect(key);
            if (key.kind() != ReplicatedKind.TOKEN) { // Nothing waits for a token, and tokens change often.
                retryGapMs = RETRY_MIN_MS;
                retryMs = 0;
            }
        }
    }

    private void suspect(ObjectKey key) {
        hasWork = true;
        suspects.add(key);
        if (key.kind().isAcl()) {
            withdrawn.add(key);
        }
    }

    /** What the region has committed of the withdrawals. */
    Progress progress() {
        return progress;
    }

    /** Whether a whole version has yet to be worked through. */
    boolean isBusy() {
        return history != null && (hasWork || isWriting);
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
            suspect(ObjectKey.ofToken(accessorId));
        }
    }

    int doWork(StateView view, long nowMs) {
        if (isWriting || nowMs < writeMs) {
            return 0;
        }
        if (!differences.isEmpty() && nowMs >= retryMs) {
            differences.keySet().forEach(this::suspect);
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
                    outcome -> onOutcome(batch, outcome, nowMs));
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
        long wallTimeMs = view.timeline().confirmedWallMs(nowMs);
        if (!offer.contains(status.accepted())) {
            fill(batch, Phase.DIVERGED, view, wallTimeMs);
            ReplicationStatus diverged = status.at(Phase.DIVERGED, status.accepted(), offer.head());
            hasWork |= !withdrawn.isEmpty();
            return withdrawn.isEmpty() ? settled(diverged, batch, view) : diverged;
        }
        Phase phase = status.phase() == Phase.FOLLOWING ? Phase.FOLLOWING : Phase.RESUMING;
        fill(batch, phase, view, wallTimeMs);
        if (!suspects.isEmpty() || batch.step != null) {
            hasWork = true;
            return status.at(phase, offer.head(), offer.head());
        }
        if (ReplicationStatus.COMPLETED.stored(view, "") == null) {
            batch.writes.add(ReplicationStatus.COMPLETED.put("", Opaque.NONE, 0));
        }
        if (newestWithdrawalMs > Withdrawals.followedMs(view)) {
            batch.writes.add(ReplicationStatus.WITHDRAWN.put("", newestWithdrawalMs, Command.ANY_INDEX));
        }
        return settled(status.at(Phase.FOLLOWING, offer.head(), offer.head()), batch, view);
    }

    /** The status when every object has been examined. The version is confirmed once none is left to be written. */
    private ReplicationStatus settled(ReplicationStatus status, Batch batch, StateView view) {
        if (batch.keys.isEmpty()) {
            List<String> withheld = differences.keySet().stream()
                    .filter(key -> Withdrawals.timeMs(objects, key) != Withdrawals.NONE)
                    .filter(key -> key.kind() == ReplicatedKind.POLICY
                            || !presentValue(key, view).isEmpty())
                    .map(ObjectKey::text)
                    .toList();
            Version version = status.offered();
            if (withheld.size() <= BATCH_OBJECTS_MAX) { // A truncated list would confirm the withdrawals that it omits.
                progress = new Progress(version.epoch(), version.index(), status.phase() == Phase.DIVERGED, withheld);
            }
        }
        SortedMap<String, String> shown = new TreeMap<>();
        differences.entrySet().stream()
                .limit(SHOWN_DIFFERENCES_MAX)
                .forEach(difference -> shown.put(difference.getKey().text(), difference.getValue()));
        return status.withDifferences(shown);
    }

    private Demotion demotion(StateView view) {
        if (demotion == null) {
            demotion = new Demotion(authority.region(), view);
            demotion.keys().forEach(this::onChange);
        }
        return demotion;
    }

    /**
     * Fills the batch. ACLs change together, as far as they fit. Any other object may be in use, and has an entry of
     * its own.
     */
    private void fill(Batch batch, Phase phase, StateView view, long wallTimeMs) {
        TreeSet<ObjectKey> queue = phase == Phase.DIVERGED ? withdrawn : suspects;
        Displacement displacement = new Displacement(authority, objects, view);
        for (int count = 0; count < BATCH_OBJECTS_MAX && !queue.isEmpty(); count++) {
            ObjectKey key = queue.first();
            String value = objects.get(key.text());
            boolean fits = singleCount == 0 && key.kind().isAcl() && batch.chars + value.length() <= BATCH_CHARS;
            if (!batch.keys.isEmpty() && !fits) {
                return;
            }
            queue.remove(key);
            withdrawn.remove(key);
            try {
                Displacement.Step step = phase == Phase.DIVERGED ? null : displacement.before(key, value);
                if (step != null) {
                    makeRoom(batch, key, step);
                    return;
                }
                List<Write> writes = phase != Phase.DIVERGED || isWithdrawn(key, value, view)
                        ? examine(key, value, phase, view, wallTimeMs)
                        : List.of();
                if (!writes.isEmpty()) {
                    batch.command = presentValue(key, view).equals(value)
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

    /**
     * Adds a step that makes room. A step has an entry of its own, since it must see the results of the objects before
     * it.
     */
    private void makeRoom(Batch batch, ObjectKey key, Displacement.Step step) {
        if (batch.keys.isEmpty()) {
            batch.keys.add(key);
            batch.writes.addAll(step.writes());
            batch.step = step;
        } else {
            suspect(key);
        }
    }

    /**
     * Whether a diverged region accepts the {@code value}: the authoritative region has deleted or narrowed the object
     * since the region last followed. What a restore has undone stays, and nobody gains a right.
     */
    private boolean isWithdrawn(ObjectKey key, String value, StateView view) {
        differences.remove(key);
        long timeMs = Withdrawals.timeMs(objects, key);
        String present = presentValue(key, view);
        if (timeMs != Withdrawals.FINAL && timeMs <= Withdrawals.followedMs(view)) {
            return false;
        } else if (value.isEmpty()) {
            return true;
        } else if (!Narrowing.mayWithdraw(key.kind(), present, value, object -> objects.get(object.text()))) {
            return false;
        }
        differences.put(key, "region " + authority.source() + " has changed it, and may have added rights: resume");
        return present.isEmpty() ? Narrowing.onlyDenies(value) : Narrowing.isWithin(key.kind(), value, present);
    }

    private String presentValue(ObjectKey key, StateView view) {
        return key.kind().read(view, authority.region(), key.name());
    }

    /** The writes that give an object the {@code value} of the authoritative region; notes why, if it keeps another. */
    private List<Write> examine(ObjectKey key, String value, Phase phase, StateView view, long wallTimeMs) {
        String name = key.name();
        String present = presentValue(key, view);
        boolean isToken = key.kind() == ReplicatedKind.TOKEN;
        // An equal ID of a withdrawn token or role is no coincidence, unlike an equal name of a policy.
        boolean isCopy = key.isCopyIn(view)
                || (phase == Phase.DIVERGED && key.kind() != ReplicatedKind.POLICY && !present.isEmpty());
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
            if (isToken
                    && value.isEmpty()
                    && (phase == Phase.FOLLOWING || Withdrawals.timeMs(objects, key) == Withdrawals.FINAL)) {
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

    private void onOutcome(Batch batch, Outcome outcome, long proposedMs) {
        List<ObjectKey> keys = batch.keys;
        isWriting = false;
        hasWork = true;
        singleCount = Math.max(0, singleCount - keys.size());
        if (outcome.isApplied() && batch.step != null) {
            keys.forEach(this::suspect);
            if (!batch.step.warning().isEmpty()) {
                effects.warn(batch.step.warning());
            }
        } else if (outcome.isApplied()) {
            keys.forEach(differences::remove);
        } else if (outcome.refusal().isEmpty() || keys.isEmpty()) {
            keys.forEach(this::suspect);
            writeMs = proposedMs + RETRY_MIN_MS;
        } else if (keys.size() == 1) {
            differences.put(keys.get(0), outcome.refusal());
        } else {
            keys.forEach(this::suspect);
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
