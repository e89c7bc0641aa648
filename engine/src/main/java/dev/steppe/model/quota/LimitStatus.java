package dev.steppe.model.quota;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Internal;

/** A limit of the whole region, and its use ({@code engine/docs/jobs/amounts.md#limits-of-the-region}). Immutable. */
public final class LimitStatus {
    private final String name;
    private final long amount;
    private final long held;

    @Internal
    public LimitStatus(String name, long amount, long held) {
        this.name = name;
        this.amount = amount;
        this.held = held;
    }

    public String name() {
        return name;
    }

    /** The most that allocations may use at a time. */
    public long amount() {
        return amount;
    }

    /**
     * How much allocations hold. It may exceed the amount after the limit was lowered, or while a successor awaits its
     * predecessor.
     */
    public long held() {
        return held;
    }

    @Override
    public String toString() {
        return name + ": " + held + " of " + amount;
    }

    record Json(String name, long amount, long held) {}

    @JsonValue
    Json toJson() {
        return new Json(name, amount, held);
    }

    @JsonCreator
    static LimitStatus fromJson(Json json) {
        return new LimitStatus(json.name(), json.amount(), json.held());
    }
}
