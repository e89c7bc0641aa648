package dev.steppe.cli.tools;

import dev.steppe.agent.remote.OperatorTls;
import dev.steppe.base.OperatingFault;
import dev.steppe.cli.operator.TlsOptions;
import dev.steppe.load.RemoteTarget;
import dev.steppe.transport.tls.TlsConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The running region that a load run drives instead of servers of its own. */
final class LoadTargetOptions {
    private static final List<String> OF_CONNECTION =
            List.of("--region", "--token", "--ca-cert", "--client-cert", "--client-key");
    private static final List<String> OF_RUN =
            List.of("--namespace", "--node-cert", "--node-key", "--submit-only", "--allow-busy", "--clean");
    private static final List<String> OF_OWN_SERVERS = List.of(
            "--replicas",
            "--planners",
            "--layout",
            "--durability",
            "--dir",
            "--via",
            "--prefill",
            "--warm",
            "--hlog",
            "--compare");
    private static final List<String> OF_NODES =
            List.of("--nodes", "--clients", "--heartbeats", "--node-cert", "--node-key", "--ramp");
    private static final Set<String> OF_CLEAN = Set.of("--address", "--clean", "--json", "--quiet", "--debug");

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    // No default from the environment: load must never reach a real region by accident.
    @Option(
            names = {"--address", "-address"},
            paramLabel = "URL",
            description = "Drive the running region of this agent on up to 64 connections, instead of servers in"
                    + " this process. Never taken from the environment. Not with the profiles backlog and"
                    + " services, --prefill, --warm, --hlog, or options about the command's own servers.")
    private @Nullable String address;

    @Option(
            names = {"--region", "-region"},
            paramLabel = "NAME",
            defaultValue = "${env:NOMAD_REGION:-}",
            description = "The region of --address. Default: NOMAD_REGION, or the agent's.")
    private String region = "";

    @Option(
            names = {"--namespace", "-namespace"},
            paramLabel = "NAME",
            defaultValue = "${env:NOMAD_NAMESPACE:-}",
            description = "The namespace of the jobs of --address. Default: NOMAD_NAMESPACE, or default.")
    private String namespace = "";

    @Option(
            names = {"--token", "-token"},
            paramLabel = "SECRET",
            description = "The secret of an ACL token. Default: STEPPE_TOKEN or NOMAD_TOKEN.")
    private String token =
            System.getenv().getOrDefault("STEPPE_TOKEN", System.getenv().getOrDefault("NOMAD_TOKEN", ""));

    @Mixin
    private TlsOptions tls = new TlsOptions();

    @Option(
            names = "--node-cert",
            paramLabel = "FILE",
            description = "The certificate of a client, with which the simulated nodes register if the region has TLS.")
    private @Nullable Path nodeCertificate;

    @Option(names = "--node-key", paramLabel = "FILE", description = "Its key.")
    private @Nullable Path nodeKey;

    @Option(names = "--submit-only", description = "Register no nodes, and measure submissions. Works with Nomad, too.")
    private boolean isSubmitOnly;

    @Option(
            names = "--allow-busy",
            description = "Run although the region has other jobs, which the load may delay. With ACLs and a region"
                    + " that may have real nodes, any token but a management token needs this too, since it may"
                    + " not see all jobs.")
    private boolean allowsBusy;

    @Option(names = "--clean", description = "Run nothing, and remove the jobs and nodes that killed runs have left.")
    private boolean isClean;

    LoadTargetOptions() {}

    boolean isGiven() {
        return address != null;
    }

    boolean isSubmitOnly() {
        return isSubmitOnly;
    }

    boolean allowsBusy() {
        return allowsBusy;
    }

    boolean isClean() {
        return isClean;
    }

    /** Refuses options that would have no effect. */
    void check() {
        if (address == null) {
            refuse(OF_CONNECTION, "is about a running region: add --address URL");
            refuse(OF_RUN, "is about a running region: add --address URL");
            return;
        }
        refuse(OF_OWN_SERVERS, "does not apply to a running region: leave out this option or --address");
        if (isSubmitOnly) {
            refuse(OF_NODES, "needs simulated nodes: leave out this option or --submit-only");
        }
        if (isClean) {
            List<String> others = command.commandLine().getParseResult().matchedOptions().stream()
                    .map(OptionSpec::longestName)
                    .filter(name -> !OF_CLEAN.contains(name) && !OF_CONNECTION.contains(name))
                    .toList();
            refuse(others, "has no effect with --clean: leave it out");
        }
    }

    private void refuse(List<String> options, String reason) {
        for (String option : options) {
            if (command.commandLine().getParseResult().hasMatchedOption(option)) {
                throw new ParameterException(command.commandLine(), option + " " + reason);
            }
        }
    }

    RemoteTarget target() throws OperatingFault {
        String given = Objects.requireNonNull(address);
        OperatorTls files = tls.files();
        TlsConfig nodeTls = null;
        if (!given.startsWith("https:")) {
            refuse(List.of("--node-cert", "--node-key"), "is for a region with TLS: write --address https://HOST:PORT");
        } else if (!isSubmitOnly && !isClean) {
            if (nodeCertificate == null
                    || nodeKey == null
                    || files.authorities().isEmpty()) {
                throw new ParameterException(
                        command.commandLine(),
                        "with TLS, simulated nodes need the certificate of a client: add --ca-cert, --node-cert and"
                                + " --node-key, or --submit-only");
            }
            nodeTls = new TlsConfig.Pem(Path.of(files.authorities()), nodeCertificate, nodeKey);
        }
        return new RemoteTarget(given, region, namespace.isEmpty() ? "default" : namespace, token, files, nodeTls);
    }
}
