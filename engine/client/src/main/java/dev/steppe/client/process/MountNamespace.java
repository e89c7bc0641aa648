package dev.steppe.client.process;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.files.MountCalls;
import dev.steppe.client.files.MountCalls.Descriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * A mount namespace that the client has prepared for a task to enter. A namespace belongs to a thread, so a thread that
 * exists only for this purpose builds it, by system calls: a program for each mount would take a hundred times as long.
 */
final class MountNamespace implements AutoCloseable {
    private final Descriptor descriptor;
    private final Path link;

    private MountNamespace(Descriptor descriptor, Path link) {
        this.descriptor = descriptor;
        this.link = link;
    }

    /** Runs in the new namespace. It must start no thread and no process, which would stay in it. */
    interface Mounting {
        void run() throws IOException, DriverFault;
    }

    /**
     * A copy of the client's namespace with the changes of {@code mounting}.
     *
     * @param link becomes the file by which another process of root opens the namespace, until it is closed
     */
    static MountNamespace create(Path link, Mounting mounting) throws IOException, DriverFault {
        Descriptor descriptor = inOwnThread(mounting);
        try {
            Files.deleteIfExists(link);
            Files.createSymbolicLink(
                    link, Path.of("/proc/" + ProcessHandle.current().pid() + "/fd/" + descriptor.number()));
        } catch (IOException e) {
            descriptor.close();
            throw e;
        }
        return new MountNamespace(descriptor, link);
    }

    private static Descriptor inOwnThread(Mounting mounting) throws IOException, DriverFault {
        MountCalls.load();
        CompletableFuture<Descriptor> built = new CompletableFuture<>();
        Thread thread = new Thread(() -> build(mounting, built), "steppe-mounts");
        thread.setUncaughtExceptionHandler((ended, fault) -> built.completeExceptionally(fault));
        thread.setDaemon(true);
        thread.start();
        try {
            return built.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof IOException fault) {
                throw fault;
            } else if (e.getCause() instanceof DriverFault fault) {
                throw fault;
            }
            throw e;
        }
    }

    private static void build(Mounting mounting, CompletableFuture<Descriptor> built) {
        try {
            Descriptor namespace = MountCalls.unshare();
            try {
                mounting.run();
                built.complete(namespace);
            } finally {
                if (!built.isDone()) {
                    namespace.close();
                }
            }
        } catch (IOException | DriverFault e) {
            built.completeExceptionally(e);
        }
    }

    /** The namespace lasts as long as a process is in it or has opened it. */
    @Override
    public void close() throws IOException {
        Files.deleteIfExists(link); // First, since the number may then stand for another task's namespace.
        descriptor.close();
    }
}
