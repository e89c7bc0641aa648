package dev.steppe.planner;

import static dev.steppe.planner.PlannerFixture.node;
import static dev.steppe.planner.PlannerFixture.placesOf;
import static dev.steppe.planner.PlannerFixture.planOf;
import static dev.steppe.planner.PlannerFixture.service;
import static dev.steppe.planner.PlannerFixture.withTask;
import static dev.steppe.planner.SteppedFleet.each;
import static dev.steppe.planner.SteppedFleet.gpus;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.claim.Claims;
import dev.steppe.claim.QueuePosition;
import dev.steppe.fsm.SubmissionPreview;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.reconcile.Change;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The verdicts of nodes, and the smallest change that would help. The job wants 4,000 MHz, 1,000 and 300 MiB. */
final class ExplanationTest {
    private static final Resources WANTED = new Resources(4_000, 1_000, 300);
    private static final Job JOB = Job.batch("job", TaskGroup.of("g", 1, Task.of("t", "exec", 4_000, 1_000)));
    private static final Constraint FAST = new Constraint("${meta.disk}", "=", "fast");
    private static final Constraint NEAR = new Constraint("${meta.zone}", "=", "near");

    private final PlannerFixture region = new PlannerFixture();

    private static Node sized(String id, int cpuMhz, int memoryMb, int diskMb) {
        return Node.of(id, "dc1", new Resources(cpuMhz, memoryMb, diskMb));
    }

    private @Nullable Remedy remedy(Job job, Node... nodes) {
        region.world.nodes(nodes);
        return region.explain(job).remedies().get("g");
    }

    @Test
    void givesEachReadyCandidateItsVerdictWithAllReasons() {
        Node wrong = sized("wrong", 9_000, 9_000, 9_000);
        Node small = sized("small", 3_000, 1_000, 200).withMeta("disk", "fast").withMeta("zone", "near");
        Node fits = small.toBuilder().id("fits").capacity(WANTED).build();
        Node far = fits.toBuilder().id("far").datacenter("dc2").build();
        region.world.nodes(wrong, far, small, sized("down", 1, 1, 1), fits, sized("last", 9_000, 9_000, 9_000));
        region.world.status(NodeStatus.DOWN, "down");
        Explanation explanation =
                region.explain(JOB.withConstraints(List.of(FAST, NEAR)).withPlace(List.of("dc1"), JOB.meta()));

        List<String> unmet = List.of(FAST.toString(), NEAR.toString());
        List<String> lacking = List.of("cpu", "disk");
        assertEquals(
                List.of(
                        new NodeVerdict(
                                "wrong", NodeVerdict.Kind.FILTERED, unmet.get(0), unmet, WANTED, wrong.capacity()),
                        new NodeVerdict("small", NodeVerdict.Kind.EXHAUSTED, "cpu", lacking, WANTED, small.capacity()),
                        new NodeVerdict("fits", NodeVerdict.Kind.FITS, null, List.of(), WANTED, WANTED),
                        new NodeVerdict(
                                "last", NodeVerdict.Kind.FILTERED, unmet.get(0), unmet, WANTED, wrong.capacity())),
                explanation.nodes().get("g"));
        assertEquals(Map.of(), explanation.remedies());
        assertEquals(Map.of("g", 0), explanation.counts().queued());
        assertEquals(1, explanation.counts().desiredUpdates().get("g").get(Change.PLACE));
    }

    @Test
    void judgesTheNodesForTheAllocationThatFoundNone() {
        region.world.nodes(sized("n0", 7_000, 9_000, 9_000));
        Explanation explanation = region.explain(each(JOB, group -> group.withCount(3)));

        assertEquals(
                NodeVerdict.Kind.EXHAUSTED, explanation.nodes().get("g").get(0).kind());
        assertEquals(
                new Remedy("n0", new Resources(1_000, 0, 0), List.of()),
                explanation.remedies().get("g"));
        assertEquals(Map.of("g", 2), explanation.counts().queued());
    }

    @Test
    void countsTheFullAndTheFilteredNodesOfEachClass() {
        region.world.nodes(
                sized("a", 1, 9_000, 9_000).withMeta("disk", "fast").toBuilder()
                        .nodeClass("small")
                        .build(),
                sized("b", 9_000, 9_000, 9_000).toBuilder().nodeClass("slow").build());
        GroupFailure.Detail detail = region.attempt(JOB.withConstraints(List.of(FAST)))
                .failures()
                .get(0)
                .detail();

        assertEquals(Map.of("small", 1), detail.classExhausted());
        assertEquals(Map.of("slow", 1), detail.classFiltered());
    }

