package dev.steppe.client.network;

import com.fasterxml.jackson.core.JsonProcessingException;
import dev.steppe.client.driver.TaskLaunch;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The networks of a client's allocations, each known by a name that is fit for a file. They outlive the client. Any
 * thread, but one call at a time for each name; all methods except {@link #find} block.
 */
public final class AllocationNetworks {
    private static final System.Logger LOG = System.getLogger(AllocationNetworks.class.getName());
    /** Ends the name of the empty file which records that a network is left to a driver. */
    private static final String OF_DRIVER = ".driver";

    private final Path directory;
    private final NetworkConfig config;
    private final boolean isWildcard;
    private final Map<String, Network> networks = new ConcurrentHashMap<>();
    /** Left by an earlier client, and of no use to an allocation. */
    private final Queue<String> stale = new ConcurrentLinkedQueue<>();

    private final Object staleLock = new Object();
    /** The plugins check for a chain of iptables and then create it, so two of them at once may fail. */
    private final Object bridgeLock = new Object();

    /**
     * The network of one allocation.
     *
     * @param namespace null if the driver of its only task provides the network
     * @param dns the resolver for tasks whose group sets none
     */
    public record Network(@Nullable Path namespace, NetworkStatus status, TaskLaunch.Dns dns) {
        private static final Network OF_DRIVER = new Network(null, NetworkStatus.NONE, TaskLaunch.Dns.NONE);
    }

    /**
     * Touches no file. The directory is created with the first network.
     *
     * @param isWildcard whether mapped ports are on all addresses of the node
     */
    public AllocationNetworks(Path directory, NetworkConfig config, boolean isWildcard) {
        this.isWildcard = isWildcard;
        this.directory = directory;
        this.config = config;
    }

    /**
     * Finds the networks of an earlier client. Those that are incomplete, lost by a reboot or not wanted become stale.
     *
     * @return whether any is stale
     * @throws IOException also if a wanted one cannot be examined: tasks may be running in it
     */
    public boolean restore(Set<String> wanted) throws IOException {
        if (Files.notExists(directory) || Files.isRegularFile(directory)) {
            return false;
        }
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                restore(entry.getFileName().toString(), wanted);
            }
        }
        networks.keySet().stream().filter(name -> !wanted.contains(name)).forEach(stale::add);
        networks.keySet().retainAll(wanted);
        return !stale.isEmpty();
    }

    private void restore(String name, Set<String> wanted) throws IOException {
        if (name.endsWith(OF_DRIVER)) {
            networks.put(name.substring(0, name.length() - OF_DRIVER.length()), Network.OF_DRIVER);
            return;
        }
        try {
            Optional<Attachment.State> state = attachment(name).intact();
            if (state.isPresent()) {
                publish(name, state.get());
                return;
            }
        } catch (IOException e) {
            if (wanted.contains(name) && !(e instanceof JsonProcessingException)) {
                throw new IOException(
                        "the network in " + directory.resolve(name) + " cannot be examined (" + e
                                + "), so no task was touched. Make it readable",
                        e);
            }
            LOG.log(Level.WARNING, "the record in {0} cannot be read: {1}", directory.resolve(name), e);
        }
        stale.add(name);
    }

    /** Removes the stale networks. No new network is created meanwhile: it might get the address of one of them. */
    public void removeStale() throws InterruptedIOException {
        synchronized (staleLock) {
            for (String name = stale.poll(); name != null; name = stale.poll()) {
                remove(name);
            }
        }
    }

    /** The network, if it is complete. */
    public Optional<Network> find(String name) {
        return Optional.ofNullable(networks.get(name));
    }

    /** The ports as a network of an allocation maps them: without an address if they are on all. */
    public List<TaskLaunch.Port> mapped(List<TaskLaunch.Port> ports) {
        return ports.stream()
                .map(port -> isWildcard && !port.address().contains(":")
                        ? new TaskLaunch.Port(port.label(), "", port.number(), port.to())
                        : port)
                .toList();
    }

    /** Records that the driver of the allocation's only task provides its network, whatever is installed later. */
    public void leaveToDriver(String name) throws IOException {
        createDirectory();
        Files.write(directory.resolve(name + OF_DRIVER), new byte[0]);
        networks.put(name, Network.OF_DRIVER);
    }

    /** Creates a namespace and connects it. After a failure nothing is left of it, or a warning is logged. */
    public void create(String name, NetworkRequest request) throws IOException {
        CniNetwork network = NetworkOffer.of(config).network(request.mode());
        removeStale();
        createDirectory();
        Attachment attachment = attachment(name);
        attachment.remove();
        try {
            Attachment.State state = request.mode().equals(NetworkOffer.BRIDGE)
                    ? addToBridge(attachment, request, network)
                    : attachment.add(request, network);
            publish(name, attachment.save(state));
        } catch (InterruptedIOException e) {
            throw e; // The next client finds it stale.
        } catch (IOException e) {
            remove(name);
            throw e;
        }
    }

    private void createDirectory() throws IOException {
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    private Attachment.State addToBridge(Attachment attachment, NetworkRequest request, CniNetwork network)
            throws IOException {
        for (TaskLaunch.Port port : request.ports()) {
            if (port.address().contains(":")) { // The plugin would skip it.
                throw new IOException("the port \"" + port.label() + "\" is on the IPv6 address " + port.address()
                        + ", but the bridge has only IPv4; name a host_network with an IPv4 address");
            }
        }
        synchronized (bridgeLock) {
            Attachment.State state = attachment.add(request, network);
            admitMappedPorts(attachment.programs());
            return state;
        }
    }

    /** The plugins admit only responses, and Docker makes a machine drop what no rule forwards. */
    private void admitMappedPorts(NetworkPrograms programs) throws IOException {
        if (!iptables(programs, "--check").isSuccess()) {
            NetworkPrograms.Outcome added = iptables(programs, "--append");
            if (!added.isSuccess()) {
                throw new IOException("iptables failed: " + added.errors());
            }
        }
    }

    private NetworkPrograms.Outcome iptables(NetworkPrograms programs, String operation) throws IOException {
        List<String> command = new ArrayList<>(List.of("iptables", "--wait", operation, CniNetwork.ADMIN_CHAIN));
        command.addAll(List.of("-o", config.bridgeName(), "-m", "conntrack", "--ctstate", "DNAT", "-j", "ACCEPT"));
        return programs.run(command, Map.of(), "");
    }

    private void publish(String name, Attachment.State state) throws IOException {
        networks.put(
                name,
                new Network(
                        attachment(name).namespaceFile(),
                        NetworkStatus.ofResult(state.result(), Attachment.INTERFACE),
                        NamespaceResolver.of(state.result(), Path.of("/"))));
    }

    /** Removes a network, if there is one. What cannot be removed is logged, and left to the next client. */
    public void remove(String name) throws InterruptedIOException {
        networks.remove(name);
        try {
            Files.deleteIfExists(directory.resolve(name + OF_DRIVER));
            attachment(name).remove();
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "a part of the network in {0} remains until the client starts again: {1}",
                    directory.resolve(name),
                    e.getMessage());
        }
    }

    private Attachment attachment(String name) {
        return new Attachment(directory.resolve(name), config.pluginPath());
    }
}
