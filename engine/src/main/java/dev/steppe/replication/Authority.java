package dev.steppe.replication;

import dev.steppe.base.Required;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Kind;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.FollowerProgress;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.ReplicationStatus;
import dev.steppe.keyvalue.ReplicationStatus.Phase;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateReads;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What it means for a region that another one is authoritative. Immutable, any thread.
 *
 * @param region the own region
 * @param source the authoritative region; empty if there is none
 */
public record Authority(String region, String source) {
    /** The stored key of the completion mark. It is built once, as every request to a region without ACLs reads it. */
    private static final String COMPLETED_KEY = ReplicationStatus.COMPLETED.storedKey("");

    /** The replicated tables. An array, so that the check of other rows, such as a job's source, allocates nothing. */
    private static final Replicated[] TABLES = ReplicatedKind.ALL.stream()
            .flatMap(kind -> kind.tables().stream().map(table -> new Replicated(kind, table)))
            .toArray(Replicated[]::new);

    private record Replicated(ReplicatedKind kind, KeyValueTable<String, ?> table) {}

    /** How a region follows the authoritative region. */
    public enum State {
        /** No region is authoritative. */
        DISABLED,
        AUTHORITATIVE,
        /** The region has never had a whole copy. */
        WAITING,
        FOLLOWING,
        /** The region works with the copies that it has. */
        UNREACHABLE,
        /** The region works with the copies that it has, until an operator acts. */
        DIVERGED
    }

    /** Refuses null. */
    public Authority {
        Required.value("Authority.region", region);
        Required.value("Authority.source", source);
    }

    /** Whether another region is authoritative. */
    public boolean isElsewhere() {
        return !source.isEmpty() && !source.equals(region);
    }

    /** Whether this region is authoritative. */
    public boolean isHere() {
        return source.equals(region);
    }

    /** Whether the region copies from another one. Until its upgrade is complete, it works as it did. */
    public boolean isFollowedIn(StateReads state) {
        return isElsewhere() && state.follows(ApplyRule.KEEPS_ACLS);
    }

    /** Whether the region has ACLs, or has yet to learn if the federation uses them and must assume that it does. */
    public boolean hasAclsIn(StateView view) {
        return AclTables.marker(view) != null || isAwaitedIn(view);
    }

    /**
     * Whether the region awaits its first copy. A region that runs jobs does not begin to deny requests merely because
     * its upgrade has begun.
     */
    private boolean isAwaitedIn(StateView view) {
        return isElsewhere()
                && view.keyValue(COMPLETED_KEY) == null
                && (view.follows(ApplyRule.KEEPS_ACLS) || view.jobCount() == 0);
    }

    /** The state as the region's leader has last recorded it. */
    public State stateIn(StateReads state) {
        if (!isElsewhere()) {
            return source.isEmpty() ? State.DISABLED : State.AUTHORITATIVE;
        }
        ReplicationStatus status = ReplicationStatus.in(state);
        if (status.phase() == Phase.DIVERGED) {
            return State.DIVERGED;
        }
        if (state.keyValue(COMPLETED_KEY) == null) {
            return State.WAITING;
        }
        return status.error().isEmpty() ? State.FOLLOWING : State.UNREACHABLE;
    }

    /** Whether the object is written in the authoritative region: it is a copy, or does not exist here. */
    public boolean governs(StateReads state, ReplicatedKind kind, String name) {
        if (!isFollowedIn(state)) {
            return false;
        }
        boolean exists = kind == ReplicatedKind.TOKEN
                ? AclTables.TOKENS.stored(state, name) != null
                : !kind.read(state, region, name).isEmpty();
        return !exists || new ObjectKey(kind, name).isCopyIn(state);
    }

    /** Whether the token is a copy, or a global token that the region has yet to compare with the other region's. */
    public boolean mayHaveCopied(StateReads state, String accessorId) {
        return isFollowedIn(state)
                && (ObjectKey.ofToken(accessorId).isCopyIn(state)
                        || (state.keyValue(COMPLETED_KEY) == null
                                && !ReplicatedKind.TOKEN
                                        .read(state, region, accessorId)
                                        .isEmpty()));
    }

    /**
     * The writes that delete a token in this region. A global token is revoked, even if it is no copy yet: it never
     * comes back, and the authoritative region deletes it too, unless {@code revokerId} is no management token there.
     * The second of two concurrent revocations conflicts, so that it cannot replace the revoker of the first.
     *
     * @param revokerId the accessor of the token that requests the deletion; empty for an embedder with all rights
     */
    public List<Write> tokenDeletion(StateReads state, String accessorId, String revokerId) {
        ObjectKey key = ObjectKey.ofToken(accessorId);
        Write deletion = AclTables.TOKENS.delete(accessorId, Command.ANY_INDEX);
        boolean isGlobal = key.isCopyIn(state)
                || !ReplicatedKind.TOKEN.read(state, region, accessorId).isEmpty();
        if (isHere() && (isGlobal || AclTables.TOKENS.stored(state, accessorId) == null)) {
            return with(deletion, Withdrawals.record(state, List.of(key), Withdrawals.FINAL));
        } else if (!isFollowedIn(state) || !isGlobal) {
            return List.of(deletion);
        }
        KeyValue earlier = ReplicationStatus.REVOCATIONS.stored(state, accessorId);
        return List.of(
                deletion,
                Revocations.tombstone(accessorId, ReplicatedKind.TOKEN.read(state, region, accessorId)),
                ReplicationStatus.COPIES.delete(key.text(), Command.ANY_INDEX),
                ReplicationStatus.REVOCATIONS.put(accessorId, revokerId, earlier == null ? 0 : earlier.modifyIndex()));
    }

