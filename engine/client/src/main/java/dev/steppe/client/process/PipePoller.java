package dev.steppe.client.process;

import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.Platform;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/** Reads many pipes with one thread and one buffer. One thread at a time, except where noted. */
final class PipePoller {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int EVENTS_MAX = 16;
    private static final int EPOLL_CTL_ADD = 1;
    private static final int EPOLL_CTL_DEL = 2;
    private static final int EPOLLIN = 1;
    /** {@code struct epoll_event} is packed on x86 only. */
    private static final int DATA_OFFSET = Platform.isIntel() ? Integer.BYTES : Long.BYTES;

    private static final int EVENT_BYTES = DATA_OFFSET + Long.BYTES;

    private final int epoll = Libc.checked(Libc.epoll_create1(Libc.O_CLOEXEC), "epoll_create1");
    private final Memory event = new Memory(EVENT_BYTES);
    private final Memory events = new Memory((long) EVENTS_MAX * EVENT_BYTES);
    private final Memory memory = new Memory(BUFFER_BYTES);
    private final ByteBuffer buffer = memory.getByteBuffer(0, BUFFER_BYTES);
    private final Map<Integer, Reader> readers = new HashMap<>();

    /** Receives what was written to a pipe. */
    interface Reader {
        /** The bytes are valid during the call; there are none if the pipe has no writer any more. */
        void accept(ByteBuffer bytes);
    }

    PipePoller() throws IOException {}

    /** Owns a descriptor that does not block, from now until {@link #close}. */
    void add(int descriptor, Reader reader) throws IOException {
        event.setInt(0, EPOLLIN);
        event.setInt(DATA_OFFSET, descriptor);
        if (Libc.epoll_ctl(epoll, EPOLL_CTL_ADD, descriptor, event) < 0) {
            int errno = Native.getLastError();
            Libc.close(descriptor);
            throw Libc.failure(errno, "epoll_ctl");
        }
        readers.put(descriptor, reader);
    }

    void close(int descriptor) {
        if (readers.remove(descriptor) != null) {
            Libc.epoll_ctl(epoll, EPOLL_CTL_DEL, descriptor, event);
            Libc.close(descriptor);
        }
    }

    /** Blocks until pipes can be read, and returns the count for {@link #deliver}. May run beside the other methods. */
    int await(int timeoutMs) throws IOException {
        int count = Libc.epoll_wait(epoll, events, EVENTS_MAX, timeoutMs);
        return count < 0 && Native.getLastError() == Libc.EINTR ? 0 : Libc.checked(count, "epoll_wait");
    }

    /** Reads each of the pipes once, so that a task that floods its output holds up no other. */
    void deliver(int count) {
        for (int i = 0; i < count; i++) {
            read(events.getInt((long) i * EVENT_BYTES + DATA_OFFSET));
        }
    }

    /** False if the pipe is empty or closed. */
    boolean read(int descriptor) {
        Reader reader = readers.get(descriptor);
        int count = reader == null ? -1 : Libc.read(descriptor, memory, BUFFER_BYTES);
        if (reader != null && count >= 0) {
            reader.accept(buffer.clear().limit(count));
        }
        return count > 0;
    }
}
