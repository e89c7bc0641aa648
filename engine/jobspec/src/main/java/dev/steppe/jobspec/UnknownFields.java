package dev.steppe.jobspec;

import dev.steppe.jobspec.JobBlocks.BlockType;
import dev.steppe.model.job.Opaque;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Fields that Steppe does not interpret, in two sets: a change in the first requires a destructive update, a change in
 * the second is updated in place.
 */
final class UnknownFields {
    private final BlockType type;
    private final SortedMap<String, Json> opaque = new TreeMap<>();
    private final SortedMap<String, Json> inPlace = new TreeMap<>();

    /**
     * Splits {@code rest}, the unread fields of a group or task: names in {@code destructive} go to the first set,
     * others to the second. Restart policies and services are split field by field.
     */
    UnknownFields(BlockType type, SortedMap<String, Json> rest, Set<String> destructive) {
        this.type = type;
        CanonicalFields.STORED.of(type, rest).forEach((name, value) -> {
            if (destructive.contains(name)) {
                opaque.put(name, value);
            } else if (name.equals("RestartPolicy") && value instanceof Json.Obj policy) {
                divide(name, policy, "RenderTemplates");
            } else if (name.equals("LogConfig") && value instanceof Json.Obj logs) {
                divide(name, logs, "Disabled");
            } else {
                inPlace.put(name, value);
                if (name.equals("Services") && value instanceof Json.Arr services) {
                    connections(services);
                }
            }
        });
    }

    private void divide(String name, Json.Obj object, String destructive) {
        Json part = object.fields().get(destructive);
        if (part == null || part.isEmpty()) {
            inPlace.put(name, object);
            return;
        }
        SortedMap<String, Json> others = new TreeMap<>(object.fields());
        others.remove(destructive);
        inPlace(name, others);
        opaque.put(name, new Json.Obj(Map.of(destructive, part), object.place()));
    }

    /** Services are kept whole in the second set; their Connect blocks are copied to the first as well. */
    private void connections(Json.Arr services) {
        List<Json> meshed = new ArrayList<>();
        for (Json item : services.items()) {
            if (item instanceof Json.Obj service) {
                Map<String, Json> part = new TreeMap<>(service.fields());
                part.keySet().retainAll(Set.of("Name", "Connect"));
                if (part.containsKey("Connect") && !part.get("Connect").isEmpty()) {
                    meshed.add(new Json.Obj(part, service.place()));
                }
            }
        }
        if (!meshed.isEmpty()) {
            opaque.put("Services", new Json.Arr(meshed, services.place()));
        }
    }

    /** Keeps the unread fields of an object whose change requires a destructive update. */
    void destructive(String name, Json rest) {
        opaque.putAll(CanonicalFields.STORED.of(type, Map.of(name, rest)));
    }

    /** Keeps the unread fields of an object whose change is updated in place. */
    void inPlace(String name, SortedMap<String, Json> rest) {
        inPlace.putAll(CanonicalFields.STORED.of(type, Map.of(name, new Json.Obj(rest, Json.Place.START))));
    }

    Opaque opaque() {
        return of(opaque);
    }

    Opaque inPlaceFields() {
        return of(inPlace);
    }

    /** Encodes {@code fields} to be stored with a job. */
    static Opaque of(Map<String, Json> fields) {
        return fields.isEmpty()
                ? Opaque.NONE
                : Opaque.of(JsonText.compact(fields).getBytes(StandardCharsets.UTF_8));
    }
}
