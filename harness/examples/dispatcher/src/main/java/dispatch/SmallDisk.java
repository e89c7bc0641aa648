package dispatch;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * A file system in memory that the trial can fill. It is mounted in a user namespace, which needs Linux but not root,
 * and it vanishes with the trial.
 */
final class SmallDisk {
    /** Keeps the namespace until its input ends. */
    private final Process holder;

    private final Path filler;

    private SmallDisk(Process holder, Path mountPoint) {
        this.holder = holder;
        filler = Path.of("/proc/" + holder.pid() + "/root" + mountPoint.toAbsolutePath(), "filler");
    }

    /** Throws with the reason if the system forbids it. */
    static SmallDisk mount(Path mountPoint) throws IOException {
        String script = "mount -t tmpfs -o size=768m small \"$0\" && echo mounted && exec cat";
        Process holder = new ProcessBuilder(
                        "unshare", "--user", "--map-root-user", "--mount", "sh", "-c", script, mountPoint.toString())
                .redirectErrorStream(true)
                .start();
        String said = holder.inputReader().readLine();
        if (!"mounted".equals(said)) {
            throw new IOException(said);
        }
        return new SmallDisk(holder, mountPoint);
    }

    /** Stands before a command that is to see the disk. The command starts in the root directory. */
    List<String> prefix() {
        return List.of("nsenter", "--target=" + holder.pid(), "--user", "--mount", "--preserve-credentials");
    }

    /** Takes all space that is free now. */
    void fill() throws IOException {
        try (OutputStream out = Files.newOutputStream(filler, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            try {
                for (byte[] block = new byte[1 << 16]; ; ) {
                    out.write(block);
                }
            } catch (IOException full) {
                return; // That was the purpose.
            }
        }
    }

    void free() throws IOException {
        Files.delete(filler);
    }
}
