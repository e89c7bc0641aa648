package dev.steppe.hcl;

import dev.steppe.budget.WorkBudget;
import dev.steppe.hcl.Expression.Binary;
import dev.steppe.hcl.Expression.Binding;
import dev.steppe.hcl.Expression.Call;
import dev.steppe.hcl.Expression.Conditional;
import dev.steppe.hcl.Expression.Fields;
import dev.steppe.hcl.Expression.Group;
import dev.steppe.hcl.Expression.Items;
import dev.steppe.hcl.Expression.Literal;
import dev.steppe.hcl.Expression.Loop;
import dev.steppe.hcl.Expression.Name;
import dev.steppe.hcl.Expression.Result;
import dev.steppe.hcl.Expression.Step;
import dev.steppe.hcl.Expression.Template;
import dev.steppe.hcl.Expression.Traversal;
import dev.steppe.hcl.Expression.Unary;
import java.util.List;
import java.util.stream.Collectors;

/** Writes syntax trees as text. Adds no parentheses: a tree has {@link Group} where they are needed. */
final class ExpressionPrinter {
    private ExpressionPrinter() {}

    static String text(Expression tree) {
        if (tree instanceof Literal literal) {
            return literal.value() instanceof HclValue.Text text
                    ? '"' + escaped(text.value()) + '"'
                    : JsonWriter.text(literal.value(), new WorkBudget(Evaluator.STEPS_MAX));
        }
        if (tree instanceof Name name) {
            return name.name();
        }
        if (tree instanceof Template template) {
            return '"' + template.parts().stream().map(ExpressionPrinter::part).collect(Collectors.joining()) + '"';
        }
        if (tree instanceof Traversal traversal) {
            return text(traversal.source()) + steps(traversal.steps());
        }
        if (tree instanceof Call call) {
            return call.name() + "(" + joined(call.arguments()) + (call.isSpread() ? "..." : "") + ")";
        }
        if (tree instanceof Unary unary) {
            return unary.operator() + text(unary.operand());
        }
        if (tree instanceof Binary binary) {
            return text(binary.left()) + " " + binary.operator().sign() + " " + text(binary.right());
        }
        if (tree instanceof Conditional choice) {
            return text(choice.condition()) + " ? " + text(choice.whenTrue()) + " : " + text(choice.whenFalse());
        }
        if (tree instanceof Items items) {
            return "[" + joined(items.items()) + "]";
        }
        if (tree instanceof Fields fields) {
            return fields.fields().stream()
                    .map(field -> text(field.key()) + " = " + text(field.value()))
                    .collect(Collectors.joining(", ", "{", "}"));
        }
        return tree instanceof Loop loop ? loop(loop) : "(" + text(((Group) tree).inner()) + ")";
    }

    private static String joined(List<Expression> trees) {
        return trees.stream().map(ExpressionPrinter::text).collect(Collectors.joining(", "));
    }

    private static String part(Expression part) {
        boolean isText = part instanceof Literal literal && literal.value() instanceof HclValue.Text;
        String text = text(part);
        return isText ? text.substring(1, text.length() - 1) : "${" + text + "}";
    }

    private static String escaped(String text) {
        StringBuilder escaped = new StringBuilder();
        text.codePoints().forEach(codePoint -> {
            if (codePoint < ' '
                    || codePoint == '"'
                    || codePoint == '\\'
                    || codePoint == '$'
                    || codePoint == '%'
                    || codePoint > 126) {
                escaped.append(String.format("\\U%08x", codePoint));
            } else {
                escaped.appendCodePoint(codePoint);
            }
        });
        return escaped.toString();
    }

    static String steps(List<Step> steps) {
        StringBuilder text = new StringBuilder();
        for (Step step : steps) {
            if (step instanceof Step.Attribute attribute) {
                text.append('.').append(attribute.name());
            } else if (step instanceof Step.Index index) {
                text.append('[').append(text(index.key())).append(']');
            } else if (step instanceof Step.Splat splat) {
                text.append("[*]").append(steps(splat.steps()));
            }
        }
        return text.toString();
    }

    private static String loop(Loop loop) {
        Binding binding = loop.binding();
        String head = "for " + (binding.key() == null ? "" : binding.key() + ", ") + binding.value() + " in "
                + text(binding.collection()) + " : ";
        String tail =
                (loop.isGrouped() ? "..." : "") + (loop.condition() == null ? "" : " if " + text(loop.condition()));
        return loop.kind() == Result.LIST
                ? "[" + head + text(loop.result()) + tail + "]"
                : "{" + head + text(loop.resultKey()) + " => " + text(loop.result()) + tail + "}";
    }
}
