package dev.steppe.feasible;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Constraint.Operator;
import dev.steppe.model.condition.Preferences;
import dev.steppe.model.condition.Spread;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobProblem;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.node.Node;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Impossible conditions are rejected when a job is submitted, and only then. */
final class SubmissionRulesTest {
    private static final Constraint TYPO = new Constraint("${node.datacentre}", "=", "dc1");
    private static final Task TASK = Task.of("task", "exec", 100, 100);

    @ParameterizedTest(name = "{0} {1} {2}")
    @CsvSource(delimiter = '|', textBlock = """
            ${node.datacentre}   | =       | dc1       | LTarget is ${node.datacentre}, which no node has; write ${node.datacenter}, or
            ${node.name}         | =       | n1        | LTarget is ${node.name}, which no node has; write ${node.unique.name}, or
            ${platform.arch}     | =       | x86       | LTarget is ${platform.arch}, which no node has; write ${attr.platform.arch}, or
            ${platform.aws.placement.availability-zone} | = | 3 | write ${attr.platform.aws.placement.availability-zone}, or
            ${node.attr.x}       | =       | 1         | write ${attr.x}, or
            ${attribute.x}       | =       | 1         | write ${attr.x}, or
            ${node.region}       | =       | eu        | which no node has; write ${node.unique.id}, ${node.unique.name}, ${node.datacenter}, ${node.class}, ${node.pool}, ${attr.NAME} and ${meta.NAME}
            ${device.model}      | =       | T4        | which no node has; write ${node.unique.id}
            ${attr.}             | is_set  | ''        | LTarget is ${attr.}, which no node has
            ${attr.x             | =       | 1         | write ${attr.x}, or
            ${attr.x}            | =       | ${node.dc} | RTarget is ${node.dc}, which no node has
            ${node.rack}         | distinct_property | '' | LTarget is ${node.rack}, which no node has
            ${node.class}        | is_not_set | ''     | LTarget is ${node.class}, which is set everywhere
            kernel.name          | =       | linux     | LTarget is kernel.name, a text that is the same everywhere; write ${attr.kernel.name}
            node.datacenter      | =       | dc1       | write ${node.datacenter}
            $attr.x              | =       | 1         | write ${attr.x}
            ${attr.x}            | is not  | 1         | Operand is is not; write !=, or another one of =, !=, <
            ${attr.x}            | regex   | 1         | Operand is regex; write regexp, or
            ${attr.x}            | resembles | 1       | Operand is resembles; write =, !=, <
            ${attr.x}            | regexp  | (         | RTarget is no pattern (missing closing ))
            ${attr.x}            | version | >= abc    | RTarget is >= abc, which is no bound of versions; write >= 1.2, or several with commas between them: >= 1.2, < 2
            ${attr.x}            | version | > 1.0 < 2.0 | RTarget is > 1.0 < 2.0, which is no bound of versions
            ${attr.x}            | version | => 1.2    | RTarget is => 1.2, which is no bound of versions
            ${attr.x}            | version | 1.x       | RTarget is 1.x, which is no bound of versions
            ${attr.x}            | version | ''        | RTarget is empty; write >= 1.2
            ${attr.x}            | version | >= 2, < 1 | RTarget is >= 2, < 1, and no version meets all of that
            ${attr.x}            | version | > 1, <= 1.0 | and no version meets all of that
            ${attr.x}            | semver  | = 1, = 2  | and no version meets all of that
            ${attr.x}            | semver  | ~> 1.2    | RTarget is ~> 1.2, which semver does not know; write it with the operator version, or bounds such as >= 1.2, < 2
            ${attr.x}            | set_contains | ''   | RTarget is empty; name what the set has to contain
            ${attr.x}            | set_contains_any | ' , ' | RTarget is empty; name what the set has to contain
            ${attr.x}            | <       | ''        | RTarget is empty, and nothing is less than that
            ${attr.x}            | !=      | ${attr.x} | RTarget is what LTarget is, so that they never differ
            """)
    void refusesUnsatisfiableConditions(String left, String operator, String right, String expected) {
        Constraint constraint = new Constraint(left, operator, right);
        List<JobProblem> problems = SubmissionRules.check(job().withConstraints(List.of(constraint)));
        assertEquals(1, problems.size(), problems::toString);
        String message = problems.get(0).sentence();
        assertTrue(message.startsWith("Constraints[0].") && message.contains(expected), message);
    }

