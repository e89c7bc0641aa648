package dev.steppe.jobspec;

import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.NetworkAsk.Port;
import dev.steppe.model.job.need.VolumeAsk;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads the ports, volumes and devices that a group or task requests. */
final class ResourceRequestReader {
    private ResourceRequestReader() {}

    /**
     * The group's first network block, with the ports that its tasks request in the older form. Fields that Steppe does
     * not interpret go to {@code unknownFields}.
     */
    static NetworkAsk network(ObjectReader group, List<Port> portsOfTasks, UnknownFields unknownFields) {
        List<ObjectReader> blocks = group.objects("Networks");
        String mode = "";
        List<Port> ports = new ArrayList<>();
        if (!blocks.isEmpty()) {
            mode = blocks.get(0).networkMode();
            ports.addAll(ports(blocks.get(0)));
        }
        ports.addAll(portsOfTasks);
        List<Json> rest = new ArrayList<>();
        for (ObjectReader block : blocks) {
            rest.add(new Json.Obj(block.rest(), block.object().place()));
        }
        unknownFields.destructive("Networks", new Json.Arr(rest, Json.Place.START));
        return mode.isEmpty() && ports.isEmpty() ? NetworkAsk.NONE : new NetworkAsk(mode, ports);
    }

    /** Static ports, then dynamic ones. */
    static List<Port> ports(ObjectReader network) {
        List<Port> ports = new ArrayList<>();
        for (ObjectReader port : network.objects("ReservedPorts")) {
            int number = port.integer("Value", 0, Integer.MIN_VALUE);
            if (number == 0) {
                port.problem("Value", "is missing; name the port, or list it among DynamicPorts");
            }
            ports.add(port(port, number));
        }
        for (ObjectReader port : network.objects("DynamicPorts")) {
            port.drop("Value"); // Set by the scheduler in a job returned by a server.
            ports.add(port(port, 0));
        }
        return ports;
    }

    private static Port port(ObjectReader port, int number) {
        Port read = new Port(
                port.text("Label", ""),
                number,
                port.integer("To", 0, -1),
                port.text("HostNetwork", ""),
                port.flag("IgnoreCollision", false));
        port.refuseRest();
        return read;
    }

    static List<VolumeAsk> volumes(ObjectReader group, UnknownFields unknownFields) {
        List<VolumeAsk> volumes = new ArrayList<>();
        SortedMap<String, Json> rests = new TreeMap<>();
        group.named("Volumes").forEach((name, volume) -> {
            volume.drop("Name");
            volumes.add(new VolumeAsk(
                    name,
                    volume.word("Type", VolumeAsk.Kind.class, VolumeAsk.Kind.HOST),
                    volume.text("Source", ""),
                    volume.flag("ReadOnly", false),
                    volume.keyword("AccessMode", ""),
                    volume.keyword("AttachmentMode", ""),
                    volume.flag("PerAlloc", false),
                    volume.flag("Sticky", false)));
            SortedMap<String, Json> rest = volume.rest();
            if (!rest.isEmpty()) {
                rests.put(name, new Json.Obj(rest, volume.object().place()));
            }
        });
        unknownFields.destructive("Volumes", new Json.Obj(rests, Json.Place.START));
        return volumes;
    }

    /**
     * {@code Count} requests whole devices. A Steppe extension requests a part of one device that others may share:
     * {@code "Thousandths": 250} is a quarter; 1 to 999.
     */
    static List<DeviceAsk> devices(ObjectReader resources) {
        List<DeviceAsk> devices = new ArrayList<>();
        for (ObjectReader device : resources.objects("Devices")) {
            int thousandths = device.count("Thousandths", 0);
            devices.add(new DeviceAsk(
                    device.text("Name", ""),
                    device.count("Count", thousandths == 0 ? 1 : 0),
                    thousandths,
                    ConditionReader.constraints(device),
                    ConditionReader.affinities(device)));
            device.refuseRest();
        }
        return devices;
    }
}
