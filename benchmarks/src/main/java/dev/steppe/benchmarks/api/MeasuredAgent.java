package dev.steppe.benchmarks.api;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.bench.ServerGroup;
import dev.steppe.child.ChildServer;
import dev.steppe.meter.ProcessorMeter;
import dev.steppe.transport.tcp.PortReservations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/**
 * An agent of Steppe or Nomad in a process of its own, on loopback, with an empty directory that goes with it. A
 * program is a {@code steppe.jar}, the launcher {@code steppe} of a package, or {@code nomad}.
 */
final class MeasuredAgent implements AutoCloseable {
    /** The JVM flags that the launcher gives an agent. */
    private static final String JVM_FLAGS = "-XX:+UseG1GC -XX:MaxInlineLevel=6 -XX:InlineSmallCode=800"
            + " -XX:FreqInlineSize=100 -Xms32m -XX:+UseTransparentHugePages";

    private static final long EVALUATIONS_TIMEOUT_NS = TimeUnit.MINUTES.toNanos(5);
    private static final long POLL_MS = 50;

    private static final String STEPPE_SERVER = "server { enabled = true }\n";
    private static final String NOMAD_SERVER = """
            server {
              enabled = true
              bootstrap_expect = 1
            }
            """;
    /** Keeps Nomad from looking for clouds, and from copying all of /usr for each task of exec. */
    private static final String NOMAD_CLIENT = """
            network_interface = "lo"
            cpu_total_compute = 8000
            options = {
              "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean,consul,vault,cni,bridge"
              "driver.allowlist" = "raw_exec,exec"
            }
            chroot_env = {
              "/bin/true" = "/bin/true"
              "/bin/sleep" = "/bin/sleep"
              "/etc/passwd" = "/etc/passwd"
              "/lib64" = "/lib64"
              "/lib/x86_64-linux-gnu/libc.so.6" = "/lib/x86_64-linux-gnu/libc.so.6"
              "/lib/x86_64-linux-gnu/ld-linux-x86-64.so.2" = "/lib/x86_64-linux-gnu/ld-linux-x86-64.so.2"
            }
            """;

    private final Path directory;
    private final int port;
    private final boolean isNomad;
    private final ChildServer child;
    private final AgentClient api;

    private MeasuredAgent(Path directory, int port, List<String> command) throws IOException, OperatingFault {
        this.directory = directory;
        this.port = port;
        api = AgentClient.of("http://127.0.0.1:" + port, "", "");
        ProcessBuilder builder = new ProcessBuilder(command);
        isNomad = command.get(0).endsWith("nomad");
        if (!isNomad) {
            builder.environment().put("CONSUL_HTTP_ADDR", "off");
            builder.environment().put(ServerGroup.WARM_UP_VARIABLE, "false");
        }
        child = ChildServer.start("the agent", builder, directory.resolve("log"));
    }

    /** The only server of a region without nodes; returns when it leads. */
    static MeasuredAgent withoutNodes(Path program) throws IOException, InterruptedException, OperatingFault {
        return leading(configured(program, server(program)));
    }

    /** The only server of a region, which is also its only client. */
    static MeasuredAgent withClient(Path program) throws IOException, InterruptedException, OperatingFault {
        return leading(configured(program, server(program) + client(program, "")));
    }

    /** An agent that is only a client; returns at once. */
    static MeasuredAgent clientOf(MeasuredAgent server, Path program)
            throws IOException, InterruptedException, OperatingFault {
        return configured(program, client(program, "\"127.0.0.1:" + (server.port + 1) + "\""));
    }

    private static String server(Path program) {
        return program.endsWith("nomad") ? NOMAD_SERVER : STEPPE_SERVER;
    }

    private static String client(Path program, String servers) {
        return """
                client {
                  enabled = true
                  servers = [%s]
                  %s
                }
                plugin "raw_exec" {
                  config { enabled = true }
                }
                """.formatted(servers, program.endsWith("nomad") ? NOMAD_CLIENT : "");
    }

    /** Nothing listens at {@code consulPort}. Nomad would otherwise look for Consul at its default port. */
    private static String nomadAgent(int consulPort) {
        return String.format(Locale.ROOT, """
                advertise {
                  http = "127.0.0.1"
                  rpc = "127.0.0.1"
                  serf = "127.0.0.1"
                }
                consul {
                  address = "127.0.0.1:%d"
                  auto_advertise = false
                  server_auto_join = false
                  client_auto_join = false
                }
                disable_update_check = true
                """, consulPort);
    }

    private static MeasuredAgent configured(Path program, String roles)
            throws IOException, InterruptedException, OperatingFault {
        Path directory = Files.createTempDirectory("steppe-agent");
        for (Path entered : List.of(directory, Files.createDirectory(directory.resolve("data")))) {
            Files.setPosixFilePermissions(entered, PosixFilePermissions.fromString("rwxr-xr-x")); // by users of tasks
        }
        int port = PortReservations.reserve(4);
        String settings = String.format(Locale.ROOT, """
                bind_addr = "127.0.0.1"
                data_dir = "%s"
                ports {
                  http = %d
                  rpc = %d
                  serf = %d
                }
                """, directory.resolve("data"), port, port + 1, port + 2);
        Path config = Files.writeString(
                directory.resolve("agent.hcl"),
                settings + roles + (program.endsWith("nomad") ? nomadAgent(port + 3) : ""));
        return new MeasuredAgent(directory, port, command(program, "agent", "--config", config.toString()));
    }

