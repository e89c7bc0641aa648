package dev.steppe.client.docker;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** Sums up the engine's messages about the layers of an image. Owned by one thread. */
final class PullProgress {
    private static final double MIB = 1 << 20;

    private final Map<String, Layer> layers = new HashMap<>();

    private record Layer(long loadedBytes, long totalBytes, boolean isDone) {
        static final Layer WAITING = new Layer(0, 0, false);
    }

    void accept(JsonNode message) {
        String id = message.path("id").asText();
        JsonNode bytes = message.path("progressDetail");
        switch (message.path("status").asText()) {
            case "Pulling fs layer", "Waiting" -> layers.putIfAbsent(id, Layer.WAITING);
            case "Downloading" ->
                layers.put(
                        id,
                        new Layer(
                                bytes.path("current").asLong(),
                                bytes.path("total").asLong(),
                                false));
            case "Download complete", "Pull complete", "Already exists" -> {
                long totalBytes = layers.getOrDefault(id, Layer.WAITING).totalBytes;
                layers.put(id, new Layer(totalBytes, totalBytes, true));
            }
            default -> {}
        }
    }

    /** Such as {@code 1 of 3 layers, 12.0 of 80.5 MiB}. The total grows as further layers begin. */
    String summary() {
        if (layers.isEmpty()) {
            return "the engine reports no layers";
        }
        return String.format(
                Locale.ROOT,
                "%d of %d layers, %.1f of %.1f MiB",
                layers.values().stream().filter(Layer::isDone).count(),
                layers.size(),
                layers.values().stream().mapToLong(Layer::loadedBytes).sum() / MIB,
                layers.values().stream().mapToLong(Layer::totalBytes).sum() / MIB);
    }
}
