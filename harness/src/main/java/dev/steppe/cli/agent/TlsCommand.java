package dev.steppe.cli.agent;

import dev.steppe.agent.tls.CertificateAuthority;
import dev.steppe.agent.tls.CertificateAuthority.Names;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import dev.steppe.console.Range;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerName;
import dev.steppe.transport.PeerRole;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code steppe tls}: certificates for agents. */
@Command(
        name = "tls",
        description = "Makes certificates for agents.",
        mixinStandardHelpOptions = true,
        subcommands = TlsCommand.Create.class,
        exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
public final class TlsCommand extends ParentCommand {
    /** {@code steppe tls create}. */
    @Command(
            name = "create",
            description = "Makes an authority, certificates for servers, clients and operators, and the key for the"
                    + " variables of servers. What exists stays.",
            mixinStandardHelpOptions = true,
            exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
    static final class Create implements Callable<Integer> {
        private static final String CLUSTER = "steppe";

        @Spec
        private CommandSpec spec;

        @Option(names = "--dir", required = true, paramLabel = "DIR", description = "Where the files are.")
        private Path directory;

        @Option(names = "--region", paramLabel = "NAME", description = "Region of the servers and clients.")
        private String region = "global";

        @Option(names = "--servers", paramLabel = "N", description = "Number of servers: their ids are 1 to N.")
        @Range(from = 0, to = 127)
        private int servers;

        @Option(names = "--clients", paramLabel = "N", description = "Number of clients.")
        @Range(from = 0, to = 10_000)
        private int clients;

        @Option(
                names = "--host",
                split = ",",
                paramLabel = "NAME",
                description =
                        "Names and addresses under which the nomad command reaches the agents, besides localhost.")
        private List<String> hosts = List.of();

        @Option(names = "--days", paramLabel = "N", description = "How long the certificates are valid.")
        @Range(from = 1, to = 3_650)
        private int days = 365;

        @Override
        public Integer call() throws OperatingFault, IOException {
            if (!PeerIdentity.isRegionName(region)) {
                throw new ParameterException(
                        spec.commandLine(), "--region " + region + ": use 1 to 64 small letters, digits and -");
            }
            for (String host : hosts) {
                if (host.isEmpty() || !host.chars().allMatch(c -> c > ' ' && c < 127)) {
                    throw new ParameterException(spec.commandLine(), "--host: " + host + " is no name of a host");
                }
            }
            List<String> reached = new ArrayList<>(List.of("localhost", "127.0.0.1"));
            reached.addAll(hosts);
            CertificateAuthority authority = CertificateAuthority.in(directory);
            for (int id = 1; id <= servers; id++) {
                issue(authority, region + "-server-" + id, uri(PeerRole.SERVER, id), with("server", reached));
            }
            for (int id = 1; id <= clients; id++) {
                issue(authority, region + "-client-" + id, uri(PeerRole.CLIENT, id), with("client", reached));
            }
            issue(authority, "operator", "", List.of("operator"));
            Path keys = directory.resolve(VariableKeys.FILE_NAME);
            boolean isNew = VariableKeys.create(keys);
            spec.commandLine().getOut().println(keys + (isNew ? "" : " exists"));
            return 0;
        }

        /** The nomad command expects this name of an agent that a server has told it. */
        private List<String> with(String role, List<String> reached) {
            List<String> names = new ArrayList<>(reached);
            names.add(role + "." + region + ".nomad");
            return names;
        }

        private String uri(PeerRole role, int id) {
            return new PeerName(CLUSTER, region, role, id).uri();
        }

        private void issue(CertificateAuthority authority, String name, String uri, List<String> names)
                throws OperatingFault, IOException {
            PrintWriter out = spec.commandLine().getOut();
            if (authority.has(name)) {
                out.println(directory.resolve(name + ".pem") + " exists");
            } else {
                authority.issue(name, new Names(uri, names), days);
                out.println(directory.resolve(name + ".pem"));
            }
        }
    }
}
