package dev.steppe.agent.rekey;

import dev.steppe.agent.object.VariablesKeyStatus;
import dev.steppe.agent.object.VariablesKeyStatus.KeyFile;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Predicate;

/**
 * The key files of all servers of a region at about one moment.
 *
 * @param files by member id
 */
record KeySurvey(SortedMap<Integer, KeyFile> files) {
    Optional<KeyFile> find(Predicate<KeyFile> condition) {
        return files.values().stream().filter(condition).findFirst();
    }

    /** Why the keys of a server are not known. */
    Optional<String> error() {
        return find(file -> !file.error().isEmpty()).map(file -> file.server() + ": " + file.error());
    }

    /** Names a server whose keys are known, and do not include {@code keyId}. */
    private Optional<String> lackOf(String keyId) {
        return find(file -> file.error().isEmpty() && !file.keyIds().contains(keyId))
                .map(file -> file.server() + " lacks the key " + keyId + " in " + file.path()
                        + ": add its line from another server or a backup");
    }

    Optional<String> lackOfAny(Collection<String> keyIds) {
        return keyIds.stream().flatMap(id -> lackOf(id).stream()).findFirst();
    }

    /** Names a server whose keys are known, and do not begin with {@code keyId}. */
    private Optional<String> otherFirstThan(String keyId) {
        return find(file -> file.error().isEmpty() && !file.first().equals(keyId))
                .map(file -> file.server() + " encrypts with the key " + file.first() + ", another server with " + keyId
                        + ": run steppe operator variables-key rotate, or give all files the same first line");
    }

    /** Why not every server is known to encrypt with {@code keyId}. */
    Optional<String> obstacleTo(String keyId) {
        return error().or(() -> lackOf(keyId)).or(() -> otherFirstThan(keyId));
    }

    boolean isActive(String keyId) {
        return find(file -> file.first().equals(keyId)).isPresent();
    }

    /** The keys that any server has, active ones first. */
    Set<String> keyIds() {
        Set<String> ids = new LinkedHashSet<>();
        files.values().forEach(file -> file.keyIds().stream().limit(1).forEach(ids::add));
        files.values().forEach(file -> ids.addAll(file.keyIds()));
        return ids;
    }

    VariablesKeyStatus status(EncryptedRows rows) {
        SortedSet<String> needed = rows.neededKeyIds();
        Set<String> ids = keyIds();
        String first = ids.stream().findFirst().orElse("");
        ids.addAll(needed);
        List<VariablesKeyStatus.Key> keys = ids.stream()
                .map(id -> new VariablesKeyStatus.Key(
                        id,
                        isActive(id)
                                ? VariablesKeyStatus.ACTIVE
                                : needed.contains(id) ? VariablesKeyStatus.NEEDED : VariablesKeyStatus.UNUSED,
                        rows.variableCount(id),
                        rows.signingKeyCount(id)))
                .toList();
        if (keys.isEmpty()) {
            return new VariablesKeyStatus(
                    keys, List.copyOf(files.values()), "nothing is encrypted, and no server is known to have a key");
        }
        boolean isOutdated = needed.stream().anyMatch(id -> !id.equals(first));
        String pending = obstacleTo(first)
                .or(() -> lackOfAny(needed))
                .orElse(isOutdated ? "the leader has yet to encrypt everything with the key " + first : "");
        return new VariablesKeyStatus(keys, List.copyOf(files.values()), pending);
    }
}
