package dev.steppe.client.disk;

import dev.steppe.client.files.ConfinedDirectory;
import dev.steppe.client.files.SecretsDirectory;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** Deletes directories with all they contain. */
public final class FileTree {
    private static final System.Logger LOG = System.getLogger(FileTree.class.getName());

    private FileTree() {}

    /** Follows no link and enters no mount. What cannot be deleted is logged. */
    public static void delete(Path root) {
        try {
            if (Files.isDirectory(root, LinkOption.NOFOLLOW_LINKS)) {
                SecretsDirectory.unmountAll(root);
                ConfinedDirectory.of(root, path -> true).delete();
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, root + " cannot be deleted: " + e);
        }
    }
}
