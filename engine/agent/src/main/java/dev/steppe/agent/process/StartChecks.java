package dev.steppe.agent.process;

import dev.steppe.agent.config.AgentConfig;
import dev.steppe.agent.config.HostAddress;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.ClientRuntime;
import dev.steppe.client.provider.ProviderConfig;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerWorld;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Runs the checks of a start without starting, also beside the running agent: nothing is written, locked or contacted.
 * So a port or a directory that is in use, and a damaged log, are not found.
 */
public final class StartChecks {
    private final List<String> faults = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    private StartChecks() {}

    private interface Check {
        void run() throws OperatingFault;
    }

    /** Fails with every reason for which an agent would not start; returns what would not work after it. */
    public static List<String> run(AgentConfig config, ServerWorld world) throws OperatingFault {
        StartChecks checks = new StartChecks();
        checks.checkAll(config, world);
        if (!checks.faults.isEmpty()) {
            throw new OperatingFault(String.join(
                    System.lineSeparator(), checks.faults.stream().distinct().toList()));
        }
        return checks.warnings.stream().distinct().toList();
    }

    private void checkAll(AgentConfig config, ServerWorld world) {
        check(() -> AgentCertificates.open(config, world.wallClock())
                .watch()
                .problems()
                .forEach(problem -> warnings.add(problem.message())));
        check(() -> checkWritable("data_dir", config.directory(), true));
        if (config.audit() != null) {
            Path file = config.audit().file();
            check(() -> checkWritable("the audit log", file, false));
        }
        check(() -> checkOwn(config.http()));
        AgentConfig.Server server = config.server();
        if (server != null) {
            check(() -> checkOwn(server.listening().log()));
            check(() -> checkOwn(server.listening().requests()));
            check(() -> checkDistinct(List.of(
                    config.http(), server.listening().log(), server.listening().requests())));
            check(() -> new ClusterChoice(
                            new RegionClusterIds(config.region()), server, ServerDirectory.in(config.directory()))
                    .storedIdentity());
            check(() -> RegionServer.checkWatcher(
                    server.watcher().name(), server.watcher().settings()));
            checkKeys(ServerRole.keys(config, server), server);
        }
        AgentConfig.Client client = config.client();
        if (client != null) {
            check(() -> ClientRuntime.check(ClientRole.clientOf(config, client, world)));
            client.settings().providers().forEach(this::checkFiles);
        }
        if (config.advertisement() != null) {
            checkFiles(config.advertisement().consul());
        }
    }

    /** An agent starts without these files, and tries them again at each request. */
    private void checkFiles(ProviderConfig provider) {
        try {
            provider.checkFiles();
        } catch (OperatingFault fault) {
            warnings.add(String.valueOf(fault.getMessage()));
        }
    }

    private void check(Check check) {
        try {
            check.run();
        } catch (OperatingFault fault) {
            faults.add(String.valueOf(fault.getMessage()));
        }
    }

    /** A server starts without usable keys, but serves no variables and no identities. */
    private void checkKeys(VariableKeys keys, AgentConfig.Server server) {
        try {
            if (server.variablesKeyFile() != null || Files.exists(keys.file())) {
                var _ = keys.ids();
            }
        } catch (OperatingFault fault) {
            warnings.add(String.valueOf(fault.getMessage()));
        }
    }

    /** A start creates the path with its parents. */
    private static void checkWritable(String what, Path path, boolean isDirectory) throws OperatingFault {
        Path present = path.toAbsolutePath();
        while (!Files.exists(present)) {
            present = Objects.requireNonNull(present.getParent());
        }
        boolean needsDirectory = isDirectory || !present.equals(path.toAbsolutePath());
        if (Files.isDirectory(present) != needsDirectory || !Files.isWritable(present)) {
            throw new OperatingFault(what + " " + path + " cannot be used, as " + present + " is no "
                    + (needsDirectory ? "directory" : "file") + " that this user may write: name another path");
        }
    }

    private static void checkDistinct(List<HostAddress> addresses) throws OperatingFault {
        List<InetSocketAddress> taken = new ArrayList<>();
        for (HostAddress address : addresses) {
            InetSocketAddress next = new InetSocketAddress(address.host(), address.port());
            if (address.port() != 0 && !next.isUnresolved()) {
                if (taken.stream().anyMatch(other -> overlap(other, next))) {
                    throw new OperatingFault("the port " + address.port()
                            + " is needed twice: give ports.http, ports.rpc and ports.serf different numbers");
                }
                taken.add(next);
            }
        }
    }

    private static boolean overlap(InetSocketAddress first, InetSocketAddress second) {
        return first.getPort() == second.getPort()
                && (first.equals(second)
                        || first.getAddress().isAnyLocalAddress()
                        || second.getAddress().isAnyLocalAddress());
    }

    /** Binds any free port, and does not listen. */
    private static void checkOwn(HostAddress address) throws OperatingFault {
        try (Socket socket = new Socket()) {
            socket.bind(new InetSocketAddress(address.host(), 0));
        } catch (IOException fault) {
            throw new OperatingFault(
                    "cannot listen on " + address.host() + " (" + fault.getMessage()
                            + "): name an address of this machine in bind_addr and addresses",
                    fault);
        }
    }
}
