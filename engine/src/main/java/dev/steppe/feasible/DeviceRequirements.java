package dev.steppe.feasible;

import dev.steppe.capacity.DeviceAssigner;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The device requests of all tasks of a group ({@code engine/docs/reference/feasibility.md#devices}). Immutable. */
final class DeviceRequirements {
    private final List<DeviceMatch> devices;
    private final boolean isExact;

    private DeviceRequirements(List<DeviceMatch> requests, boolean isExact) {
        this.devices = requests;
        this.isExact = isExact;
    }

    /** One request, evaluated on the device groups of a node. */
    private record Request(DeviceMatch match, List<DeviceGroup> groups) implements DeviceAssigner.Request {
        @Override
        public int deviceCount() {
            return match.ask().thousandths() > 0 ? 1 : match.ask().count();
        }

        @Override
        public int thousandths() {
            return match.ask().thousandths() > 0 ? match.ask().thousandths() : DeviceAssigner.WHOLE;
        }

        @Override
        public int weight(int group) {
            return match.isMetBy(groups.get(group)) ? 0 : DeviceAssigner.NO_MATCH;
        }

        @Override
        public boolean allows(int group, int instance) {
            return match.allows(groups.get(group).instances().get(instance));
        }

        @Override
        public boolean isAboutInstances() {
            return match.isAboutInstances();
        }
    }

    /** The requests of {@code group}, in the order of its tasks. */
    static DeviceRequirements of(TaskGroup group, ConditionParser conditionParser) {
        List<DeviceMatch> requests = new ArrayList<>();
        for (Task task : group.tasks()) {
            for (DeviceAsk request : task.needs().devices()) {
                requests.add(DeviceMatch.of(request, conditionParser));
            }
        }
        return new DeviceRequirements(requests, conditionParser != ConditionParser.FIRST);
    }

    boolean isEmpty() {
        return devices.isEmpty();
    }

    /** Whether the result may differ between nodes with the same numbers of devices of the same models. */
    boolean isAboutInstances() {
        return devices.stream().anyMatch(DeviceMatch::isAboutInstances);
    }

    /** Whether the node has devices for all requests when none is in use. */
    boolean areMetBy(Node node) {
        return isExact ? areMatchedBy(node) : areMetInOrderBy(node);
    }

    private boolean areMatchedBy(Node node) {
        List<DeviceGroup> groups = node.equipment().devices();
        int[][] free = new int[groups.size()][];
        for (int i = 0; i < free.length; i++) {
            free[i] = groups.get(i).instances().stream()
                    .mapToInt(instance -> instance.healthy() ? DeviceAssigner.WHOLE : 0)
                    .toArray();
        }
        List<Request> requests =
                devices.stream().map(request -> new Request(request, groups)).toList();
        return requests.isEmpty() || new DeviceAssigner().match(free, requests, true);
    }

    /**
     * The check of apply before {@code ApplyRule.EXACT_DEVICES}: requests take devices one after the other, and a
     * fraction of a device only needs a device that no earlier request takes whole.
     */
    private boolean areMetInOrderBy(Node node) {
        Set<String> taken = new HashSet<>(); // look-up only, never iterated
        for (DeviceMatch request : devices) {
            if (!isMet(request, node, taken)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isMet(DeviceMatch match, Node node, Set<String> taken) {
        boolean isShare = match.ask().thousandths() > 0;
        int wanted = isShare ? 1 : match.ask().count();
        for (DeviceGroup group : node.equipment().devices()) {
            wanted -= match.isMetBy(group) ? take(match, group, wanted, isShare, taken) : 0;
        }
        return wanted <= 0;
    }

    /** Takes up to {@code wanted} instances of the device group; returns how many. */
    private static int take(DeviceMatch match, DeviceGroup group, int wanted, boolean isShare, Set<String> taken) {
        int count = 0;
        for (DeviceGroup.Instance instance : group.instances()) {
            String key = group.id() + "/" + instance.id();
            if (count < wanted && match.allows(instance) && !taken.contains(key)) {
                count++;
                if (!isShare) {
                    taken.add(key);
                }
            }
        }
        return count;
    }
}
