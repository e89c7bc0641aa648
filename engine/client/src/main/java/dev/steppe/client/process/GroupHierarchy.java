package dev.steppe.client.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Where the client makes control groups, and with which controllers. Version 1 has a tree for each controller. Version
 * 2 has one tree, in which the client uses the group that systemd has delegated to it, or else the top. Immutable.
 */
final class GroupHierarchy {
    private static final String PARENT = "steppe";
    /** The leaf for the agent itself: a group of version 2 has either processes or controllers for its children. */
    private static final String AGENT = "agent";

    private static final List<String> CONTROLLERS = List.of("cpu", "cpuset", "memory", "pids");
    /** A tree of version 2 without controllers, beside those of version 1; it counts processor time and can kill. */
    private static final String HYBRID = "unified";

    private static final String CPU_ACCOUNTING = "cpuacct";
    private static final int MOVE_ROUNDS = 10;

    private final boolean isUnified;
    /** The parent of the tasks' groups, by the controllers that work. */
    private final Map<String, Path> parents = new TreeMap<>();

    private final Set<Path> accounting = new LinkedHashSet<>();
    private final Set<Path> searched = new LinkedHashSet<>();
    private String fault = "the machine does not offer them to the client";

    private GroupHierarchy(boolean isUnified) {
        this.isUnified = isUnified;
    }

    /** That of this process. */
    static synchronized GroupHierarchy ofClient() {
        String prefix = "0::/";
        String own = lines(Path.of("/proc/self/cgroup")).stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .findFirst()
                .orElse("");
        return under(Path.of("/sys/fs/cgroup"), own);
    }

    /** @param own the client's group in the tree of version 2, relative to {@code root} */
    static GroupHierarchy under(Path root, String own) {
        GroupHierarchy hierarchy = new GroupHierarchy(Files.exists(root.resolve("cgroup.controllers")));
        if (hierarchy.isUnified) {
            hierarchy.prepareUnified(root, root.resolve(own));
        } else {
            hierarchy.prepareSeparate(root);
        }
        return hierarchy;
    }

    private void prepareSeparate(Path root) {
        List<String> trees = new ArrayList<>(CONTROLLERS);
        trees.addAll(List.of(HYBRID, CPU_ACCOUNTING));
        for (String tree : trees) {
            if (!Files.isDirectory(root.resolve(tree))) {
                continue;
            }
            try {
                // Controllers that share a tree have links to it.
                Path parent = root.resolve(tree).toRealPath().resolve(PARENT);
                searched.add(parent);
                createParent(parent);
                if (tree.equals("cpuset")) {
                    inheritCores(parent);
                }
                parents.put(tree, parent);
            } catch (IOException e) {
                fault = e.toString();
            }
        }
        for (String tree : List.of("memory", parents.containsKey(HYBRID) ? HYBRID : CPU_ACCOUNTING)) {
            if (parents.containsKey(tree)) {
                accounting.add(parents.get(tree));
            }
        }
    }

    private void prepareUnified(Path root, Path own) {
        Path base = delegated(root, own);
        Path parent = base.resolve(PARENT);
        searched.addAll(List.of(parent, root.resolve(PARENT)));
        try {
            createParent(parent);
            accounting.add(parent);
            // Only the machine's true root has no type, and may keep its processes. A container's has one.
            if (Files.exists(base.resolve("cgroup.type"))) {
                moveProcesses(base, Files.createDirectories(base.resolve(AGENT)));
            }
        } catch (IOException e) {
            fault = e.toString();
            return;
        }
        List<String> offered = List.of(
                String.join(" ", lines(base.resolve("cgroup.controllers"))).split(" ", -1));
        for (String controller : CONTROLLERS) {
            try {
                if (offered.contains(controller)) {
                    // One at a time: the kernel refuses a whole list for one of its members.
                    append(base.resolve("cgroup.subtree_control"), "+" + controller);
                    append(parent.resolve("cgroup.subtree_control"), "+" + controller);
                    parents.put(controller, parent);
                }
            } catch (IOException e) {
                fault = e.toString();
            }
        }
    }

    /**
     * The group that is the client's to manage. Delegation alone is not enough: unless systemd itself starts the agent
     * in a leaf, by {@code DelegateSubgroup=agent}, it cannot start the agent again while tasks have limits.
     */
    private static Path delegated(Path root, Path own) {
        return own.endsWith(AGENT) && !own.equals(root) ? own.resolve("..").normalize() : root;
    }

    /** A process that forks meanwhile leaves a child behind, hence the rounds. */
    private static void moveProcesses(Path from, Path to) throws IOException {
        for (int round = 0; round < MOVE_ROUNDS; round++) {
            List<String> pids = lines(from.resolve("cgroup.procs"));
            if (pids.isEmpty()) {
                return;
            }
            for (String pid : pids) {
                try {
                    append(to.resolve("cgroup.procs"), pid);
                } catch (IOException e) {
                    if (Files.exists(Path.of("/proc", pid))) {
                        throw e;
                    }
                }
            }
        }
    }

    private static void append(Path file, String line) throws IOException {
        Files.writeString(file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Another client may have created it, as another user. */
    private static void createParent(Path parent) throws IOException {
        if (!Files.isWritable(Files.createDirectories(parent))) {
            throw new IOException(parent + " may not be written");
        }
    }

    /** A group of version 1 for cores accepts no process until it names cores and memory nodes. */
    static void inheritCores(Path group) throws IOException {
        for (String file : List.of("cpuset.cpus", "cpuset.mems")) {
            Files.writeString(
                    group.resolve(file),
                    Files.readString(group.resolveSibling(file)).strip());
        }
    }

    /** The lines of a file; none if it is gone. */
    static List<String> lines(Path file) {
        try {
            return file.toFile().exists() ? Files.readAllLines(file) : List.of();
        } catch (IOException gone) {
            return List.of();
        }
    }

    boolean isUnified() {
        return isUnified;
    }

    /** Where groups have this controller; null if nowhere. */
    @Nullable
    Path parent(String controller) {
        return parents.get(controller);
    }

    /** Where every task gets a group, with limits or without, so that its use is counted and its processes found. */
    List<Path> accounting() {
        return List.copyOf(accounting);
    }

    /** Where groups of tasks may be, also of those that an earlier client started. */
    List<Path> searched() {
        return List.copyOf(searched);
    }

    /** Which limits tasks lack, and why; empty if they have all. */
    String problem() {
        List<String> missing = CONTROLLERS.stream()
                .filter(controller -> !parents.containsKey(controller))
                .toList();
        if (missing.size() == CONTROLLERS.size()) {
            return "tasks have no limits, because the client may not make control groups: " + fault;
        }
        return missing.isEmpty()
                ? ""
                : "tasks lack the limits of the controllers " + String.join(", ", missing) + ": " + fault;
    }
}
