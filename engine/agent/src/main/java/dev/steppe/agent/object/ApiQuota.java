package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import dev.steppe.keyvalue.KeyValueTable.Row;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.DeviceNames;
import dev.steppe.model.quota.QuotaLimit;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A quota, with one limit for each region. */
@Schema("Quota")
public record ApiQuota(String name, String description, List<Limit> limits, long createIndex, long modifyIndex) {
    /** A limit, or its usage. */
    @Schema("QuotaLimit")
    public record Limit(
            String region,

            @JsonPropertyDescription("the key of this limit in QuotaUsage.Used")
            String hash,

            @JsonPropertyDescription("in a limit, 0 is unlimited and -1 allows nothing")
            Amounts regionLimit) {
        static Limit of(String region, Amounts amounts) {
            return new Limit(
                    region, Base64.getEncoder().encodeToString(region.getBytes(StandardCharsets.UTF_8)), amounts);
        }
    }

    /** The resources that quotas count. */
    public record Amounts(
            @JsonProperty("CPU") long cpuMhz,
            long cores,
            long memoryMb,
            long memoryMaxMb,
            List<Device> devices,

            @JsonPropertyDescription("by their names") @Omitted @Nullable
            Map<String, Long> amounts) {
        static Amounts of(QuotaLimit limit) {
            List<Device> devices = new ArrayList<>();
            limit.devices().forEach((name, count) -> devices.add(new Device(name, count)));
            return new Amounts(
                    limit.cpuMhz(),
                    limit.coreCount(),
                    limit.memoryMb(),
                    limit.memoryMaxMb(),
                    devices,
                    limit.amounts().isEmpty() ? null : limit.amounts().toMap());
        }
    }

    /** A number of whole devices. */
    public record Device(String name, long count) {}

    /** The usage of the limit that this region enforces. */
    @Schema("QuotaUsage")
    public record Consumption(String name, Map<String, Limit> used, long createIndex, long modifyIndex) {
        /** Fractions of devices are rounded up. {@code index}: the last change that may have concerned the usage. */
        public static Consumption of(Row<String, Quota> row, String region, Usage used, long index) {
            List<Device> devices = new ArrayList<>();
            for (String name : row.value().limit().devices().keySet()) {
                devices.add(
                        new Device(name, -Math.floorDiv(-DeviceNames.thousandthsIn(used, name), Usage.WHOLE_DEVICE)));
            }
            Map<String, Long> named =
                    new TreeMap<>(row.value().limit().amounts().toMap());
            named.replaceAll((name, allowed) -> used.amounts().get(name));
            Limit limit = Limit.of(
                    region,
                    new Amounts(
                            used.cpuMhz(),
                            used.coreCount(),
                            used.memoryMb(),
                            used.memoryMaxMb(),
                            devices,
                            named.isEmpty() ? null : named));
            return new Consumption(row.key(), Map.of(limit.hash(), limit), row.createIndex(), index);
        }
    }

    /** A quota that {@code region} stores. */
    public static ApiQuota of(Row<String, Quota> row, String region) {
        SortedMap<String, QuotaLimit> byRegion = new TreeMap<>(row.value().otherRegions());
        byRegion.put(region, row.value().limit());
        List<Limit> limits = new ArrayList<>();
        byRegion.forEach((name, limit) -> limits.add(Limit.of(name, Amounts.of(limit))));
        return new ApiQuota(row.key(), row.value().description(), limits, row.createIndex(), row.modifyIndex());
    }
}
