package dev.steppe.keyvalue;

import dev.steppe.base.Required;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateReads;
import java.util.SortedMap;
import java.util.TreeMap;

/** The properties of a stored node pool that scheduling does not need. */
public record NodePoolDetails(SortedMap<String, String> meta) {
    /** The details of a pool without a row. */
    public static final NodePoolDetails NONE = new NodePoolDetails(new TreeMap<>());

    /** The details, keyed by the name of the pool, which owns the row. */
    public static final KeyValueTable<String, NodePoolDetails> TABLE = new KeyValueTable<>(
            "node-pool/",
            KeyCodec.NAME,
            RowCodec.json(
                    1,
                    details -> new JsonFields().putUnlessEmpty("Meta", details.meta),
                    fields -> new NodePoolDetails(fields.textMap("Meta"))),
            NodePoolDetails::isOwnerGone);

    /** Takes an ordered copy. */
    public NodePoolDetails {
        meta = Required.map("NodePoolDetails.meta", meta);
    }

    /**
     * Whether the pool is gone. Always false at levels where commands do not commit together, since the row is then
     * written before its pool.
     */
    public static boolean isOwnerGone(StateReads state, String name, KeyValue row) {
        return state.follows(ApplyRule.COMMANDS_COMMIT_TOGETHER)
                && state.pools().stream().noneMatch(pool -> pool.name().equals(name));
    }
}
