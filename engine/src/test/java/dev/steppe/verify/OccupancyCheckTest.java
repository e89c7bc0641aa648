package dev.steppe.verify;

import static dev.steppe.verify.PlanScene.WEB;

import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.Place;
import dev.steppe.model.placement.Plan.Stop;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.state.StateSamples;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the stored allocations and the earlier rows of a plan occupy on a node. */
final class OccupancyCheckTest {
    private static final int PORT = Equipment.Ports.DEFAULT.dynamicMin();

    private PlanScene scene = new PlanScene(WEB);

    @Test
    void aNodeTakesAllocationsUpToItsMaximum() {
        Equipment equipment = Equipment.PLAIN.toBuilder().allocationsMax(1).build();
        scene.node(
                StateSamples.node("n1", 1_000).toBuilder().equipment(equipment).build(), NodeStatus.READY);
        scene.accepts(scene.placing(scene.place(0, "n1")));
        scene.refuses(scene.placing(scene.place(0, "n1"), scene.place(1, "n1")), "it has 1 allocations, at most 1");

        AllocationId id = scene.running(1, "n1");

        scene.refuses(scene.placing(scene.place(0, "n1")), "it has 1 allocations, at most 1");
        scene.accepts(stopping(id, scene.place(0, "n1")));
    }

