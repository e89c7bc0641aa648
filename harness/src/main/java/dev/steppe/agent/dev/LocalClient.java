package dev.steppe.agent.dev;

import dev.steppe.agent.process.AgentDirectory;
import dev.steppe.agent.process.MachineClient;
import dev.steppe.agent.state.NodeClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.AllocationUpdate;
import dev.steppe.client.ClientConfig;
import dev.steppe.client.ClientRuntime;
import dev.steppe.client.ClientSettings;
import dev.steppe.client.link.GatewayClient;
import dev.steppe.client.provider.TaskApi;
import dev.steppe.client.session.ClientIdentity;
import dev.steppe.client.session.ClientSession;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.placement.AllocationId;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/** This machine as a node of one region. Its tasks end with it, unlike those of other clients. */
final class LocalClient implements NodeClient, AutoCloseable {
    private final MachineClient machine;

    /**
     * The client of a region.
     *
     * @param number of the region from 0: each has its own ports
     */
    LocalClient(String region, int number, DevOptions options, GatewayClient servers, NanoClock clock)
            throws OperatingFault {
        Path directory = options.directory();
        Path own = directory.resolve("client-" + region);
        AgentDirectory.admitTasks(own);
        ClientSettings.Builder settings = ClientSettings.builder().hide(directory);
        options.providers().forEach(settings::provider);
        machine = MachineClient.open(
                ClientConfig.in(own)
                        .withRegion(region)
                        .withSettings(settings.build())
                        .withDriver("raw_exec", Map.of("enabled", "true")),
                declared(ClientIdentity.in(own), number, options.regions().size()),
                new ClientSession(servers, clock, System.err::println));
    }

    private static Node declared(String id, int number, int count) {
        Equipment.Ports all = Equipment.Ports.DEFAULT;
        int portCount = (all.dynamicMax() - all.dynamicMin() + 1) / count;
        int first = all.dynamicMin() + number * portCount;
        Node plain = Node.of(id, "dc1", new Resources(0, 0, 0));
        NodeNetwork.Address loopback = new NodeNetwork.Address(NodeNetwork.DEFAULT_ALIAS, "127.0.0.1", List.of());
        return plain.toBuilder()
                .name(hostName())
                .equipment(plain.equipment().toBuilder()
                        .networks(List.of(new NodeNetwork("host", "lo", List.of(loopback))))
                        .ports(new Equipment.Ports(first, first + portCount - 1, List.of()))
                        .build())
                .build();
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }

    void serveTasks(TaskApi api) {
        machine.serveTasks(api);
    }

    ClientSession session() {
        return machine.session();
    }

    @Override
    public ClientRuntime runtime() {
        return machine.runtime();
    }

    @Override
    public @Nullable AllocationUpdate latest(AllocationId id) {
        return machine.latest(id);
    }

    /** Stops all tasks and waits for their end, but not for ever. */
    @Override
    public void close() {
        machine.stopTasks("the development agent has ended");
        machine.close();
    }
}
