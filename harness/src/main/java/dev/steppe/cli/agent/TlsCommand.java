package dev.steppe.cli.agent;

import dev.steppe.agent.tls.CertificateAuthority;
import dev.steppe.agent.tls.CertificateAuthority.Names;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import dev.steppe.console.Range;
import dev.steppe.text.DurationText;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerName;
import dev.steppe.transport.PeerRole;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code steppe tls}: certificates for agents. Each subcommand prints the files that it has written. */
@Command(
        name = "tls",
        description = "Makes, renews and revokes certificates for agents.",
        mixinStandardHelpOptions = true,
        subcommands = {
            TlsCommand.Create.class,
            TlsCommand.Renew.class,
            TlsCommand.Revoke.class,
            TlsCommand.Authority.class
        },
        exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
public final class TlsCommand extends ParentCommand {
    private static final Duration DEFAULT_VALIDITY = Duration.ofDays(365);
    private static final List<String> LOCAL = List.of("localhost", "127.0.0.1");

    /** What the subcommands share. */
    abstract static class InDirectory implements Callable<Integer> {
        @Spec
        CommandSpec spec;

        @Option(names = "--dir", required = true, paramLabel = "DIR", description = "Where the files are.")
        Path directory;

        void print(Object line) {
            spec.commandLine().getOut().println(line);
        }

        ParameterException usage(String message) {
            return new ParameterException(spec.commandLine(), message);
        }

        void checkHosts(String option, List<String> hosts) {
            for (String host : hosts) {
                boolean isName = !host.isEmpty()
                        && host.chars()
                                .allMatch(c -> c < 128 && (Character.isLetterOrDigit(c) || "-_.*".indexOf(c) >= 0));
                if (!isName && NetUtil.createByteArrayFromIpAddressString(host) == null) {
                    throw usage(option + ": " + host + " is no name of a host");
                }
            }
        }

        /** People's tools check only the host, so they would take such a node for the server. */
        void checkNoneOfServers(List<String> hosts, Set<String> ofServers) {
            for (String host : hosts) {
                if (coversAny(host, ofServers)) {
                    throw usage(host + " is in the certificate of a server, so a client may not have it: leave it out,"
                            + " or renew the servers with a --host that lacks it");
                }
            }
        }

        /** For hosts that servers get after clients have got them. */
        void warnOfClientsWithHostsOfServers(CertificateAuthority authority) throws OperatingFault, IOException {
            Set<String> ofServers = hostsOfServers(authority, List.of());
            for (String holder : authority.holders()) {
                Names names = authority.names(holder);
                if (hasRole(names, PeerRole.CLIENT)
                        && names.hosts().stream().anyMatch(host -> coversAny(host, ofServers))) {
                    spec.commandLine()
                            .getErr()
                            .println("warning: " + holder + " is valid for a host of the servers: run steppe tls renew "
                                    + holder);
                }
            }
        }
    }

    /** The options for the validity of new certificates. */
    static final class Validity {
        private static final Duration MAX = Duration.ofDays(3_650);

        @Spec(Spec.Target.MIXEE)
        private CommandSpec spec;

        @Option(
                names = "--days",
                paramLabel = "N",
                description = "How long the certificates are valid. Default: 365, and 3650 for an authority.")
        @Range(from = 1, to = 3_650)
        private @Nullable Integer days;

        @Option(names = "--valid-for", paramLabel = "TIME", description = "The same as a time, such as 2m or 72h.")
        private @Nullable String time;

        boolean isGiven() {
            return days != null || time != null;
        }

        Duration or(Duration whenAbsent) {
            if (time == null) {
                return days == null ? whenAbsent : Duration.ofDays(days);
            }
            Duration given = Duration.ofNanos(DurationText.nanosOf(time));
            if (days != null || given.toSeconds() < 1 || given.compareTo(MAX) > 0) {
                throw new ParameterException(
                        spec.commandLine(), "--valid-for " + time + ": write a time from 1s to 87600h, and no --days");
            }
            return given;
        }
    }

    private static boolean hasRole(Names names, PeerRole role) {
        return PeerName.parse(names.uri()).filter(name -> name.role() == role).isPresent();
    }

    /** One spelling for each name and address. */
    private static String normalized(String host) {
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
        return address == null ? host.toLowerCase(Locale.ROOT) : address.getHostAddress();
    }

    /** Whether a certificate for {@code host}, which may be a wildcard, is valid for one of {@code others}. */
    private static boolean coversAny(String host, Set<String> others) {
        String name = normalized(host);
        return others.stream()
                .anyMatch(other -> name.equals(other)
                        || (other.indexOf('.') > 0 && name.equals("*" + other.substring(other.indexOf('.')))));
    }

    /** The hosts of all servers, and {@code more}; without the local ones, which every agent has. */
    private static Set<String> hostsOfServers(CertificateAuthority authority, List<String> more)
            throws OperatingFault, IOException {
        List<String> hosts = new ArrayList<>(more);
        for (String holder : authority.holders()) {
            Names names = authority.names(holder);
            if (hasRole(names, PeerRole.SERVER)) {
                hosts.addAll(names.hosts());
            }
        }
        Set<String> found = new HashSet<>();
        hosts.forEach(host -> found.add(normalized(host)));
        LOCAL.forEach(found::remove);
        return found;
    }

    /** With the name that the nomad command expects of an agent with this role. */
    private static Names namesOf(PeerName member, List<String> hosts) {
        List<String> names = new ArrayList<>(LOCAL);
        names.addAll(hosts);
        names.add(member.role().name().toLowerCase(Locale.ROOT) + "." + member.region() + ".nomad");
        return new Names(member.uri(), names);
    }

    /** {@code steppe tls create}. */
    @Command(
            name = "create",
            description = "Makes an authority, certificates for servers, clients and operators, an empty revocation"
                    + " list, and the key for the variables of servers. What exists stays.",
            mixinStandardHelpOptions = true,
            exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
    static final class Create extends InDirectory {
        private static final String CLUSTER = "steppe";

        @Option(names = "--region", paramLabel = "NAME", description = "Region of the servers and clients.")
        private String region = "global";

        @Option(names = "--servers", paramLabel = "N", description = "Number of servers: their ids are 1 to N.")
        @Range(from = 0, to = 127)
        private int servers;

        @Option(names = "--clients", paramLabel = "N", description = "Number of clients.")
        @Range(from = 0, to = 10_000)
        private int clients;

        @Option(
                names = "--operator",
                split = ",",
                paramLabel = "NAME",
                description = "People who get a certificate of their own, operator-NAME.")
        private List<String> operators = List.of();

        @Option(
                names = "--host",
                split = ",",
                paramLabel = "NAME",
                description = "Names and addresses under which people reach the servers, besides localhost. Without"
                        + " --servers, those of the clients.")
        private List<String> hosts = List.of();

        @Mixin
        private Validity validity = new Validity();

        /** Scripts for earlier releases name the servers' hosts in every call, so these are left out, not refused. */
        private List<String> hostsOfNoServer(CertificateAuthority authority) throws OperatingFault, IOException {
            Set<String> ofServers = hostsOfServers(authority, List.of());
            List<String> kept = new ArrayList<>();
            for (String host : hosts) {
                if (coversAny(host, ofServers)) {
                    spec.commandLine()
                            .getErr()
                            .println("warning: " + host + " is in the certificate of a server, so no client gets it");
                } else {
                    kept.add(host);
                }
            }
            return kept;
        }

        @Override
        public Integer call() throws OperatingFault, IOException {
            if (!PeerIdentity.isRegionName(region)) {
                throw usage("--region " + region + ": use 1 to 64 small letters, digits and -");
            }
            for (String operator : operators) {
                if (!PeerIdentity.isRegionName(operator) || ("-" + operator).endsWith("-key")) {
                    throw usage(
                            "--operator " + operator + ": use 1 to 64 small letters, digits and -, not ending in key");
                }
            }
            checkHosts("--host", hosts);
            Duration valid = validity.or(DEFAULT_VALIDITY);
            CertificateAuthority authority = CertificateAuthority.in(directory);
            List<String> ofClients = servers == 0 && clients > 0 ? hostsOfNoServer(authority) : List.of();
            Map<String, Names> holders = new LinkedHashMap<>();
            for (int id = 1; id <= servers; id++) {
                holders.put(
                        region + "-server-" + id, namesOf(new PeerName(CLUSTER, region, PeerRole.SERVER, id), hosts));
            }
            for (int id = 1; id <= clients; id++) {
                holders.put(
                        region + "-client-" + id,
                        namesOf(new PeerName(CLUSTER, region, PeerRole.CLIENT, id), ofClients));
            }
            holders.put("operator", new Names("", List.of("operator")));
            operators.forEach(operator -> holders.put("operator-" + operator, new Names("", List.of("operator"))));
            for (Map.Entry<String, Names> holder : holders.entrySet()) {
                boolean exists = authority.has(holder.getKey());
                if (!exists) {
                    authority.issue(holder.getKey(), holder.getValue(), valid);
                }
                print(authority.file(holder.getKey()) + (exists ? " exists" : ""));
            }
            if (servers > 0 && !hosts.isEmpty()) {
                warnOfClientsWithHostsOfServers(authority);
            }
            if (authority.prepareList()) {
                print(authority.listFile());
            }
            Path keys = directory.resolve(VariableKeys.FILE_NAME);
            print(keys + (VariableKeys.create(keys) ? "" : " exists"));
            return 0;
        }
    }

    /** {@code steppe tls renew}. */
    @Command(
            name = "renew",
            description = "Replaces keys and certificates with new ones of the same names, from the newest authority.",
            mixinStandardHelpOptions = true,
            exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
    static final class Renew extends InDirectory {
        @Parameters(
                paramLabel = "NAME",
                description = "Such as global-server-1. Default: all that are trusted and not revoked.")
        private List<String> named = List.of();

        @Option(
                names = "--host",
                split = ",",
                paramLabel = "NAME",
                description = "New names and addresses for the named agents, besides localhost.")
        private List<String> hosts = List.of();

        @Mixin
        private Validity validity = new Validity();

        @Override
        public Integer call() throws OperatingFault, IOException {
            checkHosts("--host", hosts);
            if (!hosts.isEmpty() && named.isEmpty()) {
                throw usage("--host needs the agents that get it: name them, such as global-server-1");
            }
            Duration valid = validity.or(DEFAULT_VALIDITY);
            CertificateAuthority authority = CertificateAuthority.open(directory);
            Map<String, Names> holders = new LinkedHashMap<>();
            for (String holder : named.isEmpty() ? authority.holders() : named) {
                if (named.isEmpty() && authority.isRevoked(holder)) {
                    print(authority.file(holder) + " is revoked, and is renewed only if it is named");
                } else if (named.isEmpty() && !authority.isTrusted(holder)) {
                    print(authority.file(holder)
                            + " is from no authority in ca.pem, and is renewed only if it is named");
                } else {
                    holders.put(holder, authority.names(holder));
                }
            }
            if (holders.isEmpty()) {
                throw new OperatingFault("nothing in " + directory + " was renewed: name the holders");
            }
            boolean hasServer = holders.values().stream().anyMatch(names -> hasRole(names, PeerRole.SERVER));
            Set<String> ofServers = hostsOfServers(authority, hasServer ? hosts : List.of());
            holders.replaceAll((holder, names) -> renewed(holder, names, ofServers));
            for (Map.Entry<String, Names> holder : holders.entrySet()) {
                authority.issue(holder.getKey(), holder.getValue(), valid);
                print(authority.file(holder.getKey()));
            }
            if (hasServer && !hosts.isEmpty()) {
                warnOfClientsWithHostsOfServers(authority);
            }
            return 0;
        }

        private Names renewed(String holder, Names names, Set<String> ofServers) {
            boolean isClient = hasRole(names, PeerRole.CLIENT);
            if (!hosts.isEmpty()) {
                checkNoneOfServers(isClient ? hosts : List.of(), ofServers);
                return namesOf(
                        PeerName.parse(names.uri())
                                .orElseThrow(() -> usage("--host is for agents, and " + holder + " is none")),
                        hosts);
            }
            List<String> taken = names.hosts().stream()
                    .filter(host -> isClient && coversAny(host, ofServers))
                    .toList();
            if (!taken.isEmpty()) {
                spec.commandLine()
                        .getErr()
                        .println("warning: " + holder + " no longer has the servers' names " + taken);
            }
            return new Names(
                    names.uri(),
                    names.hosts().stream().filter(host -> !taken.contains(host)).toList());
        }
    }

    /** {@code steppe tls revoke}. */
    @Command(
            name = "revoke",
            description = "Adds certificates to the revocation list, crl.pem.",
            mixinStandardHelpOptions = true,
            exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
    static final class Revoke extends InDirectory {
        @Parameters(
                arity = "1..*",
                paramLabel = "NAME|FILE",
                description = "A holder, such as global-client-2, with its earlier certificates; or one certificate.")
        private List<String> named = List.of();

        @Option(names = "--replaced", description = "Only the earlier certificates of the holder, not its present one.")
        private boolean sparesPresent;

        @Override
        public Integer call() throws OperatingFault, IOException {
            CertificateAuthority authority = CertificateAuthority.open(directory);
            List<X509Certificate> certificates = new ArrayList<>();
            for (String name : named) {
                boolean isHolder = authority.has(name);
                if (!isHolder && (sparesPresent || !Files.isRegularFile(Path.of(name)))) {
                    throw new OperatingFault(
                            directory + " has no holder " + name + ": name one of its files without .pem");
                }
                List<X509Certificate> replaced = isHolder ? authority.replaced(name) : List.of();
                if (sparesPresent && replaced.isEmpty()) {
                    throw new OperatingFault(name + " has no earlier certificate that is valid: renew it first");
                }
                certificates.addAll(replaced);
                if (!sparesPresent) {
                    certificates.add(
                            CertificateAuthority.certificateIn(isHolder ? authority.file(name) : Path.of(name)));
                }
            }
            authority.revoke(certificates);
            print(authority.listFile());
            spec.commandLine()
                    .getErr()
                    .println("Not in force yet: give each agent this file as tls.crl_file, and a SIGHUP.");
            return 0;
        }
    }

    /** {@code steppe tls authority}. */
    @Command(
            name = "authority",
            description = "Replaces the authority: add, then steppe tls renew, then retire.",
            mixinStandardHelpOptions = true,
            subcommands = {Add.class, Retire.class},
            exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
    static final class Authority extends ParentCommand {}

    /** {@code steppe tls authority add}. */
    @Command(
            name = "add",
            description = "Adds a new authority to ca.pem, which issues all certificates from now on.",
            mixinStandardHelpOptions = true,
            exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
    static final class Add extends InDirectory {
        @Option(names = "--cert", paramLabel = "FILE", description = "An authority of your own.")
        private @Nullable Path certificate;

        @Option(names = "--key", paramLabel = "FILE", description = "Its key.")
        private @Nullable Path key;

        @Mixin
        private Validity validity = new Validity();

        @Override
        public Integer call() throws OperatingFault, IOException {
            Duration valid = validity.or(CertificateAuthority.DEFAULT_VALIDITY);
            if ((certificate == null) != (key == null) || (key != null && validity.isGiven())) {
                throw usage("an authority of your own needs both --cert and --key, and has its validity already");
            }
            CertificateAuthority authority = CertificateAuthority.open(directory);
            if (certificate == null || key == null) {
                authority.addAuthority(valid);
            } else {
                authority.addAuthority(certificate, key);
            }
            printTrust(this, authority);
            return 0;
        }
    }

    /** {@code steppe tls authority retire}. */
    @Command(
            name = "retire",
            description = "Removes the former authorities from ca.pem and crl.pem, and deletes their key.",
            mixinStandardHelpOptions = true,
            exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
    static final class Retire extends InDirectory {
        @Override
        public Integer call() throws OperatingFault, IOException {
            CertificateAuthority authority = CertificateAuthority.open(directory);
            authority.retireOthers();
            printTrust(this, authority);
            return 0;
        }
    }

    private static void printTrust(InDirectory command, CertificateAuthority authority) {
        command.print(authority.bundleFile());
        if (Files.exists(authority.listFile())) {
            command.print(authority.listFile());
        }
    }
}
