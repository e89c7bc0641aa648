package dev.steppe.client.setup;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.provider.DataQuery;
import dev.steppe.client.provider.DataResult;
import dev.steppe.client.provider.Providers;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the templates of a task can read while they are rendered once, and which queries they make. Handed to one
 * worker, and back.
 */
public final class TemplateInputs {
    /** Most queries that the templates of a task make in one rendering. */
    static final int QUERIES_MAX = 1_000;

    private final Providers providers;
    private final Map<Query, DataResult> results;
    private final TemplateVariables variables;
    private final Map<String, String> supplied;
    private final boolean isSupplied;
    private final Set<Query> read = new LinkedHashSet<>();

    /** A query, and the name of the provider that answers it. */
    public record Query(String provider, DataQuery data) {
        /** For events. Further arguments may be secret. */
        @Override
        public String toString() {
            return data.function()
                    + (data.arguments().isEmpty() || data.arguments().get(0).isEmpty()
                            ? ""
                            : " \"" + data.arguments().get(0) + "\"");
        }
    }

    /**
     * The inputs of one rendering.
     *
     * @param supplied the variables of the task's prerequisites
     * @param isSupplied false if some of those are yet to come
     */
    public TemplateInputs(
            Providers providers,
            Map<Query, DataResult> results,
            TemplateVariables variables,
            Map<String, String> supplied,
            boolean isSupplied) {
        this.providers = providers;
        this.results = results;
        this.variables = variables;
        this.supplied = supplied;
        this.isSupplied = isSupplied;
    }

    TemplateVariables variables() {
        return variables;
    }

    Map<String, String> supplied() {
        return supplied;
    }

    boolean isSupplied() {
        return isSupplied;
    }

    /** Null until the provider has responded. */
    @Nullable
    DataResult resultOf(Query query) throws DriverFault {
        if (providers.find(query.provider()).isEmpty()) {
            throw DriverFault.lasting("a template reads " + query + ", but this node does not use " + query.provider()
                    + "; configure its agent for it, or place the job elsewhere");
        } else if (read.size() == QUERIES_MAX && !read.contains(query)) {
            throw DriverFault.lasting("the templates of the task make more than " + QUERIES_MAX
                    + " different queries; read several keys with one, such as tree");
        }
        read.add(query);
        return results.get(query);
    }

    /** The queries that were made, in their order. */
    public Set<Query> read() {
        return read;
    }
}
