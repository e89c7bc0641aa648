package dev.steppe.replication;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.ReplicationStatus;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.job.Opaque;
import dev.steppe.region.RegionMessage.Revocation;
import dev.steppe.state.StateReads;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps deleted global tokens deleted. A region that deletes its copy keeps a tombstone, and reports the token for as
 * long as the authoritative region has it, be it because of an outage or of a restore. Stateless, any thread.
 *
 * <p>A follower keeps a tombstone for each deleted copy of a token, until the token would have expired. Apply refuses
 * to store that token again. While the authoritative region has the token, each pull requests its deletion. The first
 * copy after a divergence leaves no tombstones, since a missing token may have been lost rather than deleted.
 */
final class Revocations {
    private static final int PER_PULL_MAX = 256;

    private Revocations() {}

    /** The tombstone of the copy that has this value. */
    static Write tombstone(String accessorId, String value) {
        AclToken token = tokenOf(value);
        return AclTables.TOMBSTONES.put(accessorId, token == null ? 0 : token.expirationTimeMs(), Command.ANY_INDEX);
    }

    /** What a follower reports, given the objects of the authoritative region. */
    static List<Revocation> report(StateReads state, ObjectSet objects) {
        UnaryOperator<String> tokens =
                accessorId -> objects.get(ObjectKey.ofToken(accessorId).text());
        return AclTables.TOMBSTONES.keys(state).stream()
                .map(accessorId ->
                        new Revocation(accessorId, ReplicationStatus.REVOCATIONS.valueOr(state, accessorId, "")))
                .filter(revocation -> holdsEverywhere(revocation, tokens))
                .limit(PER_PULL_MAX)
                .toList();
    }

    /** The deletions that the authoritative region makes on a report. */
    static List<Write> accept(StateReads state, List<Revocation> revocations) {
        TreeMap<String, Write> deletions = new TreeMap<>();
        for (Revocation revocation : revocations) {
            if (holdsEverywhere(revocation, accessorId -> ReplicatedKind.TOKEN.read(state, "", accessorId))) {
                deletions.put(
                        revocation.accessorId(), AclTables.TOKENS.delete(revocation.accessorId(), Command.ANY_INDEX));
            }
        }
        List<Write> writes = new ArrayList<>(deletions.values());
        writes.addAll(Withdrawals.record(
                state, deletions.keySet().stream().map(ObjectKey::ofToken).toList(), Withdrawals.FINAL));
        return writes;
    }

    /**
     * Whether the authoritative region, whose global tokens are given, has the token and must delete it. Its revoker
     * must be a management token there, so that neither a local token nor a deleted one reaches other regions.
     */
    private static boolean holdsEverywhere(Revocation revocation, UnaryOperator<String> tokens) {
        if (tokens.apply(revocation.accessorId()).isEmpty()) {
            return false;
        }
        AclToken revoker = tokenOf(tokens.apply(revocation.revokerId()));
        return revocation.revokerId().isEmpty()
                || (revoker != null && revoker.spec().isManagement());
    }

    /** The decoded token; null if the value is empty or unreadable. */
    static @Nullable AclToken tokenOf(String value) {
        try {
            return value.isEmpty() ? null : AclTables.TOKENS.values().decode(Opaque.of(value));
        } catch (IllegalArgumentException unreadable) {
            return null;
        }
    }
}
