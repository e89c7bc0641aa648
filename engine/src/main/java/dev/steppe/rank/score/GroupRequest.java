package dev.steppe.rank.score;

import dev.steppe.capacity.GroupAmounts;
import dev.steppe.capacity.MemoryMax;
import dev.steppe.capacity.Occupancy;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Held;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * What one group needs besides CPU, memory and disk, read once and matched against one node after another: network
 * first, then devices, then cores; see {@code engine/docs/reference/feasibility.md}. Owned by one planner.
 */
public final class GroupRequest {

    /** The node has too few devices. */
    public static final long TOO_FEW = Long.MAX_VALUE;

    /** The reason of a node that has too few cores. */
    public static final CodedReason CORES = ReasonCode.RESOURCE.with("cores");

    /** What a node offers whose free devices do not meet the requests. */
    public static final NodeOffer MISSING_DEVICES = new NodeOffer.Missing(ReasonCode.DEVICES_IN_USE.reason());

    /** A range with this many dynamic ports for each allocation will not run out soon. */
    private static final int WIDE_PORTS = 16;

    private final NetworkAsk network;
    private final DeviceRequests devices;
    private final int coreCount;

    private final NodeOffer.Given everywhere;
    private final boolean isEverywhere;
    private final NodeReader reader;

    /**
     * Settings besides the group that decide what an allocation gets.
     *
     * @param isOversubscribed whether tasks may use more memory than they request
     * @param mayMixModels whether one request may be met with devices of several models
     * @param level the apply level of the region, which decides how named amounts and limits count
     */
    public record Rules(boolean isOversubscribed, boolean mayMixModels, int level) {
        /** The rules at the level of {@code view}. */
        public static Rules in(StateView view, boolean isOversubscribed) {
            return new Rules(isOversubscribed, view.follows(ApplyRule.EXACT_DEVICES), view.level());
        }

        NamedAmounts amountsOf(TaskGroup group) {
            return ApplyRule.AMOUNTS_HAVE_NAMES.holdsAt(level) ? GroupAmounts.ofNode(group, level) : NamedAmounts.NONE;
        }

        NamedAmounts limitsOf(TaskGroup group) {
            return ApplyRule.AMOUNTS_HAVE_NAMES.holdsAt(level)
                    ? GroupAmounts.ofLimits(group, level)
                    : NamedAmounts.NONE;
        }
    }

    /** The needs of {@code group}. */
    public GroupRequest(TaskGroup group, Rules rules, NodeReader reader) {
        this.reader = reader;
        network = group.needs().network();
        devices = new DeviceRequests(group, rules.mayMixModels(), reader);
        coreCount = group.tasks().stream()
                .mapToInt(task -> task.needs().coreCount())
                .sum();
        int memoryMaxMb = rules.isOversubscribed() ? MemoryMax.of(group) : 0;
        isEverywhere = network.ports().isEmpty() && coreCount == 0 && !requestsDevices();
        NamedAmounts amounts = rules.amountsOf(group);
        NamedAmounts limits = rules.limitsOf(group);
        everywhere = new NodeOffer.Given(new Held(List.of(), List.of(), List.of(), memoryMaxMb, amounts, limits), 0);
    }

    /** The named amounts of a node that every offer includes; the caller checks that they are free. */
    public NamedAmounts amounts() {
        return everywhere.held().amounts();
    }

    /** The limits of the region that every offer includes; the caller checks that they have room. */
    public NamedAmounts limits() {
        return everywhere.held().limits();
    }

    /** Whether every node can meet the needs: no ports, no cores, no devices. */
    public boolean isEverywhere() {
        return isEverywhere;
    }

    /** What every node offers if {@link #isEverywhere}. */
    public NodeOffer.Given everywhere() {
        return everywhere;
    }

    /** Whether the group needs cores or devices, which only some nodes have. */
    public boolean requestsParts() {
        return coreCount > 0 || requestsDevices();
    }

    /** Reserved cores of all tasks; their CPU is added to the resources that the group requests. */
    public int coreCount() {
        return coreCount;
    }

    /** Sum of the absolute weights of all device affinities; 0 = devices do not affect the score. */
    public int deviceWeights() {
        return devices.weights();
    }

    /**
     * What the node offers.
     *
     * @param taken what is taken on the node
     * @param seed where the search for dynamic ports begins; any number
     */
    public NodeOffer on(Node node, Occupancy taken, int seed) {
        return on(node, _ -> true, () -> taken, seed);
    }

