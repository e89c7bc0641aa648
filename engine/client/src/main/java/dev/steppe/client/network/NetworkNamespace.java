package dev.steppe.client.network;

import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import com.sun.jna.Platform;
import dev.steppe.client.files.MountCalls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** A network namespace that is mounted on a file, so that it outlives its tasks and the client, but not a reboot. */
record NetworkNamespace(Path file) {
    private static final Path OF_THREAD = Path.of("/proc/thread-self/ns/net");
    private static final int CLONE_NEWNET = 1 << 30;
    private static final int AF_UNIX = 1;
    private static final int SOCK_DGRAM_CLOEXEC = 2 | 1 << 19;
    private static final int SIOCSIFFLAGS = 0x8914;
    private static final int IFREQ_BYTES = 40;
    private static final int IFREQ_FLAGS_OFFSET = 16;
    private static final short IFF_UP = 1;
    private static final long NET_ADMIN_AND_SYS_ADMIN = 1L << 12 | 1L << 21;

    private static final class Libc {
        static {
            Native.register(Platform.C_LIBRARY_NAME);
        }

        static native int unshare(int flags);

        static native int socket(int domain, int type, int protocol);

        static native int ioctl(int descriptor, NativeLong request, byte[] argument);

        static native int close(int descriptor);

        static native String strerror(int errno);
    }

    /** Whether this process is root on Linux, with the capabilities for namespaces and interfaces. */
    static boolean isPermitted() {
        String field = "CapEff:";
        try {
            return Files.getAttribute(Path.of("/proc/self/task"), "unix:uid").equals(0)
                    && Files.readAllLines(Path.of("/proc/self/status")).stream()
                            .filter(line -> line.startsWith(field))
                            .map(line -> Long.parseUnsignedLong(
                                    line.substring(field.length()).strip(), 16))
                            .anyMatch(mask -> (mask & NET_ADMIN_AND_SYS_ADMIN) == NET_ADMIN_AND_SYS_ADMIN);
        } catch (IOException | UnsupportedOperationException notLinux) {
            return false;
        }
    }

    /** Whether the file is a namespace, and not only its mount point. */
    boolean exists() throws IOException {
        return !Files.notExists(file)
                && Files.getAttribute(file, "unix:dev").equals(Files.getAttribute(OF_THREAD, "unix:dev"));
    }

    /** Creates it with only its loopback interface. A namespace belongs to a thread, so a new thread does the work. */
    void create() throws IOException {
        MountCalls.load();
        Files.createFile(file);
        CompletableFuture<Void> created = new CompletableFuture<>();
        Thread thread = new Thread(() -> build(created), "steppe-namespace");
        thread.setUncaughtExceptionHandler((ended, fault) -> created.completeExceptionally(fault));
        thread.setDaemon(true);
        thread.start();
        try {
            created.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof IOException fault ? fault : new IOException(e.getCause());
        }
    }

    private void build(CompletableFuture<Void> created) {
        try {
            check(Libc.unshare(CLONE_NEWNET), "create a network namespace");
            raiseLoopback();
            // As in a container engine's namespaces: images whose user is not root listen on port 80.
            allow("ip_unprivileged_port_start", "0");
            allow("ping_group_range", "0 2147483647");
            MountCalls.bind(OF_THREAD, file);
            created.complete(null);
        } catch (IOException e) {
            created.completeExceptionally(e);
        }
    }

    private static void raiseLoopback() throws IOException {
        byte[] request = ByteBuffer.allocate(IFREQ_BYTES)
                .order(ByteOrder.nativeOrder())
                .put("lo".getBytes(StandardCharsets.US_ASCII))
                .putShort(IFREQ_FLAGS_OFFSET, IFF_UP)
                .array();
        int socket = check(Libc.socket(AF_UNIX, SOCK_DGRAM_CLOEXEC, 0), "open a socket");
        try {
            check(Libc.ioctl(socket, new NativeLong(SIOCSIFFLAGS), request), "bring up the loopback interface");
        } finally {
            Libc.close(socket);
        }
    }

    /** Best effort: the setting may be read-only, or its value beyond the ids of a user namespace. */
    private static void allow(String setting, String value) {
        try {
            Files.writeString(Path.of("/proc/sys/net/ipv4", setting), value);
        } catch (IOException e) {
            System.getLogger(NetworkNamespace.class.getName())
                    .log(System.Logger.Level.DEBUG, "net.ipv4.{0} keeps its default: {1}", setting, e);
        }
    }

    private static int check(int result, String action) throws IOException {
        if (result < 0) {
            throw new IOException("cannot " + action + ": " + Libc.strerror(Native.getLastError()));
        }
        return result;
    }

    /** The namespace ends with its last process. Deleting the file also unmounts it in the mounts of other tasks. */
    void remove() throws IOException {
        if (exists()) {
            MountCalls.load();
            MountCalls.detach(file);
        }
        Files.deleteIfExists(file);
    }
}
