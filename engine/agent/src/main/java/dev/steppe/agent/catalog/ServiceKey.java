package dev.steppe.agent.catalog;

/**
 * Names a service. Ordered by namespace, then by name.
 *
 * @param name empty stands for the names and tags of all services of the namespace
 */
public record ServiceKey(String namespace, String name) implements Comparable<ServiceKey> {
    ServiceKey ofNamespace() {
        return new ServiceKey(namespace, "");
    }

    @Override
    public int compareTo(ServiceKey other) {
        int order = namespace.compareTo(other.namespace);
        return order != 0 ? order : name.compareTo(other.name);
    }
}
