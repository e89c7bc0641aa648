package dev.steppe.planner;

import dev.steppe.capacity.Occupancy;
import dev.steppe.feasible.ConditionParser;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Held;
import dev.steppe.rank.score.GroupRequest;
import dev.steppe.rank.score.NodeOffer;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds how many of its reserved cores and devices a group can keep on a node. Owned by a {@link RemedySearch}.
 *
 * <p>Devices have models and constraints, so no subtraction tells what a node lacks. Instead, smaller copies of the
 * group are tried with the planner's own matching. Every request begins at 1, and each in turn is raised by bisection
 * as far as the copy still fits. For example, a group requests 4 GPUs and 2 FPGAs of a node that has 3 and 2 free. With
 * 1 and 1 it fits; the GPUs rise to 3, and then the FPGAs to 2.
 */
final class PartReduction {
    private final TaskGroup group;
    private final ProposedState proposal;
    private final GroupRequest.Rules rules;
    private final FeasibleNodeReader reader;
    /**
     * The requested sizes, task by task: its cores, if any, then the count or the thousandths of each device request.
     */
    private final List<Integer> requested = new ArrayList<>();

    private final Map<List<Integer>, Copy> copies = new HashMap<>(); // by sizes; look-up only

    private record Copy(TaskGroup group, GroupRequest request) {}

    PartReduction(GroupContext context, ProposedState proposal) {
        this.proposal = proposal;
        group = context.group();
        StateView view = proposal.view();
        rules = GroupRequest.Rules.in(view, context.config().memoryOversubscription());
        reader = new FeasibleNodeReader(ConditionParser.in(view::follows));
        for (Task task : group.tasks()) {
            if (task.needs().coreCount() > 0) {
                requested.add(task.needs().coreCount());
            }
            task.needs().devices().forEach(device -> requested.add(Math.max(device.count(), device.thousandths())));
        }
    }

    /** Whether the group requests cores or devices. */
    boolean hasParts() {
        return !requested.isEmpty();
    }

    /**
     * The remedy of the largest copy that gets its parts on the node and has a remedy; null if no copy does.
     *
     * @param remedyOf maps a copy and the parts that the node offers it to a remedy, or to null if something else rules
     *     the copy out
     */
    @Nullable
    Remedy largestOn(int ordinal, BiFunction<TaskGroup, Held, @Nullable Remedy> remedyOf) {
        Node node = proposal.view().nodeAt(ordinal).node();
        int allocationsMax = node.equipment().allocationsMax();
        if (allocationsMax != 0 && proposal.liveCountOn(ordinal) >= allocationsMax) {
            return null;
        }
        Occupancy taken = Occupancy.of(node, List.of(), proposal.shuttingDownOn(ordinal));
        proposal.heldOn(ordinal).forEach(taken::take);
        return largest(sizes -> {
            Copy copy = copies.computeIfAbsent(List.copyOf(sizes), this::copyWith);
            return copy.request.on(node, taken, 0) instanceof NodeOffer.Given given
                    ? remedyOf.apply(copy.group, given.held())
                    : null;
        });
    }

    private @Nullable Remedy largest(Function<List<Integer>, @Nullable Remedy> attempt) {
        List<Integer> sizes = new ArrayList<>(Collections.nCopies(requested.size(), 1));
        Remedy best = attempt.apply(sizes);
        for (int i = 0; best != null && i < sizes.size(); i++) {
            int low = 1;
            int high = requested.get(i);
            while (low < high) {
                int middle = (low + high + 1) >>> 1;
                sizes.set(i, middle);
                Remedy remedy = attempt.apply(sizes);
                if (remedy == null) {
                    high = middle - 1;
                } else {
                    low = middle;
                    best = remedy;
                }
            }
            sizes.set(i, low);
        }
        return best;
    }

    private Copy copyWith(List<Integer> sizes) {
        Iterator<Integer> next = sizes.iterator();
        List<Task> tasks = new ArrayList<>();
        for (Task task : group.tasks()) {
            TaskNeeds needs = task.needs();
            int coreCount = needs.coreCount() > 0 ? next.next() : 0;
            List<DeviceAsk> devices = new ArrayList<>();
            for (DeviceAsk device : needs.devices()) {
                devices.add(resized(device, next.next()));
            }
            tasks.add(task.withNeeds(new TaskNeeds(coreCount, needs.memoryMaxMb(), needs.secretsMb(), devices)));
        }
        TaskGroup smaller = group.withTasks(tasks);
        return new Copy(smaller, new GroupRequest(smaller, rules, reader));
    }

    /** A copy of the request for {@code keptCount} devices, or for so many thousandths if it requests a fraction. */
    private static DeviceAsk resized(DeviceAsk device, int keptCount) {
        boolean isFraction = device.thousandths() > 0;
        return new DeviceAsk(
                device.name(),
                isFraction ? device.count() : keptCount,
                isFraction ? keptCount : 0,
                device.constraints(),
                device.affinities());
    }
}
