package dev.steppe.client.qemu;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.TimeUnit;

/** The monitor of a running emulator. */
final class Monitor {
    private static final String PROMPT = "(qemu) ";
    private static final long PROMPT_MAX_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int RESPONSE_MAX_BYTES = 1 << 16;

    private Monitor() {}

    /** Presses the guest's power button. */
    static void powerDown(Path socket) throws IOException {
        if (!Files.readAttributes(socket, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .isOther()) {
            throw new IOException(socket + " is no socket");
        }
        // The address of a socket has at most 107 bytes, and the directory of a task often has more.
        Path shortcuts = Files.createTempDirectory("qemu");
        Path shortcut = shortcuts.resolve("monitor");
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
                Selector selector = Selector.open()) {
            Files.createSymbolicLink(shortcut, socket.toAbsolutePath());
            channel.configureBlocking(false);
            channel.connect(UnixDomainSocketAddress.of(shortcut));
            channel.register(selector, SelectionKey.OP_READ);
            awaitPrompt(channel, selector);
            channel.write(StandardCharsets.US_ASCII.encode("system_powerdown\n"));
            awaitPrompt(channel, selector); // QEMU drops what it has not read when the connection ends.
        } finally {
            Files.deleteIfExists(shortcut);
            Files.delete(shortcuts);
        }
    }

    private static void awaitPrompt(SocketChannel channel, Selector selector) throws IOException {
        long endNanos = System.nanoTime() + PROMPT_MAX_NANOS;
        ByteBuffer response = ByteBuffer.allocate(RESPONSE_MAX_BYTES);
        while (!new String(response.array(), 0, response.position(), StandardCharsets.US_ASCII).contains(PROMPT)) {
            long leftMs = TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime());
            if (leftMs <= 0 || !response.hasRemaining() || selector.select(leftMs) == 0) {
                throw new SocketTimeoutException("the monitor does not respond");
            }
            selector.selectedKeys().clear();
            if (channel.read(response) < 0) {
                throw new IOException("the monitor has closed the connection");
            }
        }
    }
}
