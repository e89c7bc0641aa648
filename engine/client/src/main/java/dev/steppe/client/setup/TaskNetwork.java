package dev.steppe.client.setup;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskDriver;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskOptions;
import dev.steppe.client.network.AllocationNetworks;
import dev.steppe.client.network.NetworkOffer;
import dev.steppe.client.network.NetworkRequest;
import dev.steppe.client.network.NetworkStatus;
import dev.steppe.jobspec.GroupSettings;
import dev.steppe.model.job.TaskGroup;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The network of a group as one of its tasks gets it.
 *
 * @param mode of the group, never empty
 * @param network empty for the host's network, and until the allocation's own exists
 */
public record TaskNetwork(
        String mode, GroupSettings.Task settings, TaskDriver driver, Optional<AllocationNetworks.Network> network) {
    /** The mode, also of a group that names none. */
    public static String modeOf(TaskGroup group) {
        String mode = group.needs().network().mode();
        return mode.isEmpty() ? TaskLaunch.Network.HOST_MODE : mode;
    }

    private boolean isHost() {
        return mode.equals(TaskLaunch.Network.HOST_MODE);
    }

    /** Refuses a task that would run outside of its group's network, although it has not chosen another. */
    public void check() throws DriverFault {
        if (!isHost() && !driver.hasGroupNetwork()) {
            throw DriverFault.lasting("the driver " + driver.name() + " runs tasks only in the network of the host, not"
                    + " in " + mode + "; remove the mode of the group's network");
        }
    }

    /** Refuses an argument that plugins cannot be given. */
    public static void checkArgument(String name, String value) throws DriverFault {
        if (name.isEmpty() || !NetworkRequest.isArgument(name + value)) {
            throw DriverFault.lasting("the CNI argument \"" + name + "\" cannot be passed to plugins; it needs a name,"
                    + " and neither name nor value may contain ; or =");
        }
    }

    /** Whether the group has a network of its own, and the task runs in it. */
    public boolean isMember() throws DriverFault {
        return !isHost() && !driver.leavesGroupNetwork(TaskOptions.of(settings.config()));
    }

    /** Whether the driver could give the task a network of this mode without a namespace of the client. */
    public boolean isProvidedByDriver() throws DriverFault {
        return (mode.equals(NetworkOffer.BRIDGE) || mode.equals(NetworkOffer.NONE))
                && driver.hasOwnNetwork(TaskOptions.of(settings.config()));
    }

    /** Whether the task's config assigns an inner port to the label. */
    public boolean maps(String label) throws DriverFault {
        return driver.mappedPorts(TaskOptions.of(settings.config())).containsKey(label);
    }

    /** As the job has written them. */
    public Map<String, String> cniArgs() {
        return settings.network().cniArgs();
    }

    public NetworkStatus status() {
        return network.map(AllocationNetworks.Network::status).orElse(NetworkStatus.NONE);
    }

    /** The arguments for CNI plugins; {@code replacement} gives targets their values. */
    public TaskLaunch.Network launch(UnaryOperator<String> replacement) {
        if (isHost()) {
            return TaskLaunch.Network.HOST;
        }
        return new TaskLaunch.Network(
                mode,
                network.map(AllocationNetworks.Network::namespace).orElse(null),
                status().preferredAddress(),
                replacement.apply(settings.network().hostname()));
    }

    /** Each list that the group sets, else that of the network. */
    public TaskLaunch.Dns dns(UnaryOperator<String> replacement) throws DriverFault {
        GroupSettings.Dns own = settings.dns();
        TaskLaunch.Dns given = isMember() && network.isPresent() ? network.get().dns() : TaskLaunch.Dns.NONE;
        return new TaskLaunch.Dns(
                either(own.servers(), given.servers(), replacement),
                either(own.searches(), given.searches(), replacement),
                either(own.options(), given.options(), replacement));
    }

    private static List<String> either(List<String> own, List<String> given, UnaryOperator<String> replacement) {
        return own.isEmpty() ? given : own.stream().map(replacement).toList();
    }
}
