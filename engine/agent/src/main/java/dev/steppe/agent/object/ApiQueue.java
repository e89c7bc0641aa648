package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.TimeLimitPolicy;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.ExpectedStart;
import dev.steppe.model.placement.QueueStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The jobs that wait for capacity, and the sums of their needs. */
@Schema("Queue")
public record ApiQueue(long index, List<WaitingJob> jobs, List<Demand> demand) {
    /** The place of a job among the waiting jobs of its node pool, from 1. */
    public record Place(String nodePool, int place, int queueLength) {
        public static Place of(QueueStatus.Place place) {
            return new Place(place.nodePool(), place.number(), place.jobCount());
        }

        /** Such as {@code number 3 of 40 in the queue of node pool default}. */
        public String text() {
            return new QueueStatus.Place(nodePool, place, queueLength).toString();
        }
    }

    /** A job that waits; its times are null if they are unknown. */
    @Schema(value = "WaitingJob", keywords = "'nullable': true")
    public record WaitingJob(
            String namespace,
            String jobId,
            int priority,
            @JsonUnwrapped Place position,
            @Nullable String since,
            int allocations,
            List<String> waitsFor,
            List<String> reservedNodes,
            @Nullable String expectedStart,
            @Omitted @Nullable NoStart noExpectedStart) {
        /** Names no other job of a namespace that {@code isReadable} rejects. */
        public static WaitingJob of(QueueStatus.WaitingJob job, PublicIds ids, Predicate<String> isReadable) {
            boolean isHidden = job.expectedStart()
                    .obstacle()
                    .filter(other -> !isReadable.test(other.namespace()))
                    .isPresent();
            ExpectedStart start = isHidden ? ExpectedStart.behind(null) : job.expectedStart();
            return new WaitingJob(
                    job.job().namespace(),
                    job.job().id(),
                    job.priority(),
                    Place.of(job.place()),
                    time(job.sinceMs()),
                    job.allocationCount(),
                    job.waitsFor(),
                    job.reserved().nodeIds().stream().map(ids::nodeText).toList(),
                    start.time().map(Instant::toString).orElse(null),
                    NoStart.of(start));
        }

        private static @Nullable String time(long unixMs) {
            return unixMs == 0 ? null : Instant.ofEpochMilli(unixMs).toString();
        }
    }

    /** Why a job has no expected start; the job in its way is named if it has no time limit. */
    public record NoStart(
            String reason,
            String description,
            @Omitted @Nullable String namespace,
            @Omitted @Nullable String jobId) {
        static @Nullable NoStart of(ExpectedStart start) {
            return start.reason()
                    .map(reason -> new NoStart(
                            reason.text(),
                            start.message(),
                            start.obstacle().map(JobKey::namespace).orElse(null),
                            start.obstacle().map(JobKey::id).orElse(null)))
                    .orElse(null);
        }
    }

    /** The waiting allocations of one shape in a node pool. */
    public record Demand(
            String nodePool,
            @JsonProperty("CPU") int cpuMhz,
            int cores,
            int memoryMb,
            int diskMb,
            Map<String, Double> devices,
            @Omitted @Nullable Map<String, Long> amounts,
            long allocations,
            int jobs) {
        public static Demand of(QueueStatus.Demand demand) {
            QueueStatus.Shape shape = demand.shape();
            Resources resources = shape.resources();
            Map<String, Double> devices = new LinkedHashMap<>();
            shape.deviceThousandths().forEach((name, thousandths) -> devices.put(name, thousandths / 1_000.0));
            return new Demand(
                    demand.nodePool(),
                    resources.cpuMhz(),
                    shape.coreCount(),
                    resources.memoryMb(),
                    resources.diskMb(),
                    devices,
                    shape.amounts().isEmpty() ? null : shape.amounts().toMap(),
                    demand.allocationCount(),
                    demand.jobCount());
        }
    }

    /** When a waiting job reserves nodes. */
    @Schema("Reservation")
    public record Reservation(
            @JsonPropertyDescription("a duration, or never") String after, boolean byPriority) {
        public static final String NEVER = "never";

        static Reservation of(ReservationConfig config) {
            return new Reservation(
                    config.afterMs() == ReservationConfig.NEVER ? NEVER : duration(config.afterMs()),
                    config.byPriority());
        }
    }

    /** How waiting jobs of equal priority are ordered. */
    @Schema("QueuePolicy")
    public record Policy(
            @JsonPropertyDescription("a duration, or off") String smallFirst,
            @JsonPropertyDescription("a duration, or off") String shareHalfLife) {
        public static final String OFF = "off";

        static Policy of(QueuePolicy policy) {
            return new Policy(text(policy.smallFirstMs()), text(policy.shareHalfLifeMs()));
        }

        private static String text(long timeMs) {
            return timeMs == 0 ? OFF : duration(timeMs);
        }
    }

    /** The default and the highest {@code MaxRunDuration} of batch work. */
    @Schema("TimeLimits")
    public record TimeLimits(
            @JsonProperty("Default") @JsonPropertyDescription("a duration, or off")
            String defaultLimit,

            @JsonPropertyDescription("a duration, or off") String max) {
        static TimeLimits of(TimeLimitPolicy policy) {
            return new TimeLimits(Policy.text(policy.defaultLimitMs()), Policy.text(policy.maxLimitMs()));
        }
    }

    /** Such as {@code 1h30m}. */
    public static String duration(long timeMs) {
        return Duration.ofMillis(timeMs).toString().substring("PT".length()).toLowerCase(Locale.ROOT);
    }
}
