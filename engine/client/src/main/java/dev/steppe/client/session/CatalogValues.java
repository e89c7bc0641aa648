package dev.steppe.client.session;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.provider.NilList;
import dev.steppe.client.provider.RecordValue;
import dev.steppe.client.provider.RecordValue.Visibility;
import dev.steppe.client.provider.TypedMap;
import java.util.List;

/** Turns the servers' listings of services into the values that templates know. */
final class CatalogValues {
    private CatalogValues() {}

    /** The instances of a service, or the services of a namespace. */
    static List<RecordValue> of(JsonNode listing) {
        return listing.valueStream()
                .map(entry -> entry.has("ID") ? instance(entry) : service(entry))
                .toList();
    }

    private static RecordValue service(JsonNode service) {
        return RecordValue.pointer("a service")
                .texts(service, "Name")
                .add("Tags", NilList.orTexts(service.path("Tags")))
                .build();
    }

    private static RecordValue instance(JsonNode instance) {
        return RecordValue.pointer("an instance of a service")
                .texts(instance, "ID", "Name", "Node", "Address")
                .numbers(instance, "Port")
                .texts(instance, "Datacenter")
                .add("Tags", NilList.orTexts(instance.path("Tags")))
                .texts(instance, "JobID", "AllocID")
                .add("Namespace", instance.path("Namespace").asText(), Visibility.HIDDEN)
                .add("Health", instance.path("Health").asText(), Visibility.HIDDEN)
                .add("Meta", TypedMap.ofTexts(instance.path("Meta")), Visibility.HIDDEN)
                .build();
    }
}
