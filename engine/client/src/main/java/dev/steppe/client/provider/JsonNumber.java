package dev.steppe.client.provider;

import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.annotation.JsonValue;

/**
 * A number in a secret. Templates write its digits as they are stored, and compare it with texts as a text.
 *
 * @param digits a number in JSON's syntax
 */
public record JsonNumber(String digits) {
    /** A {@link Long} if it is a whole number that fits, or else a {@link Double}. */
    public Number value() {
        try {
            return Long.valueOf(digits);
        } catch (NumberFormatException noLong) {
            return Double.valueOf(digits);
        }
    }

    @Override
    @JsonValue
    @JsonRawValue
    public String toString() {
        return digits;
    }
}
