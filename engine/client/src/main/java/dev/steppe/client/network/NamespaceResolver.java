package dev.steppe.client.network;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.driver.TaskLaunch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The resolver of a namespace whose group sets none. */
final class NamespaceResolver {
    private static final String SERVER = "nameserver";

    private NamespaceResolver() {}

    /**
     * What the plugins have returned. Without servers from them the machine's apply, but those on its loopback
     * interface are out of reach: the others, or else those to which systemd-resolved forwards, take their place.
     *
     * @param root of the machine's files
     */
    static TaskLaunch.Dns of(JsonNode result, Path root) throws IOException {
        JsonNode dns = result.path("dns");
        List<String> servers = texts(dns.path("nameservers"));
        List<String> ofMachine = servers(root.resolve("etc/resolv.conf"));
        if (servers.isEmpty() && !reachable(ofMachine).equals(ofMachine)) {
            servers = reachable(ofMachine).isEmpty()
                    ? reachable(servers(root.resolve("run/systemd/resolve/resolv.conf")))
                    : reachable(ofMachine);
        }
        return new TaskLaunch.Dns(servers, texts(dns.path("search")), texts(dns.path("options")));
    }

    private static List<String> texts(JsonNode array) {
        List<String> texts = new ArrayList<>();
        array.forEach(text -> texts.add(text.asText()));
        return texts;
    }

    private static List<String> servers(Path file) throws IOException {
        if (!Files.exists(file)) {
            return List.of();
        }
        return Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                .filter(line -> line.startsWith(SERVER))
                .map(line -> line.substring(SERVER.length()).strip())
                .toList();
    }

    private static List<String> reachable(List<String> servers) {
        return servers.stream()
                .filter(server -> !server.startsWith("127.") && !server.equals("::1"))
                .toList();
    }
}
