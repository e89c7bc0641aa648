package dev.steppe.client.files;

import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import com.sun.jna.Platform;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The system calls for mounts, which Java lacks. Each acts in the mount namespace of the calling thread. Linux only.
 */
public final class MountCalls {
    private static final int EPERM = 1;
    private static final int ENOENT = 2;
    private static final int EACCES = 13;
    private static final int EINVAL = 22;

    private static final int MS_RDONLY = 1;
    private static final int MS_NOSUID = 2;
    private static final int MS_NODEV = 4;
    private static final int MS_REMOUNT = 32;
    private static final int MS_BIND = 1 << 12;
    private static final int MS_REC = 1 << 14;
    private static final int MS_UNBINDABLE = 1 << 17;
    private static final int MS_PRIVATE = 1 << 18;
    private static final int MS_SLAVE = 1 << 19;
    private static final int MNT_DETACH = 2;
    private static final int UMOUNT_NOFOLLOW = 8;
    private static final int CLONE_NEWNS = 1 << 17;

    private static final int UMASK = 022;
    private static final int O_CLOEXEC = 1 << 19;
    private static final int O_PATH = 1 << 21;
    private static final int AT_FDCWD = -100;
    private static final int SYS_MOUNT_SETATTR = 442;

    private MountCalls() {}

    @SuppressWarnings("checkstyle:MethodName")
    private static final class Libc {
        static final int O_NOFOLLOW = Platform.isARM() || Platform.isPPC() ? 1 << 15 : 1 << 17;

        static {
            Native.register(Platform.C_LIBRARY_NAME);
        }

        static native int mount(
                @Nullable String source, String target, @Nullable String type, NativeLong flags, @Nullable String data);

        static native int umount2(String target, int flags);

        static native int unshare(int flags);

        static native int umask(int mask);

        static native int chdir(String path);

        static native int pivot_root(String newRoot, String oldRoot);

        static native int open(String path, int flags);

        static native int close(int descriptor);

        static native int syscall(long number, long directory, String path, long flags, long[] attributes, long bytes);

        static native String strerror(int errno);
    }

    /** An open file descriptor, which keeps referring to its file when names and mounts change. */
    public record Descriptor(int number) implements AutoCloseable {
        /** Leads to the file, in any thread of this process. */
        public Path path() {
            return Path.of("/proc/self/fd/" + number);
        }

        @Override
        public void close() {
            Libc.close(number);
        }
    }

    /** Loads the native library, unless it is loaded. Call it before the other methods. */
    public static void load() throws IOException {
        try {
            Libc.strerror(0);
        } catch (LinkageError e) {
            throw new IOException("JNA cannot be loaded; set jna.tmpdir to a directory that allows programs: " + e, e);
        }
    }

    /** Whether this process may mount. The kernel checks that before it rejects the missing type. */
    static boolean isPermitted() {
        Libc.mount(null, "/", null, new NativeLong(0), null);
        return Native.getLastError() != EPERM && Native.getLastError() != EACCES;
    }

    /**
     * Gives the calling thread a copy of its mount namespace, for the rest of its life. Later mounts of the machine
     * propagate into the copy, but none out of it. The thread's umask becomes 022.
     *
     * @return the namespace, which lasts while the descriptor is open or a process is in it
     */
    public static Descriptor unshare() throws IOException {
        check(Libc.unshare(CLONE_NEWNS), "create a mount namespace");
        Libc.umask(UMASK); // The thread's own by now.
        mount(null, Path.of("/"), null, MS_REC | MS_SLAVE, null);
        return new Descriptor(check(Libc.open("/proc/thread-self/ns/mnt", O_CLOEXEC), "open a mount namespace"));
    }

    /** Refers to a file without opening it for reading, and to a symbolic link itself. */
    public static Descriptor pin(Path file) throws IOException {
        Descriptor descriptor = pinIfPresent(file);
        if (descriptor == null) {
            throw new NoSuchFileException(file.toString());
        }
        return descriptor;
    }

    /** As {@link #pin}; null if the file is missing. */
    public static @Nullable Descriptor pinIfPresent(Path file) throws IOException {
        int result = Libc.open(file.toString(), O_PATH | O_CLOEXEC | Libc.O_NOFOLLOW);
        if (result < 0 && Native.getLastError() == ENOENT) {
            return null;
        }
        return new Descriptor(check(result, "open " + file));
    }

    /** Mounts a new file system in memory, without devices and set-user-ID programs. */
    public static void mountTmpfs(String name, Path target, String options) throws IOException {
        mount(name, target, "tmpfs", MS_NOSUID | MS_NODEV, options);
    }

    /** Mounts a new set of terminals. */
    public static void mountTerminals(Path target) throws IOException {
        mount("devpts", target, "devpts", MS_NOSUID, "newinstance,ptmxmode=0666,mode=0600");
    }

    /** Shows {@code source} at {@code target}, with the mounts below it. */
    public static void bindTree(Path source, Path target) throws IOException {
        mount(source.toString(), target, null, MS_BIND | MS_REC, null);
    }

    /** Shows {@code source} at {@code target}, without the mounts below it. */
    public static void bind(Path source, Path target) throws IOException {
        mount(source.toString(), target, null, MS_BIND, null);
    }

    /** Stops later mounts of the machine from appearing in this mount. */
    public static void makePrivate(Path mount) throws IOException {
        mount(null, mount, null, MS_PRIVATE, null);
    }

    /** Makes {@link #bindTree} skip this mount. */
    public static void makeUnbindable(Path mount) throws IOException {
        mount(null, mount, null, MS_UNBINDABLE, null);
    }

    /** Makes a bind mount read-only. */
    public static void makeReadOnly(Path mount) throws IOException {
        long[] attributes = {MS_RDONLY, 0, 0, 0};
        if (Libc.syscall(SYS_MOUNT_SETATTR, AT_FDCWD, mount.toString(), 0, attributes, 4 * Long.BYTES) < 0) {
            // Before Linux 5.12 all flags are replaced at once.
            mount(null, mount, null, MS_REMOUNT | MS_BIND | MS_RDONLY | MS_NOSUID | MS_NODEV, null);
        }
    }

    /** Unmounts now, even while files are open. Does nothing if {@code target} is no mount point. */
    public static void detach(Path target) throws IOException {
        int result = Libc.umount2(target.toString(), MNT_DETACH | UMOUNT_NOFOLLOW);
        if (result < 0 && Native.getLastError() != EINVAL && Native.getLastError() != ENOENT) {
            check(result, "unmount " + target);
        }
    }

    /** Makes a mount the root of the namespace and drops all mounts outside it. The thread can load no class then. */
    public static void pivotRoot(Path root) throws IOException {
        check(Libc.chdir(root.toString()), "enter the new root");
        check(Libc.pivot_root(".", "."), "change the root");
        check(Libc.umount2(".", MNT_DETACH), "unmount the old root");
    }

    private static void mount(
            @Nullable String source, Path target, @Nullable String type, int flags, @Nullable String options)
            throws IOException {
        int result = Libc.mount(source, target.toString(), type, new NativeLong(flags), options);
        check(result, source == null ? "change the mount " + target : "mount " + source);
    }

    private static int check(int result, String action) throws IOException {
        if (result >= 0) {
            return result;
        }
        int errno = Native.getLastError();
        String message = "cannot " + action + ": " + Libc.strerror(errno);
        throw errno == ENOENT ? new NoSuchFileException(message) : new IOException(message);
    }
}
