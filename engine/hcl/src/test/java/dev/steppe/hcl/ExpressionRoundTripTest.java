package dev.steppe.hcl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.effort.ScaledTries;
import dev.steppe.hcl.Expression.Binary;
import dev.steppe.hcl.Expression.Binding;
import dev.steppe.hcl.Expression.Call;
import dev.steppe.hcl.Expression.Conditional;
import dev.steppe.hcl.Expression.Field;
import dev.steppe.hcl.Expression.Fields;
import dev.steppe.hcl.Expression.Group;
import dev.steppe.hcl.Expression.Items;
import dev.steppe.hcl.Expression.Literal;
import dev.steppe.hcl.Expression.Loop;
import dev.steppe.hcl.Expression.Name;
import dev.steppe.hcl.Expression.Operator;
import dev.steppe.hcl.Expression.Result;
import dev.steppe.hcl.Expression.Step;
import dev.steppe.hcl.Expression.Template;
import dev.steppe.hcl.Expression.Traversal;
import dev.steppe.hcl.Expression.Unary;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** A random syntax tree, written as text and parsed, is the same tree. */
final class ExpressionRoundTripTest {
    private static final Place AT = Place.START;
    private static final List<String> NAMES = List.of("a", "b1", "long_name", "x-y", "größe", "in", "_");

    private final Random random = new Random();

    @Property(tries = 300)
    @ScaledTries
    void parsesWhatWasPrinted(@ForAll long seed) throws HclFault {
        random.setSeed(seed);
        Expression tree = tree(4);
        String text = ExpressionPrinter.text(tree);
        assertEquals(withoutPlaces(tree), withoutPlaces(HclFile.parseExpression(text)), text);
    }

    private static String withoutPlaces(Expression tree) {
        return tree.toString().replaceAll("Place\\[line=\\d+, column=\\d+]", "");
    }

    private <T> T oneOf(List<T> items) {
        return items.get(random.nextInt(items.size()));
    }

    private Expression tree(int depth) {
        if (depth == 0) {
            return leaf();
        }
        return switch (random.nextInt(5)) {
            case 0 -> new Binary(oneOf(List.of(Operator.values())), atom(depth), atom(depth), AT);
            case 1 -> new Unary(random.nextBoolean() ? '-' : '!', atom(depth), AT);
            case 2 -> new Conditional(atom(depth), tree(depth - 1), tree(depth - 1), AT);
            default -> atom(depth);
        };
    }

    private Expression leaf() {
        return switch (random.nextInt(4)) {
            case 0 -> new Literal(new HclValue.Num(BigDecimal.valueOf(random.nextInt(10_000), random.nextInt(4))), AT);
            case 1 -> new Literal(random.nextBoolean() ? new HclValue.Null() : new HclValue.Bool(true), AT);
            case 2 -> text();
            default -> new Name(oneOf(NAMES), AT);
        };
    }

    private Literal text() {
        StringBuilder text = new StringBuilder();
        int length = random.nextInt(6);
        for (int i = 0; i <= length; i++) {
            text.append(oneOf(List.of("a", " ", "\n", "\"", "\\", "${", "%{", "}", "$", "é", "🚂", "\t", "#")));
        }
        return new Literal(new HclValue.Text(text.toString()), AT);
    }

    /** A tree that needs no parentheses as an operand. */
    private Expression atom(int depth) {
        int inner = depth - 1;
        return switch (random.nextInt(9)) {
            case 0 -> new Group(tree(inner), AT);
            case 1 -> new Items(trees(inner), AT);
            case 2 -> {
                List<Field> fields = new ArrayList<>();
                for (Expression value : trees(inner)) {
                    fields.add(new Field(random.nextBoolean() ? text() : new Group(tree(inner), AT), value));
                }
                yield new Fields(List.copyOf(fields), AT);
            }
            case 3 -> {
                List<Expression> arguments = trees(inner);
                yield new Call(oneOf(NAMES), arguments, !arguments.isEmpty() && random.nextBoolean(), AT);
            }
            case 4 -> traversal(inner);
            case 5 -> loop(inner);
            case 6 -> template(inner);
            default -> leaf();
        };
    }

    private Expression operand(int depth) {
        return depth == 0 ? leaf() : atom(depth);
    }

    private List<Expression> trees(int depth) {
        List<Expression> trees = new ArrayList<>();
        int count = random.nextInt(3);
        for (int i = 0; i < count; i++) {
            trees.add(tree(depth));
        }
        return List.copyOf(trees);
    }

    private Traversal traversal(int depth) {
        Expression source = random.nextBoolean() ? new Name(oneOf(NAMES), AT) : new Group(tree(depth), AT);
        List<Step> steps = steps(depth);
        String text = ExpressionPrinter.text(source) + ExpressionPrinter.steps(steps);
        return new Traversal(source, steps, text, AT);
    }

    private List<Step> steps(int depth) {
        List<Step> steps = new ArrayList<>();
        int count = random.nextInt(3) + 1;
        for (int i = 0; i < count; i++) {
            steps.add(random.nextBoolean() ? new Step.Attribute(oneOf(NAMES), AT) : new Step.Index(tree(depth), AT));
        }
        if (random.nextInt(4) == 0) {
            steps.add(new Step.Splat(List.of(new Step.Attribute(oneOf(NAMES), AT)), AT));
        }
        return steps;
    }

    private Loop loop(int depth) {
        boolean isMap = random.nextBoolean();
        Binding binding = new Binding(random.nextBoolean() ? "k" : null, "v", operand(depth));
        return new Loop(
                isMap ? Result.MAP : Result.LIST,
                binding,
                isMap ? operand(depth) : null,
                operand(depth),
                random.nextBoolean() ? operand(depth) : null,
                isMap && random.nextBoolean(),
                AT);
    }

    /** Text and interpolations in turn. */
    private Expression template(int depth) {
        List<Expression> parts = new ArrayList<>();
        int count = random.nextInt(3) + 1;
        for (int i = 0; i < count; i++) {
            parts.add(text());
            parts.add(random.nextBoolean() ? traversal(depth) : new Group(tree(depth), AT));
        }
        return new Template(List.copyOf(parts), AT);
    }
}
