package dev.steppe.model.job;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Required;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the members of a {@linkplain Job#isGang() gang} on nodes with one value of an attribute, such as one rack
 * ({@code engine/docs/jobs/all-at-once.md#topology}). Immutable.
 */
public final class Topology {
    /** The members may run anywhere. The default. */
    public static final Topology NONE = new Topology("", false);

    /** The key that spells a required attribute in the meta of a job. */
    public static final String REQUIRE_KEY = "steppe_topology_require";

    /** The key that spells a preferred attribute in the meta of a job. */
    public static final String PREFER_KEY = "steppe_topology_prefer";

    private final String attribute;
    private final boolean isRequired;

    private Topology(String attribute, boolean isRequired) {
        this.attribute = attribute;
        this.isRequired = isRequired;
    }

    /**
     * The gang waits until it fits on nodes with one value.
     *
     * @param attribute written like the target of a constraint, such as <code>${meta.rack}</code>
     * @throws IllegalArgumentException if it is empty
     */
    public static Topology require(String attribute) {
        return new Topology(checked(attribute), true);
    }

    /** Like {@link #require}, but the gang takes a few values if no single one has room. */
    public static Topology prefer(String attribute) {
        return new Topology(checked(attribute), false);
    }

    private static String checked(String attribute) {
        if (Required.value("attribute", attribute).isEmpty()) {
            throw new IllegalArgumentException("the attribute of a topology is empty; name one, such as ${meta.rack}");
        }
        return attribute;
    }

    /** What the job asks for; {@link #NONE} unless it is a gang. */
    public static Topology of(Job job) {
        return job.isGang() ? job.coordination().topology() : NONE;
    }

    /** As it was written; empty for {@link #NONE}. */
    public String attribute() {
        return attribute;
    }

    /** False if one value is only preferred, and for {@link #NONE}. */
    public boolean isRequired() {
        return isRequired;
    }

    /** Whether the members may run anywhere. */
    public boolean isNone() {
        return attribute.isEmpty();
    }

    /** What {@code meta} spells, or else this. Allocates nothing if it spells this. */
    Topology overriddenBy(SortedMap<String, String> meta) {
        String required = meta.get(REQUIRE_KEY);
        String text = required == null ? meta.get(PREFER_KEY) : required;
        if (text == null || (text.equals(attribute) && isRequired == (required != null))) {
            return this;
        }
        return text.isEmpty() ? NONE : new Topology(text, required != null);
    }

    /** {@code meta} with this topology, unless it spells one already. */
    SortedMap<String, String> spelledIn(SortedMap<String, String> meta) {
        return isNone() || isSpelledIn(meta)
                ? meta
                : OrderedCopy.with(meta, isRequired ? REQUIRE_KEY : PREFER_KEY, attribute);
    }

    private static boolean isSpelledIn(SortedMap<String, String> meta) {
        return meta.containsKey(REQUIRE_KEY) || meta.containsKey(PREFER_KEY);
    }

    /** {@code meta} without the spelling of a topology. */
    static SortedMap<String, String> removedFrom(SortedMap<String, String> meta) {
        if (!isSpelledIn(meta)) {
            return meta;
        }
        SortedMap<String, String> rest = new TreeMap<>(meta);
        rest.remove(REQUIRE_KEY);
        rest.remove(PREFER_KEY);
        return rest;
    }

    record Json(String attribute, boolean required) {}

    @JsonValue
    Json toJson() {
        return new Json(attribute, isRequired);
    }

    @JsonCreator
    static Topology fromJson(Json json) {
        return Required.value("attribute", json.attribute).isEmpty()
                ? NONE
                : new Topology(json.attribute, json.required);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Topology that && isRequired == that.isRequired && attribute.equals(that.attribute);
    }

    @Override
    public int hashCode() {
        return 31 * attribute.hashCode() + Boolean.hashCode(isRequired);
    }

    @Override
    public String toString() {
        return isNone() ? "none" : (isRequired ? "require " : "prefer ") + attribute;
    }
}
