package dev.steppe.endtoend;

import dev.steppe.agent.process.AgentProcess;
import dev.steppe.agent.tls.CertificateAuthority;
import dev.steppe.agent.tls.CertificateAuthority.Names;
import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The agents of a region with TLS and ACLs, whose settings never change. */
final class SecuredRegion {
    private static final int PORTS_PER_SERVER = 3;

    private final String name;
    private final Path directory;
    private final String host;
    private final Launcher launcher;
    private final SortedMap<Integer, Integer> logPorts = new TreeMap<>();
    private final SortedMap<Integer, String> files = new TreeMap<>();
    private final SortedMap<Integer, Server> servers = new TreeMap<>();
    private String serverSettings = "";

    /** Starts a server; returns at once. */
    interface Launcher {
        Server launch(String name, int httpPort, String content) throws OperatingFault, IOException;
    }

    /** A server in a process of its own, or in this one. */
    interface Server {
        void awaitReady() throws IOException;

        void end();

        void signal(String name) throws IOException, InterruptedException;
    }

    /** Reserves the addresses of the first servers. {@code directory} has the authority and {@code variables.key}. */
    SecuredRegion(String name, int serverCount, Path directory, String host, Launcher launcher) throws OperatingFault {
        this.name = name;
        this.directory = directory;
        this.host = host;
        this.launcher = launcher;
        for (int id = 1; id <= serverCount; id++) {
            logPorts.put(id, LocalAgents.firstOf(PORTS_PER_SERVER));
        }
    }

    String name() {
        return name;
    }

    List<Integer> serverIds() {
        return List.copyOf(logPorts.keySet());
    }

    void awaitReady() throws IOException {
        for (Server server : servers.values()) {
            server.awaitReady();
        }
    }

    void signal(String signal) throws IOException, InterruptedException {
        for (Server server : servers.values()) {
            server.signal(signal);
        }
    }

    void endServers() {
        servers.values().forEach(Server::end);
    }

    String logAddress(int id) {
        return host + ":" + logPorts.get(id);
    }

    /** Where other regions join the first server. */
    String joinAddress() {
        return host + ":" + (logPorts.get(logPorts.firstKey()) + 1);
    }

    /** The API of the first server. */
    String apiAddress() {
        return "https://" + host + ":" + (logPorts.get(logPorts.firstKey()) + 2);
    }

    /** Starts the first servers. These and all later ones have {@code settings} in their {@code server} block. */
    void start(String settings) throws OperatingFault, IOException {
        serverSettings = settings;
        for (int id : serverIds()) {
            startServer(id, false);
        }
    }

    /** Starts a server with a new id and address, which waits to be added. Returns the id. */
    int startJoiningServer() throws OperatingFault, IOException {
        int id = logPorts.lastKey() + 1;
        logPorts.put(id, LocalAgents.firstOf(PORTS_PER_SERVER));
        startServer(id, true);
        return id;
    }

    private void startServer(int id, boolean isJoining) throws OperatingFault, IOException {
        String members = serverIds().stream()
                .map(member -> "\"%d\" = \"%s\"".formatted(member, logAddress(member)))
                .collect(Collectors.joining(", "));
        String settings = """
                server {
                  enabled            = true
                  id                 = %d
                  joins              = %b
                  members            = { %s }
                  variables_key_file = "%s"
                  %s
                }
                """.formatted(id, isJoining, members, directory.resolve("variables.key"), serverSettings);
        files.put(id, secured("server", id) + settings);
        launch(id);
    }

    private void launch(int id) throws OperatingFault, IOException {
        servers.put(id, launcher.launch(holder("server", id), logPorts.get(id) + 2, files.get(id)));
    }

    /** Starts all servers again after they have ended. */
    void restart() throws OperatingFault, IOException {
        for (int id : serverIds()) {
            launch(id);
        }
    }

    /** Ends a server for good. */
    void discard(int id) {
        logPorts.remove(id);
        servers.remove(id).end();
    }

    /** Starts a client that is configured with the present servers. */
    AgentProcess startClient(LocalAgents clients) throws OperatingFault, IOException {
        String addresses =
                serverIds().stream().map(id -> '"' + logAddress(id) + '"').collect(Collectors.joining(", "));
        return clients.start(holder("client", 1), secured("client", 1) + """
                client {
                  enabled = true
                  servers = [%s]
                }
                plugin "raw_exec" { config { enabled = true } }
                """.formatted(addresses));
    }

    private String holder(String role, int id) {
        return name + "-" + role + "-" + id;
    }

    /** Issues the certificate of an agent, and returns the settings that all agents have. */
    private String secured(String role, int id) throws OperatingFault, IOException {
        Names names = new Names("sched://steppe/" + name + "/" + role + "/" + id, List.of(host, "127.0.0.1"));
        CertificateAuthority.in(directory).issue(holder(role, id), names, 1);
        Path files = directory.resolve(holder(role, id));
        return """
                region = "%s"
                acl { enabled = true }
                tls {
                  ca_file   = "%s"
                  cert_file = "%s.pem"
                  key_file  = "%s-key.pem"
                }
                """.formatted(name, directory.resolve("ca.pem"), files, files);
    }
}
