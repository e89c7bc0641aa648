package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.steppe.claim.QueueSettings;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.keyvalue.Quota;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A namespace, with the limits for its jobs. */
@Schema("Namespace")
@ConstantFields("""
        'Hash': '', 'NodePoolConfiguration': null, 'ConsulConfiguration': null, 'VaultConfiguration': null
        """)
public record ApiNamespace(
        String name,
        String description,

        @JsonPropertyDescription("empty if the namespace has none")
        String quota,

        @Nullable Capabilities capabilities,
        @Nullable Map<String, String> meta,

        @JsonPropertyDescription("absent if the namespace has none") @Omitted @Nullable
        Integer weight,

        @JsonUnwrapped Indexes indexes) {
    /** The drivers and network modes that jobs may use; empty lists are null. */
    public record Capabilities(
            @Nullable List<String> enabledTaskDrivers,
            @Nullable List<String> disabledTaskDrivers,
            @Nullable List<String> enabledNetworkModes,
            @Nullable List<String> disabledNetworkModes) {
        public static final Capabilities ALL = new Capabilities(null, null, null, null);

        static Capabilities of(Namespace.AllowList drivers, Namespace.AllowList modes) {
            return new Capabilities(
                    orNull(drivers.enabled()),
                    orNull(drivers.disabled()),
                    orNull(modes.enabled()),
                    orNull(modes.disabled()));
        }

        private static @Nullable List<String> orNull(List<String> names) {
            return names.isEmpty() ? null : names;
        }
    }

    /** The namespace {@code name}, which need not have been written. */
    public static ApiNamespace of(String name, StateView view) {
        KeyValueTable.Row<String, Namespace> row = Namespace.TABLE.get(view, name);
        KeyValueTable.Row<String, Integer> weight = QueueSettings.WEIGHTS.get(view, name);
        Namespace namespace = row == null ? Namespace.UNRESTRICTED : row.value();
        Capabilities capabilities = Capabilities.of(namespace.drivers(), namespace.networkModes());
        return new ApiNamespace(
                name,
                row == null && name.equals(Namespace.DEFAULT) ? "Default shared namespace" : namespace.description(),
                Quota.ASSIGNMENTS.valueOr(view, name, ""),
                capabilities.equals(Capabilities.ALL) ? null : capabilities,
                namespace.meta().isEmpty() ? null : namespace.meta(),
                weight == null ? null : weight.value(),
                Indexes.of(Namespace.TABLE.stored(view, name)));
    }
}
