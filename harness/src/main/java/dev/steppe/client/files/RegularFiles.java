package dev.steppe.client.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/**
 * Checks a file that a task can replace, before the client opens it: opening a named pipe blocks until somebody opens
 * its other end, and a device may never end. Java cannot open a file without blocking.
 */
public final class RegularFiles {
    private RegularFiles() {}

    /** Refuses {@code file} if it is a named pipe, a socket or a device. It need not exist. */
    public static void refuseSpecial(Path file) throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            refuseSpecial(
                    String.valueOf(file.getFileName()),
                    Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS));
        }
    }

    static void refuseSpecial(String name, BasicFileAttributes attributes) throws IOException {
        if (attributes.isOther()) {
            throw new IOException(name + " is a named pipe, a socket or a device, not a regular file");
        }
    }
}
