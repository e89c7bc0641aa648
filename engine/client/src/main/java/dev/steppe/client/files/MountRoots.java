package dev.steppe.client.files;

import com.sun.jna.Native;
import com.sun.jna.Platform;
import java.nio.file.Path;
import java.util.Optional;

/** Asks the kernel whether a single file is the root of a mount, which Linux tells since version 5.8. */
final class MountRoots {
    private static final int ENOENT = 2;
    private static final int AT_FDCWD = -100;
    private static final int AT_SYMLINK_NOFOLLOW = 0x100;
    private static final int AT_NO_AUTOMOUNT = 0x800;
    private static final int AT_STATX_DONT_SYNC = 0x4000;
    private static final long STATX_ATTR_MOUNT_ROOT = 0x2000;
    /** The size of {@code struct statx}, and the places of its fields, in 8 bytes. */
    private static final int WORDS = 32;

    private static final int ATTRIBUTES = 1;
    private static final int ATTRIBUTES_MASK = 7;
    private static final boolean IS_BOUND = bind();

    private MountRoots() {}

    private static native int statx(int directory, String path, int flags, int mask, long[] result);

    private static boolean bind() {
        try {
            Native.register(MountRoots.class, Platform.C_LIBRARY_NAME);
            return true;
        } catch (LinkageError withoutStatx) {
            return false;
        }
    }

    /** False for a missing file; empty if the kernel does not tell. */
    static Optional<Boolean> isMountRoot(Path file) {
        String path = file.toString();
        // Other names may not survive the way through a String.
        if (!IS_BOUND || path.chars().anyMatch(c -> c >= 128 || c == '?')) {
            return Optional.empty();
        }
        long[] result = new long[WORDS];
        if (statx(AT_FDCWD, path, AT_SYMLINK_NOFOLLOW | AT_NO_AUTOMOUNT | AT_STATX_DONT_SYNC, 0, result) < 0) {
            return Native.getLastError() == ENOENT ? Optional.of(false) : Optional.empty();
        }
        return (result[ATTRIBUTES_MASK] & STATX_ATTR_MOUNT_ROOT) == 0
                ? Optional.empty()
                : Optional.of((result[ATTRIBUTES] & STATX_ATTR_MOUNT_ROOT) != 0);
    }
}
