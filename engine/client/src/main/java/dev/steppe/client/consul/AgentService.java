package dev.steppe.client.consul;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.jobspec.Jackson;
import java.util.List;

/**
 * One port of an agent, as a service in Consul.
 *
 * @param key distinguishes it from the agent's other services
 * @param isExclusive whether it is registered only while Consul has no instance of that name from another program
 */
public record AgentService(
        String key, String name, List<String> tags, String address, int port, Check check, boolean isExclusive) {
    /**
     * What Consul probes.
     *
     * @param target a URL, or {@code HOST:PORT} for a TCP check
     * @param failuresBeforeCritical 0 = Consul's default; likewise {@code failuresBeforeWarning}
     */
    public record Check(String name, String target, int failuresBeforeCritical, int failuresBeforeWarning) {}

    static final String WARNING_FIELD = "FailuresBeforeWarning";

    /** The body of its registration. */
    ObjectNode registration(String id) {
        ObjectNode body = Jackson.MAPPER.createObjectNode().put("ID", id).put("Name", name);
        body.put("Address", address).put("Port", port);
        tags.forEach(body.putArray("Tags")::add);
        body.putObject("Meta").put(ServiceDefinition.SOURCE_KEY, ServiceDefinition.SOURCE);
        ObjectNode probe = body.putObject("Check").put("Name", check.name());
        probe.put("Interval", "10s").put("Timeout", "5s");
        probe.put(check.target().contains("://") ? "HTTP" : "TCP", check.target());
        if (check.target().startsWith("https:")) {
            probe.put("TLSSkipVerify", true); // Consul does not know the authority of the cluster.
        }
        if (check.failuresBeforeCritical() > 0) {
            probe.put("FailuresBeforeCritical", check.failuresBeforeCritical());
        }
        if (check.failuresBeforeWarning() > 0) {
            probe.put(WARNING_FIELD, check.failuresBeforeWarning());
        }
        return body;
    }
}
