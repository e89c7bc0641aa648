package dev.steppe.keyvalue;

import org.jspecify.annotations.Nullable;

/**
 * The key of a volume, a variable or a lock.
 *
 * @param namespace has no slash
 * @param name may have slashes
 */
public record NamespacedName(String namespace, String name) {
    static final KeyCodec<NamespacedName> CODEC =
            new KeyCodec<>(key -> key.namespace + "/" + key.name, NamespacedName::parse);

    private static @Nullable NamespacedName parse(String text) {
        int slash = text.indexOf('/');
        return slash < 0 ? null : new NamespacedName(text.substring(0, slash), text.substring(slash + 1));
    }
}
