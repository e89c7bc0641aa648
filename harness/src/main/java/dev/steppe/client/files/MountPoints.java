package dev.steppe.client.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;

/** The kernel's table of mounts. Device numbers would not do: a bind mount has the number of its source. */
final class MountPoints {
    private static final Path TABLE = Path.of("/proc/self/mountinfo");
    private static final int MOUNT_POINT_COLUMN = 4;

    private MountPoints() {}

    /** The mount points below a directory, relative to it; none on a system without the table. */
    static Set<String> below(Path directory) throws IOException {
        if (!Files.exists(TABLE)) {
            return Set.of();
        }
        String prefix = directory.toRealPath() + "/";
        return new String(Files.readAllBytes(TABLE), StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.split(" ", -1))
                .filter(columns -> columns.length > MOUNT_POINT_COLUMN)
                .map(columns -> unescaped(columns[MOUNT_POINT_COLUMN]))
                .filter(point -> point.startsWith(prefix))
                .map(point -> point.substring(prefix.length()))
                .collect(Collectors.toUnmodifiableSet());
    }

    private static String unescaped(String column) {
        return column.replace("\\040", " ")
                .replace("\\011", "\t")
                .replace("\\012", "\n")
                .replace("\\134", "\\");
    }
}
