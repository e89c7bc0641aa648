package dev.steppe.oracle;

import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.node.DeviceGroup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Devices for requests: all ways to meet them, one after the other, and the best of these. */
final class SlowMatching {
    private final List<DeviceGroup> groups;
    private final Map<String, Integer> taken;
    private final List<DeviceAsk> requests;
    private final List<Way> ways = new ArrayList<>();

    /** Fewest models first, then what is liked. */
    private record Way(int models, int liked) {
        static final Comparator<Way> BEST = Comparator.comparingInt(Way::models).thenComparingInt(way -> -way.liked());
    }

    /** {@code taken} are thousandths, by group and instance. */
    SlowMatching(List<DeviceGroup> groups, Map<String, Integer> taken, List<DeviceAsk> requests) {
        this.groups = groups;
        this.taken = taken;
        this.requests = requests;
        meet(0, 0, 0);
    }

    boolean isFound() {
        return !ways.isEmpty();
    }

    /** Weights of the affinities that the best way meets. */
    int liked() {
        return ways.stream().min(Way.BEST).orElseThrow().liked();
    }

    private void meet(int next, int models, int liked) {
        if (next == requests.size()) {
            ways.add(new Way(models, liked));
            return;
        }
        DeviceAsk request = requests.get(next);
        List<String> free = new ArrayList<>();
        for (int i = 0; i < groups.size(); i++) {
            for (DeviceGroup.Instance instance : groups.get(i).instances()) {
                String id = groups.get(i).id() + "/" + instance.id();
                int share = request.thousandths() == 0 ? 1_000 : request.thousandths();
                boolean isFree = taken.getOrDefault(id, 0) + share <= 1_000;
                if (isFree
                        && SlowDevices.isRequested(groups.get(i), request)
                        && SlowDevices.isAllowed(instance, request)) {
                    free.add(id);
                }
            }
        }
        for (int set = 0; set < 1 << free.size(); set++) {
            if (Integer.bitCount(set) == Math.max(1, request.count())) {
                give(set, free, request, next, models, liked);
            }
        }
    }

    private void give(int set, List<String> free, DeviceAsk request, int next, int models, int liked) {
        int share = request.thousandths() == 0 ? 1_000 : request.thousandths();
        int least = Integer.MAX_VALUE;
        int count = 0;
        for (DeviceGroup group : groups) {
            boolean isUsed = false;
            for (int i = 0; i < free.size(); i++) {
                isUsed |= (set >> i & 1) == 1 && free.get(i).startsWith(group.id() + "/");
            }
            count += isUsed ? 1 : 0;
            least = isUsed ? Math.min(least, SlowDevices.liked(group, request)) : least;
        }
        for (int i = 0; i < free.size(); i++) {
            taken.merge(free.get(i), (set >> i & 1) * share, Integer::sum);
        }
        meet(next + 1, models + count, liked + least);
        for (int i = 0; i < free.size(); i++) {
            taken.merge(free.get(i), -(set >> i & 1) * share, Integer::sum);
        }
    }
}
