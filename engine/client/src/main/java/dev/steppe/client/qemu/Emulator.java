package dev.steppe.client.qemu;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * An installed program of QEMU.
 *
 * @param hasSandbox whether it can restrict its own system calls
 */
record Emulator(Path program, String version, boolean hasSandbox) {
    private static final String PREFIX = "qemu-system-";
    private static final String VERSION = "version ";
    /** The last one wins. */
    private static final List<String> DIRECTORIES = List.of("/bin", "/usr/bin", "/usr/local/bin");

    private static final long HELP_MAX_S = 10;

    /** The programs by the architecture that they emulate, such as {@code x86_64}. */
    static SortedMap<String, Path> installed() throws IOException {
        SortedMap<String, Path> programs = new TreeMap<>();
        for (String directory : DIRECTORIES) {
            if (Files.isDirectory(Path.of(directory))) {
                try (Stream<Path> files = Files.list(Path.of(directory))) {
                    files.filter(file -> file.getFileName().toString().startsWith(PREFIX))
                            .forEach(file ->
                                    programs.put(file.getFileName().toString().substring(PREFIX.length()), file));
                }
            }
        }
        return programs;
    }

    /** Runs the program for its help, which it writes to {@code scratch}. */
    static Emulator describe(Path program, Path scratch) throws IOException {
        Process process = new ProcessBuilder(program.toString(), "-help")
                .redirectErrorStream(true)
                .redirectOutput(scratch.toFile())
                .start();
        try {
            process.getOutputStream().close();
            if (!process.waitFor(HELP_MAX_S, TimeUnit.SECONDS) || process.exitValue() != 0) {
                throw new IOException(program + " -help fails or hangs");
            }
            String help = Files.readString(scratch);
            int start = help.indexOf(VERSION); // QEMU emulator version 7.2.22 (Debian …)
            if (start < 0) {
                throw new IOException(program + " reports no version");
            }
            String version = help.substring(start + VERSION.length()).split("\\s", 2)[0];
            return new Emulator(program, version, help.contains("\n-sandbox "));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the client has ended", e);
        } finally {
            process.destroyForcibly();
            Files.deleteIfExists(scratch);
        }
    }
}
