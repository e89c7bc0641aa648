package dev.steppe.client.consul;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.provider.DataQuery;
import dev.steppe.jobspec.Jackson;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Answers queries from recorded responses of a Consul agent with the name "one". */
public final class RecordedConsul {
    private RecordedConsul() {}

    /** @param responses their texts, by the targets of their requests */
    public static @Nullable Object value(DataQuery data, JsonNode responses)
            throws IOException, ConsulQuery.MalformedException {
        ConsulQuery query = ConsulQuery.parse(data);
        JsonNode response =
                Jackson.MAPPER.readTree(responses.required(query.target("one")).asText());
        return response.isNull() ? null : QueryValues.of(query, response);
    }
}
