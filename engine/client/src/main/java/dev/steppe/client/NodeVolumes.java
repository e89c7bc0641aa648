package dev.steppe.client;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.disk.FileTree;
import dev.steppe.client.machine.CheckedFile;
import dev.steppe.jobspec.Jackson;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The directories of this machine that jobs may use: those of the configuration, and those that were registered since.
 * The latter are kept in a file. Any thread; a change blocks.
 */
final class NodeVolumes {
    private static final TypeReference<List<Registered>> LIST = new TypeReference<>() {};

    private final ClientConfig config;
    private final Path file;
    private final Path directory;
    private final SortedMap<String, Equipment.HostVolume> declared;
    private volatile List<Registered> registered;

    /**
     * A volume that the configuration does not have.
     *
     * @param id by which the servers know it
     * @param name that jobs request
     * @param isMade whether its directory was made for it, and goes with it
     */
    record Registered(String id, String name, String path, boolean isMade) {}

    /** Finds the volumes of an earlier client; {@code declared} are those that the node has anyway. */
    NodeVolumes(ClientConfig config, SortedMap<String, Equipment.HostVolume> declared) throws IOException {
        this.config = config;
        this.declared = declared;
        file = config.directory().resolve("volumes");
        directory = config.directory().resolve("host_volumes");
        registered = Files.exists(file) ? Jackson.MAPPER.readValue(CheckedFile.read(file), LIST) : List.of();
    }

    /** {@code node} with the volumes that are there. */
    Node publishedBy(Node node) {
        SortedMap<String, Equipment.HostVolume> volumes = new TreeMap<>(declared);
        config.volumes()
                .forEach((name, volume) -> volumes.put(name, new Equipment.HostVolume(volume.isReadOnly(), "")));
        for (Registered volume : registered) {
            if (Files.exists(Path.of(volume.path()))) {
                volumes.putIfAbsent(volume.name(), new Equipment.HostVolume(false, volume.id()));
            }
        }
        return node.toBuilder()
                .equipment(node.equipment().toBuilder().volumes(volumes).build())
                .build();
    }

    /** The volume that jobs know by {@code name}; null if there is none. */
    ClientConfig.@Nullable Volume find(String name) {
        ClientConfig.Volume configured = config.volumes().get(name);
        if (configured != null) {
            return configured;
        }
        return registered.stream()
                .filter(volume -> volume.name().equals(name))
                .findFirst()
                .map(volume -> new ClientConfig.Volume(Path.of(volume.path()), false))
                .orElse(null);
    }

    /** The name of a registered volume; empty if there is none with this id. */
    String nameOf(String id) {
        return registered.stream()
                .filter(volume -> volume.id().equals(id))
                .map(Registered::name)
                .findFirst()
                .orElse("");
    }

    /**
     * Adds a volume, or changes the one with the same id.
     *
     * @param path of an existing directory; empty to make one
     * @return where the volume is
     */
    synchronized String add(String id, String name, String path) throws OperatingFault {
        List<Registered> others = without(id);
        if (config.volumes().containsKey(name)
                || others.stream().anyMatch(volume -> volume.name().equals(name))) {
            throw new OperatingFault("the node has another host volume \"" + name + "\"; choose another name");
        }
        try {
            String place = path.isEmpty() ? make(id) : existing(path);
            others.add(new Registered(id, name, place, path.isEmpty()));
            save(others);
            return place;
        } catch (IOException e) {
            throw new OperatingFault("the node cannot keep the volume: " + e, e);
        }
    }

    /** Every task that mounts it may write it, and nobody else reaches it. */
    private String make(String id) throws IOException, OperatingFault {
        Path own = directory.resolve(id).normalize();
        if (id.isEmpty() || !directory.equals(own.getParent())) {
            throw new OperatingFault("the id of a volume must be the name of a directory");
        }
        Files.createDirectories(directory);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        Files.createDirectories(own);
        Files.setPosixFilePermissions(own, PosixFilePermissions.fromString("rwxrwxrwx"));
        return own.toString();
    }

    /** Whoever may run jobs must not get files of the machine that its operator has not offered. */
    private String existing(String path) throws IOException, OperatingFault {
        Path wanted = Path.of(path);
        if (!wanted.isAbsolute() || !Files.exists(wanted)) {
            throw new OperatingFault(path + " is not there on the node: make it, or name another directory");
        }
        boolean isOwn = Files.exists(directory) && wanted.toRealPath().startsWith(directory.toRealPath());
        boolean isFree = "true"
                .equals(config.drivers().getOrDefault("raw_exec", Map.of()).get("enabled"));
        if (!isOwn && !isFree) {
            throw new OperatingFault("the node registers only directories below " + directory
                    + ", since its driver raw_exec is off: its operator can offer others by host_volume");
        }
        return path;
    }

    /** Forgets a volume, and deletes its directory if it was made for it. Does nothing if there is none. */
    synchronized void remove(String id) throws OperatingFault {
        for (Registered volume : registered) {
            if (volume.id().equals(id)) {
                try {
                    save(without(id));
                } catch (IOException e) {
                    throw new OperatingFault("the node cannot forget the volume: " + e, e);
                }
                if (volume.isMade()) {
                    FileTree.delete(Path.of(volume.path()));
                }
            }
        }
    }

    private List<Registered> without(String id) {
        List<Registered> others = new ArrayList<>(registered);
        others.removeIf(volume -> volume.id().equals(id));
        return others;
    }

    private void save(List<Registered> all) throws IOException {
        CheckedFile.write(file, Jackson.MAPPER.writeValueAsBytes(all), true);
        registered = List.copyOf(all);
    }
}
