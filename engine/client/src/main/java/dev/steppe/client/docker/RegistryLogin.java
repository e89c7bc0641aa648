package dev.steppe.client.docker;

import dev.steppe.jobspec.Jackson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * Credentials for a registry. Their text shows no secret.
 *
 * @param token an identity token, in place of user and password
 * @param server the registry; empty = that of the image
 */
record RegistryLogin(String user, String password, String token, String server) {
    static final RegistryLogin NONE = new RegistryLogin("", "", "", "");

    boolean isEmpty() {
        return user.isEmpty() && password.isEmpty() && token.isEmpty();
    }

    /** The headers of a pull. */
    Map<String, String> headers() throws IOException {
        if (isEmpty()) {
            return Map.of();
        }
        byte[] json = Jackson.MAPPER.writeValueAsBytes(
                Map.of("username", user, "password", password, "identitytoken", token, "serveraddress", server));
        return Map.of("X-Registry-Auth", Base64.getUrlEncoder().encodeToString(json));
    }

    /** A message of the engine or the registry without the secrets that it may repeat. */
    String redacted(String message) {
        String basic = Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
        String text = message;
        for (String secret : isEmpty() ? List.<String>of() : List.of(basic, password, token)) {
            text = secret.isEmpty() ? text : text.replace(secret, "***");
        }
        return text;
    }

    @Override
    public String toString() {
        return "the login of " + user;
    }
}
