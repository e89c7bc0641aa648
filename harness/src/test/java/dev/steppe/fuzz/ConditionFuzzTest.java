package dev.steppe.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.steppe.feasible.GroupConditions;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Constraint.Operator;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.timetable.Timetable;
import dev.steppe.pattern.PatternLimits;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

/**
 * Arbitrary strings as operands of every operator, as attributes of nodes and devices, and as datacenter, glob, regular
 * expression and cron expression. An input is the left operand, a line feed, and the right operand.
 *
 * <p>To fuzz: {@code JAZZER_FUZZ=1 mvn -pl harness -am test -Dtest=ConditionFuzzTest#isAnswered
 * -Dsurefire.failIfNoSpecifiedTests=false}, or {@code #isATimetable}.
 */
@Tag("campaign")
final class ConditionFuzzTest {
    private static final long NOW_MS = 1_780_315_200_000L; // 2026-06-01T12:00:00Z

    @FuzzTest(maxDuration = "3m")
    void isAnswered(byte @Nullable [] input) {
        String text = text(input);
        int line = text.indexOf('\n');
        String left = line < 0 ? text : text.substring(0, line);
        String right = line < 0 ? "" : text.substring(line + 1);
        if (left.startsWith("${") || right.startsWith("${")) {
            return; // A target, not a string.
        }
        ordersAgree(left, right, Subject.NODE);
        ordersAgree(left, right, Subject.DEVICE);
        for (Operator operator : Operator.values()) {
            holds(left, operator, right, Subject.NODE);
            holds(left, operator, right, Subject.DEVICE);
        }
        if (!PatternLimits.violation(right).isEmpty()) {
            assertFalse(holds(left, Operator.REGEXP, right, Subject.NODE), "a refused pattern is found nowhere");
        } else {
            assertEquals(
                    com.google.re2j.Pattern.compile(right).matcher(left).find(),
                    holds(left, Operator.REGEXP, right, Subject.NODE));
        }
        if (!left.isEmpty() && left.length() <= 64 && right.length() <= 64) {
            Job job = Job.of("job", TaskGroup.of("group", 1, Task.of("task", "exec", 1, 10)))
                    .withPlace(List.of(right), new TreeMap<>());
            Node node = Node.of("node", left, new Resources(1, 10, 300));
            boolean isThere = GroupConditions.of(job, job.groups().get(0)).refusal(node) == null;
            assertEquals(matches(right, left), isThere, "glob");
        }
    }

    /** A direct implementation of the definition of a glob. */
    private static boolean matches(String glob, String text) {
        boolean[] reached = new boolean[text.length() + 1];
        reached[0] = true;
        for (int i = 0; i < glob.length(); i++) {
            boolean[] next = new boolean[text.length() + 1];
            for (int at = 0; at <= text.length(); at++) {
                next[at] = glob.charAt(i) == '*'
                        ? reached[at] || (at > 0 && next[at - 1])
                        : at > 0 && reached[at - 1] && text.charAt(at - 1) == glob.charAt(i);
            }
            reached = next;
        }
        return reached[text.length()];
    }

    private static void ordersAgree(String left, String right, Subject subject) {
        boolean isLess = holds(left, Operator.LESS, right, subject);
        boolean isMore = holds(left, Operator.GREATER, right, subject);
        assertFalse(isLess && isMore, "below and above");
        assertEquals(isLess, holds(right, Operator.GREATER, left, subject), "the other way round");
        boolean isAtMost = holds(left, Operator.LESS_OR_EQUAL, right, subject);
        boolean isAtLeast = holds(left, Operator.GREATER_OR_EQUAL, right, subject);
        assertTrue(!isLess || isAtMost);
        assertTrue(!isMore || isAtLeast);
        assertEquals(isAtMost && isAtLeast, isAtMost && !isLess);
    }

    /** What the left operand belongs to. */
    private enum Subject {
        NODE,
        DEVICE
    }

    private static boolean holds(String left, Operator operator, String right, Subject subject) {
        boolean isOfNode = subject == Subject.NODE;
        Constraint constraint = new Constraint(isOfNode ? "${attr.x}" : "${device.attr.x}", operator, right);
        TreeMap<String, String> attributes = new TreeMap<>(Map.of("x", left));
        DeviceGroup gpus = new DeviceGroup("v", "gpu", "m", List.of(new DeviceGroup.Instance("g0", true)), attributes);
        Equipment plain = Equipment.PLAIN;
        Node node = new Node(
                "node",
                "node",
                "dc1",
                "",
                attributes,
                new TreeMap<>(),
                new Resources(1_000, 1_000, 1_000),
                Job.DEFAULT_POOL,
                new Equipment(
                        plain.drivers(),
                        plain.cores(),
                        List.of(gpus),
                        plain.networks(),
                        plain.ports(),
                        plain.volumes(),
                        plain.plugins(),
                        0));
        DeviceAsk device = new DeviceAsk("gpu", 1, 0, isOfNode ? List.of() : List.of(constraint), List.of());
        Task task = Task.of("task", "exec", 1, 10).with(new TaskNeeds(0, 0, 0, List.of(device)), TaskLife.MAIN);
        Job job = Job.of("job", TaskGroup.of("group", 1, task))
                .withConstraints(isOfNode ? List.of(constraint) : List.of());
        return GroupConditions.of(job, job.groups().get(0)).refusal(node) == null;
    }

    @FuzzTest(maxDuration = "3m")
    void isATimetable(byte @Nullable [] input) {
        String cron = text(input);
        if (Timetable.violation(cron).isEmpty()) {
            Timetable timetable = Timetable.of(List.of(cron), "Europe/Amsterdam");
            OptionalLong next = timetable.nextMs(NOW_MS);
            assertTrue(next.isEmpty() || next.getAsLong() > NOW_MS, cron);
        }
    }

    private static String text(byte @Nullable [] input) {
        return input == null ? "" : new String(input, StandardCharsets.UTF_8);
    }
}
