package dev.steppe.gateway;

import dev.steppe.base.Required;
import dev.steppe.model.job.Opaque;

/**
 * A part of the catalog of services that a client follows. The engine interprets none of it.
 *
 * @param name of a service; empty for the list of the namespace's services
 * @param mark differs when the content does; 0 = the client knows none
 * @param content empty in a request
 */
public record ServiceListing(String namespace, String name, long mark, Opaque content) {
    /** Refuses null. */
    public ServiceListing {
        Required.value("ServiceListing.namespace", namespace);
        Required.value("ServiceListing.name", name);
        Required.value("ServiceListing.content", content);
    }
}
