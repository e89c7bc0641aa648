package dev.steppe.client.process;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;

/**
 * Tells a process from all others that ever had its number.
 *
 * @param bootId names the run of the kernel
 * @param startTicks when it was started, in clock ticks since then
 */
record ProcessIdentity(String bootId, long pid, long startTicks) {
    private static final String BOOT_ID = "/proc/sys/kernel/random/boot_id";
    private static final int START_FIELD = 19; // 22nd of the line, of which the number and the name are cut off
    private static final int LINE_MAX_BYTES = 2_048;

    /** A process that exists, also one that has ended but was not reaped. */
    static ProcessIdentity of(long pid) throws IOException {
        return parse(currentBoot() + " " + stat(pid));
    }

    /** Reads the boot id and a line of {@code /proc/PID/stat}, up to the field after the start time at least. */
    static ProcessIdentity parse(String text) {
        String[] start = text.split(" ", 3);
        String[] fields = text.substring(text.lastIndexOf(')') + 1).strip().split(" ", START_FIELD + 2);
        if (text.indexOf(')') < 0 || fields.length < START_FIELD + 2) {
            throw new IllegalArgumentException("not the identity of a process: " + text);
        }
        return new ProcessIdentity(start[0], Long.parseLong(start[1]), Long.parseLong(fields[START_FIELD]));
    }

    /** What {@link #parse} reads, with zeros for the fields that it skips. */
    String line() {
        return bootId + " " + pid + " () " + "0 ".repeat(START_FIELD) + startTicks + " 0";
    }

    /** The boot id of this machine. */
    static String currentBoot() throws IOException {
        return read(BOOT_ID);
    }

    /**
     * Whether the process still runs; one that has ended but was not reaped does not.
     *
     * @throws IOException if that cannot be found out, as when the caller has no descriptor left
     */
    boolean isAlive() throws IOException {
        return isAliveAt(Path.of("/proc", Long.toString(pid)));
    }

    /** The same by the kernel's directory of the process. */
    boolean isAliveAt(Path directory) throws IOException {
        if (!bootId.equals(currentBoot())) {
            return false;
        }
        try {
            String stat = read(directory.resolve("stat").toString());
            return !stat.startsWith(") Z ", stat.lastIndexOf(')')) && equals(parse(bootId + " " + stat));
        } catch (IOException | IllegalArgumentException e) {
            if (Files.exists(directory)) { // Unlike a read, this needs no descriptor.
                throw new IOException("the state of the process " + pid + " cannot be read: " + e.getMessage(), e);
            }
            return false;
        }
    }

    /** The youngest child of the youngest child and so on, {@code depth} times; empty if there is none. */
    Optional<ProcessIdentity> descendant(int depth) throws IOException {
        if (depth == 0) {
            return Optional.of(this);
        } else if (!isAlive()) {
            return Optional.empty();
        }
        Optional<ProcessIdentity> youngest = ProcessHandle.of(pid).stream()
                .flatMap(ProcessHandle::children)
                .flatMap(child -> find(child.pid()).stream())
                .max(Comparator.comparingLong(ProcessIdentity::startTicks).thenComparingLong(ProcessIdentity::pid));
        return youngest.isEmpty() ? youngest : youngest.get().descendant(depth - 1);
    }

    private static Optional<ProcessIdentity> find(long pid) {
        try {
            return Optional.of(of(pid));
        } catch (IOException | IllegalArgumentException gone) {
            return Optional.empty();
        }
    }

    private static String stat(long pid) throws IOException {
        return read("/proc/" + pid + "/stat");
    }

    /** The name of a process may have any bytes. No interrupt closes this stream, so none makes a process look dead. */
    private static String read(String file) throws IOException {
        try (InputStream in = new FileInputStream(file)) {
            byte[] bytes = new byte[LINE_MAX_BYTES];
            return new String(bytes, 0, in.readNBytes(bytes, 0, bytes.length), StandardCharsets.ISO_8859_1).strip();
        }
    }
}
