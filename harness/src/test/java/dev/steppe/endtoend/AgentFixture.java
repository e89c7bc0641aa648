package dev.steppe.endtoend;

import dev.steppe.base.OperatingFault;
import dev.steppe.child.ChildServer;
import dev.steppe.cli.SteppeMain;
import dev.steppe.processes.JavaCommand;
import dev.steppe.transport.tcp.PortReservations;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Agents in processes of their own, which listen on a loopback address that no other fixture has. Closing the fixture
 * kills them and their tasks. For agents in the JVM of the test, see {@link LocalAgents}.
 */
final class AgentFixture implements AutoCloseable {
    private static final String HEAP = "-Xmx192m";

    private final Path directory;
    private final List<String> program;
    private final String host;
    /** A test that has timed out may still start an agent while the fixture closes. */
    private final List<RunningAgent> agents = new CopyOnWriteArrayList<>();

    private AgentFixture(Path directory, List<String> program) throws OperatingFault {
        this.directory = directory;
        this.program = program;
        int port = PortReservations.reserve(1); // Nobody else has this number.
        host = "127." + port / 256 + "." + port % 256 + ".1";
    }

    /** Runs the classes of this build, with {@code plugins} on their class path. */
    static AgentFixture ofClasses(Path directory, Path... plugins) throws OperatingFault {
        StringBuilder classPath = new StringBuilder(JavaCommand.ownClassPath());
        for (Path plugin : plugins) {
            classPath.append(File.pathSeparator).append(plugin);
        }
        return new AgentFixture(
                directory,
                JavaCommand.of(SteppeMain.class)
                        .options(HEAP)
                        .classPath(classPath.toString())
                        .words());
    }

    /** Runs the jar of a release. */
    static AgentFixture ofJar(Path directory, Path jar) throws OperatingFault {
        JavaCommand java = JavaCommand.of(SteppeMain.class).options(HEAP);
        return new AgentFixture(
                directory, java.classPath(jar.toAbsolutePath().toString()).words());
    }

    /** Runs the program {@code steppe} of a {@link ProgramDirectory}. */
    static AgentFixture ofProgram(Path directory, Path program) throws OperatingFault {
        return new AgentFixture(directory, List.of(program.toString()));
    }

    /** The address that the agents listen on. */
    String host() {
        return host;
    }

    /**
     * Writes the file of an agent: its name, data directory and address, then {@code content}, where HOST is the
     * address.
     */
    Path configure(String name, String content) throws IOException {
        String common = """
                name      = "%s"
                data_dir  = "%s"
                bind_addr = "%s"
                """.formatted(name, directory.resolve(name), host);
        return Files.writeString(file(name), common + content.replace("\"HOST:", "\"" + host + ":"));
    }

    /** Configures an agent and starts it; returns at once. */
    RunningAgent start(String name, String content) throws IOException {
        configure(name, content);
        return start(name);
    }

    /** Starts an agent that has its file already; returns at once. */
    RunningAgent start(String name) throws IOException {
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of("agent", "-config", file(name).toString()));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("STEPPE_JAVA_OPTIONS", HEAP + " -XX:TieredStopAtLevel=1");
        builder.environment().put("CONSUL_HTTP_ADDR", "off"); // Only a file may name a Consul.
        builder.environment().put("STEPPE_SERVER_WARM_UP", "false");
        Path log = Files.createTempFile(directory, name + "-", ".err");
        RunningAgent agent = new RunningAgent(ChildServer.start("the agent " + name, builder, log, line -> false));
        agents.add(agent);
        return agent;
    }

    /** Waits until all agents that were started so far serve requests. */
    void awaitReady() throws IOException {
        for (RunningAgent agent : agents) {
            agent.ready();
        }
    }

    private Path file(String name) {
        return directory.resolve(name + ".hcl");
    }

    @Override
    public void close() {
        agents.forEach(RunningAgent::kill);
        TaskProcesses.kill(directory); // Tasks outlive their clients.
    }
}
