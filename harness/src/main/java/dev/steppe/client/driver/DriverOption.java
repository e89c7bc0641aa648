package dev.steppe.client.driver;

import java.util.function.Predicate;

/**
 * An option of a driver in an agent's configuration.
 *
 * @param expected the values that it may have, as worded in messages: {@code true or false}
 */
public record DriverOption(String name, String expected, Predicate<String> accepts) {
    /** An option for {@link DriverContext#isSet}. */
    public static DriverOption flag(String name) {
        return new DriverOption(
                name, "true or false", value -> value.equalsIgnoreCase("true") || value.equalsIgnoreCase("false"));
    }
}
