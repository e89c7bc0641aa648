package dev.steppe.client.docker;

import dev.steppe.client.docker.EngineClient.Refused;
import dev.steppe.client.docker.EngineClient.Request;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskOptions;
import dev.steppe.text.DurationText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * How the image of a task is pulled.
 *
 * @param image with its tag or digest; without either, an engine would pull all tags
 * @param isForced whether the task starts only after a successful pull
 * @param credentials for the image's registry; empty if none
 * @param isAuthOptional whether a refused pull is repeated without the credentials
 * @param timeoutMs of one whole pull; 0 = none, as long as the engine reports progress
 */
record ImagePull(
        String image, boolean isForced, SortedMap<String, String> credentials, boolean isAuthOptional, long timeoutMs) {
    private static final long SILENCE_MAX_MS = 120_000;

    static ImagePull of(TaskOptions config) throws DriverFault {
        String image = config.text("image");
        boolean isExact = image.contains("@") || image.indexOf(':', image.lastIndexOf('/') + 1) >= 0;
        String timeout = config.text("image_pull_timeout", "0");
        long timeoutNanos = DurationText.nanosOf(timeout);
        if (timeoutNanos < 0) {
            throw DriverFault.lasting(
                    "\"image_pull_timeout\" in the task's config must be a duration such as 10m, not \"" + timeout
                            + "\"");
        }
        return new ImagePull(
                isExact ? image : image + ":latest",
                config.flag("force_pull", false),
                config.textMap("auth"),
                config.flag("auth_soft_fail", false),
                TimeUnit.NANOSECONDS.toMillis(timeoutNanos));
    }

    /** Whether the image is pulled even if the engine has one of that name. */
    boolean isRepeated() {
        return isForced || image.endsWith(":latest");
    }

    /** Blocks until the engine has the image. */
    void run(EngineClient engine) throws IOException {
        try {
            request(engine, credentials.isEmpty() ? Map.of() : Map.of("X-Registry-Auth", encodedCredentials()));
        } catch (Refused e) {
            if (credentials.isEmpty() || !isAuthOptional) {
                throw e;
            }
            request(engine, Map.of());
        }
    }

    private void request(EngineClient engine, Map<String, String> headers) throws IOException {
        Request pull = new Request("POST", "/images/create?fromImage=" + EngineClient.encoded(image), null, headers);
        if (timeoutMs == 0) {
            engine.ask(pull, SILENCE_MAX_MS);
        } else {
            engine.ask(pull, timeoutMs, timeoutMs);
        }
    }

    private String encodedCredentials() throws IOException {
        Map<String, String> registry = new TreeMap<>(credentials);
        registry.put("serveraddress", registry.getOrDefault("server_address", ""));
        registry.remove("server_address");
        String json = EngineClient.JSON.writeValueAsString(registry);
        return Base64.getUrlEncoder().encodeToString(json.getBytes(StandardCharsets.UTF_8));
    }
}
