package dev.steppe.client.vault;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.provider.DataQuery;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Answers queries from recorded responses of Vault. */
public final class RecordedVault {
    private RecordedVault() {}

    /** @param responses their texts, by the targets of their requests */
    public static Object value(DataQuery query, JsonNode responses) throws IOException, OperatingFault {
        SecretRequest request = SecretRequest.of(query);
        JsonNode mount = response(request.mountLookup(), responses).path("data");
        return SecretValues.of(query.function(), response(request.toVault(mount), responses));
    }

    private static JsonNode response(VaultRequest request, JsonNode responses) throws IOException {
        return VaultJson.read(responses.required(request.target()).asText().getBytes(StandardCharsets.UTF_8));
    }
}
