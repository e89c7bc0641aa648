package dev.steppe.feasible;

import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.node.DeviceGroup;
import java.util.ArrayList;
import java.util.List;

/**
 * The device request of one task, evaluated on the device groups of a node
 * ({@code engine/docs/reference/feasibility.md#devices}). Ignores which devices are in use. Immutable.
 */
public final class DeviceMatch {
    private final DeviceAsk ask;
    private final List<String> id;
    private final List<DeviceCondition> constraints;
    private final List<DeviceCondition> affinities;

    private DeviceMatch(DeviceAsk request, ConditionParser conditionParser) {
        this.ask = request;
        id = List.of(request.name().split("/", 3));
        constraints = new ArrayList<>(request.constraints().size());
        for (Constraint constraint : request.constraints()) {
            constraints.add(new DeviceCondition(constraint, conditionParser));
        }
        affinities = new ArrayList<>(request.affinities().size());
        for (Affinity affinity : request.affinities()) {
            affinities.add(new DeviceCondition(affinity.condition(), conditionParser));
        }
    }

    /** Parses the request with the syntax of {@code conditionParser}. */
    public static DeviceMatch of(DeviceAsk request, ConditionParser conditionParser) {
        return new DeviceMatch(request, conditionParser);
    }

    public DeviceAsk ask() {
        return ask;
    }

    /** Whether the device group has the requested name and satisfies every constraint. */
    public boolean isMetBy(DeviceGroup group) {
        if (!isNamed(group)) {
            return false;
        }
        for (DeviceCondition condition : constraints) {
            if (!condition.holdsOn(group)) {
                return false;
            }
        }
        return true;
    }

    /** Whether this instance is healthy and not excluded by its id; its group must pass {@link #isMetBy}. */
    public boolean allows(DeviceGroup.Instance instance) {
        if (!instance.healthy()) {
            return false;
        }
        for (DeviceCondition condition : constraints) {
            if (!condition.allows(instance.id())) {
                return false;
            }
        }
        return true;
    }

    /** Sum of the weights of the affinities that the device group matches; negative if it is to be avoided. */
    public int matchedWeight(DeviceGroup group) {
        int sum = 0;
        for (int i = 0; i < affinities.size(); i++) {
            if (affinities.get(i).holdsOn(group)) {
                sum += ask.affinities().get(i).weight();
            }
        }
        return sum;
    }

    /** Whether the result depends on individual instances, not only on models and their numbers. */
    boolean isAboutInstances() {
        return constraints.stream().anyMatch(DeviceCondition::isAboutInstances);
    }

    private boolean isNamed(DeviceGroup group) {
        return switch (id.size()) {
            case 1 -> id.get(0).equals(group.type());
            case 2 -> id.get(0).equals(group.vendor()) && id.get(1).equals(group.type());
            default ->
                id.get(0).equals(group.vendor())
                        && id.get(1).equals(group.type())
                        && id.get(2).equals(group.name());
        };
    }
}
