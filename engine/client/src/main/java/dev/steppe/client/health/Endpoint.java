package dev.steppe.client.health;

import dev.steppe.client.driver.TaskLaunch;
import java.util.List;
import java.util.Optional;

/**
 * Where a service or the target of a check is reached.
 *
 * @param port 0 = none
 */
public record Endpoint(String address, int port) {
    public static final Endpoint NONE = new Endpoint("", 0);

    /**
     * The endpoint of a port; empty if {@code label} is neither a number nor the label of one of {@code ports}.
     *
     * @param own the address in the task's or the allocation's own network, if that is to be used
     * @param ofNode the address for a number otherwise
     */
    public static Optional<Endpoint> of(
            String label, List<TaskLaunch.Port> ports, Optional<String> own, String ofNode) {
        for (TaskLaunch.Port port : ports) {
            if (port.label().equals(label)) {
                return Optional.of(
                        new Endpoint(own.orElse(port.address()), own.isPresent() ? port.to() : port.number()));
            }
        }
        int number = HealthProbe.portNumber(label);
        return number < 0 ? Optional.empty() : Optional.of(new Endpoint(own.orElse(ofNode), number));
    }

    /** The same port at {@code custom}, unless that is empty. */
    public Endpoint at(String custom) {
        return custom.isEmpty() ? this : new Endpoint(custom, port);
    }
}
