package dev.steppe.client.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The mount points below a directory. Device numbers would not do: a bind mount has the number of its source. The
 * kernel's table of mounts is read only where it must be, since it grows with the number of tasks. Any thread.
 */
public final class MountPoints {
    private static final Path TABLE = Path.of("/proc/self/mountinfo");
    private static final int MOUNT_POINT_COLUMN = 4;

    private final Path directory;
    /** Relative to the directory; null before they were needed. */
    private volatile @Nullable Set<String> below;

    MountPoints(Path directory) {
        this.directory = directory;
    }

    /** Whether something is mounted at this relative path, which has no links. */
    boolean contains(Path path) throws IOException {
        Optional<Boolean> known = MountRoots.isMountRoot(directory.resolve(path));
        return known.isPresent() ? known.get() : below().contains(path.toString());
    }

    /** Whether something is mounted below this relative path. */
    boolean containsBelow(Path path) throws IOException {
        return below().stream().anyMatch(point -> point.startsWith(path + "/"));
    }

    /** The client's mount points, but for those at or below {@code excluded}; parents first. */
    public static SortedSet<Path> outside(Collection<Path> excluded) throws IOException {
        List<String> prefixes = excluded.stream().map(path -> path + "/").toList();
        NavigableSet<Path> points = new TreeSet<>();
        for (String point : all()) {
            if (prefixes.stream().noneMatch((point + "/")::startsWith)) {
                path(point).ifPresent(points::add);
            }
        }
        return points;
    }

    private static Optional<Path> path(String text) {
        try {
            return Optional.of(Path.of(text));
        } catch (InvalidPathException notInThisLocale) {
            return Optional.empty();
        }
    }

    private Set<String> below() throws IOException {
        Set<String> known = below;
        if (known == null) {
            String prefix = directory.toRealPath() + "/";
            known = all().stream()
                    .filter(point -> point.startsWith(prefix))
                    .map(point -> point.substring(prefix.length()))
                    .collect(Collectors.toUnmodifiableSet());
            below = known;
        }
        return known;
    }

    /** None on a system without the table. */
    private static List<String> all() throws IOException {
        if (!Files.exists(TABLE)) {
            return List.of();
        }
        return new String(Files.readAllBytes(TABLE), StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.split(" ", MOUNT_POINT_COLUMN + 2))
                .filter(columns -> columns.length > MOUNT_POINT_COLUMN)
                .map(columns -> unescaped(columns[MOUNT_POINT_COLUMN]))
                .toList();
    }

    private static String unescaped(String column) {
        return column.replace("\\040", " ")
                .replace("\\011", "\t")
                .replace("\\012", "\n")
                .replace("\\134", "\\");
    }
}
