package dev.steppe.rank.score;

import dev.steppe.capacity.MemoryMax;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskNeeds;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Caches the {@link GroupRequest} of recently used groups: groups with equal needs share one object as long as it is
 * cached. Owned by one planner, whose device kinds have the same numbers throughout.
 */
public final class GroupRequestCache {
    private static final int SHARES_MAX = 1_024;

    private final NodeReader reader;
    private final Map<Needs, GroupRequest> latest = new LinkedHashMap<>(64, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Needs, GroupRequest> eldest) {
            return size() > SHARES_MAX;
        }
    };

    /** The request that all groups share which need nothing but amounts, as most do. */
    private @Nullable GroupRequest plain;

    /** Everything that a {@link GroupRequest} reads of a group. */
    private record Needs(
            NetworkAsk network,
            int memoryMaxMb,
            List<OfTask> tasks,
            boolean mayMixModels,
            NamedAmounts amounts,
            NamedAmounts limits) {}

    private record OfTask(String name, int coreCount, List<DeviceAsk> devices) {}

    /** An empty cache. */
    public GroupRequestCache(NodeReader reader) {
        this.reader = reader;
    }

    /** The request of {@code group}. */
    public GroupRequest of(TaskGroup group, GroupRequest.Rules rules) {
        int memoryMaxMb = rules.isOversubscribed() ? MemoryMax.of(group) : 0;
        NamedAmounts amounts = rules.amountsOf(group);
        NamedAmounts limits = rules.limitsOf(group);
        if (memoryMaxMb == 0 && amounts.isEmpty() && limits.isEmpty() && needsOnlyAmounts(group)) {
            plain = plain == null ? new GroupRequest(group, rules, reader) : plain;
            return plain;
        }
        List<OfTask> tasks = new ArrayList<>(group.tasks().size());
        for (Task task : group.tasks()) {
            tasks.add(new OfTask(
                    task.name(), task.needs().coreCount(), task.needs().devices()));
        }
        Needs needs = new Needs(group.needs().network(), memoryMaxMb, tasks, rules.mayMixModels(), amounts, limits);
        GroupRequest known = latest.get(needs);
        if (known == null) {
            known = new GroupRequest(group, rules, reader);
            latest.put(needs, known);
        }
        return known;
    }

    private static boolean needsOnlyAmounts(TaskGroup group) {
        for (int i = 0; i < group.tasks().size(); i++) {
            TaskNeeds needs = group.tasks().get(i).needs();
            if (needs.coreCount() != 0 || !needs.devices().isEmpty()) {
                return false;
            }
        }
        return group.needs().network().ports().isEmpty();
    }
}
