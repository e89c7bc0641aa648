package dev.steppe.benchmarks.planning;

import dev.steppe.api.Planning;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.search.spi.Inventory;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Solves a {@link Reassignment} through the public API. A machine is a node with named amounts, a service is a job with
 * {@code distinct_hosts}, and each process is a group of it.
 */
final class SteppeReassignment {
    private static final List<Constraint> OWN_HOST =
            List.of(new Constraint("", Constraint.Operator.DISTINCT_HOSTS, "true"));

    private SteppeReassignment() {}

    /** Returns the machine of each process. */
    static int[] solve(Reassignment instance, long seed, int effort) {
        int resourceCount = instance.resources().size();
        Planning.Builder planning = Planning.builder(nodesOf(instance))
                .running(runningOf(instance))
                .loadCost(
                        "load",
                        1,
                        inventory -> termsOf(instance, inventory)
                                .load(IntStream.range(0, resourceCount)
                                        .map(resource -> inventory.measure(amount(resource)))
                                        .toArray()))
                .placementCost(
                        "moves", 1, inventory -> termsOf(instance, inventory).moves())
                .arrangementCost(
                        "most moved",
                        (double) instance.weights().service(),
                        inventory -> termsOf(instance, inventory).new MostMoved())
                .rule("locations", inventory -> termsOf(instance, inventory).new Locations())
                .rule("dependencies", inventory -> termsOf(instance, inventory).new Dependencies());
        IntStream.range(0, resourceCount)
                .filter(resource -> instance.resources().get(resource).isTransient())
                .forEach(resource -> planning.keptOnSource(amount(resource)));
        RebalanceGoal ownTermsAlone = RebalanceGoal.builder()
                .moveCost(0)
                .sizeCost(0)
                .threshold(0)
                .preserves(false)
                .seed(seed)
                .effort(effort)
                .build();
        int[] solution = instance.origins().clone();
        for (Move move : planning.build().rearrange(ownTermsAlone, solution.length)) {
            solution[processOf(move.slot())] = Integer.parseInt(move.toNodeId());
        }
        return solution;
    }

    private static ReassignmentTerms termsOf(Reassignment instance, Inventory inventory) {
        return new ReassignmentTerms(
                instance,
                IntStream.range(0, inventory.allocationCount())
                        .map(allocation -> processOf(inventory.slot(allocation)))
                        .toArray());
    }

    private static int processOf(Allocation.Slot slot) {
        return Integer.parseInt(slot.group());
    }

    private static String amount(int resource) {
        return "r" + resource;
    }

    private static List<Node> nodesOf(Reassignment instance) {
        List<Node> nodes = new ArrayList<>();
        for (Reassignment.Machine machine : instance.machines()) {
            Node node = Node.of(
                    Integer.toString(nodes.size()),
                    "dc1",
                    Resources.cores(1_000).memoryGib(1_000).diskGib(100_000));
            for (int resource = 0; resource < machine.capacity().length; resource++) {
                node = node.withAmount(amount(resource), machine.capacity()[resource]);
            }
            nodes.add(node);
        }
        return nodes;
    }

    private static List<Assignment> runningOf(Reassignment instance) {
        SortedMap<Integer, List<TaskGroup>> services = new TreeMap<>();
        for (int number = 0; number < instance.processes().size(); number++) {
            Reassignment.Workload process = instance.processes().get(number);
            Task task = Task.of("run", "exec", 1, 10);
            for (int resource = 0; resource < process.needs().length; resource++) {
                task = task.withAmount(amount(resource), process.needs()[resource]);
            }
            services.computeIfAbsent(process.service(), _ -> new ArrayList<>())
                    .add(TaskGroup.of(Integer.toString(number), 1, task));
        }
        List<Assignment> running = new ArrayList<>();
        services.forEach((service, groups) -> {
            Job job = Job.of("s" + service, groups.get(0)).withGroups(groups).withConstraints(OWN_HOST);
            for (TaskGroup group : groups) {
                int origin = instance.origins()[Integer.parseInt(group.name())];
                running.add(Assignment.of(job, group.name(), 0, Integer.toString(origin)));
            }
        });
        return running;
    }
}
