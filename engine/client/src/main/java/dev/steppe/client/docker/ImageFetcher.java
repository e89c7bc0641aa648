package dev.steppe.client.docker;

import dev.steppe.client.docker.EngineClient.Request;
import dev.steppe.client.files.ConfinedDirectory;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

/**
 * Brings images into the engine. Tasks with the same source share one pull, which ends when the last of them no longer
 * waits. Any thread.
 */
final class ImageFetcher implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ImageFetcher.class.getName());
    private static final long LOAD_SILENCE_MAX_MS = 600_000;

    private final EngineClient engine;
    private final EngineSettings settings;
    private final ImageCollector collector;
    /** Guarded by this. */
    private final Map<ImageSource, SharedPull> pulls = new HashMap<>();

    /** @param waiters receive the events of the pull, one for each task */
    private record SharedPull(FutureTask<Boolean> result, List<Consumer<String>> waiters) {}

    ImageFetcher(EngineClient engine, EngineSettings settings, ImageCollector collector) {
        this.engine = engine;
        this.settings = settings;
        this.collector = collector;
    }

    /** Blocks until the engine has the image of the task in the directory {@code task}. An interrupt ends the wait. */
    void fetch(ImageSource image, Path task, Consumer<String> events) throws IOException {
        String localId = collector.idOf(image.name());
        collector.used(localId);
        if (!localId.isEmpty() && !image.isRepeated()) {
            return;
        } else if (!image.archive().isEmpty()) {
            events.accept("Loading image " + image.name() + " from " + image.archive());
            load(image, task);
            return;
        }
        events.accept("Downloading image " + image.name());
        try {
            awaitPull(image, events);
        } catch (IOException e) {
            if (localId.isEmpty() || image.isForced() || Thread.currentThread().isInterrupted()) {
                throw e;
            }
            // The image may have been built on this machine, or its registry may be down.
            String message = "The local copy of " + image.name() + " runs, since the pull failed: " + e.getMessage();
            LOG.log(Level.WARNING, message);
            events.accept(message);
        }
    }

    private void load(ImageSource image, Path task) throws IOException {
        Path path = Path.of("local").resolve(image.archive()).normalize();
        try (ConfinedDirectory.Location file =
                        ConfinedDirectory.of(task, any -> true).locate(path);
                SeekableByteChannel archive = file.openFile()) {
            engine.stream(
                    Request.post("/images/load?quiet=true", archive),
                    LOAD_SILENCE_MAX_MS,
                    Long.MAX_VALUE,
                    message -> {});
        } catch (NoSuchFileException e) {
            throw new IOException("the task has no file " + path + "; fetch it as an artifact", e);
        }
        if (collector.idOf(image.name()).isEmpty()) {
            throw new IOException(path + " has no image of that name");
        }
        collector.fetched(image.name());
    }

    private void awaitPull(ImageSource image, Consumer<String> events) throws IOException {
        SharedPull pull = join(image, events);
        try {
            pull.result.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClosedByInterruptException();
        } finally {
            leave(image, pull, events);
        }
    }

    private synchronized SharedPull join(ImageSource image, Consumer<String> events) {
        SharedPull pull = pulls.get(image);
        if (pull == null || pull.result.isDone()) {
            List<Consumer<String>> waiters = new CopyOnWriteArrayList<>();
            pull = new SharedPull(new FutureTask<>(() -> pull(image, waiters)), waiters);
            pulls.put(image, pull);
            Thread thread = new Thread(pull.result, "steppe-pull");
            thread.setDaemon(true);
            thread.start();
        }
        pull.waiters.add(events);
        return pull;
    }

    private boolean pull(ImageSource image, List<Consumer<String>> waiters) throws IOException {
        new ImagePull(engine, settings, image, event -> waiters.forEach(waiter -> waiter.accept(event))).run();
        collector.fetched(image.name());
        return true;
    }

    private synchronized void leave(ImageSource image, SharedPull pull, Consumer<String> events) {
        pull.waiters.remove(events);
        if (pull.waiters.isEmpty()) {
            pulls.remove(image, pull);
            pull.result.cancel(true);
        }
    }

    @Override
    public synchronized void close() {
        pulls.values().forEach(pull -> pull.result.cancel(true));
    }
}
