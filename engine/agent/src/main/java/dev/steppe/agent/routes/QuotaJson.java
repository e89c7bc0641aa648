package dev.steppe.agent.routes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.routing.Description;
import dev.steppe.agent.routing.Field;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.quota.QuotaLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads the quota in a request. */
final class QuotaJson {
    static final List<Field> FIELDS = List.of(
            Field.text("Name"),
            Field.text("Description"),
            Field.list(
                    "Limits",
                    Field.text("Region"),
                    Field.object(
                            "RegionLimit",
                            Field.number("CPU"),
                            Field.number("Cores"),
                            Field.number("MemoryMB"),
                            Field.number("MemoryMaxMB"),
                            Field.list("Devices", Field.text("Name"), Field.number("Count")),
                            Field.any("Amounts"),
                            Field.any("Storage"),
                            Field.any("NodePools"),
                            Field.any("Networks")),
                    Field.any("VariablesLimit"),
                    Field.computed("Hash")),
            Field.computed("CreateIndex"),
            Field.computed("ModifyIndex"));

    private QuotaJson() {}

    /** The quota that a request describes, for the region that stores it. */
    static Quota read(Description body, String region) {
        SortedMap<String, QuotaLimit> limits = new TreeMap<>();
        for (JsonNode limit : body.json().path("Limits")) {
            String name = new Description(limit).text("Region");
            refuseUnenforced(limit);
            if (name.isEmpty() || !limit.path("RegionLimit").isObject()) {
                throw Description.refusal("each limit needs a Region and a RegionLimit");
            }
            if (limits.put(name, readLimit(limit.path("RegionLimit"))) != null) {
                throw Description.refusal("region " + name + " has two limits; merge them");
            }
        }
        QuotaLimit own = limits.remove(region);
        if (own == null) {
            throw Description.refusal("the quota has no limit for region " + region
                    + ", which stores it; add one, or apply the quota in the region that it limits");
        }
        return new Quota(body.remark("Description"), own, limits);
    }

    /** The {@code nomad} command shows no warnings here, and a limit that is believed to hold is worse than none. */
    private static void refuseUnenforced(JsonNode limit) {
        List<String> names = new ArrayList<>();
        JsonNode amounts = limit.path("RegionLimit");
        addIfSet(names, "storage", amounts.path("Storage"));
        addIfSet(names, "node_pool", amounts.path("NodePools"));
        addIfSet(names, "network", amounts.path("Networks"));
        addIfSet(names, "variables_limit", limit.path("VariablesLimit"));
        if (!names.isEmpty()) {
            throw Description.refusal(
                    "Steppe's quotas limit cpu, cores, memory, memory_max, devices and named amounts; remove "
                            + String.join(" and ", names) + " from the specification");
        }
    }

    private static void addIfSet(List<String> names, String name, JsonNode value) {
        boolean isZero = value.isObject() ? value.valueStream().allMatch(QuotaJson::isZero) : isZero(value);
        if (!isZero) {
            names.add(name);
        }
    }

    private static boolean isZero(JsonNode value) {
        return value.isNull() || (value.isNumber() ? value.asDouble() == 0 : !value.isValueNode() && value.isEmpty());
    }

    private static QuotaLimit readLimit(JsonNode json) {
        SortedMap<String, Integer> devices = new TreeMap<>();
        for (JsonNode device : json.path("Devices")) {
            String name = new Description(device).remark("Name");
            if (devices.put(name, amount(device, "Count")) != null) {
                throw Description.refusal("device " + name + " has two limits; keep one");
            }
        }
        return Description.valid(() -> new QuotaLimit(
                amount(json, "CPU"),
                amount(json, "Cores"),
                amount(json, "MemoryMB"),
                amount(json, "MemoryMaxMB"),
                devices,
                namedAmounts(json.path("Amounts"))));
    }

    private static NamedAmounts namedAmounts(JsonNode json) {
        if (!json.isObject() && !json.isNull() && !json.isMissingNode()) {
            throw Description.refusal("Amounts must be an object of names and numbers");
        }
        SortedMap<String, Long> amounts = new TreeMap<>();
        json.fieldNames()
                .forEachRemaining(name -> amounts.put(
                        name, new Description(json).whole(name, QuotaLimit.NONE_ALLOWED, NamedAmounts.MAX)));
        return NamedAmounts.of(amounts);
    }

    private static int amount(JsonNode json, String field) {
        if (json.hasNonNull(field) && !json.path(field).canConvertToInt()) {
            throw Description.refusal(field + " must be -1 to " + Integer.MAX_VALUE);
        }
        return json.path(field).asInt();
    }
}
