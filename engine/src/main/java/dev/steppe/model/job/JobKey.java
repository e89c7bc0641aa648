package dev.steppe.model.job;

import dev.steppe.base.Required;
import org.jspecify.annotations.Nullable;

/**
 * Identity of a job within a region ({@code engine/docs/jobs/jobs.md#submission}).
 *
 * @param namespace not empty; {@code default} unless said otherwise
 * @param id not empty
 */
public record JobKey(String namespace, String id) implements Comparable<JobKey> {
    private static final String DEFAULT_NAMESPACE = "default";

    /** Refuses empty parts. */
    public JobKey {
        Required.value("JobKey.namespace", namespace);
        Required.value("JobKey.id", id);
        if (namespace.isEmpty() || id.isEmpty()) {
            throw new IllegalArgumentException("a job needs a namespace and an id: '" + namespace + "/" + id + "'");
        }
        // One object for nearly all keys: it is compared at every look-up, and a region keeps millions of them.
        namespace = namespace.equals(DEFAULT_NAMESPACE) ? DEFAULT_NAMESPACE : namespace;
    }

    /** The job {@code id} in the namespace {@code default}. */
    public static JobKey of(String id) {
        return new JobKey(DEFAULT_NAMESPACE, id);
    }

    /** Written by hand because every look-up of a job calls it. */
    @Override
    public boolean equals(@Nullable Object other) {
        return this == other || (other instanceof JobKey key && id.equals(key.id) && namespace.equals(key.namespace));
    }

    @Override
    public int hashCode() {
        return 31 * namespace.hashCode() + id.hashCode();
    }

    @Override
    public int compareTo(JobKey other) {
        int byNamespace = namespace.compareTo(other.namespace);
        return byNamespace == 0 ? id.compareTo(other.id) : byNamespace;
    }

    @Override
    public String toString() {
        return namespace + "/" + id;
    }
}
