package dev.steppe.jobfile;

import dev.steppe.hcl.Expression;
import dev.steppe.hcl.HclBody;
import dev.steppe.hcl.HclBody.Attribute;
import dev.steppe.hcl.HclFault;
import dev.steppe.hcl.HclValue;
import dev.steppe.jobspec.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Constraints and affinities in their short forms, such as {@code distinct_hosts = true} or {@code regexp = "…"}. */
final class Conditions {
    /** Operators that may stand for the attributes {@code operator} and {@code value}. */
    static final List<String> ONE_WORD = List.of(
            "distinct_hosts",
            "distinct_property",
            "is_not_set",
            "is_set",
            "regexp",
            "semver",
            "set_contains",
            "set_contains_all",
            "set_contains_any",
            "version");

    private Conditions() {}

    /** The same block with {@code operator}, {@code attribute} and {@code value} in full. */
    static HclBody plain(HclBody body) throws HclFault {
        Map<String, Attribute> attributes = new LinkedHashMap<>(body.attributes());
        for (String word : ONE_WORD) {
            Attribute written = attributes.remove(word);
            if (written == null) {
                continue;
            }
            if (word.startsWith("is_") && !isTrue(written.value())) {
                throw new HclFault(
                        written.value().place(), word + " must be true; write the other one for the opposite");
            }
            String operand = switch (word) {
                case "distinct_property" -> "attribute";
                case "is_set", "is_not_set" -> "";
                default -> "value";
            };
            boolean isFree = operand.isEmpty() || !attributes.containsKey(operand);
            if (attributes.containsKey("operator") || !isFree) {
                throw new HclFault(written.place(), word + " stands beside another operator or value; keep one");
            }
            Expression operator = new Expression.Literal(new HclValue.Text(word), written.place());
            attributes.put("operator", new Attribute("operator", operator, written.place()));
            if (!operand.isEmpty()) {
                attributes.put(operand, new Attribute(operand, written.value(), written.place()));
            }
        }
        return new HclBody(attributes, body.blocks(), body.place());
    }

    private static boolean isTrue(Expression value) {
        return value instanceof Expression.Literal literal && literal.value().equals(new HclValue.Bool(true));
    }

    /** Adds the operator that is meant where none is written. */
    static void complete(Map<String, Json> condition, Json.Place place) {
        condition.putIfAbsent("Operand", new Json.Text("=", place));
    }
}
