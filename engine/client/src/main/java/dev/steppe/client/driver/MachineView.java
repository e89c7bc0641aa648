package dev.steppe.client.driver;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What isolated tasks see of the machine's files. All paths are absolute.
 *
 * @param chrootEnv the only directories and files that they see, each with its path in the task; empty = all
 * @param hidden directories and files that they never see, such as the agent's data and keys
 */
public record MachineView(SortedMap<Path, Path> chrootEnv, List<Path> hidden) {
    /** The whole machine. */
    public static final MachineView WHOLE = new MachineView(Collections.emptySortedMap(), List.of());

    /** Takes copies. */
    public MachineView {
        chrootEnv = Collections.unmodifiableSortedMap(new TreeMap<>(chrootEnv));
        hidden = List.copyOf(hidden);
    }

    /** The same with more paths hidden. */
    public MachineView hiding(List<Path> paths) {
        List<Path> all = new ArrayList<>(hidden);
        paths.forEach(path -> all.add(path.toAbsolutePath().normalize()));
        return new MachineView(chrootEnv, all);
    }
}
