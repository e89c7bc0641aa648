package dev.steppe.model.config;

import dev.steppe.base.Required;
import org.jspecify.annotations.Nullable;

/**
 * A named set of nodes ({@code engine/docs/operate/nodes.md#node-pools}). The pools {@code default} and {@code all}
 * always exist.
 *
 * @param algorithm overrides the region's; null = the region's
 * @param memoryOversubscription overrides the region's; null = the region's
 */
public record NodePool(
        String name,
        String description,
        SchedulerConfig.@Nullable Algorithm algorithm,
        @Nullable Boolean memoryOversubscription) {
    /** Rejects null in components that are not nullable. */
    public NodePool(
            String name,
            String description,
            SchedulerConfig.@Nullable Algorithm algorithm,
            @Nullable Boolean memoryOversubscription) {
        this.name = Required.value("NodePool.name", name);
        this.description = Required.value("NodePool.description", description);
        this.algorithm = algorithm;
        this.memoryOversubscription = memoryOversubscription;
    }

    /** A pool that overrides nothing. */
    public static NodePool of(String name) {
        return new NodePool(name, "", null, null);
    }
}
