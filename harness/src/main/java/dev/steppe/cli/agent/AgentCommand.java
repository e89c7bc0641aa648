package dev.steppe.cli.agent;

import dev.steppe.agent.config.AgentConfig;
import dev.steppe.agent.config.AgentConfigReader;
import dev.steppe.agent.config.ConsulSection;
import dev.steppe.agent.config.ExpiryConfig;
import dev.steppe.agent.dev.DevAgent;
import dev.steppe.agent.dev.DevOptions;
import dev.steppe.agent.log.AgentLog;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.base.OperatingFault;
import dev.steppe.cli.options.DataDirectory;
import dev.steppe.cli.options.DirectoryOption;
import dev.steppe.client.provider.ProviderConfig;
import dev.steppe.console.Console;
import dev.steppe.console.ProcessSignals;
import dev.steppe.console.Range;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerWorld;
import dev.steppe.warmup.WarmUp;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code steppe agent}: servers with the HTTP API that the {@code nomad} command uses. */
@Command(
        name = "agent",
        description =
                "Runs a server, a client that runs tasks, or both, with the HTTP API that the nomad command uses.",
        footer = {
            "%nWith --dev, the agent runs a real server for each of --regions, on consecutive loopback"
                    + " ports. This machine is a node of each region, with raw_exec enabled, unless you pass"
                    + " --no-client. Tasks and data are removed at the end. Of the flags of nomad agent, --dev takes"
                    + " only -acl-enabled; of the settings, only those of retention and heartbeats.",
            "%nSimulated nodes accept every driver and run nothing. Half are in the datacenter dc1, and"
                    + " half in REGION-1. On them, services become healthy after min_healthy_time, and batch jobs"
                    + " succeed after a second. With simulate = \"unhealthy\" in its meta, a job, group or region"
                    + " becomes unhealthy. Their services are listed at 127.0.0.1, where nothing listens."
        },
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
public final class AgentCommand implements Callable<Integer> {
    private static final int PORT_MAX = 65_535;
    private static final int NAME_MAX_CHARS = 64;
    private static final long READY_POLL_MS = 20;

    @Spec
    private CommandSpec spec;

    @Option(
            names = {"--dev", "-dev"},
            description = "Run everything in this process, with its data in a temporary directory.")
    private boolean isDev;

    @Option(names = "--regions", paramLabel = "NAME", split = ",", description = "Names of the regions.")
    private List<String> regions = List.of("global");

    @Option(
            names = "--client",
            negatable = true,
            defaultValue = "true",
            fallbackValue = "true",
            description = "Whether this machine is a node of each region. Default: yes.")
    private boolean hasClient;

    @Option(names = "--nodes", paramLabel = "N", description = "Simulated nodes that each region has besides.")
    @Range(from = 0, to = 10_000)
    private int nodes;

    @Option(
            names = "--http",
            paramLabel = "PORT",
            description = "HTTP port of the first region; the others follow. 0 for any free ones.")
    @Range(from = 0, to = PORT_MAX)
    private int httpPort = 4_646;

    @Mixin
    private AgentSettings settings = new AgentSettings();

    @Mixin
    private NomadAgentFlags flags = new NomadAgentFlags();

    @Mixin
    private DirectoryOption directory = new DirectoryOption();

    @Override
    public Integer call() throws OperatingFault, IOException, InterruptedException {
        check();
        AgentLog.show(System.Logger.Level.INFO, System.err);
        if (!isDev) {
            runConfigured();
            return 0;
        }
        ExpiryConfig expiry = settings.readForDevelopment();
        StopSignal signal = StopSignal.install();
        try (DataDirectory data = directory.open();
                DevAgent agent = DevAgent.start(
                        new DevOptions(
                                regions,
                                hasClient,
                                nodes,
                                httpPort,
                                data.path(),
                                flags.hasAcls(),
                                devProviders(),
                                expiry),
                        ServerWorld.real().with(DataDirectory.haltSwitch()))) {
            PrintWriter out = spec.commandLine().getOut();
            agent.addresses()
                    .forEach((region, address) ->
                            out.println("steppe agent ready region=" + region + " http=" + address));
            out.flush();
            signal.await();
        }
        return 0;
    }

    /** A development agent has no files, so only the environment can tell it where Consul is. */
    private static List<ProviderConfig> devProviders() {
        List<String> problems = new ArrayList<>();
        List<ProviderConfig> providers = new ArrayList<>();
        ConsulSection.of(ConsulSection.withDefaultAddress(System.getenv()), problems)
                .ifPresent(providers::add);
        problems.forEach(problem -> System.getLogger("dev.steppe").log(System.Logger.Level.WARNING, problem));
        return providers;
    }

    private void runConfigured() throws OperatingFault, IOException, InterruptedException {
        Map<String, String> options = new LinkedHashMap<>(flags.settings());
        if (isGiven("--http")) {
            options.put("ports.http", Integer.toString(httpPort));
        }
        AgentConfigReader.Reading reading = settings.read(options);
        AgentConfig config = reading.config();
        AgentLog.show(config.logLevel(), System.err);
        reading.warnings().forEach(warning -> System.getLogger("dev.steppe").log(System.Logger.Level.WARNING, warning));
        StopSignal signal = StopSignal.install();
        // Without a handler, SIGHUP would end an agent that is starting, or that waits for new certificates.
        CompletableFuture<AgentProcess> started = new CompletableFuture<>();
        ProcessSignals.on(List.of("HUP"), () -> renew(started.join(), options));
        try (AgentProcess agent = AgentProcess.start(config, ServerWorld.real().with(HaltSwitch.process()))) {
            started.complete(agent);
            boolean isStopped = false;
            while (!isStopped && !agent.isReady()) {
                agent.checkJoin();
                isStopped = signal.isStoppedWithin(READY_POLL_MS);
            }
            if (!isStopped) {
                PrintWriter out = spec.commandLine().getOut();
                out.println("steppe agent ready region=" + config.region() + " http=" + agent.address());
                out.flush();
                WarmUp warmUp = new WarmUp(agent.warmUp());
                RegionServer server = agent.server();
                if (server != null && Objects.requireNonNull(config.server()).warmsUp()) {
                    warmUp.start(server);
                }
                try {
                    signal.await();
                } finally {
                    warmUp.cancel();
                }
            }
        }
    }

    /** Reads the certificates and the log level again. Nothing that runs is disturbed, whatever the files say. */
    private void renew(AgentProcess agent, Map<String, String> options) {
        System.Logger log = System.getLogger("dev.steppe");
        AgentConfig fresh = null;
        try {
            fresh = settings.read(options).config();
        } catch (OperatingFault | IOException fault) {
            log.log(
                    System.Logger.Level.ERROR,
                    "SIGHUP changes no setting, as the files cannot be used: " + fault.getMessage());
        }
        try {
            if (fresh == null) {
                agent.renewCertificates(); // A mistake in a setting must not let a certificate expire.
                log.log(System.Logger.Level.INFO, "only the certificates were reloaded");
                return;
            }
            AgentLog.show(fresh.logLevel(), System.err);
            agent.renewCertificates(fresh);
            log.log(
                    System.Logger.Level.INFO,
                    agent.needsRestart(fresh)
                            ? "the certificates and the log level were read again; other settings have changed, and"
                                    + " need a restart of the agent"
                            : "the certificates and the log level were read again");
        } catch (OperatingFault fault) {
            log.log(
                    System.Logger.Level.ERROR,
                    "SIGHUP changed nothing more, as the files cannot be used: " + fault.getMessage());
        }
    }

    private boolean isGiven(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }

    /** An option that has no meaning for a configured agent; empty if none is given. */
    private String developmentOption() {
        return Stream.of("--regions", "--client", "--nodes", "--dir")
                .filter(this::isGiven)
                .findFirst()
                .orElse("");
    }

    private static boolean isName(String region) {
        return !region.isEmpty()
                && region.length() <= NAME_MAX_CHARS
                && region.chars().allMatch(c -> c < 128 && (Character.isLetterOrDigit(c) || "-_".indexOf(c) >= 0));
    }

    private void check() {
        String violation = "";
        boolean hasFlags = isDev ? !flags.fitDev() : !flags.settings().isEmpty();
        if (isDev && hasFlags) {
            violation = "--dev takes no flag that stands for a setting: write -server -client -data-dir DIR instead";
        } else if (!isDev && !settings.isGiven() && !hasFlags) {
            violation = "an agent needs --dev, or --config with a file or a directory";
        } else if (!isDev && !developmentOption().isEmpty()) {
            violation = developmentOption() + " is for --dev: set it in the configuration, or with --set";
        } else if (!regions.stream().allMatch(AgentCommand::isName)) {
            violation = "--regions " + String.join(",", regions)
                    + ": the name of a region has 1 to 64 letters, digits, - and _";
        } else if (new HashSet<>(regions).size() < regions.size()) {
            violation = "--regions names a region twice: " + String.join(",", regions);
        } else if (httpPort + regions.size() - 1 > PORT_MAX) {
            violation = "--http " + httpPort + " leaves no port for region " + regions.get(regions.size() - 1)
                    + ": choose a smaller one";
        }
        if (!violation.isEmpty()) {
            throw new ParameterException(spec.commandLine(), violation);
        }
    }
}
