package dev.steppe.client.process;

import static dev.steppe.client.process.MountTree.ROOT;

import dev.steppe.client.driver.MachineView;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.files.MountCalls;
import dev.steppe.client.files.TaskFiles;
import dev.steppe.client.process.MountTree.Content;
import dev.steppe.client.process.MountTree.Place;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Puts together the root of an isolated task: the machine's directories without the agent's files, and the task's own
 * as {@code /local}, {@code /secrets}, {@code /alloc} and {@code /tmp}. The task's directory also keeps its path on the
 * machine and is the working directory, so that its {@code bin/} or {@code etc/} do not collide with the machine's.
 * Owned by the thread of the {@link MountNamespace}.
 */
final class TaskRoot {
    private static final Path TMP = Path.of("/tmp");
    private static final Path PROC = Path.of("/proc");
    private static final Path RESOLVER = Path.of("/etc/resolv.conf");
    private static final Path SHARED = Path.of("alloc");
    private static final Set<String> NOT_OF_MACHINE = Set.of("alloc", "local", "proc", "secrets", "tmp");
    private static final int COVER_MODE = 0755;
    private static final int SHARED_MODE = 01777;
    private static final int LINKS_MAX = 1_000;

    private final MountTree tree;
    private final TaskLaunch launch;
    private final TaskLaunch.Directories own;
    private final Map<Path, Path> chrootEnv;
    /** Paths of the machine without links, parents first. */
    private final SortedSet<Path> hidden = new TreeSet<>();

    private final SortedSet<Path> machineMounts;
    /** Paths of the machine without links, by where the task sees them. */
    private final Map<Path, Path> shown = new TreeMap<>();

    TaskRoot(MountTree tree, TaskLaunch launch, MachineView view, TaskUser user, MachineMounts mounts)
            throws IOException {
        this.tree = tree;
        this.launch = launch;
        own = launch.directories();
        chrootEnv = view.chrootEnv();
        for (Path path : view.hidden()) {
            if (Files.exists(path)) {
                hidden.add(path.toRealPath());
            }
        }
        // The user can reach nothing in such a directory, so nothing is lost when an open one takes its place.
        for (Path directory : List.of(own.task(), own.task().toRealPath())) {
            Optional<Path> closed = user.closedAbove(directory);
            if (closed.isPresent()) {
                hidden.add(closed.get().toRealPath());
            }
        }
        machineMounts = mounts.outside(hidden);
    }

    /** Creates the task's directories again if it has removed them, and lets {@code alloc/} lead to the shared one. */
    static void prepareDirectories(TaskLaunch.Directories own) throws IOException {
        List<Path> missing = new ArrayList<>(
                List.of(own.local(), own.secrets(), own.tmp(), own.task().resolve(SHARED)));
        missing.removeIf(path -> Files.exists(path, LinkOption.NOFOLLOW_LINKS));
        for (Path path : missing) {
            if (path.endsWith(SHARED)) {
                Files.createSymbolicLink(path, Path.of(".").resolve(own.task().relativize(own.shared())));
            } else {
                try (TaskFiles files = new TaskFiles(own.task())) {
                    files.createDirectories(files.resolve(path.toString()));
                }
            }
        }
    }

    /** @param command whose words may name parts of the machine's {@code /tmp} */
    void build(Isolation isolation, List<String> command) throws IOException {
        tree.bindTree(ownDirectory(own.tmp()), TMP, Content.OF_TASK);
        if (chrootEnv.isEmpty()) {
            showMachine();
            showNamedInTmp(command);
        } else {
            showChrootEnv();
        }
        hide();
        showKernelFiles(isolation);
        showOwnDirectories();
        if (!launch.dns().equals(TaskLaunch.Dns.NONE)) {
            tree.replace(RESOLVER, ResolverFile.text(launch.dns(), RESOLVER));
        }
        VolumeMounts.mount(tree, launch, aliases());
        List<Path> names = MountTree.names(own.task());
        for (Path name : names.subList(0, Math.min(names.size(), LINKS_MAX))) {
            tree.link(name, own.task().resolve(name));
        }
    }

    private void showMachine() throws IOException {
        for (Path name : MountTree.names(ROOT)) {
            Path entry = ROOT.resolve(name);
            if (NOT_OF_MACHINE.contains(name.toString())) {
                continue;
            }
            if (holdsHidden(entry)) {
                show(entry, entry);
            } else {
                tree.copyFromRoot(name);
            }
        }
    }

    /** Jobs exchange files with the machine through directories in its {@code /tmp}, and reach its sockets there. */
    private void showNamedInTmp(List<String> command) throws IOException {
        List<String> texts = new ArrayList<>(command);
        texts.addAll(launch.env().values());
        texts.add(own.task().toString());
        for (String name : namesInTmp(texts)) {
            Path entry = TMP.resolve(name);
            if (Files.exists(entry)
                    && !Files.isSymbolicLink(entry)
                    && hidden.stream().noneMatch(entry::startsWith)) {
                show(entry, entry);
            }
        }
    }

