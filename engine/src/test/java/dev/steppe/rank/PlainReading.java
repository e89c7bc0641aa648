package dev.steppe.rank;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import dev.steppe.rank.score.NodeReader;
import java.util.function.Predicate;

/** Understands only {@code left = right}, and devices by type. */
public final class PlainReading implements NodeReader {
    @Override
    public Predicate<Node> condition(Constraint condition) {
        return node -> condition.right().equals(target(condition.left()).on(node));
    }

    @Override
    public Value target(String text) {
        return switch (text) {
            case "${node.datacenter}" -> Node::datacenter;
            case "${node.class}" -> Node::nodeClass;
            case "${node.unique.id}" -> Node::id;
            default ->
                text.startsWith("${attr.")
                        ? node -> node.attributes().get(text.substring(7, text.length() - 1))
                        : node -> text;
        };
    }

    @Override
    public Predicate<DeviceGroup> devices(DeviceAsk request) {
        return group -> group.type().equals(request.name());
    }

    @Override
    public Predicate<DeviceGroup> deviceCondition(Constraint condition) {
        return group -> group.name().equals(condition.right());
    }
}
