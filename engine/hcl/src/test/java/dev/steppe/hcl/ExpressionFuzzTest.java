package dev.steppe.hcl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.budget.Fuzzer;
import dev.steppe.budget.WorkBudget;
import dev.steppe.effort.Effort;
import dev.steppe.hcl.HclValue.Mapping;
import dev.steppe.hcl.HclValue.Num;
import dev.steppe.hcl.HclValue.Sequence;
import dev.steppe.hcl.HclValue.Text;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every function and operator with large arguments, in loops, and nested. */
final class ExpressionFuzzTest {
    private static final long STEPS_MAX = 200_000;
    private static final Functions FUNCTIONS = Functions.withoutFiles();
    private static final Map<String, HclValue> VALUES = values();
    private static final Scope SCOPE = Scope.of(Map.of()).with(VALUES);
    private static final String[] NAMES = VALUES.keySet().toArray(String[]::new);
    private static final String[] CALLS = FUNCTIONS.names().toArray(String[]::new);

    private static Map<String, HclValue> values() {
        Map<String, HclValue> values = new TreeMap<>();
        Map.of(
                        "letters", "a".repeat(8_000),
                        "lines", "a\n".repeat(4_000),
                        "accents", "e\u0301<\u0001".repeat(2_000),
                        "verbs", "%[1]v%1000[1]v".repeat(500),
                        "groups", "$0$0${1}".repeat(500),
                        "json", "[" + "{},1e300,".repeat(500) + "0]",
                        "csv", "k".repeat(3_000) + ",b\n" + "1,2\n".repeat(1_000),
                        "yaml", "a: &a [1, 1, 1, 1]\nb: &b {<<: {k: *a}, l: *a}\nc: [" + "*b,".repeat(500) + "]",
                        "steep", "[".repeat(4_000),
                        "moment", "2026-01-31T12:00:00Z")
                .forEach((name, text) -> values.put(name, new Text(text)));
        values.put("huge", new Num(new BigDecimal("1e399")));
        values.put("huges", Sequence.of(Collections.nCopies(100, values.get("huge"))));
        values.put(
                "numbers",
                Sequence.of(IntStream.range(0, 1_000).mapToObj(Num::of).toList()));
        values.put("blanks", Sequence.ofTexts(Collections.nCopies(1_000, "")));
        Map<String, HclValue> fields = new TreeMap<>();
        IntStream.range(0, 400).forEach(i -> fields.put("key" + i, Num.of(i)));
        values.put("fields", Mapping.of(fields));
        HclValue deep = values.get("lines");
        for (int i = 0; i < 90; i++) {
            deep = Mapping.of(Map.of("k", deep));
        }
        values.put("deep", deep);
        return values;
    }

    private static String atom(Fuzzer fuzzer) {
        return fuzzer.below(3) > 0
                ? fuzzer.pick(NAMES)
                : fuzzer.pick(
                        "0",
                        "3",
                        "1000",
                        "-1",
                        "null",
                        "true",
                        "[]",
                        "{}",
                        "\"\"",
                        "\"a\"",
                        "\"\\n\"",
                        "\"%s\"",
                        "\"a*b|a\"",
                        "\"(a?){200}\"",
                        "\"(.*)\"",
                        "\"10.0.0.0/8\"",
                        "node.name");
    }

    private static String expression(Fuzzer fuzzer, int depth) {
        if (depth == 0) {
            return atom(fuzzer);
        }
        String inner = expression(fuzzer, fuzzer.below(depth));
        return switch (fuzzer.below(16)) {
            case 0 -> "(" + inner + fuzzer.pick(" + ", " * ", " / ", " % ", " == ", " < ", " && ") + atom(fuzzer) + ")";
            case 1 -> "[for k, v in " + fuzzer.pick("numbers", "fields", "blanks") + " : " + inner + "]";
            case 2 -> "[for v in numbers : " + fuzzer.pick("can(", "try(") + inner + ")]";
            case 3 -> "{for k, v in fields : " + inner + " => v...}";
            case 4 -> "\"%{ for v in blanks }${" + inner + "}%{ endfor }\"";
            case 5 -> "(true ? " + inner + " : " + atom(fuzzer) + ")";
            case 6 -> "[" + inner + "]" + fuzzer.pick("[0]", "[*].key", "[0].kye1", "[*][*]", "[0][letters]");
            case 7 -> "convert([for v in numbers : {}], list(object({" + "a".repeat(2_000) + " = optional(any)})))";
            case 8 -> nested(fuzzer, inner);
            default -> call(fuzzer, inner);
        };
    }

    private static String call(Fuzzer fuzzer, String inner) {
        List<String> arguments = new ArrayList<>();
        for (int count = fuzzer.below(3); count > 0; count--) {
            arguments.add(atom(fuzzer));
        }
        arguments.add(fuzzer.below(arguments.size() + 1), inner);
        return fuzzer.pick(CALLS) + "(" + String.join(", ", arguments) + (fuzzer.below(10) == 0 ? "...)" : ")");
    }

    private static String nested(Fuzzer fuzzer, String inner) {
        String[] pair = fuzzer.pick(
                        "(|)",
                        "[|]",
                        "{a = |}",
                        "\"${|}\"",
                        "-|",
                        "!|",
                        "1 + |",
                        "| + 1",
                        "|[*]",
                        "|.*.a",
                        "try(|)",
                        "false ? 1 : |",
                        "[for v in [1] : |]",
                        "jsonencode(|)",
                        "<<E\n${|}\nE\n")
                .split("\\|", -1);
        return fuzzer.nested(pair[0], inner, pair[1]);
    }

    private static boolean accepts(String text, WorkBudget budget) {
        try {
            new Evaluator(FUNCTIONS, budget).evaluate(HclFile.parseExpression(text), SCOPE);
            return true;
        } catch (HclFault fault) {
            return fault.message().isEmpty();
        }
    }

    @Test
    @Tag("effort")
    void staysWithinItsBudget() throws Exception {
        Fuzzer.run(
                Effort.times(1_000),
                STEPS_MAX,
                fuzzer -> expression(fuzzer, 3 + fuzzer.below(2)),
                ExpressionFuzzTest::accepts);
    }

    @Test
    void stopsWhatMakesMuchOfLittleBeforeItIsMade() {
        for (String expression : List.of(
                "formatlist(\"${letters}%s\", numbers)",
                "format(verbs, letters)",
                "join(letters, blanks)",
                "replace(letters, \"\", letters)",
                "indent(1000, lines)",
                "regex_replace(letters, \"(.*)\", groups)",
                "regex_replace(letters, \"a*b|a\", \"\")",
                "setproduct(numbers, numbers)",
                "yamlencode(deep)",
                "csvdecode(csv)",
                "yamldecode(\"a: &a ${letters}\\nb: [" + "*a,".repeat(1_000) + "]\")",
                "[for v in numbers : [" + "1,".repeat(5_000) + "]]",
                "can(join(letters, blanks))",
                "true ? 1 : join(letters, blanks)")) {
            assertEquals(
                    Fuzzer.Outcome.EXHAUSTED,
                    Fuzzer.check(expression, STEPS_MAX, ExpressionFuzzTest::accepts),
                    expression);
        }
    }
}
