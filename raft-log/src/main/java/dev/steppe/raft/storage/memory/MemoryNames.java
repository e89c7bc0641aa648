package dev.steppe.raft.storage.memory;

import dev.steppe.base.Invariant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The names of a disk's files, twice: as programs see them, and as a power loss would leave them. */
final class MemoryNames {
    private final TreeMap<String, MemoryFile> seen = new TreeMap<>();
    private final TreeMap<String, MemoryFile> durable = new TreeMap<>();
    /** New names of renamed files, with the old ones, while their folders are not synced. */
    private final TreeMap<String, String> renamedFrom = new TreeMap<>();

    /** The file that programs see under {@code name}; null if there is none. */
    @Nullable
    MemoryFile find(String name) {
        return seen.get(name);
    }

    /** The names that programs see, ascending. */
    Set<String> names() {
        return seen.keySet();
    }

    /** Every file that programs see or that is on the disk, each once. */
    Set<MemoryFile> files() {
        Set<MemoryFile> files = new LinkedHashSet<>(seen.values());
        files.addAll(durable.values());
        return files;
    }

    /** Names {@code file}, replacing any file of that name; not durable before {@link #sync}. */
    void put(MemoryFile file) {
        seen.put(file.name(), file);
    }

    /** As {@link #put}, durable at once. */
    void putDurable(MemoryFile file) {
        seen.put(file.name(), file);
        durable.put(file.name(), file);
    }

    /** Deletes a name; not durable before {@link #sync}. */
    void remove(String name) {
        seen.remove(name);
    }

    /** Deletes a name durably. */
    void drop(String name) {
        if (seen.remove(name) == null) {
            throw Invariant.broken("no such file", name);
        }
        durable.remove(name);
    }

    /** Renames the file {@code from}; not durable before {@link #sync}. */
    void rename(String from, String to) {
        MemoryFile file = seen.remove(from);
        if (file == null || seen.containsKey(to)) {
            throw Invariant.broken("the source of a rename is missing, or its target exists: " + from, to);
        }
        file.rename(to);
        seen.put(to, file);
        renamedFrom.put(to, from);
    }

    /** Names created or deleted since their folder was synced, ascending. */
    List<String> unsynced() {
        TreeSet<String> names = new TreeSet<>(seen.keySet());
        names.addAll(durable.keySet());
        names.removeIf(name -> seen.get(name) == durable.get(name));
        return List.copyOf(names);
    }

    /** Makes the names in the folder of {@code changedName} durable. */
    void sync(String changedName) {
        String folder = folderOf(changedName);
        for (String name : unsynced()) {
            if (folderOf(name).equals(folder)) {
                settle(name, true);
                renamedFrom.remove(name);
            }
        }
    }

    /** The folder of {@code name} with its {@code /}; empty for the root. */
    static String folderOf(String name) {
        return name.substring(0, name.lastIndexOf('/') + 1);
    }

    /** Loses power: each unsynced change of a name is kept or undone. */
    void losePower(PowerLossModel model) {
        for (Map.Entry<String, String> renamed : renamedFrom.entrySet()) {
            // A file system renames atomically: the file has one of the two names.
            boolean isKept = model.isNameKept(renamed.getKey());
            settle(renamed.getKey(), isKept);
            settle(renamed.getValue(), isKept);
        }
        renamedFrom.clear();
        for (String name : unsynced()) {
            settle(name, model.isNameKept(name));
        }
        seen.forEach((name, file) -> file.rename(name));
    }

    /** Copies the names of {@code other}; files of the same capacity are reused. */
    void become(MemoryNames other, MemoryDisk disk) {
        seen.keySet().retainAll(other.seen.keySet());
        for (MemoryFile source : other.seen.values()) {
            MemoryFile target = seen.get(source.name());
            if (target == null || target.capacityBytes() != source.capacityBytes()) {
                seen.put(source.name(), source.copyTo(disk));
            } else {
                target.become(source);
            }
        }
        durable.clear();
        for (Map.Entry<String, MemoryFile> named : other.durable.entrySet()) {
            MemoryFile source = named.getValue();
            boolean isSeen = other.seen.get(source.name()) == source;
            MemoryFile copy = isSeen ? seen.get(source.name()) : null;
            durable.put(named.getKey(), copy == null ? source.copyTo(disk) : copy);
        }
        renamedFrom.clear();
        renamedFrom.putAll(other.renamedFrom);
    }

    private void settle(String name, boolean isKept) {
        if (isKept) {
            assign(durable, name, seen.get(name));
        } else {
            assign(seen, name, durable.get(name));
        }
    }

    private static void assign(Map<String, MemoryFile> names, String name, @Nullable MemoryFile file) {
        if (file == null) {
            names.remove(name);
        } else {
            names.put(name, file);
        }
    }
}
