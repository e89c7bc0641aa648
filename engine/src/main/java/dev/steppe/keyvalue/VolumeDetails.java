package dev.steppe.keyvalue;

import dev.steppe.base.Required;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateReads;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The properties of a registered host volume that scheduling does not need.
 *
 * @param pluginId the plugin that made the directory; empty if it existed
 * @param parameters the parameters of the plugin
 * @param hostPath the directory on the node
 */
public record VolumeDetails(
        String pluginId, long capacityBytes, SortedMap<String, String> parameters, String hostPath) {
    /** The details of a volume without a row. */
    public static final VolumeDetails NONE = new VolumeDetails("", 0, new TreeMap<>(), "");

    /** The details, keyed by namespace and id of the volume, which owns the row. */
    public static final KeyValueTable<NamespacedName, VolumeDetails> TABLE = new KeyValueTable<>(
            "volume/",
            NamespacedName.CODEC,
            RowCodec.json(1, VolumeDetails::fields, VolumeDetails::of),
            VolumeDetails::isOwnerGone);

    /** Takes an ordered copy. */
    public VolumeDetails {
        parameters = Required.map("VolumeDetails.parameters", parameters);
    }

    private JsonFields fields() {
        return new JsonFields()
                .put("PluginID", pluginId)
                .put("CapacityBytes", capacityBytes)
                .putUnlessEmpty("Parameters", parameters)
                .put("HostPath", hostPath);
    }

    private static VolumeDetails of(JsonFields fields) {
        return new VolumeDetails(
                fields.text("PluginID"),
                fields.number("CapacityBytes"),
                fields.textMap("Parameters"),
                fields.text("HostPath"));
    }

    /**
     * Whether the volume is gone. Always false at levels where commands do not commit together, since the row is then
     * written before its volume.
     */
    private static boolean isOwnerGone(StateReads state, NamespacedName key, KeyValue row) {
        return state.follows(ApplyRule.COMMANDS_COMMIT_TOGETHER) && state.volume(key.namespace(), key.name()) == null;
    }
}
