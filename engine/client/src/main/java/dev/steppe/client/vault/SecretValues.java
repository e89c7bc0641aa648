package dev.steppe.client.vault;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.provider.JsonNumber;
import dev.steppe.client.provider.NilList;
import dev.steppe.client.provider.RecordValue;
import dev.steppe.client.provider.TypedMap;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Turns responses of Vault into the values that templates see. */
final class SecretValues {
    private SecretValues() {}

    /** The result of the template function {@code function}. */
    static Object of(String function, JsonNode response) {
        return switch (function) {
            case "secrets" -> texts(response.at("/data/keys")).stream().sorted().toList();
            case "pkiCert" -> certificate(response.path("data"));
            default -> secret(response);
        };
    }

    private static RecordValue secret(JsonNode response) {
        return RecordValue.pointer("a secret")
                .add("RequestID", response.path("request_id").asText(""))
                .add("LeaseID", response.path("lease_id").asText(""))
                .add("LeaseDuration", response.path("lease_duration").asLong())
                .add("Renewable", response.path("renewable").asBoolean())
                .add("Data", fields(response.path("data")))
                .add("Warnings", NilList.orTexts(response.path("warnings")))
                .add("Auth", response.hasNonNull("auth") ? auth(response.path("auth")) : RecordValue.NIL)
                .add("WrapInfo", RecordValue.NIL) // The client never asks for wrapping.
                .build();
    }

    private static RecordValue auth(JsonNode auth) {
        return RecordValue.pointer("the token of a secret")
                .add("ClientToken", auth.path("client_token").asText(""))
                .add("Accessor", auth.path("accessor").asText(""))
                .add("Policies", NilList.orTexts(auth.path("policies")))
                .add("Metadata", TypedMap.ofTexts(auth.path("metadata")))
                .add("LeaseDuration", auth.path("lease_duration").asLong())
                .add("Renewable", auth.path("renewable").asBoolean())
                .build();
    }

    /** Templates name the same fields with and without {@code .Data}. */
    private static RecordValue certificate(JsonNode data) {
        RecordValue.Builder parts = RecordValue.plain("a certificate")
                .add("Cert", pem(data.path("certificate").asText("")))
                .add("Key", pem(data.path("private_key").asText("")))
                .add("CA", pem(data.path("issuing_ca").asText("")))
                .add(
                        "CAChain",
                        texts(data.path("ca_chain")).stream()
                                .map(SecretValues::pem)
                                .toList());
        return parts.add("Data", parts.build(), RecordValue.Visibility.HIDDEN).build();
    }

    /** Ends with a line break, so that a template can join blocks. */
    private static String pem(String block) {
        return block.isEmpty() ? "" : block.strip() + "\n";
    }

    private static List<String> texts(JsonNode list) {
        return list.valueStream().map(JsonNode::asText).toList();
    }

    private static Map<String, @Nullable Object> fields(JsonNode object) {
        Map<String, @Nullable Object> fields = new TreeMap<>();
        object.forEachEntry((name, field) -> fields.put(name, value(field)));
        return Collections.unmodifiableMap(fields);
    }

    private static @Nullable Object value(JsonNode json) {
        return switch (json.getNodeType()) {
            case OBJECT -> fields(json);
            case ARRAY -> json.valueStream().map(SecretValues::value).toList();
            case STRING -> json.textValue();
            case BOOLEAN -> json.booleanValue();
            case NUMBER, POJO -> new JsonNumber(json.toString());
            default -> null;
        };
    }
}