    /** Release 0.1.0 could place jobs with these conditions. */
    @ParameterizedTest(name = "{0} {1} {2}")
    @CsvSource(delimiter = '|', textBlock = """
            ${node.datacentre}   | !=      | dc1
            ${node.datacentre}   | is_not_set | ''
            ${attr.x}            | =       | ''
            ${meta.anything}     | =       | 1
            ${attr.x}            | <=      | ''
            ${attr.x}            | >=      | abc
            ${attr.x}            | version | >= 1.2, != 1.3, < 2
            ${attr.x}            | version | >= 1.2, <= 1.2
            ${attr.x}            | version | ~> 1.2
            ${attr.x}            | version | v1.2
            ${attr.x}            | semver  | >= 1.7.0-0
            ${attr.x}            | version | ${meta.wanted}
            ${attr.x}            | set_contains | a,
            ${attr.x}            | regexp  | ''
            ${node.unique.id}    | !=      | n1
            linux                | =       | ${attr.kernel.name}
            always               | is_set  | ''
            a                    | =       | a
            ''                   | distinct_hosts | ''
            ${meta.rack}         | distinct_property | 2
            """)
    void acceptsSatisfiableConditions(String left, String operator, String right) {
        Constraint constraint = new Constraint(left, operator, right);
        assertEquals(List.of(), SubmissionRules.check(job().withConstraints(List.of(constraint))));
    }

    /** A rejected condition holds on no node under any syntax. Exception: an empty list could match an empty item. */
    @Property(tries = 5_000)
    void refusesNoSatisfiableCondition(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Operator[] operators = Operator.values();
        Operator operator = operators[random.nextInt(operators.length)];
        String right = operator == Operator.VERSION || operator == Operator.SEMVER ? bounds(random) : side(random);
        Constraint constraint = new Constraint(side(random), operator, right);
        boolean isOfSet = operator == Operator.SET_CONTAINS || operator == Operator.SET_CONTAINS_ANY;
        if (constraint.left().isEmpty() || (isOfSet && right.isBlank()) || operator == Operator.DISTINCT_PROPERTY) {
            return;
        }
        boolean isRefused = !SubmissionRules.check(job().withConstraints(List.of(constraint)))
                .isEmpty();
        for (int i = 0; isRefused && i < 20; i++) {
            TreeMap<String, String> attributes = new TreeMap<>();
            attributes.put("x", value(random));
            if (random.nextBoolean()) {
                attributes.put("y", value(random));
            }
            Node node =
                    new Node("n1", "n1", "dc1", "", attributes, new TreeMap<>(), new Resources(1_000, 1_000, 1_000));
            for (ConditionParser conditionParser : ConditionParser.values()) {
                assertFalse(
                        NodeCondition.of(constraint, conditionParser).holdsOn(node), constraint + " on " + attributes);
            }
        }
    }

    private static String side(SplittableRandom random) {
        List<String> targets =
                List.of("${attr.x}", "${attr.y}", "${node.class}", "${node.none}", "${attr.", "${meta.z}");
        return random.nextInt(3) > 0 ? targets.get(random.nextInt(targets.size())) : value(random);
    }

    private static String value(SplittableRandom random) {
        List<String> values = List.of(
                "", "1", "1.0", "1.0-rc1", "1.0-7", "1.1", "2", "2.0.0-5.el8_9", "3beta", "a,b", "b", "n1", "(");
        return values.get(random.nextInt(values.size()));
    }

    private static String bounds(SplittableRandom random) {
        List<String> operators = List.of(">=", "> ", "<", "<= ", "=", "!=", "~>", "");
        String first = operators.get(random.nextInt(operators.size())) + value(random);
        return random.nextBoolean()
                ? first
                : first + ", " + operators.get(random.nextInt(operators.size())) + value(random);
    }

    /** A task's distinct constraints are ignored. */
    @Test
    void acceptsIgnoredConstraintsOfATask() {
        Constraint spread = new Constraint("${node.rack}", "distinct_property", "");
        Job job = Job.of("job", TaskGroup.of("group", 1, TASK.withConstraints(List.of(spread))));
        assertEquals(List.of(), SubmissionRules.check(job));
        assertEquals(List.of("Constraints[0].LTarget"), fields(job.withConstraints(List.of(spread))));
    }

    @Test
    void checksAllPartsOfAJob() {
        Preferences requests = new Preferences(
                List.of(new Affinity(TYPO, 50)),
                List.of(new Spread("${node.rack}", 50, List.of()), new Spread("datacenter", 50, List.of())));
        assertEquals(
                List.of(
                        "Constraints[0].LTarget",
                        "Affinities[0].LTarget",
                        "Spreads[0].Attribute",
                        "Spreads[1].Attribute",
                        "TaskGroups[0].Constraints[0].LTarget",
                        "TaskGroups[0].Affinities[0].LTarget",
                        "TaskGroups[0].Spreads[0].Attribute",
                        "TaskGroups[0].Spreads[1].Attribute",
                        "TaskGroups[0].Networks[0].DynamicPorts.HostNetwork",
                        "TaskGroups[0].Tasks[0].Resources.Devices[0].Constraints[0].LTarget",
                        "TaskGroups[0].Tasks[0].Resources.Devices[0].Affinities[0].LTarget",
                        "TaskGroups[0].Tasks[0].Constraints[0].LTarget",
                        "TaskGroups[0].Tasks[0].Affinities[0].LTarget"),
                fields(everywhere(requests)));
    }

