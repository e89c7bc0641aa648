package dev.steppe.sim.region;

import dev.steppe.client.machine.DamagedFileException;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The records on the disk of a {@link SimNode}. They outlive its agents. */
final class SimRecords {
    /** By folder and name. */
    private final SortedMap<String, SortedMap<String, Stored>> folders = new TreeMap<>();

    /** A file, with its content before the latest write. Null stands for damaged content. */
    private static final class Stored {
        private byte @Nullable [] content;
        private byte @Nullable [] previous;
        private boolean isForced;
        private long writtenMs;
    }

    List<String> folders() {
        return List.copyOf(folders.keySet());
    }

    Optional<byte[]> read(String folder, String name) throws IOException {
        Stored file = folders.getOrDefault(folder, Collections.emptySortedMap()).get(name);
        if (file != null && file.content == null) {
            throw new DamagedFileException(folder + "/" + name + " is damaged");
        }
        return Optional.ofNullable(file).map(found -> found.content);
    }

    void write(String folder, String name, byte[] content, boolean isForced, long nowMs) {
        Stored file = folders.computeIfAbsent(folder, _ -> new TreeMap<>()).computeIfAbsent(name, _ -> new Stored());
        file.previous = file.content;
        file.content = content;
        file.isForced = isForced;
        file.writtenMs = nowMs;
    }

    void delete(String folder) {
        folders.remove(folder);
    }

    /** Loses the writes after {@code flushedMs} that were not forced: the files are torn, or have their old content. */
    void cutPower(long flushedMs, boolean tears) {
        for (SortedMap<String, Stored> folder : folders.values()) {
            for (Stored file : folder.values()) {
                if (!file.isForced && file.writtenMs > flushedMs) {
                    file.content = tears ? null : file.previous;
                }
            }
        }
    }

    /** Damages each file that {@code isHit} selects. */
    void damage(BooleanSupplier isHit) {
        for (SortedMap<String, Stored> folder : folders.values()) {
            for (Stored file : folder.values()) {
                if (isHit.getAsBoolean()) {
                    file.content = null;
                    file.previous = null;
                }
            }
        }
    }

    void wipe() {
        folders.clear();
    }
}
