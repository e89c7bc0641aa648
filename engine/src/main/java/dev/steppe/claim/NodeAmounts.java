package dev.steppe.claim;

import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.LimitStatus;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import dev.steppe.state.table.NodeColumns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The part of a node that a claim holds, that an allocation needs, or that is left. Cores, devices and dynamic ports
 * are counted, not named: the planner that places the allocation chooses them.
 *
 * @param dynamicPortCount see {@link DynamicPorts}
 * @param staticPorts the needed ports; in an amount that is left, the claimed ports
 */
public record NodeAmounts(
        long cpuMhz,
        long memoryMb,
        long diskMb,
        long coreCount,
        long deviceThousandths,
        long dynamicPortCount,
        List<Integer> staticPorts,
        NamedAmounts named) {
    public static final NodeAmounts NONE = of(0, 0, 0);

    private static final long PLENTY = 1L << 40;

    /** More than any node has, also of every named amount. */
    public static final NodeAmounts ALL =
            new NodeAmounts(PLENTY, PLENTY, PLENTY, PLENTY, PLENTY, PLENTY, List.of(), NamedAmounts.NONE);

    /** Amounts without cores, devices and ports. */
    public static NodeAmounts of(long cpuMhz, long memoryMb, long diskMb) {
        return new NodeAmounts(cpuMhz, memoryMb, diskMb, 0, 0, 0, List.of(), NamedAmounts.NONE);
    }

    /** What one allocation of the group needs, without the CPU of reserved cores: see {@link #on}. */
    public static NodeAmounts of(TaskGroup group) {
        Usage usage = Usage.of(group);
        List<NetworkAsk.Port> ports = group.needs().network().ports();
        List<Integer> staticPorts = ports.isEmpty()
                ? List.of()
                : ports.stream()
                        .filter(port -> port.isStatic() && !port.ignoreCollision())
                        .map(NetworkAsk.Port::staticPort)
                        .toList();
        return new NodeAmounts(
                usage.cpuMhz(),
                usage.memoryMb(),
                group.resources().diskMb(),
                usage.coreCount(),
                usage.deviceThousandths(),
                DynamicPorts.neededBy(group),
                staticPorts,
                usage.amounts());
    }

    /** What the allocation has of its node, and what comes free when it ends. */
    public static NodeAmounts of(AllocationCursor row, StateView view) {
        Held held = row.held();
        return of(
                row.resources(), held, held.ports().isEmpty() ? 0 : DynamicPorts.among(held, view.node(row.nodeId())));
    }

    /** Like {@link #of(AllocationCursor, StateView)}. */
    public static NodeAmounts of(Allocation row, StateView view) {
        return of(row.resources(), row.held(), DynamicPorts.among(row.held(), view.node(row.nodeId())));
    }

    /** What the state frees with the stop of the allocation, before its end. */
    public static NodeAmounts freedByStopOf(Allocation row) {
        return of(row.resources(), row.held().withParts(List.of(), List.of(), List.of()));
    }

    /** The amounts of an allocation on an unknown node, where every held port counts as a dynamic port. */
    public static NodeAmounts of(Resources resources, Held held) {
        return of(resources, held, held.ports().size());
    }

    private static NodeAmounts of(Resources resources, Held held, int portCount) {
        long thousandths = 0;
        for (Held.Device device : held.devices()) {
            thousandths += device.thousandths() == 0
                    ? Usage.WHOLE_DEVICE * device.instances().size()
                    : device.thousandths();
        }
        return new NodeAmounts(
                resources.cpuMhz(),
                resources.memoryMb(),
                resources.diskMb(),
                held.cores().size(),
                thousandths,
                portCount,
                List.of(),
                held.amounts());
    }

    /** The cores, healthy devices, dynamic ports and named amounts of the node that are not {@code held}. */
    public static NodeAmounts partsOf(Node node, List<Held> held) {
        long thousandths = 0;
        for (DeviceGroup group : node.equipment().devices()) {
            for (DeviceGroup.Instance instance : group.instances()) {
                thousandths += instance.healthy() ? Usage.WHOLE_DEVICE : 0;
            }
        }
        List<Integer> cores = node.equipment().cores().ids();
        long coreCount = cores.size();
        NamedAmounts named = node.amounts();
        for (Held parts : held) {
            // A part that has failed or is gone was not counted above.
            for (Integer core : parts.cores()) {
                coreCount -= cores.contains(core) ? 1 : 0;
            }
            for (Held.Device device : parts.devices()) {
                long each = device.thousandths() == 0 ? Usage.WHOLE_DEVICE : device.thousandths();
                thousandths -= each * healthyCount(device, node);
            }
            named = named.minus(parts.amounts());
        }
        return new NodeAmounts(0, 0, 0, coreCount, thousandths, DynamicPorts.freeOn(node, held), List.of(), named);
    }

    /** How many instances of {@code device} the node still has, and reports as healthy. */
    public static int healthyCount(Held.Device device, Node node) {
        int count = 0;
        for (DeviceGroup group : node.equipment().devices()) {
            if (group.id().equals(device.group())) {
                for (DeviceGroup.Instance instance : group.instances()) {
                    count += instance.healthy() && device.instances().contains(instance.id()) ? 1 : 0;
                }
            }
        }
        return count;
    }

    /** What the node has for allocations. */
    public static NodeAmounts capacityOf(Node node) {
        return of(node.capacity(), Held.NONE).plus(partsOf(node, List.of()));
    }

    /** Amounts of the region's limits as further dimensions, whose names no amount of a node can have. */
    public static NodeAmounts ofLimits(NamedAmounts limits) {
        NamedAmounts named = NamedAmounts.NONE;
        for (int i = 0; i < limits.size(); i++) {
            named = named.plus(NamedAmounts.of("limit " + limits.nameAt(i), limits.amountAt(i)));
        }
        return named.isEmpty() ? NONE : new NodeAmounts(0, 0, 0, 0, 0, 0, List.of(), named);
    }

    /** All limits of the region, as {@link #ofLimits} names them. */
    public static NodeAmounts limitsIn(StateView view) {
        NamedAmounts limits = NamedAmounts.NONE;
        for (LimitStatus limit : RegionLimits.statusIn(view)) {
            limits = limits.plus(NamedAmounts.of(limit.name(), limit.amount()));
        }
        return ofLimits(limits);
    }

    /**
     * The new allocations of the node that do not fit if these amounts are in use beside its live allocations. New
     * allocations get the remaining room in the order of their placement.
     */
    public List<Allocation> displacedOn(int ordinal, StateView view) {
        List<Allocation> unstarted = view.liveAllocationsOn(ordinal).stream()
                .filter(row -> !row.isReported())
                .toList();
        NodeAmounts left = freeOn(ordinal, view).minus(this).withoutPorts();
        for (Allocation row : unstarted) {
            left = left.plus(of(row, view));
        }
        List<Allocation> displaced = new ArrayList<>();
        for (Allocation row : unstarted) {
            if (left.covers(of(row, view))) {
                left = left.minus(of(row, view));
            } else {
                displaced.add(row);
            }
        }
        return displaced;
    }

    /** The amounts of the node that no live allocation uses. */
    public static NodeAmounts freeOn(int ordinal, StateView view) {
        List<Held> held = new ArrayList<>();
        for (AllocationCursor live = view.liveCursorOn(ordinal); live.next(); ) {
            if (!live.held().isNone()) {
                held.add(live.held());
            }
        }
        return of(view.freeCpuMhz(ordinal), view.freeMemoryMb(ordinal), view.freeDiskMb(ordinal))
                .plus(partsOf(view.nodeAt(ordinal).node(), held));
    }

    /** False only if {@link #freeOn} does not cover these amounts. Reads no allocation, and allocates nothing. */
    public boolean mayBeFreeOn(int ordinal, StateView view) {
        return cpuMhz <= Math.max(0, view.freeCpuMhz(ordinal))
                && memoryMb <= Math.max(0, view.freeMemoryMb(ordinal))
                && diskMb <= Math.max(0, view.freeDiskMb(ordinal))
                && (named.isEmpty() || view.freeAmounts(ordinal).covers(named));
    }

    /** The needs of a group with the CPU of its reserved cores on this node. */
    public NodeAmounts on(int ordinal, StateView view) {
        return coreCount == 0
                ? this
                : plus(of(
                        coreCount
                                * view.nodeAt(ordinal)
                                        .node()
                                        .equipment()
                                        .cores()
                                        .coreMhz(),
                        0,
                        0));
    }

    /** Whether all amounts are 0, and it has no static port. Dynamic ports only come with other amounts. */
    public boolean isNone() {
        return (cpuMhz | memoryMb | diskMb | coreCount | deviceThousandths) == 0
                && named.isEmpty()
                && staticPorts.isEmpty();
    }

    /** Whether it has cores, devices or named amounts. */
    public boolean hasParts() {
        return coreCount > 0 || deviceThousandths > 0 || !named.isEmpty();
    }

    private boolean isUnbounded() {
        return cpuMhz > PLENTY / 2;
    }

    /** Whether there is enough for {@code need} in each dimension that it uses. */
    public boolean covers(NodeAmounts need) {
        return need.cpuMhz <= Math.max(0, cpuMhz)
                && need.memoryMb <= Math.max(0, memoryMb)
                && need.diskMb <= Math.max(0, diskMb)
                && need.dynamicPortCount <= Math.max(0, dynamicPortCount)
                && coversPartsOf(need)
                && (isUnbounded() || named.covers(need.named));
    }

    /** Whether this need includes all of the need {@code other}. With {@link #covers}, only the argument is a need. */
    public boolean includes(NodeAmounts other) {
        return staticPorts.containsAll(other.staticPorts) && covers(other.withoutPorts());
    }

    /** Like {@link #covers}, for cores, devices and static ports alone. */
    public boolean coversPartsOf(NodeAmounts need) {
        return need.coreCount <= Math.max(0, coreCount)
                && need.deviceThousandths <= Math.max(0, deviceThousandths)
                && (staticPorts.isEmpty() || Collections.disjoint(staticPorts, need.staticPorts));
    }

    /** How many allocations that each have this {@code need} it covers, up to {@code countMax}. */
    public int fittingCount(NodeAmounts need, int countMax) {
        if (!covers(need)) {
            return 0;
        }
        long count = need.staticPorts.isEmpty() ? countMax : Math.min(1, countMax);
        count = atMost(count, cpuMhz, need.cpuMhz);
        count = atMost(count, memoryMb, need.memoryMb);
        count = atMost(count, diskMb, need.diskMb);
        count = atMost(count, coreCount, need.coreCount);
        count = atMost(count, deviceThousandths, need.deviceThousandths);
        count = atMost(count, dynamicPortCount, need.dynamicPortCount);
        for (int i = 0; !isUnbounded() && i < need.named.size(); i++) {
            count = atMost(count, named.get(need.named.nameAt(i)), need.named.amountAt(i));
        }
        return (int) count;
    }

    private static long atMost(long count, long left, long need) {
        return need <= 0 ? count : Math.min(count, left / need);
    }

    /** The largest fraction that these amounts are of a dimension that {@code capacity} has; at least 0. */
    public double dominantFraction(NodeAmounts capacity) {
        double most = Math.max(fraction(cpuMhz, capacity.cpuMhz), fraction(memoryMb, capacity.memoryMb));
        most = Math.max(most, fraction(diskMb, capacity.diskMb));
        most = Math.max(most, fraction(coreCount, capacity.coreCount));
        most = Math.max(most, fraction(deviceThousandths, capacity.deviceThousandths));
        for (int i = 0; i < named.size(); i++) {
            most = Math.max(most, fraction(named.amountAt(i), capacity.named.get(named.nameAt(i))));
        }
        return most;
    }

    private static double fraction(long amount, long capacity) {
        return amount <= 0 || capacity <= 0 ? 0 : (double) amount / capacity;
    }

    /** The sum of cores, devices and named amounts, by which an index keeps similar needs together. */
    public long partSum() {
        long sum = coreCount + deviceThousandths;
        for (int i = 0; i < named.size(); i++) {
            sum += named.amountAt(i);
        }
        return sum;
    }

    /** Each amount that counts for {@link #dominantFraction}, rounded down to a power of two. */
    NodeAmounts roundedDown() {
        NamedAmounts rounded = NamedAmounts.NONE;
        for (int i = 0; i < named.size(); i++) {
            rounded = rounded.plus(NamedAmounts.of(named.nameAt(i), Long.highestOneBit(named.amountAt(i))));
        }
        return new NodeAmounts(
                Long.highestOneBit(cpuMhz),
                Long.highestOneBit(memoryMb),
                Long.highestOneBit(diskMb),
                Long.highestOneBit(coreCount),
                Long.highestOneBit(deviceThousandths),
                0,
                staticPorts,
                rounded);
    }

    /** A copy without the static ports; the count of dynamic ports stays. */
    public NodeAmounts withoutPorts() {
        return staticPorts.isEmpty()
                ? this
                : new NodeAmounts(
                        cpuMhz, memoryMb, diskMb, coreCount, deviceThousandths, dynamicPortCount, List.of(), named);
    }

    /** The larger value in each dimension, without ports; neither may be {@link #ALL}. */
    public NodeAmounts max(NodeAmounts other) {
        return new NodeAmounts(
                Math.max(cpuMhz, other.cpuMhz),
                Math.max(memoryMb, other.memoryMb),
                Math.max(diskMb, other.diskMb),
                Math.max(coreCount, other.coreCount),
                Math.max(deviceThousandths, other.deviceThousandths),
                Math.max(dynamicPortCount, other.dynamicPortCount),
                List.of(),
                named.max(other.named));
    }

    public NodeAmounts plus(NodeAmounts other) {
        return plus(other, 1);
    }

    /** The difference, which may be negative; it has the ports of both. */
    public NodeAmounts minus(NodeAmounts other) {
        return plus(other, -1);
    }

    /** The needs of {@code count} allocations, which may be negative. */
    public NodeAmounts times(int count) {
        return count == 1 ? this : NONE.plus(this, count);
    }

    /** The smaller value in each dimension, and the ports of both. */
    public NodeAmounts min(NodeAmounts other) {
        return new NodeAmounts(
                Math.min(cpuMhz, other.cpuMhz),
                Math.min(memoryMb, other.memoryMb),
                Math.min(diskMb, other.diskMb),
                Math.min(coreCount, other.coreCount),
                Math.min(deviceThousandths, other.deviceThousandths),
                Math.min(dynamicPortCount, other.dynamicPortCount),
                portsWith(other),
                isUnbounded() ? other.named : other.isUnbounded() ? named : named.min(other.named));
    }

    @SuppressWarnings("ReferenceEquality") // Only saves an object.
    private NodeAmounts plus(NodeAmounts other, int factor) {
        if (other == NONE) {
            return this;
        }
        return new NodeAmounts(
                cpuMhz + factor * other.cpuMhz,
                memoryMb + factor * other.memoryMb,
                diskMb + factor * other.diskMb,
                coreCount + factor * other.coreCount,
                deviceThousandths + factor * other.deviceThousandths,
                dynamicPortCount + factor * other.dynamicPortCount,
                portsWith(other),
                named.plus(other.named.times(factor)));
    }

    private List<Integer> portsWith(NodeAmounts other) {
        return other.staticPorts.isEmpty()
                ? staticPorts
                : Stream.concat(staticPorts.stream(), other.staticPorts.stream())
                        .distinct()
                        .toList();
    }

    /** The largest fraction of the needed cores or devices that {@code free} lacks, in millionths. */
    public long lackOfPartsIn(NodeAmounts free) {
        return Math.max(lack(coreCount, free.coreCount), lack(deviceThousandths, free.deviceThousandths));
    }

    /**
     * The largest fraction of the needed CPU, memory, disk or named amounts that the node lacks, in millionths; -1 if
     * the node is not ready or too small.
     */
    public long lackOn(int ordinal, StateView view) {
        NodeColumns.Page page = view.nodes().page(ordinal >>> NodeColumns.PAGE_SHIFT);
        int row = ordinal & (NodeColumns.PAGE_ROWS - 1);
        if (page.eligible()[row] == 0
                || page.capacityCpuMhz()[row] < cpuMhz()
                || page.capacityMemoryMb()[row] < memoryMb()
                || page.capacityDiskMb()[row] < diskMb()
                || (!named.isEmpty() && !view.amountsOf(ordinal).covers(named))) {
            return -1;
        }
        long cpu = lack(cpuMhz(), page.freeCpuMhz(row));
        long memory = lack(memoryMb(), page.freeMemoryMb(row));
        long most = Math.max(Math.max(cpu, memory), lack(diskMb(), page.freeDiskMb(row)));
        for (int i = 0; i < named.size(); i++) {
            most = Math.max(
                    most, lack(named.amountAt(i), view.freeAmounts(ordinal).get(named.nameAt(i))));
        }
        return most;
    }

    private static long lack(long amount, long free) {
        return amount <= Math.max(0, free) ? 0 : 1_000_000 * (amount - Math.max(0, free)) / amount;
    }

    /**
     * The node's free amounts under a plan that leaves the resources {@code free}, in at least the dimensions of this
     * need.
     */
    public NodeAmounts freeOf(Resources free, int ordinal, ProposedState proposal) {
        long portCount = dynamicPortCount == 0
                ? 0
                : DynamicPorts.capacityOf(proposal.view().nodeAt(ordinal).node());
        if (!hasInstances() && (portCount == 0 || DynamicPorts.isPlenty(portCount))) {
            NamedAmounts left = named.isEmpty() ? named : proposal.freeAmounts(ordinal);
            return new NodeAmounts(free.cpuMhz(), free.memoryMb(), free.diskMb(), 0, 0, portCount, List.of(), left);
        }
        return of(free, Held.NONE).plus(partsOf(proposal.view().nodeAt(ordinal).node(), proposal.heldOn(ordinal)));
    }

    /** Whether the amounts include cores or devices. A node may have enough of these free, and yet none that suits. */
    public boolean hasInstances() {
        return coreCount > 0 || deviceThousandths > 0;
    }

    /** What an allocation of the group needs, and one slot, since a node may limit the number of its allocations. */
    public static NodeAmounts withSlotOf(TaskGroup group) {
        return of(group).plusSlots(1);
    }

    /** What is {@linkplain #freeOn free on} the node, and its free slots. */
    public static NodeAmounts freeWithSlotsOn(int ordinal, StateView view) {
        int slotsMax = view.nodeAt(ordinal).node().equipment().allocationsMax();
        return freeOn(ordinal, view)
                .plusSlots(slotsMax == 0 ? Integer.MAX_VALUE : slotsMax - view.liveCountOn(ordinal));
    }

    /** Adds slots as the named amount {@code count}, a name that no real amount can have. */
    private NodeAmounts plusSlots(long count) {
        return plus(new NodeAmounts(0, 0, 0, 0, 0, 0, List.of(), NamedAmounts.of("count", count)));
    }

    /** The names of the built-in dimensions, and then, sorted, of the named amounts that any of {@code all} has. */
    public static List<String> dimensionsOf(List<NodeAmounts> all) {
        SortedSet<String> names = new TreeSet<>();
        for (NodeAmounts amounts : all) {
            for (int i = 0; i < amounts.named.size(); i++) {
                names.add(amounts.named.nameAt(i));
            }
        }
        List<String> dimensions = new ArrayList<>(List.of("cpu", "memory", "disk", "cores", "device thousandths"));
        dimensions.addAll(names);
        return dimensions;
    }

    /** The amount in one of the {@linkplain #dimensionsOf dimensions}; 0 for any other name. */
    public long get(String dimension) {
        return switch (dimension) {
            case "cpu" -> cpuMhz;
            case "memory" -> memoryMb;
            case "disk" -> diskMb;
            case "cores" -> coreCount;
            case "device thousandths" -> deviceThousandths;
            default -> named.get(dimension);
        };
    }

    /** The amounts in these dimensions, for loops that must not allocate. */
    public long[] toArray(List<String> dimensions) {
        long[] amounts = new long[dimensions.size()];
        Arrays.setAll(amounts, i -> get(dimensions.get(i)));
        return amounts;
    }
}
