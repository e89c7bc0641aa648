package dev.steppe.planner;

import dev.steppe.feasible.ConditionParser;
import dev.steppe.feasible.DeviceMatch;
import dev.steppe.feasible.NodeCondition;
import dev.steppe.feasible.NodeTarget;
import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import dev.steppe.rank.score.NodeReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Lets the search evaluate constraints and targets by the rules of {@code feasible}, so that both always agree. Owned
 * by one thread.
 */
public final class FeasibleNodeReader implements NodeReader {
    private static final int CONDITIONS_MAX = 256;

    private final ConditionParser conditionParser;
    private final Map<Constraint, Predicate<Node>> conditions = new HashMap<>(); // look-up only, never iterated

    public FeasibleNodeReader(ConditionParser conditionParser) {
        this.conditionParser = conditionParser;
    }

    @Override
    public Predicate<Node> condition(Constraint condition) {
        if (conditions.size() == CONDITIONS_MAX) {
            conditions.clear();
        }
        return conditions.computeIfAbsent(condition, _ -> NodeCondition.of(condition, conditionParser)::holdsOn);
    }

    @Override
    public Value target(String text) {
        return NodeTarget.of(text)::valueOn;
    }

    @Override
    public Predicate<DeviceGroup> devices(DeviceAsk request) {
        return DeviceMatch.of(request, conditionParser)::isMetBy;
    }

    @Override
    public Predicate<DeviceGroup.Instance> instances(DeviceAsk request) {
        return DeviceMatch.of(request, conditionParser)::allows;
    }

    @Override
    public Predicate<DeviceGroup> deviceCondition(Constraint condition) {
        DeviceAsk request = new DeviceAsk("", 1, 0, List.of(), List.of(new Affinity(condition, 1)));
        DeviceMatch match = DeviceMatch.of(request, conditionParser);
        return group -> match.matchedWeight(group) > 0;
    }
}