    @Test
    void choosesTheFirstReductionThatIsSmallestInProportion() {
        Remedy remedy = remedy(
                JOB,
                sized("half-the-memory", 9_000, 500, 9_000),
                sized("a-fifth-of-both", 3_200, 800, 9_000),
                sized("a-quarter-of-cpu", 3_000, 9_000, 9_000),
                sized("the-same", 3_000, 9_000, 9_000));

        assertEquals(new Remedy("a-quarter-of-cpu", new Resources(1_000, 0, 0), List.of()), remedy);
    }

    @ParameterizedTest
    @CsvSource({"7, named", "3, cpu"})
    void weighsNamedAmountsLikeOthers(long mbit, String nodeId) {
        Remedy remedy = remedy(
                withTask(JOB, task -> task.withAmount("mbit", 10)),
                sized("cpu", 2_000, 9_000, 9_000).withAmount("mbit", 10),
                sized("named", 9_000, 9_000, 9_000).withAmount("mbit", mbit));

        assertEquals(nodeId, remedy.nodeId());
        assertEquals(NamedAmounts.of("mbit", nodeId.equals("named") ? 3 : 0), remedy.lessNamed());
    }

    @ParameterizedTest
    @CsvSource({"1000, 9000, 20", "9000, 100, 20", "9000, 9000, 10"})
    void suggestsNoReductionToNothing(int cpuMhz, int memoryMb, long mbit) {
        region.world.nodes(sized("n0", cpuMhz, memoryMb, 9_000).withAmount("mbit", mbit));
        region.run(withTask(service("filler", 1, 1), task -> task.withAmount("mbit", 10)));

        assertEquals(
                Map.of(),
                region.explain(withTask(JOB, task -> task.withAmount("mbit", 10)))
                        .remedies());
    }

    @Test
    void suggestsNoReductionWhereADeviceIsMissingToo() {
        region.world.nodes(node("n0", 4, 1));
        region.run(gpus(service("filler", 1, 1), 1, 0));

        assertEquals(Map.of(), region.explain(gpus(JOB, 1, 0)).remedies());
    }

    private static Job needing(int coreCount, DeviceAsk... devices) {
        TaskNeeds needs = new TaskNeeds(coreCount, 0, 0, List.of(devices));
        return withTask(JOB, task -> task.withCpuMhz(coreCount == 0 ? 1_000 : 0).withNeeds(needs));
    }

    private static DeviceAsk gpu(int count, int thousandths) {
        return new DeviceAsk("gpu", count, thousandths, List.of(), List.of());
    }

    /** With 4 cores of 1,000 MHz and 4 GPUs. */
    private static Node equipped(String id) {
        Node node = node(id, 4, 4);
        Equipment.Cores cores = new Equipment.Cores(List.of(0, 1, 2, 3), 1_000);
        return node.toBuilder()
                .equipment(node.equipment().toBuilder().cores(cores).build())
                .build();
    }

    private String advice(Job job) {
        return region.explain(job).remedies().get("g").message();
    }

    @Test
    void suggestsFewerDevicesAndCores() {
        region.world.nodes(equipped("n0"));
        assertEquals("with 5 of device gpu less it would fit on node n0", advice(needing(0, gpu(9, 0))));
        assertNull(remedy(needing(0, gpu(9, 0)).withConstraints(List.of(FAST)), equipped("n0")));

        region.run(needing(1, gpu(1, 0)).named(JobKey.of("filler"), "filler"));
        Job job = needing(4, gpu(4, 0));
        assertEquals("with 1 core and 1 of device gpu less it would fit on node n0", advice(job));
        assertEquals(
                List.of("devices: matching devices are in use", "cpu", "cores"),
                region.explain(job).nodes().get("g").get(0).reasons());
    }

    @Test
    void saysThatDevicesAreInUseAndStoresNomadsWords() {
        region.world.nodes(equipped("n0"));
        region.run(needing(0, gpu(4, 0)).named(JobKey.of("filler"), "filler"));

        var explanation = region.explain(needing(0, gpu(1, 0)));
        var failure = explanation.attempt().failures().get(0);

        String inUse = "devices: matching devices are in use";
        assertEquals(inUse, explanation.nodes().get("g").get(0).reason());
        assertEquals(Map.of(inUse, 1), failure.reasons());
        assertEquals(List.of(inUse), failure.lackedResources());
        assertEquals(Map.of("devices: no devices match request", 1), failure.exhaustedBy());
    }

    @Test
    void suggestsASmallerFractionOnTheNodeThatLacksLeast() {
        region.world.nodes(node("n0", 4, 1), node("n1", 4, 1));
        region.run(needing(0, gpu(0, 700)).named(JobKey.of("more"), "more"));
        String other = region.run(needing(0, gpu(0, 400)).named(JobKey.of("less"), "less"))
                .get(0)
                .nodeId();

        assertEquals("with 0.15 of device gpu less it would fit on node " + other, advice(needing(0, gpu(0, 750))));
    }

