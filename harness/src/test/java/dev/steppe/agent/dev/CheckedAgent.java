package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.base.OperatingFault;
import dev.steppe.model.node.Node;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.server.ServerWorld;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** A development agent in this JVM, with a client for each region. Closing it fails if a server has halted. */
public class CheckedAgent implements AutoCloseable {
    private final HaltSwitch.Recorder halts = new HaltSwitch.Recorder();
    private final Map<String, ApiClient> apis = new LinkedHashMap<>();
    private final DevAgent agent;
    private final String firstRegion;

    /** Without ACLs, and with {@code nodeCount} simulated nodes in each region. */
    public CheckedAgent(Path directory, int nodeCount, String... regions) throws OperatingFault {
        this(new DevOptions(List.of(regions), false, nodeCount, 0, directory));
    }

    public CheckedAgent(DevOptions options) throws OperatingFault {
        this(options, UnaryOperator.identity());
    }

    /** With simulated nodes that {@code variant} has changed. */
    public CheckedAgent(DevOptions options, UnaryOperator<Node> variant) throws OperatingFault {
        agent = DevAgent.start(options, ServerWorld.real().with(halts), variant);
        agent.addresses().forEach((region, address) -> apis.put(region, new ApiClient(address)));
        firstRegion = options.regions().get(0);
    }

    /** The address of the first region. */
    public String address() {
        return agent.addresses().get(firstRegion);
    }

    /** The client of the first region. */
    public ApiClient api() {
        return api(firstRegion);
    }

    public ApiClient api(String region) {
        return apis.get(region);
    }

    @Override
    public void close() {
        agent.close();
        assertEquals(List.of(), halts.halts());
    }
}
