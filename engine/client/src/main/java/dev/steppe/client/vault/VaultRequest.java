package dev.steppe.client.vault;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A request to Vault's HTTP API.
 *
 * @param target what follows {@code /v1/}, encoded
 * @param fields of the body of a write; null for a read
 * @param token empty = none
 * @param namespace empty = the root
 */
record VaultRequest(String target, @Nullable Map<String, String> fields, String token, String namespace) {
    /** A read without a token. */
    static VaultRequest get(String path) {
        return new VaultRequest(encoded(path), null, "", "");
    }

    /** A write without a token. */
    static VaultRequest post(String path, Map<String, String> fields) {
        return new VaultRequest(encoded(path), fields, "", "");
    }

    private static String encoded(String path) {
        return Arrays.stream(path.split("/", -1))
                .filter(segment -> !segment.isEmpty())
                .map(VaultRequest::encodedWord)
                .collect(Collectors.joining("/"));
    }

    private static String encodedWord(String word) {
        return URLEncoder.encode(word, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** The same with parameters such as {@code version=2&format=pem}; they may be empty. */
    VaultRequest withQuery(String query) {
        String suffix = query.isEmpty()
                ? ""
                : "?" + encodedWord(query).replace("%3D", "=").replace("%26", "&");
        return new VaultRequest(target + suffix, fields, token, namespace);
    }

    VaultRequest by(String newToken, String newNamespace) {
        return new VaultRequest(target, fields, newToken, newNamespace);
    }

    @Override
    public String toString() {
        return (fields == null ? "GET " : "POST ") + target;
    }
}
