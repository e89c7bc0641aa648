package dev.steppe.client.driver;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Whether a driver can run tasks on this machine.
 *
 * @param detected whether what it needs is installed; if not, the node does not have the driver
 * @param healthy whether it can start tasks now
 * @param description why it is not healthy, or what it cannot do here; a message for people, possibly empty
 * @param attributes attributes of the node, such as {@code driver.java.version}
 */
public record DriverStatus(
        boolean detected, boolean healthy, String description, SortedMap<String, String> attributes) {
    /** Takes an ordered copy. */
    public DriverStatus {
        attributes = Collections.unmodifiableSortedMap(new TreeMap<>(attributes));
    }

    /** A driver that runs tasks; {@code description} says what it cannot do here, if anything. */
    public static DriverStatus healthy(String description, SortedMap<String, String> attributes) {
        return new DriverStatus(true, true, description, attributes);
    }

    /** A driver that this machine does not have. */
    public static DriverStatus absent(String description) {
        return new DriverStatus(false, false, description, Collections.emptySortedMap());
    }
}