    /**
     * The writes that store or delete a policy or role, or change a token, by {@code write}. The authoritative region
     * records it if that may take a right away, so that it reaches diverged regions too.
     */
    public List<Write> aclChange(StateReads state, Write write, long wallTimeMs) {
        ObjectKey key = isHere() ? objectOf(write.key()) : null;
        if (key == null) {
            return List.of(write);
        }
        Function<ObjectKey, String> values = object -> object.kind().read(state, region, object.name());
        boolean isWithdrawal = write.kind() == Kind.DELETE
                || Narrowing.mayWithdraw(
                        key.kind(), values.apply(key), write.value().text(), values)
                || (key.kind() == ReplicatedKind.POLICY && values.apply(key).isEmpty() && isAnyDiverged(state));
        return with(write, Withdrawals.record(state, isWithdrawal ? List.of(key) : List.of(), Math.max(1, wallTimeMs)));
    }

    /** Whether any region has diverged. Such a region may keep a wider policy under a name that is new here. */
    private static boolean isAnyDiverged(StateReads state) {
        return FollowerProgress.TABLE.keys(state).stream()
                .anyMatch(other -> FollowerProgress.of(state, other).state() == FollowerProgress.State.DIVERGED);
    }

    private static List<Write> with(Write first, List<Write> others) {
        return Stream.concat(Stream.of(first), others.stream()).toList();
    }

    /** The write that accepts the history of the authoritative region as it is now; null unless it has diverged. */
    public @Nullable Write resumption(StateReads state) {
        KeyValue row = ReplicationStatus.TABLE.stored(state, "");
        ReplicationStatus status = ReplicationStatus.in(state);
        return row == null || !isFollowedIn(state) || status.phase() != Phase.DIVERGED
                ? null
                : ReplicationStatus.TABLE.put(
                        "", status.at(Phase.RESUMING, status.offered(), status.offered()), row.modifyIndex());
    }

    /** What an operator must know of a divergence. */
    public String divergence() {
        return "region " + source + " may lack changes that region " + region
                + " has, as after a restore, with empty servers, or after a change of authoritative_region;"
                + " the copies are kept, and only revocations are replicated: restore a newer backup of "
                + source + ", or accept its state with steppe acl replication resume --region " + region;
    }

    /** Why a request may not have {@code command} applied in this region; null if it may. */
    public @Nullable Refusal check(Command command, StateReads state) {
        if (!isFollowedIn(state)) {
            return null;
        }
        if (command instanceof Command.WithKeyValues combined) {
            Refusal refusal = check(combined.command(), state);
            return refusal == null ? check(combined.rows(), state) : refusal;
        }
        if (command instanceof Command.PutNodePool put) {
            return check(state, ReplicatedKind.NODE_POOL, put.pool().name());
        }
        if (command instanceof Command.DropNodePool drop) {
            return check(state, ReplicatedKind.NODE_POOL, drop.name());
        }
        if (command instanceof Command.WriteKeyValues rows) {
            for (int i = 0; i < rows.writes().size(); i++) {
                Write write = rows.writes().get(i);
                ObjectKey key = write.kind() == Kind.CHECK ? null : objectOf(write.key());
                Refusal refusal =
                        key == null || isLocal(key, write, rows) ? null : check(state, key.kind(), key.name());
                if (refusal != null) {
                    return refusal;
                }
            }
        }
        return null;
    }

    private @Nullable Refusal check(StateReads state, ReplicatedKind kind, String name) {
        return governs(state, kind, name)
                ? Refusal.of(RefusalCode.REGION_NOT_AUTHORITATIVE, kind.word(), name, source)
                : null;
    }

    /** Whether the write stores a local token, or deletes a token as {@link #tokenDeletion} does. */
    private static boolean isLocal(ObjectKey key, Write write, Command.WriteKeyValues rows) {
        if (key.kind() != ReplicatedKind.TOKEN) {
            return false;
        }
        if (write.kind() == Kind.PUT) {
            AclToken token = Revocations.tokenOf(write.value().text());
            return token != null && !token.spec().isGlobal();
        }
        String tombstone = AclTables.TOMBSTONES.storedKey(key.name());
        return rows.writes().stream().anyMatch(other -> other.key().equals(tombstone));
    }

    private static @Nullable ObjectKey objectOf(String storedKey) {
        for (Replicated replicated : TABLES) {
            String name = replicated.table.keyOf(storedKey);
            if (name != null) {
                return new ObjectKey(replicated.kind, name);
            }
        }
        return null;
    }
}
