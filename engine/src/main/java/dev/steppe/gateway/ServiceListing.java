package dev.steppe.gateway;

import dev.steppe.base.Required;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.AllocationId;

/**
 * A part of the catalog of services that a client follows. The engine interprets none of it.
 *
 * @param name of a service; empty for the list of the namespace's services
 * @param mark differs when the content does; 0 = the client knows none
 * @param content empty in a request
 */
public record ServiceListing(String namespace, String name, long mark, Opaque content) {
    /** No service has such a name. */
    private static final String READER = "/reader/";

    /** Refuses null. */
    public ServiceListing {
        Required.value("ServiceListing.namespace", namespace);
        Required.value("ServiceListing.name", name);
        Required.value("ServiceListing.content", content);
    }

    /**
     * The name under which a client follows whether a task may read services. Servers list it as a service without
     * instances unless they refuse the task, so those of earlier releases refuse none.
     */
    public static String readerName(AllocationId allocation, String task) {
        return READER + allocation + "/" + task;
    }

    /** The allocation in a {@link #readerName}, as text; empty for other names. */
    public String readerAllocation() {
        int end = name.startsWith(READER) ? name.indexOf('/', READER.length()) : -1;
        return end < 0 ? "" : name.substring(READER.length(), end);
    }
}
