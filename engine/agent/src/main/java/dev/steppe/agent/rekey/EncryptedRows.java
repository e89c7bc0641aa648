package dev.steppe.agent.rekey;

import dev.steppe.agent.identity.Keyring;
import dev.steppe.agent.identity.SigningKey;
import dev.steppe.agent.variable.VariableCipher;
import dev.steppe.agent.variable.VariablePath;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Everything in one state that is encrypted with the keys of the variables: the variables of all namespaces, and the
 * private parts of the signing keys. Locks are not encrypted. Immutable.
 */
public final class EncryptedRows {
    private final List<KeyValue> variables;
    private final SortedMap<String, Integer> variableCounts;
    private final Keyring keyring;

    /** The write that encrypts one row again, unless the row has changed meanwhile. */
    interface Rewrite {
        Write with(VariableCipher cipher) throws OperatingFault;
    }

    private EncryptedRows(StateView view, long nowMs, @Nullable EncryptedRows earlier) {
        variables = view.keyValues(VariablePath.TABLE, "", Integer.MAX_VALUE);
        keyring = Keyring.of(view, nowMs);
        // Unchanged rows are the same objects, so the comparison reads no values.
        variableCounts =
                earlier != null && earlier.variables.equals(variables) ? earlier.variableCounts : counts(variables);
    }

    /** The rows of {@code view}; {@code nowMs}, of the wall clock, decides which signing keys are inactive. */
    public static EncryptedRows of(StateView view, long nowMs) {
        return new EncryptedRows(view, nowMs, null);
    }

    /** The same, for less work if no variable differs from this state. */
    EncryptedRows next(StateView view, long nowMs) {
        return new EncryptedRows(view, nowMs, this);
    }

    private static SortedMap<String, Integer> counts(List<KeyValue> variables) {
        SortedMap<String, Integer> counts = new TreeMap<>();
        variables.forEach(row -> counts.merge(VariableCipher.keyIdOf(row.value().bytes()), 1, Integer::sum));
        counts.remove("");
        return counts;
    }

    /** The keys without which a variable cannot be read, or a signing key cannot sign now or later. */
    public SortedSet<String> neededKeyIds() {
        SortedSet<String> ids = variableKeyIds();
        signingKeys().forEach(key -> ids.add(key.cipherKeyId()));
        ids.remove("");
        return ids;
    }

    SortedSet<String> variableKeyIds() {
        return new TreeSet<>(variableCounts.keySet());
    }

    /** The active key and its successors. An inactive key only verifies, which needs no private part. */
    Stream<SigningKey> signingKeys() {
        return keyring.entries().stream()
                .map(Keyring.Entry::key)
                .filter(key -> keyring.stateOf(key) != Keyring.State.INACTIVE);
    }

    boolean isActive(SigningKey key) {
        return keyring.stateOf(key) == Keyring.State.ACTIVE;
    }

    /** How many variables the key has encrypted. */
    public int variableCount(String keyId) {
        return variableCounts.getOrDefault(keyId, 0);
    }

    int signingKeyCount(String keyId) {
        return (int)
                signingKeys().filter(key -> key.cipherKeyId().equals(keyId)).count();
    }

    /** The rewrites of the rows that one of {@code keyIds} has encrypted, signing keys first. */
    List<Rewrite> rewrites(List<String> keyIds) {
        List<Rewrite> rewrites = new ArrayList<>();
        for (Keyring.Entry entry : keyring.entries()) {
            if (keyIds.contains(entry.key().cipherKeyId())) {
                rewrites.add(cipher -> entry.key().reencryption(cipher, entry.modifyIndex()));
            }
        }
        if (keyIds.stream().anyMatch(id -> variableCount(id) > 0)) {
            for (KeyValue row : variables) {
                if (keyIds.contains(VariableCipher.keyIdOf(row.value().bytes()))) {
                    rewrites.add(cipher -> Write.put(
                            row.key(),
                            Opaque.of(cipher.reencrypt(row.key(), row.value().bytes())),
                            row.modifyIndex()));
                }
            }
        }
        return rewrites;
    }

    boolean hasSameRows(EncryptedRows other) {
        return variables.equals(other.variables) && keyring.entries().equals(other.keyring.entries());
    }
}
