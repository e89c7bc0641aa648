package dev.steppe.keyvalue;

import dev.steppe.base.Required;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What operators declared about a namespace.
 *
 * @param drivers the drivers that its tasks may use
 * @param networkModes the network modes that its groups may use
 */
public record Namespace(String description, AllowList drivers, AllowList networkModes, SortedMap<String, String> meta) {
    /** The namespace that always exists. */
    public static final String DEFAULT = "default";

    /** A namespace that allows everything. */
    public static final Namespace UNRESTRICTED = new Namespace("", AllowList.ALL, AllowList.ALL, new TreeMap<>());

    /** The namespaces, by name. */
    public static final KeyValueTable<String, Namespace> TABLE = new KeyValueTable<>(
            "namespace/",
            KeyCodec.NAME,
            RowCodec.json(1, Namespace::fields, Namespace::of).remembering(),
            KeyValueTable.Owner.none());

    /** Takes an ordered copy. */
    public Namespace {
        meta = Required.map("Namespace.meta", meta);
    }

    /**
     * Which names are allowed.
     *
     * @param enabled empty = all that are not disabled
     */
    public record AllowList(List<String> enabled, List<String> disabled) {
        /** Allows every name. */
        public static final AllowList ALL = new AllowList(List.of(), List.of());

        /** Takes ordered copies. */
        public AllowList {
            enabled = List.copyOf(enabled);
            disabled = List.copyOf(disabled);
        }

        /** Whether {@code name} may be used. */
        public boolean allows(String name) {
            return (enabled.isEmpty() || enabled.contains(name)) && !disabled.contains(name);
        }
    }

    private JsonFields fields() {
        JsonFields capabilities = new JsonFields()
                .putUnlessEmpty("EnabledTaskDrivers", drivers.enabled())
                .putUnlessEmpty("DisabledTaskDrivers", drivers.disabled())
                .putUnlessEmpty("EnabledNetworkModes", networkModes.enabled())
                .putUnlessEmpty("DisabledNetworkModes", networkModes.disabled());
        JsonFields fields = new JsonFields().put("Description", description);
        if (!capabilities.isEmpty()) {
            fields.put("Capabilities", capabilities);
        }
        return fields.putUnlessEmpty("Meta", meta);
    }

    private static Namespace of(JsonFields fields) {
        JsonFields capabilities = fields.object("Capabilities");
        return new Namespace(
                fields.text("Description"),
                new AllowList(capabilities.texts("EnabledTaskDrivers"), capabilities.texts("DisabledTaskDrivers")),
                new AllowList(capabilities.texts("EnabledNetworkModes"), capabilities.texts("DisabledNetworkModes")),
                fields.textMap("Meta"));
    }
}
