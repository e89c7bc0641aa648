package dev.steppe.client.provider;

import dev.steppe.model.node.Node;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** The providers of a node, by name. Any thread. */
public final class Providers implements AutoCloseable {
    /** The region's own catalog. */
    public static final String NOMAD = "nomad";

    public static final String CONSUL = "consul";
    public static final String VAULT = "vault";

    private final SortedMap<String, Provider> byName = new TreeMap<>();
    /** Every attribute that a provider has had, with its latest value. */
    private final Map<String, String> latestAttributes = new ConcurrentSkipListMap<>();

    /** Takes over the providers, whose names differ. */
    public Providers(List<Provider> providers) {
        for (Provider provider : providers) {
            if (byName.put(provider.name(), provider) != null) {
                throw new IllegalArgumentException("two providers have the name " + provider.name());
            }
            latestAttributes.putAll(provider.earlierAttributes());
        }
    }

    /** Empty if the node does not have the provider. */
    public Optional<Provider> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /** Ordered by name. */
    public Collection<Provider> all() {
        return Collections.unmodifiableCollection(byName.values());
    }

    /** {@code node} with the current attributes of the providers, and without their former ones. */
    public synchronized Node publishedBy(Node node) {
        TreeMap<String, String> attributes = new TreeMap<>(node.attributes());
        attributes.keySet().removeAll(latestAttributes.keySet());
        for (Provider provider : byName.values()) {
            Map<String, String> current = provider.attributes();
            latestAttributes.putAll(current);
            attributes.putAll(current);
        }
        return attributes.equals(node.attributes())
                ? node
                : node.toBuilder().attributes(attributes).build();
    }

    /** {@code node} also with the former attributes: an outage must not change the environment of tasks. */
    public Node withFormerAttributes(Node node) {
        if (node.attributes().keySet().containsAll(latestAttributes.keySet())) {
            return node;
        }
        TreeMap<String, String> attributes = new TreeMap<>(latestAttributes);
        attributes.putAll(node.attributes());
        return node.toBuilder().attributes(attributes).build();
    }

    @Override
    public void close() {
        byName.values().forEach(Provider::close);
    }
}
