package dev.steppe.rank.score;

import dev.steppe.capacity.DeviceAssigner;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.placement.Held;
import java.util.ArrayList;
import java.util.List;

/** All device requests of the tasks of one group, matched against one node after another. Owned by one planner. */
final class DeviceRequests {
    private final List<DeviceRequest> requests = new ArrayList<>(); // in the order of the tasks
    private final DeviceAssigner matching = new DeviceAssigner();
    private final boolean mayMix;
    private final int thousandths;
    private final int weights;
    private final int wholeCount;
    private final boolean isWholesOnly;
    private final boolean isAboutInstances;

    /** The requests of the group; {@code mayMix} is whether one request may be met with devices of several models. */
    DeviceRequests(TaskGroup group, boolean mayMix, NodeReader reader) {
        this.mayMix = mayMix;
        for (Task task : group.tasks()) {
            for (DeviceAsk request : task.needs().devices()) {
                requests.add(new DeviceRequest(task.name(), request, reader));
            }
        }
        thousandths = requests.stream().mapToInt(DeviceRequest::allThousandths).sum();
        weights = requests.stream().mapToInt(DeviceRequest::weights).sum();
        wholeCount = requests.stream()
                .filter(request -> request.thousandths() == DeviceAssigner.WHOLE)
                .mapToInt(DeviceRequest::deviceCount)
                .sum();
        isWholesOnly = requests.stream().allMatch(request -> request.thousandths() == DeviceAssigner.WHOLE);
        isAboutInstances = requests.stream().anyMatch(DeviceRequest::isAboutInstances);
    }

    /** The number of requests. */
    int count() {
        return requests.size();
    }

    /** The number of requested whole devices. */
    int wholeCount() {
        return wholeCount;
    }

    /** Requested thousandths of all devices. */
    int thousandths() {
        return thousandths;
    }

    /** Sum of the absolute weights of all affinities. */
    int weights() {
        return weights;
    }

    /** Whether all requests are for whole devices. */
    boolean isWholesOnly() {
        return isWholesOnly;
    }

    /** Whether a request depends on the ids of instances, and not only on their kind. */
    boolean isAboutInstances() {
        return isAboutInstances;
    }

    /** How many whole devices the requests need beyond the free ones that any of them could use; at least 0. */
    int wholesShort(DeviceCapacity capacity) {
        int count = wholeCount;
        for (int group = 0; count > 0 && group < capacity.groupCount(); group++) {
            DeviceGroup devices = capacity.group(group);
            boolean isOfUse = requests.stream().anyMatch(request -> request.couldUse(devices));
            count -= isOfUse ? capacity.wholeCount(group) : 0;
        }
        return Math.max(0, count);
    }

    /** Whether every request could use devices of {@code group}. */
    boolean couldUse(DeviceGroup group) {
        return requests.stream().allMatch(request -> request.couldUse(group));
    }

    /** Whether the free devices can meet all requests, if any. Does not take them. */
    boolean find(DeviceCapacity capacity) {
        for (int i = 0; i < requests.size(); i++) {
            requests.get(i).lookAt(capacity);
        }
        return requests.isEmpty() || matching.match(capacity.free(), requests, mayMix);
    }

    /** Sum of the weights of the affinities that the found devices match. */
    int weight() {
        return requests.isEmpty() ? 0 : matching.weight();
    }

    /** The found devices by name: one row for each request, or one for each model. */
    List<Held.Device> found(DeviceCapacity capacity) {
        List<Held.Device> devices = new ArrayList<>(requests.size());
        for (int i = 0; i < requests.size(); i++) {
            DeviceRequest request = requests.get(i);
            for (int from = 0; from < request.deviceCount(); from = endOfGroup(i, from)) {
                DeviceGroup group = capacity.group(matching.group(i, from));
                List<String> ids = new ArrayList<>();
                for (int number = from; number < endOfGroup(i, from); number++) {
                    ids.add(group.instances().get(matching.instance(i, number)).id());
                }
                devices.add(new Held.Device(request.task(), group.id(), ids, request.writtenThousandths()));
            }
        }
        return devices;
    }

    /** The index after {@code from} of the request's first device from another group. */
    private int endOfGroup(int request, int from) {
        int end = from + 1;
        while (end < requests.get(request).deviceCount()
                && matching.group(request, end) == matching.group(request, from)) {
            end++;
        }
        return end;
    }

    /**
     * The cost of taking the found devices. If there are several requests, the devices of all but the last are taken
     * from {@code capacity}.
     */
    long cost(DeviceCapacity capacity, DeviceCost cost) {
        long sum = 0;
        for (int i = 0; i < requests.size(); i++) {
            DeviceRequest request = requests.get(i);
            for (int from = 0; from < request.deviceCount(); from = endOfGroup(i, from)) {
                int group = matching.group(i, from);
                sum += request.thousandths() == DeviceAssigner.WHOLE
                        ? cost.ofWholes(capacity, group, endOfGroup(i, from) - from)
                        : cost.ofShare(capacity, group, matching.instance(i, from), request.thousandths());
            }
            for (int number = 0; i < requests.size() - 1 && number < request.deviceCount(); number++) {
                capacity.take(matching.group(i, number), matching.instance(i, number), request.writtenThousandths());
            }
        }
        return sum;
    }
}
