package dev.steppe.access;

import dev.steppe.keyvalue.AclTables;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateView;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Resolves secrets to rights, at the cost of one hash and two look-ups. Any thread.
 *
 * <p>The result depends on the arguments only: entries belong to one {@linkplain AclTables#marker marker}, and a view
 * with another marker starts an empty cache. Only tokens that exist are cached, by their hashes, so unknown secrets
 * cannot fill it.
 */
public final class RightsCache {
    /** {@code view} is the last one that was found to have the marker. */
    private record Generation(
            @Nullable KeyValue marker, Rights anonymous, Map<String, Rights> byHash, WeakReference<StateView> view) {}

    private volatile @Nullable Generation latest;

    /**
     * The rights of {@code secret} in {@code view}; never {@link Rights#DISABLED}.
     *
     * @param secret empty for an anonymous request
     */
    public Rights resolve(String secret, StateView view, long wallTimeMs) {
        return secret.isEmpty() ? generationOf(view).anonymous() : resolveHash(Secrets.hash(secret), view, wallTimeMs);
    }

    /** The rights for the {@linkplain Secrets#hash hash} of a secret, so that a stream need not keep the secret. */
    public Rights resolveHash(String secretHash, StateView view, long wallTimeMs) {
        Map<String, Rights> byHash = generationOf(view).byHash();
        Rights rights = byHash.get(secretHash);
        if (rights == null) {
            rights = AclTables.rightsOfHash(view, secretHash);
            if (rights.token() != null) {
                byHash.put(secretHash, rights);
            }
        }
        return rights.at(wallTimeMs);
    }

    /** Whether {@code view} has a marker. */
    public boolean hasMarker(StateView view) {
        return generationOf(view).marker() != null;
    }

    @SuppressWarnings("ReferenceEquality") // A restored snapshot may have an equal marker and other tokens.
    private Generation generationOf(StateView view) {
        Generation old = latest;
        if (old != null && old.view().refersTo(view)) {
            return old;
        }
        KeyValue marker = AclTables.marker(view);
        WeakReference<StateView> checked = new WeakReference<>(view);
        Generation generation = old != null && old.marker() == marker
                ? new Generation(marker, old.anonymous(), old.byHash(), checked)
                : new Generation(marker, AclTables.anonymousRights(view), new ConcurrentHashMap<>(), checked);
        latest = generation;
        return generation;
    }
}
