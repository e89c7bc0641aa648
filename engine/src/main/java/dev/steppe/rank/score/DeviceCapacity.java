package dev.steppe.rank.score;

import dev.steppe.capacity.DeviceAssigner;
import dev.steppe.capacity.Occupancy;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Held;
import java.util.Arrays;
import java.util.List;

/**
 * The free thousandths of each device of one node, from which devices are chosen; see
 * {@code engine/docs/reference/feasibility.md#choice-of-devices}. Unhealthy devices have nothing free. One owner.
 */
public final class DeviceCapacity {
    /** A whole device. */
    public static final int WHOLE = DeviceAssigner.WHOLE;

    /** The capacity of a node without devices. */
    static final DeviceCapacity NOTHING = new DeviceCapacity(List.of(), new int[0]);

    /** The kind of every device group if the models have no numbers. */
    static final int NO_KIND = -1;

    private final List<DeviceGroup> groups;
    private final int[] kinds;
    private final int[][] free;
    private final int[] wholeCounts;
    private int freeThousandths;

    private DeviceCapacity(List<DeviceGroup> groups, int[] kinds) {
        this.groups = groups;
        this.kinds = kinds;
        free = new int[groups.size()][];
        wholeCounts = new int[free.length];
        for (int i = 0; i < free.length; i++) {
            free[i] = new int[groups.get(i).instances().size()];
        }
    }

    /** The capacity of the node without what is taken. */
    public static DeviceCapacity of(Node node, Occupancy taken) {
        List<DeviceGroup> groups = node.equipment().devices();
        int[] kinds = new int[groups.size()];
        Arrays.fill(kinds, NO_KIND);
        DeviceCapacity capacity = new DeviceCapacity(groups, kinds);
        for (int i = 0; i < groups.size(); i++) {
            DeviceGroup group = groups.get(i);
            String id = group.id();
            for (int k = 0; k < capacity.free[i].length; k++) {
                DeviceGroup.Instance instance = group.instances().get(k);
                capacity.set(
                        i, k, instance.healthy() ? Math.max(0, WHOLE - taken.takenThousandths(id, instance.id())) : 0);
            }
        }
        return capacity;
    }

    /**
     * The capacity of the node with nothing taken.
     *
     * @param kinds a number for each of its device groups; equal numbers for groups that differ only in their instances
     *     make comparisons faster
     */
    public static DeviceCapacity of(Node node, int[] kinds) {
        DeviceCapacity capacity = new DeviceCapacity(node.equipment().devices(), kinds);
        capacity.clear();
        return capacity;
    }

    /** Frees everything. */
    public void clear() {
        for (int i = 0; i < free.length; i++) {
            for (int k = 0; k < free[i].length; k++) {
                set(i, k, groups.get(i).instances().get(k).healthy() ? WHOLE : 0);
            }
        }
    }

    /** Takes the devices of an allocation; ignores devices that the node does not have. */
    public void take(Held held) {
        for (Held.Device device : held.devices()) {
            int group = groupOf(device.group());
            for (int i = 0; group >= 0 && i < device.instances().size(); i++) {
                int instance = instanceOf(group, device.instances().get(i));
                if (instance >= 0) {
                    take(group, instance, device.thousandths());
                }
            }
        }
    }

    private int groupOf(String id) {
        for (int i = 0; i < groups.size(); i++) {
            DeviceGroup group = groups.get(i);
            // Compares vendor/type/name without concatenating them.
            if (id.length()
                            == group.vendor().length()
                                    + group.type().length()
                                    + group.name().length()
                                    + 2
                    && id.endsWith(group.name())
                    && id.startsWith(group.vendor())
                    && id.startsWith(group.type(), group.vendor().length() + 1)) {
                return i;
            }
        }
        return -1;
    }

    private int instanceOf(int group, String id) {
        List<DeviceGroup.Instance> instances = groups.get(group).instances();
        for (int i = 0; i < instances.size(); i++) {
            if (instances.get(i).id().equals(id)) {
                return i;
            }
        }
        return -1;
    }

    /** Takes {@code thousandths} of an instance; 0 = all of it. */
    void take(int group, int instance, int thousandths) {
        set(group, instance, thousandths == 0 ? 0 : Math.max(0, free[group][instance] - thousandths));
    }

    private void set(int group, int instance, int thousandths) {
        int before = free[group][instance];
        free[group][instance] = thousandths;
        freeThousandths += thousandths - before;
        wholeCounts[group] += (thousandths == WHOLE ? 1 : 0) - (before == WHOLE ? 1 : 0);
    }

    /** Copies the free amounts of {@code other}, which must be of the same node. */
    public void copyFrom(DeviceCapacity other) {
        for (int i = 0; i < free.length; i++) {
            System.arraycopy(other.free[i], 0, free[i], 0, free[i].length);
            wholeCounts[i] = other.wholeCounts[i];
        }
        freeThousandths = other.freeThousandths;
    }

    /**
     * A 64-bit hash of what is free: equal if the same amounts are free of as many devices of the same kinds, whatever
     * their order and names. Usable only if the kinds have numbers.
     */
    public long fingerprint() {
        long sum = 0;
        for (int i = 0; i < free.length; i++) {
            long group = ((long) kinds[i] << 32) | ((long) i << 10);
            for (int thousandths : free[i]) {
                sum += thousandths == 0 ? 0 : mixed(group | thousandths);
            }
        }
        return sum;
    }

    /** A fingerprint of the whole free devices alone, which is all that requests for whole devices depend on. */
    public long fingerprintOfWholes() {
        long sum = 0;
        for (int i = 0; i < free.length; i++) {
            sum += mixed(((long) kinds[i] << 32) | ((long) i << 10) | wholeCounts[i]);
        }
        return sum;
    }

    /** Mixes the bits of the number. Without mixing, 300 and 500 thousandths would have the same sum as twice 400. */
    private static long mixed(long number) {
        // David Stafford, "Better Bit Mixing", 2011: Mix13.
        long bits = (number ^ (number >>> 30)) * 0xBF58476D1CE4E5B9L;
        bits = (bits ^ (bits >>> 27)) * 0x94D049BB133111EBL;
        return bits ^ (bits >>> 31);
    }

    /** The number of device groups. */
    public int groupCount() {
        return free.length;
    }

    /** Whole free devices of all groups. */
    public int wholeCount() {
        int sum = 0;
        for (int count : wholeCounts) {
            sum += count;
        }
        return sum;
    }

    /** Whole free devices of the group. */
    public int wholeCount(int group) {
        return wholeCounts[group];
    }

    /** Free thousandths of all groups. */
    public int freeThousandths() {
        return freeThousandths;
    }

    DeviceGroup group(int group) {
        return groups.get(group);
    }

    /** The number that was given to the group's model. */
    public int kind(int group) {
        return kinds[group];
    }

    /** Free thousandths of each instance, by group; must not be modified. */
    int[][] free() {
        return free;
    }

    /** Free thousandths of each instance of the group; must not be modified. */
    public int[] free(int group) {
        return free[group];
    }
}
