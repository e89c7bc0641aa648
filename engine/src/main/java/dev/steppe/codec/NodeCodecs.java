package dev.steppe.codec;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Drain;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Drains;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import java.util.List;
import java.util.SortedMap;

/** Codecs of nodes, as their clients registered them. */
public final class NodeCodecs {
    private static final ValueCodec<SortedMap<String, Boolean>> DRIVERS = BasicCodecs.FLAG.byName();

    private static final ValueCodec<List<Integer>> CORE_IDS = BasicCodecs.NUMBER.rows();

    private static final ValueCodec<Equipment.Cores> CORES = ValueCodec.of(
            (cores, out) -> {
                CORE_IDS.put(cores.ids(), out);
                out.var(cores.coreMhz());
            },
            in -> new Equipment.Cores(CORE_IDS.take(in), in.number()));

    private static final ValueCodec<List<DeviceGroup.Instance>> INSTANCES = ValueCodec.<DeviceGroup.Instance>of(
                    (instance, out) -> out.text(instance.id()).flag(instance.healthy()),
                    in -> new DeviceGroup.Instance(in.text(), in.flag()))
            .rows();

    private static final ValueCodec<List<DeviceGroup>> DEVICES = ValueCodec.<DeviceGroup>of(
                    (group, out) -> {
                        out.text(group.vendor()).text(group.type()).text(group.name());
                        INSTANCES.put(group.instances(), out);
                        BasicCodecs.TEXT_MAP.put(group.attributes(), out);
                    },
                    in -> new DeviceGroup(
                            in.text(), in.text(), in.text(), INSTANCES.take(in), BasicCodecs.TEXT_MAP.take(in)))
            .rows();

    private static final ValueCodec<List<Equipment.PortRange>> PORT_RANGES = ValueCodec.<Equipment.PortRange>of(
                    (range, out) -> out.var(range.first()).var(range.last()),
                    in -> new Equipment.PortRange(in.number(), in.number()))
            .rows();

    private static final ValueCodec<List<NodeNetwork.Address>> ADDRESSES = ValueCodec.<NodeNetwork.Address>of(
                    (address, out) -> {
                        out.text(address.alias()).text(address.address());
                        PORT_RANGES.put(address.reserved(), out);
                    },
                    in -> new NodeNetwork.Address(in.text(), in.text(), PORT_RANGES.take(in)))
            .rows();

    private static final ValueCodec<List<NodeNetwork>> NETWORKS = ValueCodec.<NodeNetwork>of(
                    (network, out) -> {
                        out.text(network.mode()).text(network.device());
                        ADDRESSES.put(network.addresses(), out);
                    },
                    in -> new NodeNetwork(in.text(), in.text(), ADDRESSES.take(in)))
            .rows();

    private static final ValueCodec<Equipment.Ports> PORTS = ValueCodec.<Equipment.Ports>of(
                    (ports, out) -> {
                        out.var(ports.dynamicMin()).var(ports.dynamicMax());
                        PORT_RANGES.put(ports.reserved(), out);
                    },
                    in -> new Equipment.Ports(in.number(), in.number(), PORT_RANGES.take(in)))
            .unless(Equipment.Ports.DEFAULT);

    private static final ValueCodec<SortedMap<String, Equipment.HostVolume>> VOLUMES =
            ValueCodec.<Equipment.HostVolume>of(
                            (volume, out) -> out.flag(volume.readOnly()).text(volume.volumeId()),
                            in -> new Equipment.HostVolume(in.flag(), in.text()))
                    .byName();

    private static final ValueCodec<SortedMap<String, Equipment.Plugin>> PLUGINS = ValueCodec.<Equipment.Plugin>of(
                    (plugin, out) -> {
                        out.flag(plugin.healthy()).var(plugin.volumesMax());
                        BasicCodecs.TEXT_MAP.put(plugin.topology(), out);
                    },
                    in -> new Equipment.Plugin(in.flag(), in.number(), BasicCodecs.TEXT_MAP.take(in)))
            .byName();