    /** A development agent of Steppe, whose simulated nodes run each allocation to its end. */
    static MeasuredAgent withNodes(Path program, int nodeCount)
            throws IOException, InterruptedException, OperatingFault {
        Path directory = Files.createTempDirectory("steppe-submissions");
        int port = PortReservations.reserve(3);
        List<String> command = command(program, "agent", "--dev", "--no-client", "--nodes=" + nodeCount);
        command.addAll(List.of("--http=" + port, "--dir=" + directory.resolve("data")));
        return leading(new MeasuredAgent(directory, port, command));
    }

    static List<String> command(Path program, String... arguments) {
        List<String> command = new ArrayList<>();
        if (program.toString().endsWith(".jar")) {
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            String flags = JVM_FLAGS + " " + System.getenv().getOrDefault("STEPPE_JAVA_OPTIONS", "") + " -jar";
            command.addAll(List.of(flags.split(" +", -1)));
        }
        command.add(program.toString());
        command.addAll(List.of(arguments));
        return command;
    }

    private static MeasuredAgent leading(MeasuredAgent server) throws IOException {
        try {
            server.child.awaitReady(server::leader);
            return server;
        } catch (IOException fault) {
            server.close();
            throw fault;
        }
    }

    private Optional<String> leader() {
        try {
            return Optional.of(api.text("/v1/status/leader")).filter(address -> address.contains(":"));
        } catch (OperatingFault notYet) {
            return Optional.empty();
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt(); // Ends the wait.
            return Optional.empty();
        }
    }

    AgentClient api() {
        return api;
    }

    /** Nomad with its version, or Steppe. In this field Steppe reports the release of Nomad whose API it has. */
    String version() throws InterruptedException, OperatingFault {
        if (!isNomad) {
            return "Steppe";
        }
        return "Nomad " + api.read("/v1/agent/self").at("/member/Tags/build").asText("of unknown version");
    }

    /** Returns when no evaluation is pending. A server responds to a submission before it evaluates the job. */
    void awaitEvaluations() throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        try {
            while (!api.read("/v1/evaluations?status=pending&per_page=1").isEmpty()) {
                if (System.nanoTime() - startNs > EVALUATIONS_TIMEOUT_NS) {
                    throw new IOException("the agent has not evaluated its jobs: choose fewer --seconds");
                }
                Thread.sleep(POLL_MS);
            }
        } catch (OperatingFault fault) {
            throw new IOException(fault.getMessage(), fault);
        }
    }

    long pid() {
        return child.pid();
    }

    ProcessorMeter meter() throws IOException {
        return meterOf(pid());
    }

    /** Attaches to the agent's JVM; the connection ends with the process. */
    @SuppressWarnings("BanJNDI") // The address is that of a process which the benchmark started.
    static ProcessorMeter meterOf(long pid) throws IOException {
        try {
            VirtualMachine machine = VirtualMachine.attach(Long.toString(pid));
            try {
                JMXServiceURL address = new JMXServiceURL(machine.startLocalManagementAgent());
                // The periodic check of the connection would warn of the end of the process.
                Map<String, ?> unchecked = Map.of("jmx.remote.x.client.connection.check.period", 0L);
                return ProcessorMeter.of(
                        JMXConnectorFactory.connect(address, unchecked).getMBeanServerConnection());
            } finally {
                machine.detach();
            }
        } catch (AttachNotSupportedException fault) {
            throw new IOException("process " + pid + " is no JVM that can be measured: name a steppe.jar", fault);
        }
    }

    /** The agent, its descendants, and the processes that it has detached, which name its directory. */
    List<ProcessHandle> processes() {
        Stream<ProcessHandle> detached =
                ProcessHandle.allProcesses().filter(other -> commandLine(other).contains(directory.toString()));
        return Stream.concat(child.handle().descendants(), detached).distinct().toList();
    }

    private static String commandLine(ProcessHandle process) {
        return process.info().commandLine().orElse("");
    }

    /** Processor time of all threads so far, those of compiler and collector included. */
    long processorNs() throws IOException {
        long processorNs = child.processorNs();
        child.checkRunning();
        return processorNs;
    }

    /** Clients mount the secrets of tasks, and Nomad their shared directory as well. */
    private void unmount() throws IOException {
        Path table = Path.of("/proc/self/mounts");
        List<String> command = new ArrayList<>();
        for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
            String point = line.split(" ", -1)[1];
            if (point.startsWith(directory + "/")) {
                command.add(0, point);
            }
        }
        if (!command.isEmpty()) {
            command.addAll(0, List.of("umount", "--lazy"));
            new ProcessBuilder(command).inheritIO().start().onExit().join();
        }
    }

    @Override
    public void close() throws IOException {
        List<ProcessHandle> helpers = child.handle().descendants().toList();
        child.kill();
        helpers.forEach(ProcessHandle::destroyForcibly);
        unmount();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