    @Test
    void aSystemJobHasEachNameOnceOnANode() {
        scene = new PlanScene(PlanScene.webWith(group -> group.withCount(1)).withType(JobType.SYSTEM));
        scene.accepts(scene.placing(scene.place(0, "n1"), scene.place(0, "n2")));
        scene.refuses(scene.placing(scene.place(0, "n1"), scene.place(0, "n1")), "web.g[0] is there already");

        AllocationId id = scene.running(0, "n1");

        scene.refuses(scene.placing(scene.place(0, "n1")), "web.g[0] is there already");
        scene.accepts(stopping(id, scene.place(0, "n1")));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void eachPortOfAPlacementIsFree(int offset) {
        askForThreePorts();
        AllocationId id = scene.running(1, "n1", ports(PORT + offset));
        Place place = holding(0, ports(PORT, PORT + 1, PORT + 2));

        scene.refuses(scene.placing(place), "=" + (PORT + offset) + " is not free");
        scene.accepts(stopping(id, place));

        scene.state().putAllocation(StateSamples.stopped(scene.state().allocation(id), 4));
        scene.refuses(scene.placing(place), "=" + (PORT + offset) + " is not free");
    }

    @Test
    void aPlanGivesEachPortOnce() {
        askForThreePorts();
        Place first = holding(0, ports(PORT, PORT + 1, PORT + 2));

        scene.refuses(scene.placing(holding(0, ports(PORT, PORT + 1, PORT))), "is not free");
        scene.refuses(scene.placing(first, holding(1, ports(PORT + 3, PORT + 4, PORT))), "is not free");
        scene.accepts(scene.placing(first, holding(1, ports(PORT + 3, PORT + 4, PORT + 5))));
    }

    @Test
    void aNamedAmountIsFreedByTheStopsOfThePlan() {
        scene = withTask(task -> task.withAmount("seats", 2));
        scene.node(StateSamples.node("n1", 1_000).withAmount("seats", 3), NodeStatus.READY);
        Held seats = new Held(List.of(), List.of(), List.of(), 0, NamedAmounts.of("seats", 2), NamedAmounts.NONE);
        scene.refuses(scene.placing(holding(0, seats), holding(1, seats)), "it has 1 seats free, 2 are needed");

        AllocationId id = scene.running(1, "n1", seats);

        scene.refuses(scene.placing(holding(0, seats)), "it has 1 seats free, 2 are needed");
        scene.accepts(stopping(id, holding(0, seats)));
    }

    @Test
    void onlyItsSuccessorTakesOverTheLimitOfAStoppedAllocation() {
        scene = withTask(task -> task.withLimit("solver", 1));
        scene.state()
                .putKeyValue(
                        RegionLimits.TABLE.storedKey("solver"),
                        RegionLimits.TABLE.values().encode(1L),
                        2);
        Held solver = new Held(List.of(), List.of(), List.of(), 0, NamedAmounts.NONE, NamedAmounts.of("solver", 1));
        scene.accepts(scene.placing(holding(0, solver)));
        scene.refuses(scene.placing(holding(0, solver), holding(1, solver)), "is exhausted");

        AllocationId id = scene.running(0, "n1", solver);

        scene.refuses(stopping(id, holding(0, solver)), "is exhausted");
        scene.accepts(stopping(id, holding(0, solver).toBuilder().previous(id).build()));
    }

    @Test
    void aPlanThatMayPreemptCountsOnlyTheLiveHoldersOfALimit() {
        scene = withTask(task -> task.withLimit("solver", 1));
        scene.state()
                .putKeyValue(
                        RegionLimits.TABLE.storedKey("solver"),
                        RegionLimits.TABLE.values().encode(1L),
                        2);
        SchedulerConfig.Preemption all = new SchedulerConfig.Preemption(true, true, true, true);
        scene.state().putConfig(new SchedulerConfig(SchedulerConfig.Algorithm.BINPACK, all, false, false, false));
        Held solver = new Held(List.of(), List.of(), List.of(), 0, NamedAmounts.NONE, NamedAmounts.of("solver", 1));
        Job low = StateSamples.job("low", 2, 100).withPriority(40);
        scene.state().putJob(StateSamples.version(low, 0, 1));
        Allocation other = StateSamples.allocation(AllocationId.of(0, 1, 0), low, 0, "n2", 3);
        Allocation holder = StateSamples.allocation(AllocationId.of(0, 2, 0), low, 1, "n2", 3).toBuilder()
                .held(solver)
                .build();
        scene.state().putAllocation(other);
        scene.state().putAllocation(holder);
        List<Plan.Eviction> eviction = List.of(new Plan.Eviction(holder.id(), 0));
        Plan.Place first = holding(0, solver);

        scene.refuses(scene.placing(first), "is exhausted");
        scene.refuses(scene.placing(first).evictions(List.of(new Plan.Eviction(other.id(), 0))), "is on n2");
        scene.refuses(scene.placing(first, holding(1, solver)).evictions(eviction), "is exhausted");
        scene.accepts(scene.placing(first).evictions(eviction));
        scene.state().putLevel(3);
        scene.refuses(scene.placing(first).evictions(eviction), "is on n2");

        scene.state().putAllocation(StateSamples.stopped(holder, 4));

        scene.refuses(scene.placing(first), "is exhausted");
        scene.state().putLevel(4);
        scene.accepts(scene.placing(first));
        scene.refuses(scene.placing(first, holding(1, solver)), "is exhausted");
    }

    @Test
    void anAllocationThatShutsDownKeepsAllItsPorts() {
        askForThreePorts();
        Held all = ports(PORT, PORT + 1, PORT + 2);
        AllocationId id = scene.running(1, "n1", all);

        scene.state().putAllocation(StateSamples.stopped(scene.state().allocation(id), 4));

        scene.refuses(scene.placing(holding(0, all)), "is not free");
    }

    private void askForThreePorts() {
        NetworkAsk network = new NetworkAsk(
                "",
                IntStream.range(0, 3)
                        .mapToObj(i -> new NetworkAsk.Port("p" + i, 0, 0, "", false))
                        .toList());
        scene = new PlanScene(
                PlanScene.webWith(group -> group.withNeeds(new GroupNeeds(network, List.of(), false, false))));
        SchedulerConfig.Preemption none = new SchedulerConfig.Preemption(false, false, false, false);
        scene.state().putConfig(new SchedulerConfig(SchedulerConfig.Algorithm.BINPACK, none, false, false, false));
    }

    private static Held ports(int... numbers) {
        List<Held.Port> ports = IntStream.range(0, numbers.length)
                .mapToObj(i -> new Held.Port("p" + i, numbers[i], 0, "", false))
                .toList();
        return new Held(ports, List.of(), List.of(), 0);
    }

    private static PlanScene withTask(UnaryOperator<Task> change) {
        Task task = change.apply(WEB.groups().get(0).tasks().get(0));
        return new PlanScene(PlanScene.webWith(group -> group.withTasks(List.of(task))));
    }

    private Place holding(int ordinal, Held held) {
        return scene.place(ordinal, "n1").toBuilder().held(held).build();
    }

    private Plan.Builder stopping(AllocationId id, Place place) {
        return scene.placing(place).stops(List.of(new Stop(id, false, StopReason.NOT_NEEDED)));
    }
}