    /** The names that follow {@code /tmp/} in the texts. */
    static SortedSet<String> namesInTmp(List<String> texts) {
        SortedSet<String> names = new TreeSet<>();
        String prefix = TMP + "/";
        for (String text : texts) {
            for (int at = text.indexOf(prefix); at >= 0; at = text.indexOf(prefix, at + 1)) {
                int end = at + prefix.length();
                while (end < text.length() && isInName(text.charAt(end))) {
                    end++;
                }
                names.add(text.substring(at + prefix.length(), end));
            }
        }
        names.removeAll(Set.of("", ".", ".."));
        return names;
    }

    private static boolean isInName(char c) {
        return c < 128 && (Character.isLetterOrDigit(c) || "._-+@".indexOf(c) >= 0);
    }

    private void showChrootEnv() throws IOException {
        Map<Path, Path> sources = new TreeMap<>();
        for (String name : List.of("/dev", "/sys")) {
            sources.put(Path.of(name), Path.of(name));
        }
        chrootEnv.forEach((source, path) -> sources.put(path, source));
        for (Map.Entry<Path, Path> source : sources.entrySet()) {
            if (Files.exists(source.getValue())) {
                show(source.getValue().toRealPath(), source.getKey());
            }
        }
    }

    /**
     * Shows a part of the machine. Every task has mounts in the agent's directory; were they copied into the namespace
     * of every other task, their number would grow with the square of the tasks.
     */
    private void show(Path source, Path path) throws IOException {
        shown.put(path, source);
        try {
            if (!holdsHidden(source)) {
                tree.bindTree(source, path, Content.OF_MACHINE);
                return;
            }
            MountCalls.makePrivate(tree.bind(source, path, Content.OF_MACHINE).file());
        } catch (NoSuchFileException deletedMeanwhile) {
            return;
        }
        List<Path> done = new ArrayList<>();
        for (Path mount : machineMounts) {
            if (mount.startsWith(source)
                    && !mount.equals(source)
                    && done.stream().noneMatch(mount::startsWith)) {
                done.add(mount);
                show(mount, path.resolve(source.relativize(mount)));
            }
        }
    }

    private boolean holdsHidden(Path source) {
        return hidden.stream().anyMatch(secret -> secret.startsWith(source));
    }

    private void hide() throws IOException {
        SortedSet<Path> paths = new TreeSet<>();
        shown.forEach((path, source) -> hidden.stream()
                .filter(secret -> secret.startsWith(source))
                .forEach(secret -> paths.add(path.resolve(source.relativize(secret)))));
        for (Path path : paths) {
            Optional<Place> place = tree.find(path);
            if (place.isPresent() && Files.isDirectory(place.get().file())) {
                tree.cover(place.get(), COVER_MODE);
            } else if (place.isPresent()) {
                tree.bind(Path.of("/dev/null"), path, Content.OF_MACHINE);
            }
        }
    }

    /** Tasks share a user, so its terminals and shared memory would be open to all of them. */
    private void showKernelFiles(Isolation isolation) throws IOException {
        if (isolation.hasOwnPids()) {
            tree.createDirectory(PROC); // Only a process in the pid namespace can mount it.
        } else {
            tree.bindTree(PROC, PROC, Content.OF_MACHINE);
        }
        MountCalls.mountTerminals(tree.createDirectory(Path.of("/dev/pts")).file());
        for (String name : isolation.hasOwnIpc() ? List.of("/dev/shm", "/dev/mqueue") : List.<String>of()) {
            Optional<Place> place = tree.find(Path.of(name));
            if (place.isPresent()) {
                tree.cover(place.get(), SHARED_MODE);
            }
        }
    }

    private void showOwnDirectories() throws IOException {
        tree.bindTree(own.task(), own.task(), Content.OF_TASK);
        if (!own.shared().startsWith(own.task())) {
            tree.bindTree(own.shared(), own.shared(), Content.OF_TASK);
        }
        for (Map.Entry<Path, Path> alias : aliases().entrySet()) {
            if (!alias.getKey().equals(TMP)) {
                tree.bindTree(ownDirectory(alias.getValue()), alias.getKey(), Content.OF_TASK);
            }
        }
    }

    /** The task's directories on the machine, by their short paths. */
    private Map<Path, Path> aliases() {
        Map<Path, Path> aliases = new LinkedHashMap<>();
        aliases.put(Path.of("/local"), own.local());
        aliases.put(Path.of("/secrets"), own.secrets());
        aliases.put(Path.of("/alloc"), own.shared());
        aliases.put(TMP, own.tmp());
        return aliases;
    }

    /** An earlier run may have put a link in its place, which the client must not follow. */
    private Path ownDirectory(Path directory) throws IOException {
        Path pinned = tree.pin(directory);
        if (!Files.isDirectory(pinned)) {
            throw new IOException("the task has replaced its directory " + directory.getFileName() + "/");
        }
        return pinned;
    }
}
