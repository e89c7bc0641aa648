package dev.steppe.client.docker;

import com.sun.jna.Native;
import com.sun.jna.Platform;
import dev.steppe.client.files.MountCalls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** The process behind an engine's socket. Java reports the user at the other end of a socket, but not the process. */
final class EngineProcess {
    /** Any other program is a proxy, for an engine that may be anywhere. An engine inherits its socket from systemd. */
    private static final Set<String> PROGRAMS = Set.of("dockerd", "podman", "systemd");

    private static final short AF_UNIX = 1;
    private static final int SOCK_STREAM_NONBLOCK_CLOEXEC = 1 | 1 << 11 | 1 << 19;
    private static final int SOL_SOCKET = 1;
    private static final int SO_PEERCRED = 17;

    private EngineProcess() {}

    private static final class Libc {
        static {
            Native.register(Platform.C_LIBRARY_NAME);
        }

        static native int socket(int domain, int type, int protocol);

        static native int connect(int socket, byte[] address, int addressBytes);

        static native int getsockopt(int socket, int level, int name, int[] value, int[] valueBytes);

        static native int close(int socket);
    }

    /** Whether the client is root, and the engine is known to be root in the same mount namespace. Does not block. */
    static boolean sharesMounts(Path socket) {
        return doubt(socket).isEmpty();
    }

    /** Why the engine may not see the client's mounts; empty if it does. */
    static String doubt(Path socket) {
        try {
            Path self = Path.of("/proc/self");
            if (!Files.exists(socket)
                    || !Files.getAttribute(self.resolve("task"), "unix:uid").equals(0)) {
                return "the socket is missing, or the client is not root";
            }
            MountCalls.load();
            Path peer = Path.of("/proc", Integer.toString(rootPeer(socket)));
            String program = Files.readString(peer.resolve("comm")).strip();
            if (!PROGRAMS.contains(program)) {
                return "the socket belongs to " + program;
            }
            return Files.isSameFile(peer.resolve("ns/mnt"), self.resolve("ns/mnt"))
                    ? ""
                    : program + " is in " + Files.readSymbolicLink(peer.resolve("ns/mnt")) + ", and the client in "
                            + Files.readSymbolicLink(self.resolve("ns/mnt"));
        } catch (IOException unknown) {
            return unknown.toString();
        }
    }

    /** The listening process; 0 if there is none, it is not root's, or it is in another pid namespace. */
    private static int rootPeer(Path socket) {
        byte[] path = socket.toString().getBytes(StandardCharsets.UTF_8);
        byte[] address = ByteBuffer.allocate(Short.BYTES + path.length)
                .order(ByteOrder.nativeOrder())
                .putShort(AF_UNIX)
                .put(path)
                .array();
        int[] pidUidGid = new int[3];
        int[] bytes = {pidUidGid.length * Integer.BYTES};
        int descriptor = Libc.socket(AF_UNIX, SOCK_STREAM_NONBLOCK_CLOEXEC, 0);
        try {
            boolean isKnown = Libc.connect(descriptor, address, address.length) == 0
                    && Libc.getsockopt(descriptor, SOL_SOCKET, SO_PEERCRED, pidUidGid, bytes) == 0;
            return isKnown && pidUidGid[1] == 0 ? pidUidGid[0] : 0;
        } finally {
            Libc.close(descriptor);
        }
    }
}
