package dev.steppe.agent.filter;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.budget.Fuzzer;
import dev.steppe.budget.WorkBudget;
import dev.steppe.effort.Effort;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Filters of every form on a job with long fields. */
final class FilterFuzzTest {
    private static final long STEPS_MAX = 100_000;
    private static final ObjectNode JOB = job();

    private static ObjectNode job() {
        ObjectNode job = JsonNodeFactory.instance.objectNode().put("ID", "a".repeat(8_000));
        for (int i = 0; i < 100; i++) {
            job.withObjectProperty("Meta").put("key" + i, "a".repeat(i));
            job.withArrayProperty("Datacenters").add("dc" + i);
        }
        return job.put("Priority", 50);
    }

    private static String selector(Fuzzer fuzzer) {
        return fuzzer.pick(
                "ID",
                "ID",
                "Priority",
                "Stop",
                "Meta",
                "Meta.key99",
                "Meta[`a.b`]",
                "\"/Meta/~1~\"",
                "Datacenters",
                "Datacenters.7",
                "Datacenters.99999999999",
                "Update.a.b",
                "Periodic.Enabled",
                "v",
                "\"\"");
    }

    private static String value(Fuzzer fuzzer) {
        return fuzzer.pick(
                "a",
                "1",
                "-0x",
                "1e999999999",
                "true",
                "\"\\U00110000\\xff\\777\\u12\"",
                "`(a?){1000}b`",
                "`(a|a)*b`",
                "`(?i)[b-\\x{ffff}]`",
                "`(?i)\\x{1c80}`",
                "`" + "(".repeat(300) + "a" + ")*".repeat(300) + "`");
    }

    private static String filter(Fuzzer fuzzer, int depth) {
        return switch (depth == 0 ? fuzzer.below(3) : fuzzer.below(9)) {
            case 0 ->
                selector(fuzzer)
                        + fuzzer.pick(" == ", " != ", " contains ", " matches ", " not matches ")
                        + value(fuzzer);
            case 1 -> value(fuzzer) + fuzzer.pick(" in ", " not in ") + selector(fuzzer);
            case 2 -> selector(fuzzer) + fuzzer.pick(" is empty", " is not nil");
            case 3, 4 -> filter(fuzzer, depth - 1) + fuzzer.pick(" and ", " or ") + filter(fuzzer, depth - 1);
            case 5 -> fuzzer.nested(fuzzer.pick("(", "not ("), filter(fuzzer, depth - 1), ")");
            case 6 -> fuzzer.nested("all Meta as k, v { ", filter(fuzzer, depth - 1), " }");
            default ->
                fuzzer.pick("any ", "all ") + fuzzer.pick("Meta", "Datacenters")
                        + fuzzer.pick(" as v { ", " as k, v { ") + filter(fuzzer, depth - 1) + " }";
        };
    }

    private static boolean accepts(String text, WorkBudget budget) {
        try {
            boolean unused = Filter.of(text, ApiJob.class, budget).test(JOB);
            return true;
        } catch (RequestRefused refusal) {
            return false;
        }
    }

    @Test
    @Tag("effort")
    void staysWithinItsBudget() throws Exception {
        Fuzzer.run(
                Effort.times(2_000), STEPS_MAX, fuzzer -> filter(fuzzer, 2 + fuzzer.below(2)), FilterFuzzTest::accepts);
    }
}
