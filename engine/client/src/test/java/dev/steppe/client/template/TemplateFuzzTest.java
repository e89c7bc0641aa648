package dev.steppe.client.template;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.budget.Fuzzer;
import dev.steppe.budget.WorkBudget;
import dev.steppe.effort.Effort;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every function of templates with large arguments, in loops, and nested. */
final class TemplateFuzzTest {
    private static final long STEPS_MAX = 200_000;
    private static final String[] CALLS = Functions.names().toArray(String[]::new);
    private static final Map<String, String> ENVIRONMENT = Map.of(
            "letters", "a".repeat(8_000),
            "lines", "a\n".repeat(4_000),
            "groups", "$0$1".repeat(1_000),
            "verbs", "%1000v".repeat(1_000),
            "json", "[" + "{\"a\": [1.5]},".repeat(300) + "null]",
            "steep", "[".repeat(400) + "1,".repeat(2_000) + "1" + "]".repeat(400));

    private static String operand(Fuzzer fuzzer, int depth) {
        if (depth > 0 && fuzzer.below(2) == 0) {
            return "(" + call(fuzzer, depth - 1) + ")";
        }
        return switch (fuzzer.below(4)) {
            case 0 -> "(env \"" + fuzzer.pick("letters", "lines", "groups", "verbs", "json") + "\")";
            case 1 ->
                fuzzer.pick("(loop 1000)", "(env \"json\" | parseJSON)", "(env \"steep\" | parseJSON)", "$x", ".");
            default ->
                fuzzer.pick(
                        "0",
                        "1000",
                        "-9223372036854775808",
                        "9223372036854775807",
                        "1e308",
                        "nil",
                        "\"\"",
                        "\"a\"",
                        "\"(.*)\"",
                        "\"a*b|a\"",
                        "\"(a?){200}\"",
                        "\"((a{1000}){1000}){1000}\"",
                        "\"%v%v\"",
                        "\"${x\"");
        };
    }

    private static String call(Fuzzer fuzzer, int depth) {
        String name = fuzzer.pick(CALLS);
        int count = fuzzer.below(4);
        while (!takes(name, count)) {
            count = fuzzer.below(4);
        }
        StringBuilder call = new StringBuilder(name);
        for (int i = 0; i < count; i++) {
            call.append(' ').append(operand(fuzzer, depth));
        }
        return call.toString();
    }

    private static boolean takes(String function, int argumentCount) {
        try {
            Functions.check(function, argumentCount, "");
            return true;
        } catch (TemplateFault fault) {
            return false;
        }
    }

    private static String nodes(Fuzzer fuzzer, int depth) {
        String inner = depth == 0 ? "text" : nodes(fuzzer, depth - 1);
        return switch (fuzzer.below(10)) {
            case 0, 1 -> "{{ range loop 1000 }}" + inner + "{{ end }}";
            case 2 -> "{{ with " + operand(fuzzer, 1) + " }}" + inner + "{{ else }}{{ . }}{{ end }}";
            case 3 -> "{{ $x = " + call(fuzzer, 1) + " }}" + inner;
            case 4 -> fuzzer.nested("{{ if true }}", inner, "{{ end }}");
            case 5 ->
                "{{ " + fuzzer.nested("(", operand(fuzzer, 0), " | print".repeat(fuzzer.below(3) * 20) + ")") + " }}";
            default -> "{{ " + call(fuzzer, 1) + " }}";
        };
    }

    private static String template(Fuzzer fuzzer) {
        return "{{ $x := env \"lines\" }}" + nodes(fuzzer, 2);
    }

    private static boolean accepts(String text, WorkBudget budget) {
        try {
            Template.parse(text, "{{", "}}").render(name -> ENVIRONMENT.getOrDefault(name, ""), budget);
            return true;
        } catch (TemplateFault fault) {
            return false;
        }
    }

    @Test
    @Tag("effort")
    void staysWithinItsBudget() throws Exception {
        Fuzzer.run(Effort.times(300), STEPS_MAX, TemplateFuzzTest::template, TemplateFuzzTest::accepts);
    }

    @Test
    void stopsWhatMakesMuchOfLittleBeforeItIsMade() {
        for (String template : List.of(
                "{{ loop 1000 | join (env \"letters\") }}",
                "{{ env \"steep\" | parseJSON | toJSONPretty }}",
                "{{ regexReplaceAll \"(.*)\" (env \"groups\") (env \"letters\") }}",
                "{{ $x := loop 1000 }}{{ println" + " $x".repeat(1_000) + " }}",
                "{{ range loop 1000 }}{{ $x := loop 100000 }}{{ end }}")) {
            assertEquals(
                    Fuzzer.Outcome.EXHAUSTED, Fuzzer.check(template, STEPS_MAX, TemplateFuzzTest::accepts), template);
        }
    }

    /** Parentheses, pipes, fields and definitions multiply, though each stays below a hundred. */
    @Test
    void refusesExpressionsThatAreDeepInSeveralWays() throws Exception {
        String pipes = "(".repeat(99) + "1" + (" | print".repeat(99) + ")").repeat(99);
        String fields = "(".repeat(99) + "$" + (".a".repeat(99) + ")").repeat(99);
        String recursion = "(executeTemplate `a`)" + ".a".repeat(99);
        for (String template : List.of(
                "{{ if false }}{{ " + pipes + " }}{{ end }}",
                "{{ " + fields + " }}",
                "{{ define `a` }}{{ " + recursion + " }}{{ end }}{{ template `a` }}")) {
            Fuzzer.onSmallStack(() -> {
                TemplateFault fault = assertThrows(TemplateFault.class, () -> {
                    Template parsed = Template.parse(template, "{{", "}}");
                    parsed.uses();
                    parsed.render(name -> "");
                });
                assertEquals("has an expression that is more than 300 levels deep", fault.getMessage());
            });
        }
    }
}
