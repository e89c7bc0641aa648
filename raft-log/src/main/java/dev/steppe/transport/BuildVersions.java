package dev.steppe.transport;

import dev.steppe.base.Internal;

/**
 * What a build supports, as announced to every peer: a range of message versions and a level of replicated state. In a
 * greeting 8 bytes, little-endian: oldest version u16, newest version u16, level i32. All zeros stand for builds of
 * version 0, which announce nothing.
 *
 * @param oldestVersion lowest supported message version, 0 to 65,535
 * @param newestVersion highest supported message version, no less than {@code oldestVersion}
 * @param level highest supported level of replicated state; 0 or more
 */
@Internal
public record BuildVersions(int oldestVersion, int newestVersion, int level) {
    /** A build that supports version 0 only. */
    static final BuildVersions OLDEST = new BuildVersions(0, 0, 0);

    /** Highest message version of this build. From this version on, greetings contain the sender's build versions. */
    public static final int VERSION = 1;

    /** From this version on, a peer understands the reply that its message is unsupported. */
    public static final int UNSUPPORTED_SINCE = 1;

    static final int VERSION_MAX = 0xFFFF;

    private static final int NEWEST_SHIFT = 16;
    private static final int LEVEL_SHIFT = 32;

    /** Rejects an empty range and numbers that do not fit into a greeting. */
    public BuildVersions {
        if (oldestVersion < 0 || newestVersion > VERSION_MAX || oldestVersion > newestVersion || level < 0) {
            throw new IllegalArgumentException("versions must satisfy 0 <= oldest <= newest <= 65535, and the level"
                    + " must be 0 or more: " + oldestVersion + ", " + newestVersion + ", " + level);
        }
    }

    /** This build, for a user that supports state up to {@code level}. */
    public static BuildVersions ofLevel(int level) {
        return new BuildVersions(0, VERSION, level);
    }

    /** Highest version that both builds support; -1 if there is none. */
    public int commonVersion(BuildVersions other) {
        int common = Math.min(newestVersion, other.newestVersion);
        return common < Math.max(oldestVersion, other.oldestVersion) ? -1 : common;
    }

    /** The versions as text. */
    public String versions() {
        return oldestVersion == newestVersion
                ? "version " + oldestVersion
                : "versions " + oldestVersion + " to " + newestVersion;
    }

    /** The 8 bytes as a little-endian number. */
    long packed() {
        return oldestVersion | (long) newestVersion << NEWEST_SHIFT | (long) level << LEVEL_SHIFT;
    }

    /** Whether {@link #unpack} can decode the number. */
    static boolean isPacked(long packed) {
        return packed >= 0 && (packed & VERSION_MAX) <= (packed >>> NEWEST_SHIFT & VERSION_MAX);
    }

    static BuildVersions unpack(long packed) {
        return new BuildVersions((int) packed & VERSION_MAX, (int) (packed >>> NEWEST_SHIFT) & VERSION_MAX, (int)
                (packed >>> LEVEL_SHIFT));
    }
}
