package dev.steppe.keyvalue;

import dev.steppe.base.Required;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateReads;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What scheduling does not need of a registered host volume.
 *
 * @param pluginId what made the directory; empty if it existed
 * @param parameters of the plugin
 * @param hostPath the directory on the node
 */
public record VolumeDetails(
        String pluginId, long capacityBytes, SortedMap<String, String> parameters, String hostPath) {
    /** Of a volume without a row. */
    public static final VolumeDetails NONE = new VolumeDetails("", 0, new TreeMap<>(), "");

    /** By namespace and id of the volume, which owns the row. */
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

    /** Where commands do not commit together, the row is written before its volume. */
    private static boolean isOwnerGone(StateReads state, NamespacedName key, KeyValue row) {
        return state.follows(ApplyRule.COMMANDS_COMMIT_TOGETHER) && state.volume(key.namespace(), key.name()) == null;
    }
}
