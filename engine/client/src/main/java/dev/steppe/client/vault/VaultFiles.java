package dev.steppe.client.vault;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.client.provider.DataQuery;
import dev.steppe.client.provider.Workload;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The directory in which a client leaves the {@link Credentials} of its tasks to the next one, readable only by its own
 * user. Nothing is flushed and every fault is only logged: a lost file costs a new login, and the crash of the machine
 * that loses it ends the task as well. Owned by the provider's thread.
 */
final class VaultFiles {
    private static final System.Logger LOG = System.getLogger(VaultFiles.class.getName());
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int VERSION = 1;
    private static final String ATTRIBUTES = "attributes";
    private static final String ENDED = "ended";
    private static final char SEPARATOR = '_';

    private final Path directory;

    VaultFiles(Path directory) {
        this.directory = directory;
    }

    /** The name of the file of a task. Task names may be long and contain anything. */
    static String nameOf(Workload task) {
        return task.publicId() + SEPARATOR + UUID.nameUUIDFromBytes(task.task().getBytes(StandardCharsets.UTF_8));
    }

    /** The files of credentials that belong to none of these allocations. */
    List<String> namesOutside(Set<String> publicIds) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> !name.equals(ATTRIBUTES))
                    .filter(name -> !publicIds.contains(name.substring(0, Math.max(0, name.indexOf(SEPARATOR)))))
                    .toList();
        } catch (NoSuchFileException none) {
            return List.of();
        } catch (IOException fault) {
            LOG.log(Level.WARNING, "{0} cannot be listed: {1}", directory, fault);
            return List.of();
        }
    }

    /** Null if the file is missing or damaged. */
    @Nullable
    Credentials load(String name) {
        JsonNode file = read(name);
        if (!file.path("token").isTextual()) {
            return null;
        }
        return new Credentials(
                file.path("token").asText(),
                file.path("namespace").asText(),
                lease(file),
                file.path("canLookUp").asBoolean(),
                file.path("secrets").valueStream().map(VaultFiles::secret).toList());
    }

    private static Credentials.Secret secret(JsonNode json) {
        List<String> arguments =
                json.path("arguments").valueStream().map(JsonNode::asText).toList();
        return new Credentials.Secret(
                new DataQuery(json.path("function").asText(), arguments), json.path("response"), lease(json));
    }

    private static Lease lease(JsonNode owner) {
        return new Lease(
                owner.path("grantedEpochMs").asLong(),
                owner.path("durationMs").asLong(),
                owner.path("firstMs").asLong(),
                owner.path("isRenewable").asBoolean());
    }

    void store(String name, Credentials credentials) {
        ObjectNode file = json(credentials.lease())
                .put("token", credentials.token())
                .put("namespace", credentials.namespace())
                .put("canLookUp", credentials.canLookUp());
        for (Credentials.Secret secret : credentials.secrets()) {
            ObjectNode entry =
                    json(secret.lease()).put("function", secret.query().function());
            secret.query().arguments().forEach(entry.putArray("arguments")::add);
            file.withArray("secrets").add(entry.<ObjectNode>set("response", secret.response()));
        }
        write(name, file);
    }

    private static ObjectNode json(Lease lease) {
        return JSON.createObjectNode()
                .put("grantedEpochMs", lease.grantedEpochMs())
                .put("durationMs", lease.durationMs())
                .put("firstMs", lease.firstMs())
                .put("isRenewable", lease.isRenewable());
    }

    /** Stores a token that only awaits its revocation, and returns the name of its file. */
    String storeEnded(Credentials ended) {
        String name = ENDED + SEPARATOR + UUID.randomUUID();
        store(name, new Credentials(ended.token(), ended.namespace(), ended.lease(), ended.canLookUp(), List.of()));
        return name;
    }

    void delete(String name) {
        try {
            Files.deleteIfExists(directory.resolve(name));
        } catch (IOException fault) {
            LOG.log(Level.WARNING, "{0} cannot be deleted: {1}", directory.resolve(name), fault);
        }
    }

    /** What Vault last said about itself. */
    SortedMap<String, String> loadAttributes() {
        SortedMap<String, String> attributes = new TreeMap<>();
        read(ATTRIBUTES).path(ATTRIBUTES).forEachEntry((name, value) -> attributes.put(name, value.asText()));
        return attributes;
    }

    void storeAttributes(Map<String, String> attributes) {
        ObjectNode file = JSON.createObjectNode();
        attributes.forEach(file.putObject(ATTRIBUTES)::put);
        write(ATTRIBUTES, file);
    }

    private JsonNode read(String name) {
        Path path = directory.resolve(name);
        try {
            JsonNode file = VaultJson.read(Files.readAllBytes(path));
            return file.path("version").asInt() == VERSION ? file : MissingNode.getInstance();
        } catch (NoSuchFileException none) {
            return MissingNode.getInstance();
        } catch (IOException fault) {
            // The message of a parser would quote the file.
            LOG.log(Level.WARNING, "{0} is ignored: {1}", path, fault instanceof JacksonException ? "damaged" : fault);
            return MissingNode.getInstance();
        }
    }

    private void write(String name, ObjectNode content) {
        try {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            Path temporary = Files.createTempFile(directory, "", ".new"); // with mode 0600
            try {
                Files.write(temporary, JSON.writeValueAsBytes(content.put("version", VERSION)));
                Files.move(temporary, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(temporary);
            }
        } catch (IOException fault) {
            LOG.log(Level.WARNING, "{0} cannot be written: {1}", directory.resolve(name), fault);
        }
    }
}
