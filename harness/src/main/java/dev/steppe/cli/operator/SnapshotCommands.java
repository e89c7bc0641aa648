package dev.steppe.cli.operator;

import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.snapshot.SnapshotWriter;
import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe operator snapshot} */
@Command(
        name = "snapshot",
        description = "Saves the state of a region in a file, and restores it.",
        subcommands = {SnapshotCommands.Save.class, SnapshotCommands.Restore.class})
final class SnapshotCommands extends CommandGroup {
    private static final String ROUTE = "/v1/operator/snapshot";
    private static final String INDEX = "X-Nomad-Index";

    /** {@code steppe operator snapshot save} */
    @Command(name = "save", description = "Saves the state of the region, without the keys of its variables.")
    static final class Save extends RemoteCommand {
        @Option(
                names = {"--stale", "-stale"},
                description = "Save what this server has, even without a leader.")
        private boolean isStale;

        @Parameters(paramLabel = "FILE", description = "Replaced only when the snapshot is complete.")
        private Path file = Path.of("");

        @Override
        int execute(AgentClient agent) throws OperatingFault, IOException, InterruptedException {
            Path folder = file.toAbsolutePath().getParent();
            if (folder == null || !Files.isDirectory(folder) || Files.isDirectory(file)) {
                throw new OperatingFault(file + " cannot be written: name a file in a directory that exists");
            }
            Path unfinished = Files.createTempFile(folder, "snapshot", ".tmp"); // For its owner only.
            try {
                long index = download(agent, unfinished);
                Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
                print(
                        root -> root.put("file", file.toString()).put("index", index),
                        text -> text.line("the state at entry " + index + " is saved in " + file));
                return 0;
            } finally {
                Files.deleteIfExists(unfinished);
            }
        }

        /** Returns the index of the state. */
        private long download(AgentClient agent, Path target) throws OperatingFault, InterruptedException {
            HttpResponse<InputStream> response = agent.download(isStale ? ROUTE + "?stale=true" : ROUTE);
            MessageDigest digest = SnapshotWriter.newDigest();
            try (InputStream body = new DigestInputStream(response.body(), digest);
                    FileChannel out = FileChannel.open(target, StandardOpenOption.WRITE)) {
                body.transferTo(Channels.newOutputStream(out));
                out.force(true);
            } catch (IOException fault) {
                throw new OperatingFault("the snapshot is incomplete (" + fault.getMessage() + "): try again", fault);
            }
            if (!response.headers().allValues("Digest").contains(SnapshotWriter.digestHeader(digest))) {
                throw new OperatingFault("the snapshot does not match the digest that the agent sent: try again");
            }
            response.headers().allValues("X-Nomad-Warnings").forEach(warning -> output().warn("warning: " + warning));
            return response.headers().firstValueAsLong(INDEX).orElse(0);
        }
    }

    /** {@code steppe operator snapshot restore} */
    @Command(name = "restore", description = "Replaces the whole state of the region by a saved one.")
    static final class Restore extends RemoteCommand {
        @Parameters(paramLabel = "FILE", description = "A snapshot of this region.")
        private Path file = Path.of("");

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            HttpHeaders headers = agent.upload(ROUTE, file);
            headers.allValues("X-Nomad-Warnings").forEach(warning -> output().warn("warning: " + warning));
            long index = headers.firstValueAsLong(INDEX).orElse(0);
            print(
                    root -> root.put("index", index),
                    text -> text.line("the region has the state of " + file + ", and continues at index " + index));
            return 0;
        }
    }
}
