package dev.steppe.feasible;

import static dev.steppe.feasible.FeasibleWorld.constraint;
import static dev.steppe.feasible.FeasibleWorld.equipment;
import static dev.steppe.feasible.FeasibleWorld.group;
import static dev.steppe.feasible.FeasibleWorld.job;
import static dev.steppe.feasible.FeasibleWorld.needing;
import static dev.steppe.feasible.FeasibleWorld.node;
import static dev.steppe.feasible.FeasibleWorld.version;
import static dev.steppe.model.reason.ReasonTexts.textOf;
import static dev.steppe.model.reason.ReasonTexts.textsOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * The reason text of each requirement ({@code engine/docs/reference/feasibility.md#reasons}), and the cache of results.
 */
final class GroupFeasibilityTest {
    private static final NodeNetwork BRIDGE = new NodeNetwork("bridge", "", List.of());
    private static final NodeNetwork PUBLIC =
            new NodeNetwork("host", "eth1", List.of(new NodeNetwork.Address("public", "10.0.0.1", List.of())));

    /** The order holds for requirements that are cached by class and those that are checked for each node. */
    @Test
    void namesTheFirstReasonInTheOrderOfTheChain() {
        Job job = demanding();
        TaskGroup group = job.groups().get(0);
        Map<String, String> all = Map.of("job", "yes", "task", "yes", "driver.docker", "1");
        DeviceGroup gpu =
                new DeviceGroup("nvidia", "gpu", "t4", List.of(new DeviceGroup.Instance("0", true)), new TreeMap<>());
        Equipment full = equipment(Map.of(), List.of(gpu), List.of(BRIDGE));
        Equipment noNetwork = equipment(Map.of(), List.of(gpu), List.of(NodeNetwork.HOST));
        List<Node> nodes = List.of(
                at("n0", "dc1", "gpu", Map.of(), Equipment.PLAIN),
                at("n1", "eu-1", "default", Map.of(), Equipment.PLAIN),
                at("n2", "eu-1", "gpu", Map.of("unique.serial", "s2"), Equipment.PLAIN),
                at("n3", "eu-1", "gpu", Map.of("driver.exec", "1"), Equipment.PLAIN),
                at("n9", "eu-1", "gpu", Map.of("job", "yes", "driver.exec", "1"), Equipment.PLAIN),
                at("n4", "eu-1", "gpu", Map.of("job", "yes", "driver.docker", "1"), Equipment.PLAIN),
                at("n5", "eu-1", "gpu", Map.of("job", "yes", "driver.docker", "1"), Equipment.PLAIN),
                at("n6", "eu-1", "gpu", all, Equipment.PLAIN),
                at("n7", "eu-1", "gpu", all, noNetwork),
                at("n8", "eu-1", "gpu", all, full));
        List<@Nullable String> expected = new ArrayList<>(List.of(
                "datacenter",
                "node pool",
                "${attr.unique.serial} != s2",
                "${attr.job} = yes",
                "missing drivers",
                "${node.unique.id} != n4",
                "${attr.task} = yes",
                "missing devices",
                "missing network"));
        expected.add(null);
        FeasibleWorld world = new FeasibleWorld();
        nodes.forEach(world::with);
        GroupFeasibility requested = new FeasibilityMemo(1).of(version(job), group, world.view());
        for (int i = 0; i < nodes.size(); i++) {
            assertEquals(expected.get(i), textOf(GroupConditions.of(job, group).refusal(nodes.get(i))));
            assertEquals(expected.get(i), textOf(requested.reason(i)));
            assertEquals(i > 1, requested.isCandidate(i));
        }
    }

    /** A job with a requirement of every kind. */
    private static Job demanding() {
        List<Task> tasks = List.of(Task.of("t", "docker", 1, 10)
                .withConstraints(List.of(constraint("${attr.task}", "=", "yes")))
                .withNeeds(new TaskNeeds(0, 0, 0, List.of(new DeviceAsk("gpu", 1, 0, List.of(), List.of())))));
        TaskGroup group = needing(
                group("g", constraint("${node.unique.id}", "!=", "n4")).withTasks(tasks),
                new NetworkAsk("bridge", List.of()));
        return Job.of("j", group)
                .withDatacenters(List.of("dc2", "eu-*"))
                .withConstraints(
                        List.of(constraint("${attr.unique.serial}", "!=", "s2"), constraint("${attr.job}", "=", "yes")))
                .withNodePool("gpu");
    }

    /** The pool {@code all} contains every node. */
    @Test
    void seesEveryNodeFromThePoolThatHasAll() {
        assertTrue(new NodeRequirement.Pool("all").isMetBy(at("n", "dc1", "gpu", Map.of(), Equipment.PLAIN)));
        assertFalse(new NodeRequirement.Pool("default").isMetBy(at("n", "dc1", "gpu", Map.of(), Equipment.PLAIN)));
    }

    @Test
    void f11RequiresHealthyDrivers() {
        assertEquals("missing drivers", ofDriver(Map.of("exec", false), Map.of("driver.exec", "1")));
        assertNull(ofDriver(Map.of("exec", true), Map.of()));
        assertNull(ofDriver(Map.of("java", true), Map.of("driver.exec", "true")));
        assertEquals("missing drivers", ofDriver(Map.of("java", true), Map.of("driver.exec", "0")));
        assertEquals("missing drivers", ofDriver(Map.of(), Map.of("driver.exec", "yes")));
        assertEquals("missing drivers", ofDriver(Map.of(), Map.of("driver.java", "1")));
        assertNull(ofDriver(Map.of(), Map.of("driverless", "1")), "says nothing of drivers");
    }

    private static @Nullable String ofDriver(Map<String, Boolean> drivers, Map<String, String> attributes) {
        Equipment equipment = equipment(drivers, List.of(), List.of(NodeNetwork.HOST));
        TaskGroup group = group("g");
        return textOf(GroupConditions.of(job("j", List.of(), group), group).refusal(node("n", attributes, equipment)));
    }

    @Test
    void f14RequiresTheNamedNetworks() {
        assertEquals("missing network", ofNetwork("bridge", "", NodeNetwork.HOST));
        assertNull(ofNetwork("bridge", "", NodeNetwork.HOST, BRIDGE));
        assertNull(ofNetwork("", "", NodeNetwork.HOST));
        assertEquals("missing network", ofNetwork("host", "", BRIDGE));
        assertEquals("missing host network public for port http", ofNetwork("", "public", NodeNetwork.HOST));
        assertNull(ofNetwork("", "public", NodeNetwork.HOST, PUBLIC));
        assertNull(ofNetwork("", "${attr.net}", NodeNetwork.HOST, PUBLIC));
        assertEquals(
                "missing host network ${attr.other} for port http",
                ofNetwork("", "${attr.other}", NodeNetwork.HOST, PUBLIC));
        assertNull(ofNetwork("none", "public"));
        assertEquals("missing network", ofNetwork("cni/mesh", "", BRIDGE));
    }

    @Test
    void acceptsTheBridgeOfADriverForASingleTaskFromLevelTwo() {
        TaskGroup single = needing(group("g"), new NetworkAsk("bridge", List.of()));
        Task task = single.tasks().get(0);
        TaskGroup pair = single.withTasks(List.of(task, task.withName("other")));
        Node node = node(
                "n",
                Map.of(
                        "driver." + task.driver(),
                        "1",
                        NodeNetwork.bridgeAttribute(task.driver()),
                        "true",
                        NodeNetwork.obstacleAttribute("bridge"),
                        "install it",
                        NodeNetwork.obstacleAttribute("cni"),
                        "define it"));
        assertNull(refusalAt(2, single, node));
        assertEquals("missing network bridge: install it", refusalAt(2, pair, node));
        assertEquals(
                "missing network cni/mesh: define it",
                refusalAt(2, needing(single, new NetworkAsk("cni/mesh", List.of())), node));
        assertEquals("missing network", refusalAt(1, single, node));
    }

    private static @Nullable String refusalAt(int level, TaskGroup group, Node node) {
        ConditionParser parser = ConditionParser.in(rule -> rule.holdsAt(level));
        return textOf(GroupConditions.of(job("j", List.of(), group), group, parser, List.of())
                .refusal(node));
    }

    /** Old clients do not report bridges. */
    @Test
    void f14AssumesThatOldClientsHaveABridge() {
        TaskGroup group = needing(group("g"), new NetworkAsk("bridge", List.of()));
        GroupConditions conditions = GroupConditions.of(job("j", List.of(), group), group);
        assertNull(conditions.refusal(node("n", Map.of("nomad.version", "0.11.9"))));
        assertEquals("missing network", textOf(conditions.refusal(node("n", Map.of("nomad.version", "0.12.0")))));
    }

    private static @Nullable String ofNetwork(String mode, String hostNetwork, NodeNetwork... networks) {
        NetworkAsk.Port port = new NetworkAsk.Port("http", 0, 0, hostNetwork, false);
        TaskGroup group = needing(group("g"), new NetworkAsk(mode, List.of(port)));
        Equipment equipment = equipment(Map.of(), List.of(), List.of(networks));
        return textOf(GroupConditions.of(job("j", List.of(), group), group)
                .refusal(node("n", Map.of("net", "public"), equipment)));
    }

    @Test
    void tellsNodesOfOneClassApartByTheirNetworks() {
        NodeFamilies families = new NodeFamilies(List.of());
        List<NodeNetwork> networks = List.of(NodeNetwork.HOST, BRIDGE, NodeNetwork.HOST, PUBLIC, PUBLIC);
        List<Integer> numbers = new ArrayList<>();
        for (int i = 0; i < networks.size(); i++) {
            Equipment equipment = equipment(Map.of(), List.of(), List.of(networks.get(i)));
            numbers.add(families.of(i, 0, node("n" + i, Map.of(), equipment)));
        }
        assertEquals(List.of(0, 1, 0, 2, 2), numbers);
    }

    /** An unhealthy driver on one node must not make its class infeasible. */
    @Test
    void doesNotExcludeAClassForAnUnhealthyDriver() {
        Equipment sick = equipment(Map.of("exec", false), List.of(), List.of(NodeNetwork.HOST));
        Equipment well = equipment(Map.of("exec", true), List.of(), List.of(NodeNetwork.HOST));
        StateView view = new FeasibleWorld()
                .with(node("n0", Map.of(), sick))
                .with(node("n1", Map.of(), well))
                .with(node("n2", Map.of(), sick))
                .view();
        TaskGroup group = group("g");
        GroupFeasibility requested = new FeasibilityMemo(1).of(version(job("j", List.of(), group)), group, view);
        assertFalse(requested.admits(0, 0));
        assertTrue(requested.admits(1, 0));
        assertFalse(requested.admits(2, 0));
        assertEquals(Map.of("class 0", true), ClassVerdicts.of(List.of(requested), number -> "class " + number));
    }

    @Test
    void recordsFewClassesOfAFleetInWhichEveryNodeDiffers() {
        FeasibleWorld world = new FeasibleWorld();
        for (int i = 0; i < 100; i++) {
            world.with(node("n" + i, Map.of("serial", "s" + i)));
        }
        TaskGroup group = group("g", constraint("${attr.serial}", "=", "s3"));
        GroupFeasibility feasibility = new FeasibilityMemo(1).of(job("j", List.of(), group), group, world.view());

        SortedMap<String, Boolean> verdicts = ClassVerdicts.of(List.of(feasibility), Integer::toString);

        assertEquals(ClassVerdicts.CLASSES_MAX, verdicts.size());
        verdicts.forEach((number, isEligible) -> assertEquals(number.equals("3"), isEligible));
    }

    @Test
    void detectsAChangedNode() {
        FeasibleWorld world = new FeasibleWorld().with(node("n0", Map.of("driver.exec", "0")));
        TaskGroup group = group("g");
        Job job = job("j", List.of(), group);
        FeasibilityMemo memo = new FeasibilityMemo(1);
        assertEquals(
                "missing drivers",
                textOf(memo.of(version(job), group, world.view()).reason(0)));
        StateView later = world.with(node("n0", Map.of("driver.exec", "1"))).view();
        assertNull(memo.of(version(job), group, later).reason(0));
    }

    @Test
    void f18JudgesClassesByAllGroupsAndTheJobFirst() {
        StateView view = new FeasibleWorld()
                .with(node("n0", Map.of("os", "a", "arch", "x")))
                .with(node("n1", Map.of("os", "b", "arch", "x")))
                .with(node("n2", Map.of("os", "a", "arch", "y")))
                .with(node("n3", Map.of("os", "c", "arch", "x")))
                .view();
        TaskGroup a = group("a", constraint("${attr.os}", "=", "a"));
        TaskGroup b = group("b", constraint("${attr.os}", "=", "b"));
        Job job = job("j", List.of(constraint("${attr.arch}", "=", "x")), a, b);
        FeasibilityMemo memo = new FeasibilityMemo(4);
        GroupFeasibility ofA = memo.of(version(job), a, view);
        GroupFeasibility ofB = memo.of(version(job), b, view);
        assertEquals(
                Map.of("0", true, "1", false, "2", false, "3", false),
                ClassVerdicts.of(List.of(ofA), Integer::toString));
        SortedMap<String, Boolean> both = ClassVerdicts.of(List.of(ofA, ofB), Integer::toString);
        assertEquals(Map.of("0", true, "1", true, "2", false, "3", false), both);
        assertFalse(ofA.escapes());

        TaskGroup unique = group("u", constraint("${node.unique.id}", "=", "n9"));
        GroupFeasibility escaped = memo.of(version(job("k", job.constraints(), unique)), unique, view);
        assertTrue(escaped.escapes());
        assertEquals(
                Map.of("0", true, "1", true, "2", false, "3", true),
                ClassVerdicts.of(List.of(escaped), Integer::toString),
                "only the job's verdict is one about classes");
    }

    @Test
    void runsChecksOfEmbedders() {
        FeasibilityCheck even = (node, job, group) -> node.id().endsWith("1") ? "odd for " + job.name() : null;
        FeasibilityCheck unique = new FeasibilityCheck() {
            @Override
            public @Nullable String refusal(Node node, Job job, TaskGroup group) {
                return even.refusal(node, job, group);
            }

            @Override
            public boolean isUnique() {
                return true;
            }
        };
        StateView view = new FeasibleWorld()
                .with(node("n0", Map.of()))
                .with(node("n1", Map.of()))
                .view();
        TaskGroup group = group("g");
        FeasibilityMemo memo = new FeasibilityMemo(2, List.of(unique));
        GroupFeasibility requested = memo.of(version(job("j", List.of(), group)), group, view);
        assertNull(requested.reason(0));
        assertEquals("odd for j", textOf(requested.reason(1)));
        assertTrue(requested.escapes());
        assertEquals(
                "odd for k",
                textOf(memo.of(version(job("k", List.of(), group)), group, view).reason(1)),
                "the job is part of the question");
        FeasibilityMemo byClass = new FeasibilityMemo(2, List.of(even));
        GroupFeasibility shared = byClass.of(version(job("j", List.of(), group)), group, view);
        assertTrue(shared.admits(0, 0));
        assertTrue(shared.admits(1, 0), "one answer for the class, as promised");
    }

    @Test
    void treatsAThrowingCheckAsARefusal() {
        StateView view = new FeasibleWorld().with(node("n0", Map.of())).view();
        Job job = job("j", List.of(), group("g"));
        Broken check = new Broken();
        String reason =
                "feasibility check " + Broken.class.getName() + " threw java.lang.IllegalStateException: no rack of n0";
        FeasibilityMemo memo = new FeasibilityMemo(2, List.of(check));
        GroupFeasibility requested = memo.of(version(job), job.groups().get(0), view);
        assertFalse(requested.admits(0, 0));
        assertEquals(Map.of(reason, 1), textsOf(requested.refusals().byReason()));
        GroupConditions whereApplied =
                GroupConditions.of(job, job.groups().get(0), ConditionParser.NEWEST, List.of(check));
        assertEquals(reason, textOf(whereApplied.refusal(view.nodeAt(0).node())));
    }

    @Test
    void countsExcessReasonsOfACheckTogether() {
        FeasibleWorld world = new FeasibleWorld();
        for (int i = 0; i < 150; i++) {
            world.with(node("n" + i, Map.of()));
        }
        Job job = job("j", List.of(), group("g"));
        FeasibilityMemo memo = new FeasibilityMemo(2, List.of(new Broken()));
        SortedMap<String, Integer> byReason =
                textsOf(memo.of(version(job), job.groups().get(0), world.view())
                        .refusals()
                        .byReason());
        assertEquals(101, byReason.size());
        assertEquals(50, byReason.get("other reasons"));
    }

    /** Throws on every call. */
    private static final class Broken implements FeasibilityCheck {
        @Override
        public String refusal(Node node, Job job, TaskGroup group) {
            throw new IllegalStateException("no rack of " + node.id());
        }

        @Override
        public boolean isUnique() {
            throw new IllegalStateException();
        }
    }

    @Test
    void remembersABoundedNumberOfSets() {
        StateView view = new FeasibleWorld().with(node("n0", Map.of())).view();
        FeasibilityMemo memo = new FeasibilityMemo(2);
        for (String value : List.of("a", "b", "a", "c")) {
            TaskGroup group = group("g", constraint("${attr.x}", "=", value));
            memo.of(version(job(value, List.of(), group)), group, view);
        }
        assertEquals(1, memo.setCount());
    }

    private static Node at(
            String id, String datacenter, String pool, Map<String, String> attributes, Equipment equipment) {
        return new Node(
                id,
                id,
                datacenter,
                "",
                new TreeMap<>(attributes),
                new TreeMap<>(),
                new Resources(1_000, 1_000, 1_000),
                pool,
                equipment);
    }
}
