package dev.steppe.keyvalue;

import dev.steppe.base.Required;
import dev.steppe.command.Command;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.AmountRules;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.node.Node;
import dev.steppe.state.StateReads;
import dev.steppe.state.StateTx;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The amounts that jobs may name: those that were declared, and those that a node of the region has had
 * ({@code engine/docs/jobs/amounts.md#known-amounts}). Stateless, any thread.
 */
public final class KnownAmounts {
    /** One row without a value for each name. */
    public static final KeyValueTable<String, Opaque> TABLE =
            new KeyValueTable<>("amount/", KeyCodec.NAME, RowCodec.BYTES, KeyValueTable.Owner.none());

    private KnownAmounts() {}

    /** The command that declares an amount; throws IllegalArgumentException if the name is invalid. */
    public static Command declare(String name) {
        AmountRules.checkName(name);
        return new Command.WriteKeyValues(List.of(TABLE.put(name, Opaque.NONE, Command.ANY_INDEX)));
    }

    /** The command that makes an amount unknown. */
    public static Command delete(String name) {
        return new Command.WriteKeyValues(List.of(TABLE.delete(Required.value("name", name), Command.ANY_INDEX)));
    }

    /** Makes the amounts of a node known. */
    public static void record(StateTx state, Node node, long index) {
        if (state.follows(ApplyRule.AMOUNTS_STAY_KNOWN)) {
            for (String name : node.amountNames()) {
                if (TABLE.stored(state, name) == null) {
                    state.putKeyValue(TABLE.storedKey(name), Opaque.NONE, index);
                }
            }
        }
    }

    /** Whether the amount has a row. */
    public static boolean has(StateReads state, String name) {
        return state.follows(ApplyRule.AMOUNTS_STAY_KNOWN) && TABLE.stored(state, name) != null;
    }

    /** Whether no amount has a row. */
    public static boolean areNone(StateReads state) {
        return !state.follows(ApplyRule.AMOUNTS_STAY_KNOWN)
                || state.keyValues(TABLE.prefix(), "", 1).isEmpty();
    }

    /** The id of the first node that names the amount, even with 0; null if there is none. May read all nodes. */
    public static @Nullable String nodeWith(StateReads state, String name) {
        for (int ordinal = 0; ordinal < state.nodeCount(); ordinal++) {
            Node node = state.nodeAt(ordinal).node();
            if (node.amountNames().contains(name)) {
                return node.id();
            }
        }
        return null;
    }

    /** For each known amount, the number of nodes that name it. Reads all nodes. */
    public static SortedMap<String, Integer> nodeCounts(StateReads state) {
        SortedMap<String, Integer> counts = new TreeMap<>();
        TABLE.keys(state).forEach(name -> counts.put(name, 0));
        for (int ordinal = 0; ordinal < state.nodeCount(); ordinal++) {
            for (String name : state.nodeAt(ordinal).node().amountNames()) {
                counts.merge(name, 1, Integer::sum);
            }
        }
        return counts;
    }
}
