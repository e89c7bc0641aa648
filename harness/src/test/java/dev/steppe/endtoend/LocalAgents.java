package dev.steppe.endtoend;

import dev.steppe.agent.config.AgentConfigReader;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.base.OperatingFault;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.server.ServerWorld;
import dev.steppe.transport.tcp.PortReservations;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Agents in this process, each configured by a file. */
public final class LocalAgents implements AutoCloseable {
    /** What a link to any agent must present. */
    static final long FEDERATION_ID = 1;

    private final Path directory;
    private final HaltSwitch.Recorder halts = new HaltSwitch.Recorder();
    private final List<AgentProcess> agents = new ArrayList<>();

    private final ServerWorld world;

    public LocalAgents(Path directory) {
        this(directory, ServerWorld.real());
    }

    /** With the clocks of {@code world}. */
    LocalAgents(Path directory, ServerWorld world) {
        this.world = world;
        this.directory = directory;
    }

    /** Starts an agent with a free port for its API; returns at once. */
    AgentProcess start(String name, String content) throws OperatingFault, IOException {
        return start(name, PortReservations.reserve(2), content);
    }

    /** The same with a chosen port. */
    public AgentProcess start(String name, int httpPort, String content) throws OperatingFault, IOException {
        Path file = Files.writeString(
                directory.resolve(name + ".hcl"),
                "name = \"%s\"\ndata_dir = \"%s\"\nports { http = %d }\n"
                                .formatted(name, directory.resolve(name), httpPort)
                        + content);
        AgentProcess agent = AgentProcess.start(
                AgentConfigReader.read(List.of(file), Map.of(), Map.of()).config(), world.with(halts));
        agents.add(agent);
        return agent;
    }

    /** The API of an agent as soon as it takes requests. */
    public static ApiClient ready(AgentProcess agent) {
        Eventually.holds("the agent at " + agent.address() + " is ready", agent::isReady);
        return new ApiClient(agent.address());
    }

    /** {@code count} free ports in a row. */
    public static int firstOf(int count) throws OperatingFault {
        return PortReservations.reserve(count);
    }

    /** Ends one of them now. */
    public void end(AgentProcess agent) {
        agents.remove(agent);
        agent.close();
    }

    /** What made a server stop by itself. */
    List<HaltSwitch.Halt> halts() {
        return halts.halts();
    }

    @Override
    public void close() {
        for (int i = agents.size() - 1; i >= 0; i--) {
            agents.get(i).close();
        }
    }
}
