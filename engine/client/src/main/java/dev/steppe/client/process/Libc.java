package dev.steppe.client.process;

import com.sun.jna.Native;
import com.sun.jna.Platform;
import com.sun.jna.Pointer;
import java.io.IOException;

/**
 * The calls of the C library for which Java has no equivalent. Only the {@link Supervisor} loads this class. The
 * constants are those of Linux on x86, ARM, POWER, RISC-V and s390.
 */
final class Libc {
    static final int O_RDONLY = 0;
    static final int O_RDWR = 2;
    static final int O_NONBLOCK = 0x800;
    static final int O_CLOEXEC = 0x80000;
    static final int SIGHUP = 1;
    static final int SIGINT = 2;
    static final int SIGQUIT = 3;
    static final int SIGKILL = 9;
    static final int SIGTERM = 15;
    static final int SIG_IGN = 1;
    static final int EINTR = 4;

    static {
        Native.register(Libc.class, Platform.C_LIBRARY_NAME);
    }

    private Libc() {}

    /** The result of a call that sets {@code errno} when it fails. */
    static int checked(int result, Object subject) throws IOException {
        if (result < 0) {
            throw failure(Native.getLastError(), subject);
        }
        return result;
    }

    static IOException failure(int errno, Object subject) {
        return new IOException(subject + ": " + strerror(errno));
    }

    private static native String strerror(int errno);

    static native int setsid();

    static native int umask(int mask);

    static native Pointer signal(int signal, Pointer handler);

    static native int kill(int pid, int signal);

    static native int mkfifo(String path, int mode);

    static native int open(String path, int flags);

    static native int fchmod(int descriptor, int mode);

    static native int pipe2(int[] descriptors, int flags);

    static native int read(int descriptor, Pointer buffer, int count);

    static native int close(int descriptor);

    static native int epoll_create1(int flags);

    static native int epoll_ctl(int epoll, int operation, int descriptor, Pointer event);

    static native int epoll_wait(int epoll, Pointer events, int maxCount, int timeoutMs);

    static native int waitid(int kind, int id, Pointer info, int options);

    static native int waitpid(int pid, int[] status, int options);

    static native int posix_spawn(
            int[] pid, String path, Pointer actions, Pointer attributes, Pointer arguments, Pointer environment);

    static native int posix_spawnattr_init(Pointer attributes);

    static native int posix_spawnattr_setflags(Pointer attributes, short flags);

    static native int posix_spawnattr_setsigdefault(Pointer attributes, Pointer signals);

    static native int posix_spawnattr_setsigmask(Pointer attributes, Pointer signals);

    static native int posix_spawn_file_actions_init(Pointer actions);

    static native int posix_spawn_file_actions_destroy(Pointer actions);

    static native int posix_spawn_file_actions_addopen(
            Pointer actions, int descriptor, String path, int flags, int mode);

    static native int posix_spawn_file_actions_adddup2(Pointer actions, int descriptor, int copy);

    static native int posix_spawn_file_actions_addclose(Pointer actions, int descriptor);
}
