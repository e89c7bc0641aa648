package dev.steppe.client;

import dev.steppe.client.disk.DiskUsage;
import dev.steppe.client.disk.FileTree;
import dev.steppe.client.disk.TaskDirectories;
import dev.steppe.client.files.TaskFiles;
import dev.steppe.model.placement.AllocationId;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The directory that holds those of all allocations. Deletes them a few at a time, on threads that nothing else waits
 * for. Owned by the client's thread, on which its futures complete.
 */
final class AllocationDirectories {
    private static final int HALF_ID = 16;

    private final ClientParts parts;
    private final Path root;
    private final Deque<Deletion> waiting = new ArrayDeque<>();
    private final List<Deletion> running = new ArrayList<>();

    private record Deletion(Path tree, CompletableFuture<Void> done) {}

    AllocationDirectories(ClientParts parts) {
        this.parts = parts;
        root = parts.config().directory().resolve("allocations");
    }

    /** The allocation that a directory or record is named after. */
    static Optional<AllocationId> idOf(String name) {
        try {
            String digits = name.replace("-", "");
            return Optional.of(new AllocationId(
                    Long.parseUnsignedLong(digits, 0, HALF_ID, 16),
                    Long.parseUnsignedLong(digits, HALF_ID, 2 * HALF_ID, 16)));
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            return Optional.empty();
        }
    }

    /** Any thread. */
    Path root() {
        return root;
    }

    /** Any thread. */
    TaskDirectories of(AllocationId id) {
        return new TaskDirectories(root.resolve(id.toString()));
    }

    long freeBytes() {
        return parts.machine().onHost(() -> DiskUsage.freeBytes(root), Long.MAX_VALUE);
    }

    /**
     * The allocations that have a directory. Downloads that an earlier client left unfinished in them are deleted, so
     * this is called before any task is set up.
     */
    List<AllocationId> restore() throws IOException {
        List<AllocationId> ids = new ArrayList<>();
        for (Path directory : parts.machine().onHost(() -> children(root, "*"), List.<Path>of())) {
            Optional<AllocationId> id = idOf(directory.getFileName().toString());
            if (id.isPresent() && Files.isDirectory(directory)) {
                ids.add(id.get());
                for (Path staging : children(directory, TaskFiles.STAGING_PREFIX + "[0-9]*")) {
                    var _ = delete(staging);
                }
            }
        }
        return ids;
    }

    private static List<Path> children(Path directory, String glob) throws IOException {
        List<Path> children = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, glob)) {
            found.forEach(children::add);
        }
        return children;
    }

    /** Completes when the tree is gone, or as much of it as can be deleted. */
    CompletableFuture<Void> delete(Path tree) {
        Deletion deletion = new Deletion(tree, new CompletableFuture<>());
        waiting.addLast(deletion);
        deleteNext();
        return deletion.done;
    }

    private void deleteNext() {
        if (waiting.isEmpty()
                || running.size() >= parts.config().settings().disk().deletionsMax()) {
            return;
        }
        Deletion next = waiting.removeFirst();
        running.add(next);
        parts.transfer(
                () -> {
                    FileTree.delete(next.tree);
                    return true;
                },
                true,
                (deleted, fault) -> {
                    running.remove(next);
                    deleteNext();
                    next.done.complete(null);
                });
    }

    boolean isIdle() {
        return running.isEmpty();
    }

    /** Completes when all deletions have ended that were requested so far. */
    CompletableFuture<Void> whenIdle() {
        List<Deletion> all = new ArrayList<>(running);
        all.addAll(waiting);
        return CompletableFuture.allOf(all.stream().map(Deletion::done).toArray(CompletableFuture<?>[]::new));
    }
}
