package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.steppe.claim.QueueSettings;
import dev.steppe.keyvalue.NodePoolDetails;
import dev.steppe.keyvalue.TimeLimitSettings;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.state.StateView;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A node pool, with the settings in which it differs from its region. */
@Schema("NodePool")
@ConstantFields("'Hash': '', 'NodeIdentityTTL': 0")
public record ApiNodePool(
        String name,
        String description,
        @Nullable Map<String, String> meta,
        @Nullable Scheduler schedulerConfiguration,
        @Omitted ApiQueue.@Nullable Reservation reservation,
        @Omitted ApiQueue.@Nullable TimeLimits timeLimits,
        @JsonUnwrapped Indexes indexes) {
    /** An empty or null setting is inherited from the region. */
    public record Scheduler(
            String schedulerAlgorithm, @Nullable Boolean memoryOversubscriptionEnabled) {
        public static final Scheduler INHERITED = new Scheduler("", null);
    }

    public static ApiNodePool of(NodePool pool, StateView view) {
        var details = NodePoolDetails.TABLE.get(view, pool.name());
        var reservation = QueueSettings.OF_POOLS.get(view, pool.name());
        var timeLimits = TimeLimitSettings.OF_POOLS.get(view, pool.name());
        SchedulerConfig.Algorithm algorithm = pool.algorithm();
        Scheduler scheduler = new Scheduler(
                algorithm == null ? "" : algorithm.name().toLowerCase(Locale.ROOT), pool.memoryOversubscription());
        return new ApiNodePool(
                pool.name(),
                pool.description(),
                details == null || details.value().meta().isEmpty()
                        ? null
                        : details.value().meta(),
                scheduler.equals(Scheduler.INHERITED) ? null : scheduler,
                reservation == null ? null : ApiQueue.Reservation.of(reservation.value()),
                timeLimits == null ? null : ApiQueue.TimeLimits.of(timeLimits.value()),
                Indexes.of(NodePoolDetails.TABLE.stored(view, pool.name())));
    }
}
