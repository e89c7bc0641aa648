package dev.steppe.jobspec;

import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.Opaque;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The fields that {@link UnknownFields} stored with a job, as one object again. */
final class KeptFields {
    private KeptFields() {}

    /** Merges both sets, without the fields in {@code written}, which are written from the model. */
    static SortedMap<String, Json> together(Opaque opaque, Opaque inPlace, Set<String> written) throws OperatingFault {
        SortedMap<String, Json> all = parse(opaque);
        overlay(all, parse(inPlace));
        all.keySet().removeAll(written);
        return all;
    }

    /** Removes the object {@code name} from {@code kept} and returns it without the fields in {@code written}. */
    static SortedMap<String, Json> part(SortedMap<String, Json> kept, String name, Set<String> written) {
        TreeMap<String, Json> part = new TreeMap<>();
        if (kept.remove(name) instanceof Json.Obj object) {
            part.putAll(object.fields());
            part.keySet().removeAll(written);
        }
        return part;
    }

    private static void overlay(Map<String, Json> below, Map<String, Json> above) {
        above.forEach((name, value) -> {
            if (value instanceof Json.Obj upper && below.get(name) instanceof Json.Obj lower) {
                Map<String, Json> both = new TreeMap<>(lower.fields());
                overlay(both, upper.fields());
                below.put(name, new Json.Obj(both, upper.place()));
            } else {
                below.put(name, value);
            }
        });
    }

    private static SortedMap<String, Json> parse(Opaque kept) throws OperatingFault {
        if (kept.lengthBytes() == 0) {
            return new TreeMap<>();
        }
        try {
            if (JsonText.parseWithoutPlaces(kept.bytes(), JsonText.JOB_MAX_BYTES) instanceof Json.Obj object) {
                TreeMap<String, Json> fields = new TreeMap<>();
                object.fields().forEach(fields::put);
                return fields;
            }
        } catch (JsonText.Refused e) {
            throw new OperatingFault("members that travel with a job cannot be read: " + e.getMessage(), e);
        }
        throw new OperatingFault("members that travel with a job are no JSON object");
    }
}