    /**
     * What the node offers, for a caller that has no {@link Occupancy} yet. Ports need the occupancy only if they
     * collide, which is rare.
     *
     * @param mayBeHeld false only if no allocation holds a port with this number, on any address
     */
    public NodeOffer on(Node node, IntPredicate mayBeHeld, Supplier<Occupancy> occupancy, int seed) {
        List<Held.Port> ports = new ArrayList<>();
        CodedReason missing = new PortAssigner(node, mayBeHeld, occupancy, reader).pick(network.ports(), seed, ports);
        if (missing != null) {
            return new NodeOffer.Missing(missing);
        }
        if (!requestsParts()) {
            return new NodeOffer.Given(everywhere.held().withParts(ports, List.of(), List.of()), 0);
        }
        Occupancy taken = occupancy.get();
        DeviceCapacity capacity = requestsDevices() ? DeviceCapacity.of(node, taken) : DeviceCapacity.NOTHING;
        if (!devices.find(capacity)) {
            return MISSING_DEVICES;
        }
        List<Integer> cores = new ArrayList<>(coreCount);
        if (!takeCores(coreCount, node, taken, cores)) {
            return new NodeOffer.Missing(CORES);
        }
        cores.sort(null);
        return new NodeOffer.Given(
                everywhere.held().withParts(ports, cores, devices.found(capacity)), devices.weight());
    }

    /**
     * Like {@link #on(Node, IntPredicate, Supplier, int)}, for a caller that only asks whether the node has enough. In
     * a range that is wide for {@code allocationCount} allocations, it does not look which dynamic port is free.
     */
    public NodeOffer roughlyOn(Node node, int allocationCount, IntPredicate mayBeHeld, Supplier<Occupancy> occupancy) {
        Equipment.Ports range = node.equipment().ports();
        boolean isWide = range.dynamicMax() - range.dynamicMin() > WIDE_PORTS * (1L + allocationCount);
        return on(node, port -> (!isWide || requestsStatic(port)) && mayBeHeld.test(port), occupancy, 0);
    }

    private boolean requestsStatic(int number) {
        for (NetworkAsk.Port port : network.ports()) {
            if (port.staticPort() == number) {
                return true;
            }
        }
        return false;
    }

    /** Whether the group needs no ports and no cores, and so at most devices. */
    public boolean isDevicesOnly() {
        return network.ports().isEmpty() && coreCount == 0;
    }

    /** What the node offers if {@link #isDevicesOnly}, given its free devices. */
    public NodeOffer on(DeviceCapacity capacity) {
        return devices.find(capacity)
                ? new NodeOffer.Given(
                        everywhere.held().withParts(List.of(), List.of(), devices.found(capacity)), devices.weight())
                : MISSING_DEVICES;
    }

    /**
     * How many whole devices must at least be freed before the request fits; 0 if there may be enough, or only
     * fractions are requested.
     */
    public int wholeDevicesShort(Node node, Occupancy taken) {
        return requestsDevices() ? devices.wholesShort(DeviceCapacity.of(node, taken)) : 0;
    }

    /** The number of whole devices that it needs. */
    public int wholeDeviceCount() {
        return devices.wholeCount();
    }

    /** Thousandths of all devices that it needs. */
    public int deviceThousandths() {
        return devices.thousandths();
    }

    /** The number of requests for devices. */
    public int deviceRequestCount() {
        return devices.count();
    }

    /**
     * The cost of taking the devices that {@link #on} would offer; {@link #TOO_FEW} if there are too few. If there are
     * several requests, the devices of all but the last are taken from {@code capacity}. Allocates nothing.
     */
    public long cost(DeviceCapacity capacity, DeviceCost cost) {
        return devices.find(capacity) ? devices.cost(capacity, cost) : TOO_FEW;
    }

    /** Whether a request depends on the ids of instances, and not only on their kind. */
    public boolean isAboutInstances() {
        return devices.isAboutInstances();
    }

    /** Whether every device request could use devices of {@code group}. */
    public boolean couldUse(DeviceGroup group) {
        return devices.couldUse(group);
    }

    /** Whether every device request is for whole devices. */
    public boolean requestsWholesOnly() {
        return devices.isWholesOnly();
    }

    /** Whether it needs more devices than are free, whatever their models. */
    public boolean outnumbers(DeviceCapacity free) {
        return wholeDeviceCount() > free.wholeCount() || deviceThousandths() > free.freeThousandths();
    }

    /** Whether any task needs a device. */
    public boolean requestsDevices() {
        return devices.count() > 0;
    }

    /** Takes the lowest free cores. */
    private static boolean takeCores(int count, Node node, Occupancy taken, List<Integer> into) {
        int left = count;
        for (int core : node.equipment().cores().ids()) {
            if (left == 0) {
                break;
            }
            if (!taken.isCoreTaken(core) && !into.contains(core)) {
                into.add(core);
                left--;
            }
        }
        return left == 0;
    }
}
