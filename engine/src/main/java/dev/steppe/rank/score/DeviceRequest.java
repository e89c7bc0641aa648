package dev.steppe.rank.score;

import dev.steppe.capacity.DeviceAssigner;
import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.node.DeviceGroup;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/** One request for devices, matched against one node after another. Caches the result for each kind of device. */
final class DeviceRequest implements DeviceAssigner.Request {
    private static final int UNKNOWN = DeviceAssigner.NO_MATCH + 1;

    private final String task;
    private final DeviceAsk ask;
    private final Predicate<DeviceGroup> isRequested;
    private final Predicate<DeviceGroup.Instance> isAllowed;
    private final boolean isAboutInstances;
    private final List<Predicate<DeviceGroup>> conditions;
    private int[] weightOfKind = {};
    private DeviceCapacity capacity = DeviceCapacity.NOTHING;

    /** A request of the task named {@code task}. */
    DeviceRequest(String task, DeviceAsk request, NodeReader reader) {
        this.task = task;
        this.ask = request;
        isRequested = reader.devices(request);
        isAllowed = reader.instances(request);
        isAboutInstances = request.constraints().stream().anyMatch(DeviceRequest::isAboutInstances);
        conditions = request.affinities().stream()
                .map(affinity -> reader.deviceCondition(affinity.condition()))
                .toList();
    }

    private static boolean isAboutInstances(Constraint constraint) {
        return constraint.left().contains("${device.ids}") || constraint.right().contains("${device.ids}");
    }

    /** Matches against the node of {@code next} from now on. */
    void lookAt(DeviceCapacity next) {
        capacity = next;
    }

    /** The requesting task. */
    String task() {
        return task;
    }

    /** The thousandths to record for the task for each device; 0 for whole devices. */
    int writtenThousandths() {
        return ask.thousandths();
    }

    /** Requested thousandths of all devices. */
    int allThousandths() {
        return Math.multiplyExact(deviceCount(), thousandths());
    }

    /** Whether devices of {@code group} match the request. */
    boolean couldUse(DeviceGroup group) {
        return isRequested.test(group);
    }

    /** Sum of the absolute weights of its affinities. */
    int weights() {
        return ask.affinities().stream()
                .mapToInt(affinity -> Math.abs(affinity.weight()))
                .sum();
    }

    @Override
    public boolean isAboutInstances() {
        return isAboutInstances;
    }

    @Override
    public int deviceCount() {
        return ask.thousandths() > 0 ? 1 : ask.count();
    }

    @Override
    public int thousandths() {
        return ask.thousandths() > 0 ? ask.thousandths() : DeviceAssigner.WHOLE;
    }

    @Override
    public boolean allows(int group, int instance) {
        return isAllowed.test(capacity.group(group).instances().get(instance));
    }

    @Override
    public int weight(int group) {
        int kind = capacity.kind(group);
        if (kind == DeviceCapacity.NO_KIND) {
            return weightOf(capacity.group(group));
        }
        if (kind >= weightOfKind.length) {
            int known = weightOfKind.length;
            weightOfKind = Arrays.copyOf(weightOfKind, kind + 8);
            Arrays.fill(weightOfKind, known, weightOfKind.length, UNKNOWN);
        }
        if (weightOfKind[kind] == UNKNOWN) {
            weightOfKind[kind] = weightOf(capacity.group(group));
        }
        return weightOfKind[kind];
    }

    private int weightOf(DeviceGroup devices) {
        if (!isRequested.test(devices)) {
            return DeviceAssigner.NO_MATCH;
        }
        int sum = 0;
        List<Affinity> affinities = ask.affinities();
        for (int i = 0; i < affinities.size(); i++) {
            sum += conditions.get(i).test(devices) ? affinities.get(i).weight() : 0;
        }
        return sum;
    }
}
