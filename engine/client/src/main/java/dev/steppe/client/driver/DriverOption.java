package dev.steppe.client.driver;

import java.util.function.Predicate;

/**
 * An option of a driver in an agent's configuration.
 *
 * @param expected the values that it may have, as worded in messages: {@code true or false}
 */
public record DriverOption(String name, String expected, Predicate<String> accepts) {
    /** Whether this is the option {@code key}. A name that ends in {@code .*} stands for every key of that block. */
    public boolean matches(String key) {
        return name.endsWith(".*") ? key.startsWith(name.substring(0, name.length() - 1)) : key.equals(name);
    }

    /** An option for {@link DriverContext#isSet}. */
    public static DriverOption flag(String name) {
        return new DriverOption(
                name, "true or false", value -> value.equalsIgnoreCase("true") || value.equalsIgnoreCase("false"));
    }
}