    private static final ValueCodec<Equipment> EQUIPMENT = ValueCodec.<Equipment>of(
                    (equipment, out) -> {
                        DRIVERS.put(equipment.drivers(), out);
                        CORES.put(equipment.cores(), out);
                        DEVICES.put(equipment.devices(), out);
                        NETWORKS.put(equipment.networks(), out);
                        PORTS.put(equipment.ports(), out);
                        VOLUMES.put(equipment.volumes(), out);
                        PLUGINS.put(equipment.plugins(), out);
                        out.var(equipment.allocationsMax());
                    },
                    in -> new Equipment(
                            DRIVERS.take(in),
                            CORES.take(in),
                            DEVICES.take(in),
                            NETWORKS.take(in),
                            PORTS.take(in),
                            VOLUMES.take(in),
                            PLUGINS.take(in),
                            in.number()))
            .unless(Equipment.PLAIN);

    private static final ValueCodec<String> POOL = BasicCodecs.TEXT.unless(Job.DEFAULT_POOL);

    private static final MetaCodec META = new MetaCodec(SpecSettings.NODE);

    /** A whole node. */
    public static final ValueCodec<Node> NODE = ValueCodec.of(
            (node, out) -> {
                out.text(node.id()).text(node.datacenter()).text(node.name()).text(node.nodeClass());
                BasicCodecs.TEXT_MAP.put(node.attributes(), out);
                META.put(node.settings(), out);
                BasicCodecs.RESOURCES.put(node.capacity(), out);
                POOL.put(node.nodePool(), out);
                EQUIPMENT.put(node.equipment(), out);
            },
            NodeCodecs::takeNode);

    /** Nodes that register together. */
    static final ValueCodec<List<Node>> NODES = NODE.rows();

    /** How a node is to be drained. */
    static final ValueCodec<DrainSpec> DRAIN_SPEC = ValueCodec.of(
            (spec, out) -> {
                out.var(spec.deadlineMs()).flag(spec.ignoresSystemJobs());
                BasicCodecs.TEXT_MAP.put(spec.meta(), out);
            },
            in -> new DrainSpec(in.var(), in.flag(), BasicCodecs.TEXT_MAP.take(in)));

    private static final ValueCodec<Drain> DRAIN = ValueCodec.of(
            (drain, out) -> {
                DRAIN_SPEC.put(drain.spec(), out);
                out.var(drain.startTimeMs()).var(drain.forceTimeMs());
            },
            in -> new Drain(DRAIN_SPEC.take(in), in.var(), in.var()));

    private static final ValueCodec<Drains.Ended> ENDED_DRAIN = ValueCodec.of(
            (ended, out) -> {
                EnumCodec.DRAIN_OUTCOME.put(ended.outcome(), out);
                out.var(ended.startTimeMs()).var(ended.endTimeMs());
                BasicCodecs.TEXT_MAP.put(ended.meta(), out);
            },
            in -> new Drains.Ended(
                    EnumCodec.DRAIN_OUTCOME.take(in), in.var(), in.var(), BasicCodecs.TEXT_MAP.take(in)));

    /** The drains of a node. */
    public static final ValueCodec<Drains> DRAINS = ValueCodec.<Drains>of(
                    (drains, out) -> {
                        DRAIN.putOptional(drains.current(), out);
                        ENDED_DRAIN.putOptional(drains.last(), out);
                    },
                    in -> new Drains(DRAIN.takeOptional(in), ENDED_DRAIN.takeOptional(in)))
            .unless(Drains.NONE);

    private NodeCodecs() {}

    private static Node takeNode(WireReader in) throws MalformedBytes {
        String id = in.text();
        String datacenter = in.text();
        if (id.isEmpty() || datacenter.isEmpty()) {
            throw new MalformedBytes("a node lacks its id or datacenter, before byte " + in.offset());
        }
        return new Node(
                id,
                in.text(),
                datacenter,
                in.text(),
                BasicCodecs.TEXT_MAP.take(in),
                META.take(in),
                BasicCodecs.RESOURCES.take(in),
                POOL.take(in),
                EQUIPMENT.take(in));
    }
}
