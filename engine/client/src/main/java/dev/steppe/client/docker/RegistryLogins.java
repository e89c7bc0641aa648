package dev.steppe.client.docker;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.steppe.jobspec.Jackson;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The node's credentials for registries, where {@code docker login} leaves them. They are read for each pull, since
 * they may be renewed. No message quotes the file or the output of a helper. Any thread.
 *
 * @param file Docker's {@code config.json}
 * @param isFileRequired whether the operator has named it
 * @param helper used for a registry that the file does not have; empty = none
 * @param helperTimeoutMs after which a helper is killed
 */
record RegistryLogins(Path file, boolean isFileRequired, String helper, long helperTimeoutMs) {
    private static final System.Logger LOG = System.getLogger(RegistryLogins.class.getName());
    private static final long HELPER_TIMEOUT_MS = 30_000;
    private static final String HUB = "docker.io";
    /** The name under which Docker stores the credentials of its hub. */
    private static final String HUB_SERVER = "https://index.docker.io/v1/";

    private static final String TOKEN_USER = "<token>";

    /** @param configured the path of the file; empty = that of the client's user */
    static RegistryLogins of(String configured, String helper) {
        String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
        Path own = Path.of(System.getenv().getOrDefault("DOCKER_CONFIG", home + "/.docker"), "config.json");
        return new RegistryLogins(
                configured.isEmpty() ? own : Path.of(configured), !configured.isEmpty(), helper, HELPER_TIMEOUT_MS);
    }

    /** The credentials for the registry of an image; {@link RegistryLogin#NONE} if the node has none. */
    RegistryLogin find(String image) throws IOException {
        String registry = registryOf(image);
        String server = registry.equals(HUB) ? HUB_SERVER : registry;
        JsonNode config = read();
        String store = entry(config.path("credHelpers"), registry)
                .asText(config.path("credsStore").asText());
        RegistryLogin login = store.isEmpty() ? RegistryLogin.NONE : fromHelper(store, server);
        if (login.isEmpty()) {
            login = stored(entry(config.path("auths"), registry), server);
        }
        return login.isEmpty() && !helper.isEmpty() ? fromHelper(helper, server) : login;
    }

    /** The first part of a name is a registry only if it looks like a host. */
    private static String registryOf(String image) {
        String first = image.substring(0, Math.max(0, image.indexOf('/')));
        return first.contains(".") || first.contains(":") || first.equals("localhost") ? host(first) : HUB;
    }

    private static String host(String server) {
        String host = server.substring(server.contains("://") ? server.indexOf("://") + 3 : 0)
                .split("/", 2)[0];
        return host.equals("index.docker.io") || host.equals("registry-1.docker.io") ? HUB : host;
    }

    private static JsonNode entry(JsonNode byServer, String registry) {
        for (Map.Entry<String, JsonNode> entry : byServer.properties()) {
            if (host(entry.getKey()).equals(registry)) {
                return entry.getValue();
            }
        }
        return MissingNode.getInstance();
    }

    private JsonNode read() throws IOException {
        if (Files.isReadable(file)) {
            return parsed(Files.readAllBytes(file), file.toString());
        } else if (isFileRequired) {
            throw new IOException(file + " cannot be read");
        }
        return MissingNode.getInstance();
    }

    private static JsonNode parsed(byte[] json, String source) throws IOException {
        try {
            return Jackson.MAPPER.readTree(json);
        } catch (JsonProcessingException quotesTheText) {
            throw new IOException(source + " is not JSON");
        }
    }

    private RegistryLogin stored(JsonNode entry, String server) throws IOException {
        String pair;
        try {
            pair = new String(Base64.getDecoder().decode(entry.path("auth").asText()), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException quotesTheText) {
            throw new IOException("\"auth\" of " + server + " in " + file + " is not Base64");
        }
        int colon = pair.indexOf(':');
        return new RegistryLogin(
                colon < 0 ? entry.path("username").asText() : pair.substring(0, colon),
                colon < 0 ? entry.path("password").asText() : pair.substring(colon + 1),
                entry.path("identitytoken").asText(),
                server);
    }

    /** @param name of a helper in {@code PATH}, or its absolute path */
    private RegistryLogin fromHelper(String name, String server) throws IOException {
        String program = name.startsWith("/") ? name : "docker-credential-" + name;
        Process process = new ProcessBuilder(program, "get")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (InputStream output = process.getInputStream()) {
            send(process, server);
            // The response fits into the pipe; a helper that writes more runs into the timeout.
            if (!process.waitFor(helperTimeoutMs, TimeUnit.MILLISECONDS)) {
                throw new IOException(program + " has not ended within " + helperTimeoutMs + " ms");
            }
            byte[] response = output.readNBytes(output.available());
            if (process.exitValue() == 0) {
                JsonNode found = parsed(response, "the output of " + program);
                String user = found.path("Username").asText();
                String secret = found.path("Secret").asText();
                return user.equals(TOKEN_USER)
                        ? new RegistryLogin("", "", secret, server)
                        : new RegistryLogin(user, secret, "", server);
            } else if (new String(response, StandardCharsets.UTF_8).contains("credentials not found")) {
                return RegistryLogin.NONE;
            }
            throw new IOException(program + " has failed with exit code " + process.exitValue());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClosedByInterruptException();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private static void send(Process helper, String server) {
        try (OutputStream input = helper.getOutputStream()) {
            input.write(server.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "a credential helper has ended without reading; its exit code decides", e);
        }
    }
}
