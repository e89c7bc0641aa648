package dev.steppe.model.condition;

import dev.steppe.base.Required;
import java.util.List;

/**
 * A preference for distributing a group's allocations over the values of an attribute
 * ({@code engine/docs/reference/scoring.md#spread}).
 *
 * @param attribute a target such as {@code ${node.datacenter}}
 * @param weight 1..100
 * @param shares the target share of each value; empty = even distribution
 */
public record Spread(String attribute, int weight, List<Share> shares) {
    /** Takes an ordered copy. */
    public Spread {
        Required.value("Spread.attribute", attribute);
        shares = Required.list("Spread.shares", shares);
    }

    /** The target share of one value, 0..100 per cent of the group's count. */
    public record Share(String value, int percent) {
        /** Refuses null. */
        public Share {
            Required.value("Share.value", value);
        }
    }
}
