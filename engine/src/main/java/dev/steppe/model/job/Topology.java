package dev.steppe.model.job;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Required;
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

    /** Like {@link #require}, but the gang spreads over a few values if no single value has room. */
    public static Topology prefer(String attribute) {
        return new Topology(checked(attribute), false);
    }

    private static String checked(String attribute) {
        if (Required.value("attribute", attribute).isEmpty()) {
            throw new IllegalArgumentException("the attribute of a topology is empty; name one, such as ${meta.rack}");
        }
        return attribute;
    }

    /** The topology that applies to the job; {@link #NONE} unless it is a gang. */
    public static Topology of(Job job) {
        return job.isGang() ? job.coordination().topology() : NONE;
    }

    /** The attribute as it was written; empty for {@link #NONE}. */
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

    /** The topology that {@code settings} has: this object if they agree. */
    Topology orThatOf(Meta settings) {
        boolean hasRequired = settings.containsKey(REQUIRE_KEY); // An empty one hides a preferred one too.
        String text = settings.valueOf(hasRequired ? SpecSettings.TOPOLOGY_REQUIRE : SpecSettings.TOPOLOGY_PREFER);
        if (text.isEmpty()) {
            return NONE;
        }
        return text.equals(attribute) && isRequired == hasRequired ? this : new Topology(text, hasRequired);
    }

    /** {@code settings} with this topology, unless they have one already. */
    Meta addedTo(Meta settings) {
        return isNone() || settings.containsKey(REQUIRE_KEY) || settings.containsKey(PREFER_KEY)
                ? settings
                : settings.withComponent(
                        isRequired ? SpecSettings.TOPOLOGY_REQUIRE : SpecSettings.TOPOLOGY_PREFER, attribute);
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
