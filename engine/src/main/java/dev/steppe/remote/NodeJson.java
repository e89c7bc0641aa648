package dev.steppe.remote;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Equipment.PortRange;
import dev.steppe.model.node.Equipment.Ports;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import java.util.List;
import java.util.SortedMap;

/** The node that a worker registers, with every part of it. Stateless. */
final class NodeJson {
    private static final int PORT_MAX = 65_535;

    private NodeJson() {}

    static JsonOutput write(Node node) {
        Equipment equipment = node.equipment();
        return new JsonOutput()
                .putUnless("name", node.name(), node.id(), name -> name)
                .put("datacenter", node.datacenter())
                .putUnless("pool", node.nodePool(), Job.DEFAULT_POOL, pool -> pool)
                .putIfSet("class", node.nodeClass())
                .put("cpuMhz", node.capacity().cpuMhz())
                .put("memoryMb", node.capacity().memoryMb())
                .putIfSet("diskMb", node.capacity().diskMb())
                .putIfSet("attributes", node.attributes())
                .putIfSet("meta", node.settings().labels())
                .putIfSet("amounts", node.settings().valueOf(SpecSettings.NODE_AMOUNTS))
                .putIfSet("devices", equipment.devices(), NodeJson::writeDevices)
                .putIfSet("allocationsMax", equipment.allocationsMax())
                .putIfSet("drivers", equipment.drivers())
                .putIfSet("cores", equipment.cores().ids())
                .putIfSet("coreMhz", equipment.cores().coreMhz())
                .putUnless("ports", equipment.ports(), Ports.DEFAULT, NodeJson::writePorts)
                .putIfSet("volumes", equipment.volumes(), NodeJson::writeVolume)
                .putIfSet("plugins", equipment.plugins(), NodeJson::writePlugin)
                .putUnless("networks", equipment.networks(), Equipment.PLAIN.networks(), NodeJson::writeNetworks);
    }

    static Node read(String id, JsonInput in) {
        Node node = new Node(
                id,
                in.field("name").textOr(id),
                in.field("datacenter").text(),
                in.field("class").textOr(""),
                in.field("attributes").map(JsonInput::text),
                in.field("meta").map(JsonInput::text),
                new Resources(
                        (int) in.field("cpuMhz").whole(0, Integer.MAX_VALUE),
                        (int) in.field("memoryMb").whole(0, Integer.MAX_VALUE),
                        in.field("diskMb").count()),
                in.field("pool").textOr(Job.DEFAULT_POOL),
                readEquipment(in));
        SortedMap<String, Long> amounts = in.field("amounts").map(amount -> amount.whole(0, NamedAmounts.MAX));
        return node.withSettings(node.settings().withComponent(SpecSettings.NODE_AMOUNTS, amounts));
    }

    private static Equipment readEquipment(JsonInput in) {
        return new Equipment(
                in.field("drivers").map(JsonInput::flag),
                new Equipment.Cores(
                        in.field("cores").list(JsonInput::count),
                        in.field("coreMhz").count()),
                in.field("devices").objects(NodeJson::readDevices),
                in.field("networks").or(Equipment.PLAIN.networks(), list -> list.objects(NodeJson::readNetwork)),
                in.field("ports").or(Ports.DEFAULT, ports -> ports.object(NodeJson::readPorts)),
                in.field("volumes").map(volume -> volume.object(NodeJson::readVolume)),
                in.field("plugins").map(plugin -> plugin.object(NodeJson::readPlugin)),
                in.field("allocationsMax").count());
    }

    private static JsonOutput writeDevices(DeviceGroup group) {
        return new JsonOutput()
                .put("vendor", group.vendor())
                .put("type", group.type())
                .put("name", group.name())
                .putIfSet(
                        "instances",
                        group.instances(),
                        instance ->
                                new JsonOutput().put("id", instance.id()).putIfSet("unhealthy", !instance.healthy()))
                .putIfSet("attributes", group.attributes());
    }

    private static DeviceGroup readDevices(JsonInput in) {
        return new DeviceGroup(
                in.field("vendor").text(),
                in.field("type").text(),
                in.field("name").text(),
                in.field("instances")
                        .objects(instance -> new DeviceGroup.Instance(
                                instance.field("id").text(),
                                !instance.field("unhealthy").flag())),
                in.field("attributes").map(JsonInput::text));
    }

    private static List<JsonOutput> writeNetworks(List<NodeNetwork> networks) {
        return networks.stream().map(NodeJson::writeNetwork).toList();
    }

    private static JsonOutput writeNetwork(NodeNetwork network) {
        return new JsonOutput()
                .put("mode", network.mode())
                .putIfSet("device", network.device())
                .putIfSet(
                        "addresses",
                        network.addresses(),
                        address -> new JsonOutput()
                                .put("alias", address.alias())
                                .putIfSet("address", address.address())
                                .putIfSet("reserved", address.reserved(), NodeJson::writeRange));
    }

    private static NodeNetwork readNetwork(JsonInput in) {
        return new NodeNetwork(
                in.field("mode").text(),
                in.field("device").textOr(""),
                in.field("addresses")
                        .objects(address -> new NodeNetwork.Address(
                                address.field("alias").text(),
                                address.field("address").textOr(""),
                                address.field("reserved").objects(NodeJson::readRange))));
    }

    private static JsonOutput writePorts(Ports ports) {
        return new JsonOutput()
                .put("dynamic", writeRange(new PortRange(ports.dynamicMin(), ports.dynamicMax())))
                .putIfSet("reserved", ports.reserved(), NodeJson::writeRange);
    }

    private static Ports readPorts(JsonInput in) {
        PortRange dynamic = in.field("dynamic").object(NodeJson::readRange);
        return new Ports(dynamic.first(), dynamic.last(), in.field("reserved").objects(NodeJson::readRange));
    }

    private static JsonOutput writeRange(PortRange range) {
        return new JsonOutput().put("first", range.first()).put("last", range.last());
    }

    private static PortRange readRange(JsonInput in) {
        return new PortRange((int) in.field("first").whole(0, PORT_MAX), (int)
                in.field("last").whole(0, PORT_MAX));
    }

    private static JsonOutput writeVolume(Equipment.HostVolume volume) {
        return new JsonOutput().putIfSet("readOnly", volume.readOnly()).putIfSet("volumeId", volume.volumeId());
    }

    private static Equipment.HostVolume readVolume(JsonInput in) {
        return new Equipment.HostVolume(
                in.field("readOnly").flag(), in.field("volumeId").textOr(""));
    }

    private static JsonOutput writePlugin(Equipment.Plugin plugin) {
        return new JsonOutput()
                .putIfSet("unhealthy", !plugin.healthy())
                .putIfSet("volumesMax", plugin.volumesMax())
                .putIfSet("topology", plugin.topology());
    }

    private static Equipment.Plugin readPlugin(JsonInput in) {
        return new Equipment.Plugin(
                !in.field("unhealthy").flag(),
                in.field("volumesMax").count(),
                in.field("topology").map(JsonInput::text));
    }
}
