package dev.steppe.hcl;

import dev.steppe.budget.MeteredText;
import dev.steppe.budget.WorkBudget;
import dev.steppe.hcl.Expression.Binary;
import dev.steppe.hcl.Expression.Call;
import dev.steppe.hcl.Expression.Conditional;
import dev.steppe.hcl.Expression.Field;
import dev.steppe.hcl.Expression.Fields;
import dev.steppe.hcl.Expression.Group;
import dev.steppe.hcl.Expression.Items;
import dev.steppe.hcl.Expression.Literal;
import dev.steppe.hcl.Expression.Loop;
import dev.steppe.hcl.Expression.Name;
import dev.steppe.hcl.Expression.Template;
import dev.steppe.hcl.Expression.Traversal;
import dev.steppe.hcl.Expression.Unary;
import dev.steppe.hcl.HclValue.Mapping;
import dev.steppe.hcl.HclValue.Null;
import dev.steppe.hcl.HclValue.Sequence;
import dev.steppe.hcl.HclValue.Text;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Computes the values of the expressions of one file. A reference to a name that the scope does not define is the text
 * <code>${…}</code> as written, which clients fill in. All work for a file is bounded, as are the size and depth of
 * each value, so that a small file cannot stand for an endless one. Every expression is charged to one budget: for
 * itself, for the values that it reads, and for what it produces.
 */
public final class Evaluator {
    /**
     * The steps that one file may take. A character costs one step, a value 8 to 32, an iteration 64, and a
     * {@code dynamic} block about 1,000.
     */
    static final long STEPS_MAX = 1L << 24;

    private static final int EXPRESSION_STEPS = 4;
    /** What it costs to drop a fault. */
    private static final int FAULT_STEPS = 64;
    /** What a fault costs that reaches the caller, who writes its message. */
    private static final int MESSAGE_STEPS = 8_192;

    private static final long WEIGHT_MAX = 1L << 22;
    private static final int DEPTH_MAX = 250;
    /** Names that people write for {@code var} and {@code local}. */
    private static final Map<String, String> MISSPELT =
            Map.of("vars", "var", "variable", "var", "variables", "var", "locals", "local");

    private final Functions functions;
    private final WorkBudget budget;
    private int depth;

    /** @param functions that expressions may call */
    public Evaluator(Functions functions) {
        this(functions, new WorkBudget(STEPS_MAX));
    }

    /** The same with another budget than that of a file. */
    public Evaluator(Functions functions, WorkBudget budget) {
        this.functions = functions;
        this.budget = budget;
    }

    /** Counts work: values visited and characters written. */
    public void spend(long amount, Place place) throws HclFault {
        try {
            budget.spend(amount);
        } catch (WorkBudget.Exhausted exhausted) {
            throw tooMuch(place);
        }
    }

    private static HclFault tooMuch(Place place) {
        return new HclFault(place, "The file makes too much of a loop, text or list; make it smaller");
    }

    /** The budget of the file. {@link #evaluate} turns its exhaustion into a fault of the innermost expression. */
    WorkBudget budget() {
        return budget;
    }

    /** Goes on without {@code fault}, unless the budget is used up: that must not pass for a missing value. */
    void drop(HclFault fault) throws HclFault {
        spend(FAULT_STEPS, fault.place());
    }

    /** The value of {@code expression}. */
    public HclValue evaluate(Expression expression, Scope scope) throws HclFault {
        spend(EXPRESSION_STEPS, expression.place());
        if (expression instanceof Literal literal) {
            return literal.value();
        }
        enter(expression.place());
        try {
            HclValue value = computed(expression, scope);
            if (value.weight() > WEIGHT_MAX || value.depth() > Cursor.DEPTH_MAX) {
                throw new HclFault(expression.place(), "The value is too large; make it smaller");
            }
            return value;
        } catch (HclFault fault) {
            if (depth == 1) {
                spend(MESSAGE_STEPS, fault.place());
            }
            throw fault;
        } catch (WorkBudget.Exhausted exhausted) {
            throw tooMuch(expression.place());
        } finally {
            leave();
        }
    }

    /** One level of recursion deeper; {@link #leave} must follow. */
    void enter(Place place) throws HclFault {
        if (depth >= DEPTH_MAX) {
            throw new HclFault(place, "The expression has too many parts within parts; split it");
        }
        depth++;
    }

    void leave() {
        depth--;
    }

    /** {@code value} as {@code type}. */
    public HclValue converted(HclValue value, HclType type, Place place) throws HclFault {
        try {
            return type.convert(charged(value), place, budget);
        } catch (WorkBudget.Exhausted exhausted) {
            throw tooMuch(place);
        }
    }

