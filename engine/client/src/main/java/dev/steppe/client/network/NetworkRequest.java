package dev.steppe.client.network;

import dev.steppe.client.driver.TaskLaunch;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The network that an allocation needs.
 *
 * @param mode {@code bridge}, {@code none} or {@code cni/NAME}
 * @param publicId of the allocation, by which plugins know it
 * @param ports of the node, each of which leads to its {@code to} for TCP and UDP; from all addresses if it has none
 * @param args for the plugins
 */
public record NetworkRequest(
        String mode, String publicId, List<TaskLaunch.Port> ports, SortedMap<String, String> args) {
    /** Takes copies. */
    public NetworkRequest {
        ports = List.copyOf(ports);
        args = Collections.unmodifiableSortedMap(new TreeMap<>(args));
    }

    /** Whether plugins can be given this name or value of an argument: their syntax has no escapes. */
    public static boolean isArgument(String text) {
        return text.chars().noneMatch(c -> c == ';' || c == '=' || c == 0);
    }
}
