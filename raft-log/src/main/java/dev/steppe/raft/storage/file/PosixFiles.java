package dev.steppe.raft.storage.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * The operations on files that only POSIX has, each with what happens on another system, such as Windows. There, new
 * files inherit the access rights of their folder, and folders are not forced. Stateless, any thread.
 */
public final class PosixFiles {
    private PosixFiles() {}

    /** The attributes of a new folder at {@code path} that only its owner may use. */
    public static FileAttribute<?>[] ownerOnlyFolder(Path path) {
        return permissions(path, "rwx------");
    }

    /** The attributes of a new file at {@code path} that only its owner may use. */
    static FileAttribute<?>[] ownerOnlyFile(Path path) {
        return permissions(path, "rw-------");
    }

    /** Returns when the names in {@code folder} are on the disk. Other systems cannot open a folder as a file. */
    public static void forceFolder(Path folder) throws IOException {
        if (isPosix(folder)) {
            UninterruptibleChannel.forceFolder(folder);
        }
    }

    /** True only if no hard link to the file exists. Other systems do not tell. */
    static boolean hasOneName(Path file) throws IOException {
        return file.getFileSystem().supportedFileAttributeViews().contains("unix")
                && Files.getAttribute(file, "unix:nlink", LinkOption.NOFOLLOW_LINKS)
                        .equals(1);
    }

    private static FileAttribute<?>[] permissions(Path path, String permissions) {
        return isPosix(path)
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    private static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }
}
