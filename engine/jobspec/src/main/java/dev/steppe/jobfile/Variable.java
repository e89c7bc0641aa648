package dev.steppe.jobfile;

import dev.steppe.hcl.Conversion;
import dev.steppe.hcl.Evaluator;
import dev.steppe.hcl.Expression;
import dev.steppe.hcl.HclBody;
import dev.steppe.hcl.HclBody.Attribute;
import dev.steppe.hcl.HclBody.Block;
import dev.steppe.hcl.HclFault;
import dev.steppe.hcl.HclFile;
import dev.steppe.hcl.HclType;
import dev.steppe.hcl.HclValue;
import dev.steppe.hcl.NearestName;
import dev.steppe.hcl.Place;
import dev.steppe.hcl.Scope;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A declared variable.
 *
 * @param whenUnset the default; null if there is none
 * @param isSensitive whether messages must not show the value
 */
record Variable(
        String name, HclType type, @Nullable HclValue whenUnset, boolean isSensitive, List<Rule> rules, Place place) {
    private static final List<String> ATTRIBUTES = List.of("default", "description", "nullable", "sensitive", "type");

    /** A condition that the value must meet. */
    record Rule(Expression condition, Expression message, Place place) {}

    /** <code>variable "name" { … }</code>. */
    static Variable of(Block block, Evaluator evaluator) throws HclFault {
        if (block.labels().size() != 1) {
            throw new HclFault(block.place(), "A variable needs one label; write variable \"NAME\" { … }");
        }
        HclBody body = block.body();
        for (Attribute attribute : body.attributes().values()) {
            if (!ATTRIBUTES.contains(attribute.name())) {
                throw new HclFault(
                        attribute.place(),
                        "A variable has no attribute " + WrittenNames.printable(attribute.name())
                                + NearestName.advice(attribute.name(), ATTRIBUTES, "remove it"));
            }
        }
        Attribute type = body.attribute("type");
        Attribute value = body.attribute("default");
        HclValue written = value == null ? null : evaluator.evaluate(value.value(), Scope.CONSTANT);
        HclType known = type != null ? HclType.of(type.value()) : typeOf(written);
        HclValue whenUnset = value == null || written == null
                ? null
                : evaluator.converted(written, known, value.value().place());
        List<Rule> rules = new ArrayList<>();
        for (Block rule : body.blocks()) {
            rules.add(rule(rule));
        }
        return new Variable(
                block.labels().get(0).text(),
                known,
                whenUnset,
                isTrue(body.attribute("sensitive"), evaluator),
                rules,
                block.place());
    }

    private static boolean isTrue(@Nullable Attribute attribute, Evaluator evaluator) throws HclFault {
        if (attribute == null) {
            return false;
        }
        Boolean flag = Conversion.flag(evaluator.evaluate(attribute.value(), Scope.CONSTANT));
        if (flag == null) {
            throw new HclFault(attribute.value().place(), attribute.name() + " must be true or false");
        }
        return flag;
    }

    /** Without a declared type, a variable has that of its default, and is a text without one. */
    static HclType typeOf(@Nullable HclValue value) {
        if (value == null || value instanceof HclValue.Text || value instanceof HclValue.Null) {
            return new HclType.Simple("string");
        }
        if (value instanceof HclValue.Num) {
            return new HclType.Simple("number");
        }
        return value instanceof HclValue.Bool ? new HclType.Simple("bool") : HclType.Simple.ANY;
    }

    private static Rule rule(Block block) throws HclFault {
        Attribute condition = block.body().attribute("condition");
        Attribute message = block.body().attribute("error_message");
        if (!block.type().equals("validation")
                || condition == null
                || message == null
                || block.body().attributes().size() != 2) {
            throw new HclFault(
                    block.place(), "A variable may have blocks validation { … } with condition and error_message only");
        }
        return new Rule(condition.value(), message.value(), block.place());
    }

    /** The value that a command line or an environment gives as a text. */
    HclValue parsed(String text, Evaluator evaluator) throws HclFault {
        boolean isPlain = type instanceof HclType.Simple && !type.equals(HclType.Simple.ANY);
        HclValue value =
                isPlain ? new HclValue.Text(text) : evaluator.evaluate(HclFile.parseExpression(text), Scope.CONSTANT);
        return evaluator.converted(value, type, Place.START);
    }
}
