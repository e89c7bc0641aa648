package dev.steppe.agent.identity;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import dev.steppe.base.OperatingFault;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The signing keys of a region at one moment. Which of them signs follows from their times, so a prepublished key takes
 * over without a write.
 *
 * @param entries in the order in which they become active
 */
public record Keyring(List<Entry> entries, long nowMs) {
    /** The names are those of the API. */
    public enum State {
        /** Verifiers can fetch it; it signs later. */
        PREPUBLISHED,
        /** It signs. */
        ACTIVE,
        /** It verifies the tokens that it has signed. */
        INACTIVE
    }

    /** A key with the indexes of its row. */
    public record Entry(SigningKey key, long createIndex, long modifyIndex) {}

    /** The readable keys in {@code view}. */
    public static Keyring of(StateView view, long nowMs) {
        List<Entry> entries = new ArrayList<>();
        for (KeyValue row : view.keyValues(Tables.SIGNING_KEYS.prefix(), "", Integer.MAX_VALUE)) {
            SigningKey key = SigningKey.decode(row);
            if (key != null) {
                entries.add(new Entry(key, row.createIndex(), row.modifyIndex()));
            }
        }
        entries.sort(Comparator.<Entry>comparingLong(entry -> entry.key().activationTimeMs())
                .thenComparingLong(Entry::createIndex));
        return new Keyring(List.copyOf(entries), nowMs);
    }

    /** The key that signs; null if there is none yet. */
    @Nullable
    SigningKey active() {
        SigningKey active = null;
        for (Entry entry : entries) {
            if (entry.key().publishTimeMs() <= nowMs && !entry.key().isRetired()) {
                active = entry.key();
            }
        }
        return active;
    }

    /** The state of one of its keys. */
    public State stateOf(SigningKey key) {
        if (key.equals(active())) {
            return State.ACTIVE;
        }
        return key.publishTimeMs() > nowMs && !key.isRetired() ? State.PREPUBLISHED : State.INACTIVE;
    }

    /** Null if there is no such key. */
    public @Nullable Entry find(String id) {
        return entries.stream()
                .filter(entry -> entry.key().id().equals(id))
                .findFirst()
                .orElse(null);
    }

    /** Since when an inactive key has not signed, at the latest. */
    long replacementTimeMs(SigningKey inactive) {
        return entries.stream()
                .mapToLong(entry -> entry.key().activationTimeMs())
                .filter(timeMs -> timeMs > inactive.activationTimeMs())
                .findFirst()
                .orElse(inactive.activationTimeMs());
    }

    /** The public parts as a JSON web key set. */
    public Map<String, Object> published() throws OperatingFault {
        List<JWK> keys = new ArrayList<>();
        for (Entry entry : entries) {
            keys.add(entry.key().published());
        }
        return new JWKSet(keys).toJSONObject();
    }
}
