package dev.steppe.client.archive;

import dev.steppe.client.files.Owner;
import java.nio.file.attribute.FileTime;

/**
 * One name in an archive.
 *
 * @param target of a link; empty for other kinds
 */
public record ArchiveEntry(String name, Kind kind, String target, int mode, Owner owner, FileTime modified) {
    /** What can be unpacked. */
    public enum Kind {
        DIRECTORY,
        FILE,
        SYMBOLIC_LINK,
        HARD_LINK
    }
}
