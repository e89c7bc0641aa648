package dev.steppe.client.driver;

import java.nio.file.Path;
import java.util.Map;

/**
 * What the client gives to a driver.
 *
 * @param directory the driver's own, for what must outlive the client; exists, and only the client's user can read it
 * @param options what the operator configured for the driver
 * @param view what isolated tasks see of the machine
 */
public record DriverContext(Path directory, Map<String, String> options, MachineView view) {
    /** Takes a copy. */
    public DriverContext {
        options = Map.copyOf(options);
    }

    /** A driver whose tasks see the whole machine. */
    public DriverContext(Path directory, Map<String, String> options) {
        this(directory, options, MachineView.WHOLE);
    }

    /** Whether the operator set {@code option} to {@code true}. */
    public boolean isSet(String option) {
        return Boolean.parseBoolean(options.getOrDefault(option, "false"));
    }
}
