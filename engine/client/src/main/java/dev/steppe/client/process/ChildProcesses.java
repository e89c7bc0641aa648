package dev.steppe.client.process;

import com.sun.jna.Function;
import com.sun.jna.Memory;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Platform;
import com.sun.jna.StringArray;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Starts and reaps the children of the {@link Supervisor}. Unlike the JDK it needs no thread for each child, and gives
 * each a session of its own, default signals and no foreign descriptor. One thread at a time, except where noted.
 */
final class ChildProcesses {
    private static final int READY_DESCRIPTOR = 4;
    private static final short POSIX_SPAWN_SETSIGDEF = 0x04;
    private static final short POSIX_SPAWN_SETSIGMASK = 0x08;
    private static final short POSIX_SPAWN_SETSID = 0x80;
    private static final int P_ALL = 0;
    private static final int WNOHANG = 1;
    private static final int WEXITED = 4;
    private static final int WNOWAIT = 0x1000000;
    private static final int SIGNAL_MASK = 0x7f;
    private static final int SIGNAL_BASE = 128;
    /** More than any of the opaque structures needs. */
    private static final int STRUCTURE_BYTES = 1_024;

    private final Memory attributes = new Memory(STRUCTURE_BYTES);
    private final Memory actions = new Memory(STRUCTURE_BYTES);
    private final Memory ignoredInfo = new Memory(STRUCTURE_BYTES);
    private final StringArray environment = new StringArray(new String[] {"PATH=" + Programs.PATH});
    private final @Nullable Function closeFrom = findCloseFrom();

    /** @param code as a shell reports it: 128 + n after signal n */
    record Exit(int pid, int code) {}

    ChildProcesses() throws IOException {
        try (Memory signals = new Memory(STRUCTURE_BYTES)) {
            check(Libc.posix_spawnattr_init(attributes));
            signals.clear();
            check(Libc.posix_spawnattr_setsigmask(attributes, signals));
            signals.setMemory(0, STRUCTURE_BYTES, (byte) -1); // sigfillset omits two, which a child would then ignore.
            check(Libc.posix_spawnattr_setsigdefault(attributes, signals));
            check(Libc.posix_spawnattr_setflags(
                    attributes, (short) (POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK)));
        }
    }

    /** Null before glibc 2.34, and with musl. */
    private static @Nullable Function findCloseFrom() {
        try {
            return NativeLibrary.getInstance(Platform.C_LIBRARY_NAME)
                    .getFunction("posix_spawn_file_actions_addclosefrom_np");
        } catch (UnsatisfiedLinkError missing) {
            return null;
        }
    }

    /**
     * Starts an {@link EntryCommand} and returns its pid. The child has its two pipes open for reading as well, so it
     * gets no SIGPIPE while no supervisor reads them.
     */
    int spawn(List<String> words, Path stdoutPipe, Path stderrPipe, int readyDescriptor) throws IOException {
        check(Libc.posix_spawn_file_actions_init(actions));
        try (StringArray arguments = new StringArray(words.toArray(new String[0]))) {
            check(Libc.posix_spawn_file_actions_adddup2(actions, readyDescriptor, READY_DESCRIPTOR));
            check(Libc.posix_spawn_file_actions_addopen(actions, 0, "/dev/null", Libc.O_RDONLY, 0));
            check(Libc.posix_spawn_file_actions_addopen(actions, 1, stdoutPipe.toString(), Libc.O_RDWR, 0));
            check(Libc.posix_spawn_file_actions_addopen(actions, 2, stderrPipe.toString(), Libc.O_RDWR, 0));
            closeOthers();
            int[] pid = new int[1];
            int errno = Libc.posix_spawn(pid, words.get(0), actions, attributes, arguments, environment);
            if (errno != 0) {
                throw Libc.failure(errno, words.get(0));
            }
            return pid[0];
        } finally {
            Libc.posix_spawn_file_actions_destroy(actions);
        }
    }

    /** Java opens its files, such as the logs of other tasks, without {@code O_CLOEXEC}. */
    private void closeOthers() throws IOException {
        check(Libc.posix_spawn_file_actions_addclose(actions, READY_DESCRIPTOR - 1));
        if (closeFrom != null) {
            check(closeFrom.invokeInt(new Object[] {actions, READY_DESCRIPTOR + 1}));
            return;
        }
        String[] open = new File("/proc/self/fd").list();
        if (open == null) {
            throw new IOException("/proc/self/fd cannot be listed");
        }
        for (String name : open) {
            int descriptor = Integer.parseInt(name);
            if (descriptor > READY_DESCRIPTOR) {
                check(Libc.posix_spawn_file_actions_addclose(actions, descriptor));
            }
        }
    }

    private static void check(int errno) throws IOException {
        if (errno != 0) {
            throw Libc.failure(errno, "posix_spawn");
        }
    }

    /** Blocks until a child has exited, and leaves it to {@link #reap}. May run beside the other methods. */
    void awaitExit() {
        Libc.waitid(P_ALL, 0, ignoredInfo, WEXITED | WNOWAIT);
    }

    /** A child that has exited; null if there is none. */
    @Nullable
    Exit reap() {
        int[] status = new int[1];
        int pid = Libc.waitpid(-1, status, WNOHANG);
        int signal = status[0] & SIGNAL_MASK;
        return pid <= 0 ? null : new Exit(pid, signal == 0 ? (status[0] >> Byte.SIZE) & 0xff : SIGNAL_BASE + signal);
    }
}
