package dev.steppe.agent.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiService;
import dev.steppe.gateway.ServiceListing;
import dev.steppe.model.job.Opaque;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/**
 * Encodes services as templates see them, once for all nodes: a JSON list, or a JSON string that says why there is
 * none. The mark of a listing is a hash of its content, so it is the same on every server. Owned by one thread.
 */
final class TemplateListings {
    /** Half of what a link carries in one message. */
    static final int CONTENT_MAX_BYTES = 4 << 20;

    private static final long CACHE_MAX_BYTES = 64 << 20;

    private final ServiceCatalog catalog;
    private final Map<ServiceKey, ServiceListing> cache = new HashMap<>(); // look-up only
    private long cachedBytes;

    TemplateListings(ServiceCatalog catalog) {
        this.catalog = catalog;
    }

    ServiceListing of(ServiceKey key) {
        ServiceListing listing = cache.get(key);
        if (listing != null) {
            return listing;
        }
        ArrayNode json = key.name().isEmpty() ? services(key.namespace()) : instances(key);
        listing = encode(key, json);
        if (!json.isEmpty()) { // Clients may name any number of services that do not exist.
            cachedBytes += listing.content().lengthBytes();
            if (cachedBytes > CACHE_MAX_BYTES) {
                cache.clear();
                cachedBytes = listing.content().lengthBytes();
            }
            cache.put(key, listing);
        }
        return listing;
    }

    void invalidate(ServiceKey key) {
        ServiceListing listing = cache.remove(key);
        cachedBytes -= listing == null ? 0 : listing.content().lengthBytes();
    }

    private static ServiceListing encode(ServiceKey key, JsonNode json) {
        byte[] bytes = json.toString().getBytes(StandardCharsets.UTF_8);
        if (bytes.length > CONTENT_MAX_BYTES) {
            String message = "the result has more than " + CONTENT_MAX_BYTES + " bytes; read it from the HTTP API";
            return encode(key, JsonNodeFactory.instance.textNode(message));
        }
        long mark = UUID.nameUUIDFromBytes(bytes).getLeastSignificantBits(); // never 0, by its variant
        return new ServiceListing(key.namespace(), key.name(), mark, Opaque.of(bytes));
    }

    private ArrayNode services(String namespace) {
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        catalog.services(namespace)
                .filter(service -> service.key().namespace().equals(namespace))
                .forEach(service -> service.tags()
                        .forEach(list.addObject()
                                .put("Name", service.key().name())
                                .putArray("Tags")::add));
        return list;
    }

    private ArrayNode instances(ServiceKey key) {
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        for (ApiService instance : catalog.service(key).instances()) {
            ObjectNode json = list.addObject();
            json.put("ID", instance.id()).put("Name", instance.serviceName());
            json.put("Address", instance.address()).put("Port", instance.port());
            json.put("Datacenter", instance.datacenter()).put("Node", instance.nodeId());
            json.put("JobID", instance.jobId()).put("AllocID", instance.allocId());
            json.put("Namespace", instance.namespace()).put("Health", instance.health());
            instance.tags().stream().sorted().forEach(json.putArray("Tags")::add);
            instance.meta().forEach(json.putObject("Meta")::put);
        }
        return list;
    }
}
