package dev.steppe.client.vault;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.provider.DataQuery;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a call of {@code secret}, {@code secrets} or {@code pkiCert} asks of Vault.
 *
 * @param path without empty segments
 * @param parameters what follows a question mark in the path; may be empty
 * @param fields to write; null for a read or a list
 */
record SecretRequest(
        String path,
        String parameters,
        boolean isList,
        @Nullable Map<String, String> fields) {
    /** Refuses malformed arguments, without quoting them. */
    static SecretRequest of(DataQuery query) throws OperatingFault {
        List<String> arguments = query.arguments();
        String[] target = arguments.get(0).strip().split("\\?", 2);
        List<String> segments = Arrays.stream(target[0].split("/", -1))
                .filter(segment -> !segment.isEmpty())
                .toList();
        if (segments.isEmpty() || segments.contains(".") || segments.contains("..")) {
            throw new OperatingFault("the path is empty or has . or ..; write one such as secret/data/web");
        }
        Map<String, String> fields = new TreeMap<>();
        for (int i = 1; i < arguments.size(); i++) {
            String pair = arguments.get(i);
            int equals = pair.indexOf('=');
            if (equals > 0) {
                fields.put(pair.substring(0, equals).strip(), pair.substring(equals + 1));
            } else if (!pair.isBlank()) {
                throw new OperatingFault("argument " + (i + 1) + " must have the form name=value");
            }
        }
        boolean isWrite = arguments.size() > 1 || query.function().equals("pkiCert");
        return new SecretRequest(
                String.join("/", segments),
                target.length > 1 ? target[1] : "",
                query.function().equals("secrets"),
                isWrite ? fields : null);
    }

    boolean isWrite() {
        return fields != null;
    }

    /** Whether it could log in at an auth method. */
    boolean isLogin() {
        List<String> segments = List.of(path.split("/", -1));
        return segments.contains("auth") && segments.lastIndexOf("login") > segments.indexOf("auth");
    }

    /** The request for the secrets engine that is mounted at the path. */
    VaultRequest mountLookup() {
        return VaultRequest.get("sys/internal/ui/mounts/" + path);
    }

    /** @param mount the data of the response to {@link #mountLookup}; a missing node leaves the path as it is */
    VaultRequest toVault(JsonNode mount) {
        if (fields != null) {
            return VaultRequest.post(path, fields).withQuery(parameters);
        }
        boolean isVersioned = mount.path("type").asText().equals("kv")
                && mount.at("/options/version").asText().equals("2");
        return VaultRequest.get(isVersioned ? versioned(mount.path("path").asText()) : path)
                .withQuery(isList ? "list=true" : parameters);
    }

    /** Version 2 of the KV engine has secrets below {@code data/} and their names below {@code metadata/}. */
    private String versioned(String mountPath) {
        String whole = path + "/";
        int start = ("/" + whole).indexOf("/" + mountPath); // Namespaces may precede the mount.
        if (start < 0) {
            return path;
        }
        int end = start + mountPath.length();
        boolean isComplete = (isList ? Stream.of("metadata/") : Stream.of("data/", "metadata/", "subkeys/"))
                .anyMatch(section -> whole.startsWith(section, end));
        return isComplete ? path : whole.substring(0, end) + (isList ? "metadata/" : "data/") + whole.substring(end);
    }

    @Override
    public String toString() {
        return path;
    }
}
