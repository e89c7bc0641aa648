package dev.steppe.client.vault;

import com.fasterxml.jackson.databind.JsonNode;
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

    private static Map<String, @Nullable Object> secret(JsonNode response) {
        Map<String, @Nullable Object> secret = lease(response);
        secret.put("LeaseID", response.path("lease_id").asText(""));
        secret.put("Data", fields(response.path("data")));
        secret.put("Warnings", texts(response.path("warnings")));
        secret.put("Auth", response.hasNonNull("auth") ? auth(response.path("auth")) : null);
        return Collections.unmodifiableMap(secret);
    }

    private static Map<String, @Nullable Object> auth(JsonNode json) {
        Map<String, @Nullable Object> auth = lease(json);
        auth.put("ClientToken", json.path("client_token").asText(""));
        auth.put("Accessor", json.path("accessor").asText(""));
        auth.put("Policies", texts(json.path("policies")));
        auth.put("Metadata", fields(json.path("metadata")));
        return Collections.unmodifiableMap(auth);
    }

    private static Map<String, @Nullable Object> lease(JsonNode grant) {
        Map<String, @Nullable Object> lease = new TreeMap<>();
        lease.put("LeaseDuration", grant.path("lease_duration").asLong());
        lease.put("Renewable", grant.path("renewable").asBoolean());
        return lease;
    }

    /** Templates name the same fields with and without {@code .Data}. */
    private static Map<String, Object> certificate(JsonNode data) {
        Map<String, Object> parts = new TreeMap<>();
        parts.put("Cert", pem(data.path("certificate").asText("")));
        parts.put("Key", pem(data.path("private_key").asText("")));
        parts.put("CA", pem(data.path("issuing_ca").asText("")));
        parts.put(
                "CAChain",
                texts(data.path("ca_chain")).stream().map(SecretValues::pem).toList());
        parts.put("Data", Collections.unmodifiableMap(new TreeMap<>(parts)));
        return Collections.unmodifiableMap(parts);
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
            case NUMBER -> json.isIntegralNumber() ? (Object) json.longValue() : (Object) json.doubleValue();
            default -> null;
        };
    }
}
