package dev.steppe.client.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.docker.EngineClient.Refused;
import dev.steppe.client.docker.EngineClient.Request;
import dev.steppe.jobspec.Jackson;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Removes the images that this driver has pulled or loaded, once no container has used them for a while. It removes
 * only the name that it fetched, so an image that also has another name stays. A file lists the images for the next
 * client, which counts their idle time from its own start. Any thread; no lock is held while the engine is called.
 */
final class ImageCollector implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ImageCollector.class.getName());
    private static final long RESPONSE_MAX_MS = 60_000;
    private static final long TICK_MIN_MS = 100;
    private static final long TICK_MAX_MS = 10_000;
    private static final long RETRY_MS = 3_000;
    private static final String ID_PREFIX = "sha256:";

    private final EngineClient engine;
    private final EngineSettings settings;
    private final Path file;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(work -> {
        Thread thread = new Thread(work, "steppe-images");
        thread.setDaemon(true);
        return thread;
    });
    /** When each image was last known to be in use. Guarded by this. */
    private final Map<Image, Long> usedNanos = new HashMap<>();

    /** Images whose delay is waived at the next collection. Guarded by this. */
    private final Set<Image> overdue = new HashSet<>();

    private boolean isTicking;

    private record Image(String name, String id) {}

    ImageCollector(EngineClient engine, EngineSettings settings, Path file) {
        this.engine = engine;
        this.settings = settings;
        this.file = file;
    }

    /** Takes over the images of earlier clients. */
    void restore() {
        try {
            if (settings.collectsImages() && Files.exists(file)) {
                for (JsonNode image :
                        Jackson.MAPPER.readTree(Files.readAllBytes(file)).path("images")) {
                    add(new Image(image.path("name").asText(), image.path("id").asText()));
                }
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "the images that were pulled earlier stay, since {0} cannot be read: {1}", file, e);
        }
    }

    /** The id of the engine's image with that name; empty if it has none. */
    String idOf(String name) throws IOException {
        return bare(inspect(name).path("Id").asText());
    }

    private JsonNode inspect(String name) throws IOException {
        return engine.find(Request.get(path(name) + "/json"), RESPONSE_MAX_MS);
    }

    private static String path(String name) {
        return "/images/" + EngineClient.encoded(name).replace("%2F", "/").replace("%3A", ":");
    }

    private static String bare(String id) {
        return id.startsWith(ID_PREFIX) ? id.substring(ID_PREFIX.length()) : id;
    }

    /** The driver has just pulled or loaded this image. */
    void fetched(String name) throws IOException {
        String id = settings.collectsImages() ? idOf(name) : "";
        if (!id.isEmpty()) {
            add(new Image(name, id));
            store();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A tick logs its failures.
    private synchronized void add(Image image) {
        usedNanos.put(image, System.nanoTime());
        if (!isTicking && !timer.isShutdown()) {
            isTicking = true;
            long tickMs = Math.max(TICK_MIN_MS, Math.min(settings.imageDelayMs(), TICK_MAX_MS));
            timer.scheduleWithFixedDelay(this::tick, tickMs, tickMs, TimeUnit.MILLISECONDS);
        }
    }

    /** The image with this id was needed until now. */
    synchronized void used(String id) {
        usedNanos.replaceAll((image, nanos) -> image.id.equals(bare(id)) ? Long.valueOf(System.nanoTime()) : nanos);
    }

    private void tick() {
        try {
            collect(settings.imageDelayMs());
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "unused images cannot be removed now", e);
        }
    }

    /**
     * Removes the unused images without their delay. Blocks. The others get a second chance shortly after, since the
     * container of a task that has just ended is still being removed.
     */
    void collectNow() throws IOException {
        collect(0);
        retrySoon();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A tick logs its failures.
    private synchronized void retrySoon() {
        if (overdue.addAll(usedNanos.keySet()) && !timer.isShutdown()) {
            timer.schedule(this::tick, RETRY_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void collect(long idleMinMs) throws IOException {
        if (idle(idleMinMs).isEmpty()) {
            return;
        }
        JsonNode containers = engine.call(Request.get("/containers/json?all=true"), RESPONSE_MAX_MS);
        for (Image image : idle(idleMinMs)) {
            if (!isInUse(image, containers) && remove(image)) {
                forget(image);
            } else {
                keep(image);
            }
        }
    }

    /** A container that was created by another name of the image does not need this one. */
    private boolean isInUse(Image image, JsonNode containers) throws IOException {
        Set<String> createdBy = new HashSet<>();
        for (JsonNode container : containers) {
            if (bare(container.path("ImageID").asText()).equals(image.id)) {
                createdBy.add(container.path("Image").asText());
            }
        }
        if (!createdBy.isEmpty()) {
            for (JsonNode name : inspect(image.id).path("RepoTags")) {
                // Engines add or omit the default registry.
                if (!name.asText().endsWith(image.name) && !image.name.endsWith(name.asText())) {
                    createdBy.remove(name.asText());
                }
            }
        }
        return !createdBy.isEmpty();
    }

    private synchronized List<Image> idle(long idleMinMs) {
        long nowNanos = System.nanoTime();
        return usedNanos.entrySet().stream()
                .filter(entry -> TimeUnit.NANOSECONDS.toMillis(nowNanos - entry.getValue()) >= idleMinMs
                        || overdue.contains(entry.getKey()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** False if the engine refuses. */
    private boolean remove(Image image) throws IOException {
        boolean hasName = idOf(image.name).equals(image.id);
        // The name has moved on to another image; the old one is ours only while nobody has named it.
        if (hasName || inspect(image.id).path("RepoTags").isEmpty()) {
            try {
                engine.find(Request.delete(path(hasName ? image.name : image.id)), RESPONSE_MAX_MS);
                LOG.log(Level.INFO, "the unused image {0} ({1}) is removed", image.name, image.id);
            } catch (Refused e) {
                LOG.log(Level.DEBUG, "the image {0} stays: {1}", image.name, e.getMessage());
                return false;
            }
        }
        return true;
    }

    private synchronized void keep(Image image) {
        overdue.remove(image);
        used(image.id);
    }

    private synchronized void forget(Image image) {
        overdue.remove(image);
        usedNanos.remove(image);
        store();
    }

    /** A full disk must not fail a task or stop the collection; the next change stores everything again. */
    private synchronized void store() {
        if (timer.isShutdown()) {
            return; // A collection or a pull may outlast close(); the file belongs to the next client then.
        }
        List<Map<String, String>> images = usedNanos.keySet().stream()
                .map(image -> Map.of("name", image.name, "id", image.id))
                .toList();
        try {
            Path next = file.resolveSibling(file.getFileName() + ".next");
            Files.write(next, Jackson.MAPPER.writeValueAsBytes(Map.of("version", 1, "images", images)));
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            LOG.log(Level.WARNING, "{0} cannot be written: {1}", file, e);
        }
    }

    /** The file is not written after this has returned. */
    @Override
    public synchronized void close() {
        timer.shutdownNow();
    }
}
