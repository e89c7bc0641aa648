package dev.steppe.client.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.client.provider.DataQuery;
import dev.steppe.jobspec.Jackson;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;

/**
 * Answers queries from recorded responses of Nomad's routes of services, put into the form of the servers' listings.
 */
public final class RecordedCatalog {
    private RecordedCatalog() {}

    /** @param responses their texts, by the targets of their requests */
    public static Object value(DataQuery query, JsonNode responses) throws IOException {
        boolean isOfAll = query.arguments().isEmpty();
        JsonNode response = Jackson.MAPPER.readTree(responses
                .required(isOfAll ? "services" : "service/" + query.arguments().get(0))
                .asText());
        List<JsonNode> entries = (isOfAll ? response.at("/0/Services") : response)
                .valueStream()
                .sorted(Comparator.comparing(entry -> entry.path("ServiceName").asText()))
                .toList();
        ArrayNode listing = Jackson.MAPPER.createArrayNode();
        for (JsonNode entry : entries) {
            ObjectNode json = listing.addObject().setAll((ObjectNode) entry);
            json.put("Name", entry.path("ServiceName").asText())
                    .put("Node", entry.path("NodeID").asText());
            entry.path("Tags").valueStream().map(JsonNode::asText).sorted().forEach(json.putArray("Tags")::add);
        }
        return CatalogValues.of(listing);
    }
}