    private HclValue computed(Expression expression, Scope scope) throws HclFault {
        if (expression instanceof Name name) {
            budget.spend(name.name().length());
            return named(name, scope);
        }
        if (expression instanceof Traversal traversal) {
            budget.spend(traversal.text().length());
            return new Steps(this, scope).follow(traversal);
        }
        if (expression instanceof Template template) {
            return template(template, scope);
        }
        if (expression instanceof Call call) {
            return charged(functions.call(call, scope, this));
        }
        if (expression instanceof Binary binary) {
            return charged(new Operation(this, scope).binary(binary));
        }
        if (expression instanceof Unary unary) {
            return charged(new Operation(this, scope).unary(unary));
        }
        if (expression instanceof Conditional conditional) {
            return conditional(conditional, scope);
        }
        if (expression instanceof Items items) {
            List<HclValue> values = budget.newList();
            for (Expression item : items.items()) {
                values.add(evaluate(item, scope));
            }
            return Sequence.of(values);
        }
        if (expression instanceof Fields fields) {
            return fields(fields, scope);
        }
        return expression instanceof Loop loop
                ? new LoopRun(this, scope, loop).result()
                : evaluate(((Group) expression).inner(), scope);
    }

    /** Charges a value that was computed as a whole. */
    HclValue charged(HclValue value) {
        budget.spend(value.weight());
        return value;
    }

    private HclValue named(Name name, Scope scope) throws HclFault {
        HclValue value = scope.value(name.name());
        if (value != null) {
            return value;
        }
        Scope.Namespace namespace = scope.namespace(name.name());
        return namespace == null
                ? forClients(new Traversal(name, List.of(), name.name(), name.place()), name, scope)
                : charged(namespace.all(name.place()));
    }

    /** Whether clients fill in the value of {@code expression}. */
    static boolean isForClients(Expression expression, Scope scope) {
        Expression source = expression instanceof Traversal traversal ? traversal.source() : expression;
        return source instanceof Name name && !scope.defines(name.name());
    }

    /** The text that clients fill in. */
    static HclValue forClients(Traversal traversal, Name root, Scope scope) throws HclFault {
        if (scope.isConstant()) {
            throw new HclFault(
                    root.place(),
                    Excerpt.of(root.name()) + " is a name, and only constants may stand here; write a text in quotes,"
                            + " and $${ for the characters ${");
        }
        String meant = MISSPELT.get(root.name());
        if (meant != null && !traversal.steps().isEmpty()) {
            throw new HclFault(root.place(), "There is no " + root.name() + "; write " + meant);
        }
        return new Text("${" + traversal.text() + "}");
    }

    private HclValue template(Template template, Scope scope) throws HclFault {
        MeteredText text = budget.newText();
        for (Expression part : template.parts()) {
            HclValue value = evaluate(part, scope);
            String words = Conversion.text(value);
            if (words == null) {
                String advice = value instanceof Null ? "give it a value" : "write jsonencode(…) or join(\", \", …)";
                throw new HclFault(part.place(), "A text cannot contain " + value.kind() + "; " + advice);
            }
            text.append(words);
        }
        return new Text(text.toString());
    }

    /** The other value matters only for the type: {@code condition ? 1 : "none"} is a text. */
    private HclValue conditional(Conditional choice, Scope scope) throws HclFault {
        HclValue condition = evaluate(choice.condition(), scope);
        Boolean flag = Conversion.flag(condition);
        if (flag == null) {
            throw new HclFault(
                    choice.condition().place(),
                    "The condition is " + Excerpt.of(condition) + "; it must be true or false");
        }
        HclValue chosen = evaluate(flag ? choice.whenTrue() : choice.whenFalse(), scope);
        if (chosen instanceof Text || chosen instanceof Null) {
            return chosen;
        }
        try {
            HclValue other = evaluate(flag ? choice.whenFalse() : choice.whenTrue(), scope);
            spend(chosen.weight() + other.weight(), choice.place());
            return Conversion.like(chosen, other);
        } catch (HclFault fault) {
            drop(fault);
            return chosen; // Often the reason for the condition: length(list) > 0 ? list[0] : 1.
        }
    }

    private HclValue fields(Fields fields, Scope scope) throws HclFault {
        Map<String, HclValue> values = new TreeMap<>(ValueOrder.OF_TEXTS);
        for (Field field : fields.fields()) {
            values.put(key(evaluate(field.key(), scope), field.key().place()), evaluate(field.value(), scope));
        }
        return Mapping.of(values);
    }

    /** {@code value} as the key of a map, charged for its entry. */
    String key(HclValue value, Place place) throws HclFault {
        String key = keyText(value, place);
        spend((long) WorkBudget.VALUE_STEPS + key.length(), place);
        return key;
    }

    static String keyText(HclValue value, Place place) throws HclFault {
        String key = Conversion.text(value);
        if (key == null) {
            throw new HclFault(place, "The key is " + value.kind() + "; it must be a text");
        }
        return key;
    }
}
