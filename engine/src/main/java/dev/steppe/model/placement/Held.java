package dev.steppe.model.placement;

import dev.steppe.base.Internal;
import dev.steppe.model.job.NamedAmounts;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/**
 * The assigned resources of an allocation, apart from CPU, memory and disk. It has its ports, cores and devices until
 * it has ended, also while it is shutting down. The name has nothing to do with a job that is held.
 *
 * @param ports in the order of the group's network
 * @param cores ids, ascending
 * @param memoryMaxMb memory limit; 0 = the amount that it requested, -1 = unlimited
 * @param amounts named amounts of its node; like memory, they are free as soon as it is stopped
 * @param limits what it holds of the region's limits, until its end is reported or it is lost
 */
public record Held(
        List<Port> ports,
        List<Integer> cores,
        List<Device> devices,
        int memoryMaxMb,
        NamedAmounts amounts,
        NamedAmounts limits) {
    /** No reservations. */
    public static final Held NONE = new Held(List.of(), List.of(), List.of(), 0);

    /** Takes ordered copies. */
    public Held {
        // JSON that an earlier release wrote lacks these.
        amounts = Objects.requireNonNullElse(amounts, NamedAmounts.NONE);
        limits = Objects.requireNonNullElse(limits, NamedAmounts.NONE);
        ports = List.copyOf(ports);
        cores = List.copyOf(cores);
        devices = List.copyOf(devices);
    }

    /** Assigned resources without named amounts or limits. */
    public Held(List<Port> ports, List<Integer> cores, List<Device> devices, int memoryMaxMb) {
        this(ports, cores, devices, memoryMaxMb, NamedAmounts.NONE, NamedAmounts.NONE);
    }

    /** A copy with other ports, cores and devices. */
    @Internal
    public Held withParts(List<Port> newPorts, List<Integer> newCores, List<Device> newDevices) {
        return new Held(newPorts, newCores, newDevices, memoryMaxMb, amounts, limits);
    }

    /** A copy with so much of the region's limits. */
    @Internal
    public Held withLimits(NamedAmounts newLimits) {
        return newLimits.equals(limits) ? this : new Held(ports, cores, devices, memoryMaxMb, amounts, newLimits);
    }

    /** Whether it has ports, cores or devices. */
    @Internal
    public boolean hasParts() {
        return !ports.isEmpty() || !cores.isEmpty() || !devices.isEmpty();
    }

    /** Whether it has named amounts of its node or of the region. */
    @Internal
    public boolean hasAmounts() {
        return !amounts.isEmpty() || !limits.isEmpty();
    }

    @Override
    public String toString() {
        return "Held[ports=" + ports + ", cores=" + cores + ", devices=" + devices + ", memoryMaxMb=" + memoryMaxMb
                + (hasAmounts() ? ", amounts=" + amounts.toMap() + ", limits=" + limits.toMap() : "") + "]";
    }

    /** Whether nothing is reserved. */
    public boolean isNone() {
        return !hasParts() && memoryMaxMb == 0 && !hasAmounts();
    }

    /** Whether it contains a port with this number, on any address. */
    public boolean hasPort(int number) {
        for (int i = 0; i < ports.size(); i++) {
            if (ports.get(i).number() == number) {
                return true;
            }
        }
        return false;
    }

    /** Whether both contain the same port, core or device. */
    public boolean sharesPartWith(Held other) {
        return hasPortOf(other, true) || !Collections.disjoint(cores, other.cores) || hasDeviceOf(other, true);
    }

    /**
     * Whether its allocation must not run beside the one that holds {@code other}: both have the same core, the same
     * port without ignoring collisions, or the same device, which at least one of them has as a whole.
     */
    public boolean excludes(Held other) {
        return hasPortOf(other, false) || !Collections.disjoint(cores, other.cores) || hasDeviceOf(other, false);
    }

    private boolean hasPortOf(Held other, boolean evenShared) {
        for (Port port : ports) {
            for (Port theirs : other.ports) {
                if (port.number == theirs.number
                        && port.address.equals(theirs.address)
                        && (evenShared || !port.shared)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean hasDeviceOf(Held other, boolean evenShared) {
        for (Device device : devices) {
            for (Device theirs : other.devices) {
                if (device.group.equals(theirs.group)
                        && (evenShared || device.thousandths == 0 || theirs.thousandths == 0)
                        && !Collections.disjoint(device.instances, theirs.instances)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * One host port.
     *
     * @param number 1..65,535
     * @param to port inside the allocation's network; 0 = not mapped
     * @param address node address, as in {@code NodeNetwork.Address}
     * @param shared whether other allocations may use the same port
     */
    public record Port(String label, int number, int to, String address, boolean shared) {}

    /**
     * Instances of one device group for one task.
     *
     * @param group {@code vendor/type/name}
     * @param thousandths fraction of the single instance; 0 = whole instances
     */
    public record Device(String task, String group, List<String> instances, int thousandths) {
        /** Takes an ordered copy. */
        public Device {
            instances = List.copyOf(instances);
        }
    }
}
