package dev.steppe.place.world;

import dev.steppe.jobspec.Json;
import dev.steppe.jobspec.ObjectReader;
import dev.steppe.jobspec.PortText;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Equipment.Cores;
import dev.steppe.model.node.Equipment.HostVolume;
import dev.steppe.model.node.Equipment.Plugin;
import dev.steppe.model.node.Equipment.Ports;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.node.NodeNetwork.Address;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads a node's cores, devices, networks and volumes; see {@code engine/docs/measure/place.md#nodes}. */
final class EquipmentReader {
    private final ObjectReader node;
    private final ObjectReader resources;
    private final ObjectReader reserved;

    /** @param node its {@code NodeResources} and {@code ReservedResources} are read as well */
    EquipmentReader(ObjectReader node) {
        this.node = node;
        resources = node.part("NodeResources");
        reserved = node.part("ReservedResources");
    }

    Equipment equipment() {
        return new Equipment(
                drivers(),
                cores(),
                devices(),
                networks(),
                ports(),
                volumes(),
                plugins(),
                node.count("NodeMaxAllocs", 0));
    }

    private SortedMap<String, Boolean> drivers() {
        SortedMap<String, Boolean> drivers = new TreeMap<>();
        node.named("Drivers")
                .forEach((name, driver) ->
                        drivers.put(name, driver.flag("Detected", true) && driver.flag("Healthy", true)));
        return drivers;
    }

    /** Reservable cores: those listed, else all cores minus those that the node reserves for itself. */
    private Cores cores() {
        ObjectReader cpu = resources.part("Cpu");
        int total = cpu.count("TotalCpuCores", 0);
        List<Integer> listed = coreIds(cpu, "ReservableCpuCores");
        TreeSet<Integer> ids = new TreeSet<>(
                listed.isEmpty() ? IntStream.range(0, total).boxed().toList() : listed);
        int worth = total == 0 ? ids.size() : total;
        ids.removeAll(coreIds(reserved.part("Cpu"), "ReservedCpuCores"));
        return ids.isEmpty() ? Cores.NONE : new Cores(List.copyOf(ids), cpu.count("CpuShares", 0) / worth);
    }

    /** Parses a list of numbers, or a string such as {@code 0,2-7}. */
    private static List<Integer> coreIds(ObjectReader cpu, String name) {
        if (!(cpu.take(name) instanceof Json.Text)) {
            return cpu.numbers(name);
        }
        return PortText.ranges(cpu, name).stream()
                .flatMap(range ->
                        IntStream.rangeClosed(range.first(), range.last()).boxed())
                .toList();
    }

    private List<DeviceGroup> devices() {
        List<DeviceGroup> groups = new ArrayList<>();
        for (ObjectReader device : resources.objects("Devices")) {
            List<DeviceGroup.Instance> instances = new ArrayList<>();
            for (ObjectReader instance : device.objects("Instances")) {
                instances.add(new DeviceGroup.Instance(instance.text("ID", ""), instance.flag("Healthy", true)));
            }
            groups.add(new DeviceGroup(
                    device.text("Vendor", ""),
                    device.text("Type", ""),
                    device.text("Name", ""),
                    instances,
                    attributes(device)));
        }
        groups.sort(Comparator.comparing(DeviceGroup::vendor)
                .thenComparing(DeviceGroup::type)
                .thenComparing(DeviceGroup::name));
        return groups;
    }

    /** Attribute values as strings with their unit: {@code {"Int": 11, "Unit": "GiB"}} becomes {@code 11 GiB}. */
    private static SortedMap<String, String> attributes(ObjectReader device) {
        SortedMap<String, String> texts = new TreeMap<>();
        if (!(device.take("Attributes") instanceof Json.Obj attributes)) {
            return texts;
        }
        attributes.fields().forEach((key, value) -> {
            if (value instanceof Json.Obj typed) {
                String text = "";
                for (String kind : List.of("Int", "Float", "String", "Bool")) {
                    text = text.isEmpty() ? plain(typed.fields().get(kind)) : text;
                }
                String unit = plain(typed.fields().get("Unit"));
                texts.put(key, unit.isEmpty() ? text : text + " " + unit);
            } else {
                texts.put(key, plain(value));
            }
        });
        return texts;
    }

    private static String plain(@Nullable Json value) {
        if (value instanceof Json.Text text) {
            return text.value();
        }
        if (value instanceof Json.Num number) {
            return number.digits();
        }
        return value instanceof Json.Bool bool ? String.valueOf(bool.value()) : "";
    }

    /** Networks, without duplicate addresses; only the host network if none is listed. */
    private List<NodeNetwork> networks() {
        List<NodeNetwork> networks = new ArrayList<>();
        TreeSet<String> named = new TreeSet<>();
        for (ObjectReader network : resources.objects("NodeNetworks")) {
            List<Address> addresses = new ArrayList<>();
            for (ObjectReader address : network.objects("Addresses")) {
                String alias = address.text("Alias", "");
                String text = address.text("Address", "");
                addresses.add(new Address(
                        alias.isEmpty() ? NodeNetwork.DEFAULT_ALIAS : alias,
                        text,
                        PortText.ranges(address, "ReservedPorts")));
                named.add(text);
            }
            networks.add(new NodeNetwork(mode(network), network.text("Device", ""), addresses));
        }
        List<NodeNetwork> plain = new ArrayList<>();
        for (ObjectReader network : resources.objects("Networks")) {
            String address = network.text("IP", "");
            if (address.isEmpty()) {
                address = network.text("CIDR", "").replaceFirst("/.*", "");
            }
            if (address.isEmpty() || !named.contains(address)) {
                Address own = new Address(NodeNetwork.DEFAULT_ALIAS, address, List.of());
                plain.add(new NodeNetwork(mode(network), network.text("Device", ""), List.of(own)));
            }
        }
        plain.addAll(networks);
        return plain.isEmpty() ? List.of(NodeNetwork.HOST) : plain;
    }

    private static String mode(ObjectReader network) {
        String mode = network.networkMode();
        return mode.isEmpty() ? "host" : mode;
    }

    private Ports ports() {
        return new Ports(
                resources.count("MinDynamicPort", Ports.DEFAULT.dynamicMin()),
                resources.count("MaxDynamicPort", Ports.DEFAULT.dynamicMax()),
                PortText.ranges(reserved.part("Networks"), "ReservedHostPorts"));
    }

    private SortedMap<String, HostVolume> volumes() {
        SortedMap<String, HostVolume> volumes = new TreeMap<>();
        node.named("HostVolumes")
                .forEach((name, volume) ->
                        volumes.put(name, new HostVolume(volume.flag("ReadOnly", false), volume.text("ID", ""))));
        return volumes;
    }

    private SortedMap<String, Plugin> plugins() {
        SortedMap<String, Plugin> plugins = new TreeMap<>();
        node.named("CSINodePlugins").forEach((id, plugin) -> {
            ObjectReader info = plugin.part("NodeInfo");
            plugins.put(
                    id,
                    new Plugin(
                            plugin.flag("Healthy", true),
                            info.count("MaxVolumes", plugin.count("MaxVolumes", 0)),
                            info.part("AccessibleTopology").textMap("Segments")));
        });
        return plugins;
    }
}