    private static Job everywhere(Preferences requests) {
        DeviceAsk device = new DeviceAsk("gpu", 1, 0, List.of(TYPO), List.of(new Affinity(TYPO, 50)));
        Task task = Task.of(TASK.name(), TASK.driver(), TASK.cpuMhz(), TASK.memoryMb())
                .withConstraints(List.of(TYPO))
                .withEnv(TASK.env())
                .withMeta(TASK.meta())
                .withOpaque(TASK.opaque())
                .withLoose(TASK.loose())
                .withAffinities(List.of(new Affinity(TYPO, 50)))
                .withNeeds(new TaskNeeds(0, 0, 0, List.of(device)));
        NetworkAsk.Port port = new NetworkAsk.Port("http", 0, 0, "${node.network}", false);
        GroupNeeds needs = new GroupNeeds(new NetworkAsk("", List.of(port)), List.of(), false, false);
        TaskGroup group = TaskGroup.of("group", 1, task).withConstraints(List.of(TYPO));
        Job job = Job.of("job", group.with(requests, group.policies(), needs));
        return Job.of(job.name())
                .withKey(job.key())
                .withPriority(job.priority())
                .withAllAtOnce(job.allAtOnce())
                .withDatacenters(job.datacenters())
                .withConstraints(List.of(TYPO))
                .withMeta(job.meta())
                .withGroups(job.groups())
                .withMultiregion(job.multiregion())
                .withOpaque(job.opaque())
                .withType(job.type())
                .withNodePool(job.nodePool())
                .withPreferences(requests)
                .withLineage(job.lineage());
    }

    @ParameterizedTest(name = "{0} {1} {2}")
    @CsvSource(delimiter = '|', textBlock = """
            ${attr.memory}        | >=     | 16 GiB | write ${device.attr.memory}, or another one of ${device.ids}, ${device.model}, ${device.type}, ${device.vendor} and ${device.attr.NAME}
            ${device.modell}      | =      | T4     | write ${device.model}, or
            ${device.attr.memory} | >=     | 16 Gigs | RTarget is 16 Gigs, which has no order; write a number, with a unit such as MiB
            ${device.attr.memory} | >      | true   | which has no order
            """)
    void knowsWhatDevicesHave(String left, String operator, String right, String expected) {
        DeviceAsk device = new DeviceAsk("gpu", 1, 0, List.of(new Constraint(left, operator, right)), List.of());
        Task task = TASK.with(new TaskNeeds(0, 0, 0, List.of(device)), TaskLife.MAIN);
        List<JobProblem> problems = SubmissionRules.check(Job.of("job", TaskGroup.of("group", 1, task)));
        assertEquals(1, problems.size(), problems::toString);
        assertTrue(problems.get(0).sentence().contains(expected), problems::toString);
    }

    @Test
    void letsAJobKeepTheConditionsThatItHas() {
        Job stored = job().withConstraints(List.of(TYPO));
        assertEquals(List.of(), JobRules.check(stored), "apply takes it, as it always did");
        assertEquals(List.of(), SubmissionRules.check(stored, stored));
        Constraint another = new Constraint("${node.rack}", "=", "r1");
        assertEquals(
                List.of("Constraints[1].LTarget"),
                SubmissionRules.check(job().withConstraints(List.of(TYPO, another)), stored).stream()
                        .map(JobProblem::field)
                        .toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Europe/Amsterdan  | did you mean Europe/Amsterdam?
            europe/amsterdam  | did you mean Europe/Amsterdam?
            Amsterdam         | did you mean Europe/Amsterdam?
            Amerika/New_York  | did you mean America/New_York?
            Mars/Phobos       | write one such as Europe/Amsterdam
            """)
    void namesTheTimeZoneThatWasMeant(String written, String advice) {
        Job job = in(written);
        String message = "Periodic.TimeZone is " + written + ", which the JDK of this server does not know; " + advice;
        assertEquals(List.of(new JobProblem("Periodic.TimeZone", message)), SubmissionRules.check(job));
        assertEquals(List.of(), JobRules.check(job), "servers may know different ones, so apply does not ask");
        assertEquals(List.of(), SubmissionRules.check(job, job), "it may stay as it is");
    }

    private static Job in(String timeZone) {
        Lineage.Periodic times = new Lineage.Periodic(true, List.of("0 3 * * *"), false, timeZone);
        return job().withType(JobType.BATCH).withLineage(new Lineage(times, null, "", false));
    }

    private static List<String> fields(Job job) {
        return SubmissionRules.check(job).stream().map(JobProblem::field).toList();
    }

    private static Job job() {
        return Job.of("job", TaskGroup.of("group", 1, TASK));
    }
}