    @Test
    void suggestsWhatFitsTheQuotaOfAGroupWithDevicesOrCores() {
        region.world.nodes(equipped("n0"));
        region.quota(QuotaLimit.of(2_000, 600).withDevices("acme/gpu/g", 1));

        assertEquals(
                "with 400 MiB of memory and 1 core and 2 of device gpu less it would fit on node n0 and in quota q",
                advice(needing(3, gpu(3, 0))));
    }

    @Test
    void suggestsWhatFitsBothTheNodeAndTheQuota() {
        region.quota(QuotaLimit.of(1_000, 0));
        assertEquals(
                new Remedy(
                        "n0",
                        new Resources(3_000, 0, 0),
                        List.of(),
                        NamedAmounts.NONE,
                        NamedAmounts.NONE,
                        Remedy.Parts.NONE,
                        "q"),
                remedy(JOB, sized("n0", 3_000, 9_000, 9_000)));
    }

    @Test
    void prefersAReductionToDroppingAConstraint() {
        Remedy remedy = remedy(
                JOB.withConstraints(List.of(FAST)),
                sized("slow", 9_000, 9_000, 9_000),
                sized("fast", 100, 9_000, 9_000).withMeta("disk", "fast"));

        assertEquals(new Remedy("fast", new Resources(3_900, 0, 0), List.of()), remedy);
    }

    @Test
    void dropsTheFewestConstraintsOnANodeWithRoom() {
        Remedy remedy = remedy(
                JOB.withConstraints(List.of(FAST, NEAR)),
                sized("neither", 9_000, 9_000, 9_000),
                sized("small", 3_000, 9_000, 9_000).withMeta("disk", "fast"),
                sized("large", 9_000, 9_000, 9_000).withMeta("disk", "fast"));

        assertEquals(new Remedy("large", Resources.NONE, List.of(NEAR.toString())), remedy);
    }

    @Test
    void dropsConstraintsOfGroupAndTaskAndReducesOnTheFirstNode() {
        Job job = withTask(
                each(JOB, group -> group.withConstraints(List.of(FAST))), task -> task.withConstraints(List.of(NEAR)));
        Remedy remedy = remedy(job, sized("first", 2_000, 9_000, 9_000), sized("second", 3_000, 9_000, 9_000));

        assertEquals(
                new Remedy("first", new Resources(2_000, 0, 0), List.of(FAST.toString(), NEAR.toString())), remedy);
    }

    @ParameterizedTest
    @CsvSource({"'', DISTINCT_HOSTS, true", "${node.datacenter}, DISTINCT_PROPERTY, 1"})
    void dropsOnlyTheConstraintThatKeepsSiblingsApart(String left, Constraint.Operator operator, String right) {
        Constraint apart = new Constraint(left, operator, right);
        Constraint loose = new Constraint("${meta.disk}", Constraint.Operator.DISTINCT_PROPERTY, "5");
        Job job = each(JOB, group -> group.withCount(2)).withConstraints(List.of(apart, loose));

        assertEquals(
                new Remedy("n0", Resources.NONE, List.of(apart.toString().strip())),
                remedy(job, sized("n0", 9_000, 9_000, 9_000).withMeta("disk", "fast")));
    }

    @Test
    void dropsNoConstraintIfSomethingElseExcludesTheNode() {
        assertNull(remedy(gpus(JOB, 1, 0).withConstraints(List.of(FAST)), sized("n0", 9_000, 9_000, 9_000)));
    }

    @Test
    void wordsEachKindOfRemedy() {
        assertEquals(
                "with 5 MHz of CPU and 7 MiB of disk less it would fit on node n",
                new Remedy("n", new Resources(5, 0, 7), List.of()).message());
        assertEquals(
                "without the condition a it would fit on node n",
                new Remedy("n", Resources.NONE, List.of("a")).message());
        assertEquals(
                "without the conditions a and b, and with 3 mbit less it would fit on node n",
                new Remedy("n", Resources.NONE, List.of("a", "b"), NamedAmounts.of("mbit", 3)).message());
    }

    @Test
    void explainsAVersionThatIsNotStored() {
        region.nodes(8);
        Job running = service("web", 1, 1);
        region.run(running);
        Evaluation evaluation = region.world.requestEvaluation(running.key());
        JobVersion next = SubmissionPreview.version(region.view(), service("web", 3, 1));
        Explanation explanation =
                region.planner.explain(evaluation, region.view(), next, Claims.NONE, QueuePosition.LAST);

        assertEquals(List.of("g1 n0", "g2 n0"), placesOf(explanation.attempt()));
        assertEquals(1, planOf(explanation.attempt()).updates().size());
    }
}
