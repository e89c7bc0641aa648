package dev.steppe.client.vault;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The outcome of a {@link VaultRequest}.
 *
 * @param status 0 if Vault did not respond
 * @param body a missing node if there is none
 * @param problem for people, without the token and the fields of the request; empty after a success
 */
record VaultResponse(int status, JsonNode body, String problem) {
    private static final int PROBLEM_MAX_CHARS = 400;
    /** Hiding shorter values would garble the message, and tell them by the gaps. */
    private static final int HIDDEN_MIN_CHARS = 4;

    static VaultResponse none(String problem) {
        return new VaultResponse(0, MissingNode.getInstance(), problem);
    }

    static VaultResponse of(VaultRequest request, int status, JsonNode body) {
        if (status / 100 == 2) {
            return new VaultResponse(status, body, "");
        }
        String errors = body.path("errors").valueStream().map(JsonNode::asText).collect(Collectors.joining("\n"));
        String reason = withoutValues(errors, request)
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.endsWith(" occurred:"))
                .map(line -> line.startsWith("* ") ? line.substring(2) : line)
                .collect(Collectors.joining("; "));
        reason = reason.substring(0, Math.min(reason.length(), PROBLEM_MAX_CHARS));
        return new VaultResponse(status, body, "Vault responds " + status + (reason.isEmpty() ? "" : ": " + reason));
    }

    /** Vault quotes parts of a request in its errors. */
    private static String withoutValues(String errors, VaultRequest request) {
        List<String> values = new ArrayList<>(List.of(request.token()));
        if (request.fields() != null) {
            values.addAll(request.fields().values());
        }
        values.sort(Comparator.comparingInt(String::length).reversed());
        String text = errors;
        for (String value : values) {
            text = value.length() < HIDDEN_MIN_CHARS ? text : text.replace(value, "…");
        }
        return text;
    }

    boolean isSuccess() {
        return problem.isEmpty();
    }

    /** Whether the same request may succeed later although nobody changes Vault's settings. */
    boolean isTransient() {
        return !isSuccess() && (status / 100 != 4 || status == 408 || status == 412 || status >= 429);
    }

    boolean isForbidden() {
        return status == 403;
    }

    /** Recent releases of Vault say so; older ones only deny the request. */
    boolean namesInvalidToken() {
        return problem.contains("invalid token");
    }

    /** Whether the path could have a secret, and has none. */
    boolean isAbsent() {
        return status == 404 && body.isObject() && body.path("errors").isEmpty();
    }

    @Override
    public String toString() {
        return isSuccess() ? "status " + status : problem;
    }
}
