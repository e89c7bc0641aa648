package dev.steppe.client.artifact;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** Paths that others name, and that may not leave a directory. */
public final class ContainedPath {
    private ContainedPath() {}

    /**
     * {@code name} below {@code root}, which exists. Refuses names that lead out of it, also by symbolic links in the
     * part of the path that exists. The last part may be a link itself.
     */
    public static Path of(Path root, String name) throws IOException, ArtifactFault {
        Path path = byName(root, name);
        Path existing = path.getParent();
        while (existing != null && !Files.exists(existing, LinkOption.NOFOLLOW_LINKS)) {
            existing = existing.getParent();
        }
        boolean isRoot = path.equals(root.normalize());
        if (!isRoot && (existing == null || !existing.toRealPath().startsWith(root.toRealPath()))) {
            throw leaves(name);
        }
        return path;
    }

    /** {@code name} below {@code root}, as far as the name tells: looks at no file. */
    public static Path byName(Path root, String name) throws ArtifactFault {
        try {
            Path path = root.resolve(name).normalize();
            if (!path.startsWith(root.normalize())) {
                throw leaves(name);
            }
            return path;
        } catch (InvalidPathException e) {
            throw ArtifactFault.lasting("\"" + name + "\" is no path: " + e.getReason());
        }
    }

    private static ArtifactFault leaves(String name) {
        return ArtifactFault.lasting("the path \"" + name + "\" leads out of the task's directory");
    }
}
