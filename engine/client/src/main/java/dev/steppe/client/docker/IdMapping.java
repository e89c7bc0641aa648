package dev.steppe.client.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.files.Owner;
import java.util.ArrayList;
import java.util.List;

/** How a user namespace translates users and groups to those outside of it. Without ranges, it changes none. */
record IdMapping(List<Range> users, List<Range> groups) {
    static final IdMapping IDENTITY = new IdMapping(List.of(), List.of());

    record Range(long inside, long outside, long count) {}

    /** That of a rootless Podman, from {@code host.idMappings} of its description. */
    static IdMapping ofEngine(JsonNode mappings) {
        return new IdMapping(ranges(mappings.path("uidmap")), ranges(mappings.path("gidmap")));
    }

    /** That of one container within its engine's namespace, from {@code HostConfig.IDMappings}. */
    static IdMapping ofContainer(JsonNode mappings) {
        return new IdMapping(ranges(mappings.path("UidMap")), ranges(mappings.path("GidMap")));
    }

    private static List<Range> ranges(JsonNode list) {
        List<Range> ranges = new ArrayList<>();
        for (JsonNode range : list) {
            String[] numbers = range.asText().split(":", -1);
            ranges.add(
                    numbers.length == 3
                            ? new Range(
                                    Long.parseLong(numbers[0]), Long.parseLong(numbers[1]), Long.parseLong(numbers[2]))
                            : new Range(
                                    range.path("container_id").asLong(),
                                    range.path("host_id").asLong(),
                                    range.path("size").asLong()));
        }
        return ranges;
    }

    /** An id that is not mapped becomes {@link Owner#UNSET}. */
    Owner outside(Owner inside) {
        return new Owner(outside(users, inside.uid()), outside(groups, inside.gid()));
    }

    private static int outside(List<Range> ranges, int id) {
        for (Range range : ranges) {
            if (id >= range.inside && id < range.inside + range.count) {
                return (int) (range.outside + id - range.inside);
            }
        }
        return ranges.isEmpty() ? id : Owner.UNSET;
    }

    /** Whether root in the namespace has rights to the files of this owner outside. */
    boolean covers(Owner outside) {
        return covers(users, outside.uid()) && covers(groups, outside.gid());
    }

    private static boolean covers(List<Range> ranges, int id) {
        return ranges.isEmpty()
                || ranges.stream().anyMatch(range -> id >= range.outside && id < range.outside + range.count);
    }
}
