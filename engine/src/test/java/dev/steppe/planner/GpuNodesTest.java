package dev.steppe.planner;

import static dev.steppe.planner.PlannerFixture.node;
import static dev.steppe.planner.PlannerFixture.withTask;
import static dev.steppe.planner.SteppedFleet.batch;
import static dev.steppe.planner.SteppedFleet.each;
import static dev.steppe.planner.SteppedFleet.gang;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Topology;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Work without GPUs leaves the nodes with GPUs alone while others have room. */
final class GpuNodesTest {
    private static final String RACK = "${meta.rack}";

    private final PlannerFixture region = new PlannerFixture();

    /** Registers so many nodes of each kind, which is also their rack. Bin packing prefers the smaller GPU nodes. */
    private void register(int count) {
        region.world.nodes(IntStream.range(0, 2 * count)
                .mapToObj(i -> i % 2 == 0
                        ? node("gpu-" + i, 2, 1).withMeta("rack", "gpu")
                        : node("plain-" + i, 4).withMeta("rack", "plain"))
                .toArray(Node[]::new));
    }

    private Map<String, Long> run(Job job) {
        region.run(job);
        return countsOf(job);
    }

    private Map<String, Long> countsOf(Job job) {
        return region.live(job).stream()
                .collect(Collectors.groupingBy(row -> row.nodeId().split("-", 2)[0], Collectors.counting()));
    }

    private static Job work(String id, int count) {
        return batch(id, 50, count, 1);
    }

    /** A fleet of 300 nodes has an index. */
    @ParameterizedTest
    @ValueSource(ints = {2, 150})
    void fillsTheOtherNodesFirstAndThenThoseWithGpus(int count) {
        register(count);

        assertEquals(Map.of("plain", 3L * count), run(work("first", 3 * count)));
        assertEquals(Map.of("plain", (long) count, "gpu", (long) count), run(work("second", 2 * count)));
    }

    @Test
    void aJobThatNeedsAGpuAndAllCoresStillFits() {
        register(1);
        TaskNeeds gpu = new TaskNeeds(0, 0, 0, List.of(new DeviceAsk("gpu", 1, 0, List.of(), List.of())));
        run(work("web", 2));

        assertEquals(Map.of("gpu", 1L), run(withTask(batch("train", 50, 1, 2), task -> task.with(gpu, task.life()))));
    }

    @Test
    void seesThatANodeHasLostItsGpus() {
        region.world.nodes(node("gpu-0", 4, 1), node("plain-1", 8, 1));
        assertEquals(Map.of("gpu", 1L), run(work("first", 1)));

        region.world.nodes(node("plain-1", 8));

        assertEquals(Map.of("plain", 1L), run(work("second", 1)));
    }

    @Test
    void anAffinityAndASpreadDecideAlone() {
        register(2);
        Job near = each(work("near", 1), group -> group.withAffinity(new Constraint(RACK, "=", "gpu"), 100));

        assertEquals(Map.of("gpu", 1L), run(near));
        assertEquals(Map.of("gpu", 1L, "plain", 1L), run(each(work("spread", 2), group -> group.withSpread(RACK))));
    }

    @Test
    void aReplacementPrefersAGpuNodeToTheNodeOfItsFailure() {
        register(1);
        Job job = each(work("job", 1), group -> group.withReschedule(Reschedule.OF_BATCH));
        Allocation first = region.run(job).get(0);

        region.report(first, ClientStatus.FAILED);
        region.world.pass(10_000);
        region.commit(region.attemptAgain(job));

        assertEquals("plain-1", first.nodeId());
        assertEquals(Map.of("gpu", 1L), countsOf(job));
    }

    @Test
    void anUpdateReturnsToTheOtherNodesWhenItFreesThem() {
        region.world.nodes(node("gpu-0", 1, 1), node("gpu-1", 1, 1));
        run(work("job", 1));
        region.world.nodes(node("plain-2", 1));
        Job job = work("job", 2);
        assertEquals(Map.of("gpu", 1L, "plain", 1L), run(job));

        Job changed = withTask(job, task -> task.withEnv(new TreeMap<>(Map.of("INPUT", "new"))));

        assertEquals(Map.of("gpu", 1L, "plain", 1L), run(changed));
    }

    @Test
    void aGangWithAnAffinityTakesTheRackThatFitsBest() {
        register(2);
        Job near = each(work("near", 3), group -> group.withAffinity(new Constraint(RACK, "=", "gpu"), 100));

        assertEquals(Map.of("gpu", 3L), run(gang(near).withTopology(Topology.require(RACK))));
    }

    @Test
    void aGangTakesARackWithoutGpusAlthoughAnotherFitsBetter() {
        register(2);
        Topology rack = Topology.require(RACK);

        assertEquals(Map.of("plain", 3L), run(gang(work("first", 3)).withTopology(rack)));
        assertEquals(Map.of("plain", 3L), run(gang(work("second", 3)).withTopology(rack)));
        assertEquals(Map.of("gpu", 3L), run(gang(work("third", 3)).withTopology(rack)));
    }
}
