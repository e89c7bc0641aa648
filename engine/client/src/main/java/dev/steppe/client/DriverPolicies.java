package dev.steppe.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.DriverStatus;
import dev.steppe.client.driver.DriverValidator;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.jobspec.Jackson;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRules;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The drivers that the nodes of a region offer, and what their operators allow. A node publishes the
 * {@linkplain DriverValidator#policyOptions options} of each driver as a JSON object in the attribute
 * {@code driver.NAME.policy}; nodes with equal options count once. Immutable.
 */
public final class DriverPolicies {
    /** Stands for nodes whose policies are unknown, and which may therefore allow anything. */
    public static final DriverPolicies UNKNOWN = new DriverPolicies(new TreeMap<>());

    /** For each driver its distinct policies; none if a node has not published its own. */
    private final SortedMap<String, List<Map<String, String>>> byDriver;

    private DriverPolicies(SortedMap<String, List<Map<String, String>>> byDriver) {
        this.byDriver = byDriver;
    }

    /** Collects the policies of nodes. Used by one thread. */
    public static final class Builder {
        private final SortedMap<String, SortedSet<String>> texts = new TreeMap<>();
        private final SortedMap<String, String> attributes = new TreeMap<>();

        /** Without nodes. */
        public Builder() {}

        /** Adds a node that lists its drivers. */
        public void add(Node node) {
            for (String driver : node.equipment().drivers().keySet()) {
                String attribute = attributes.computeIfAbsent(driver, DriverPolicies::attribute);
                texts.computeIfAbsent(driver, name -> new TreeSet<>())
                        .add(node.attributes().getOrDefault(attribute, ""));
            }
        }

        /** {@link #UNKNOWN} without nodes. */
        public DriverPolicies build() {
            SortedMap<String, List<Map<String, String>>> byDriver = new TreeMap<>();
            texts.forEach((driver, distinct) -> byDriver.put(driver, parsed(distinct)));
            return byDriver.isEmpty() ? UNKNOWN : new DriverPolicies(byDriver);
        }

        private static List<Map<String, String>> parsed(SortedSet<String> distinct) {
            List<Map<String, String>> policies = new ArrayList<>();
            for (String text : distinct) {
                try {
                    if (!(Jackson.MAPPER.readTree(text) instanceof ObjectNode fields)) {
                        return List.of();
                    }
                    Map<String, String> options = new TreeMap<>();
                    fields.properties()
                            .forEach(field ->
                                    options.put(field.getKey(), field.getValue().asText()));
                    policies.add(options);
                } catch (JsonProcessingException unknown) {
                    return List.of();
                }
            }
            return Collections.unmodifiableList(policies);
        }
    }

    private static String attribute(String driver) {
        return "driver." + driver + ".policy";
    }

    /** {@code status} with the policy among {@code options}, unless that is too long for an attribute. */
    static DriverStatus published(DriverValidator driver, Map<String, String> options, DriverStatus status) {
        ObjectNode policy = Jackson.MAPPER.createObjectNode();
        driver.policyOptions().stream()
                .filter(options::containsKey)
                .forEach(option -> policy.put(option, options.get(option)));
        String text = policy.toString();
        if (!status.detected()
                || driver.policyOptions().isEmpty()
                || text.getBytes(StandardCharsets.UTF_8).length > NodeRules.TEXT_MAX_BYTES) {
            return status;
        }
        SortedMap<String, String> attributes = new TreeMap<>(status.attributes());
        attributes.put(attribute(driver.name()), text);
        return new DriverStatus(true, status.healthy(), status.description(), attributes);
    }

    /** Whether both have the same drivers and policies. */
    public boolean isLike(DriverPolicies other) {
        return byDriver.equals(other.byDriver);
    }

    /** Whether there are nodes, and none offers the driver. */
    public boolean lacks(String driver) {
        return !byDriver.isEmpty() && !byDriver.containsKey(driver);
    }

    /** The refusal of one node, if every node with the driver would refuse the task. */
    public Optional<DriverFault> refusal(DriverValidator driver, TaskLaunch launch) {
        DriverFault first = null;
        for (Map<String, String> policy : byDriver.getOrDefault(driver.name(), List.of())) {
            try {
                driver.checkPolicy(launch, policy);
                return Optional.empty();
            } catch (DriverFault refusal) {
                first = first == null ? refusal : first;
            }
        }
        return Optional.ofNullable(first);
    }
}
