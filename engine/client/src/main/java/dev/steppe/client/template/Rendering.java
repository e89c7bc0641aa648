package dev.steppe.client.template;

import dev.steppe.budget.WorkBudget;
import dev.steppe.client.provider.ByteText;
import dev.steppe.client.provider.JsonNumber;
import dev.steppe.client.template.TemplateNode.Expression;
import dev.steppe.client.template.TemplateNode.Pipeline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes the text of a template once. Every node and expression is charged to one budget, and so are the arguments and
 * the result of every function. Owned by one thread.
 *
 * <p>A rendering that lacks data yields no text, but goes on, so that all its queries are fetched together. The result
 * of such a query is unknown, as is all that depends on it. No query is made with an unknown argument or under an
 * unknown condition, since a query may write to Vault.
 */
final class Rendering {
    /** Longest text that a template writes or keeps in a variable, in characters and raw bytes. */
    static final int TEXT_MAX = 1 << 20;

    /** The steps that one rendering may take. */
    static final long STEPS_MAX = 1L << 25;

    private static final int DEPTH_MAX = 300;
    /** The deepest nesting of blocks and definitions that are being written. */
    private static final int LEVELS_MAX = 300;
    /** The deepest nesting of lists and objects within each other. */
    private static final int VALUE_DEPTH_MAX = 1_000;
    /** Functions that do not visit the whole list or object. */
    private static final Set<String> LOOK_UPS = Set.of("and", "or", "not", "len", "index");

    /** Functions that treat the item of a variable otherwise than its value. */
    private static final Set<String> TAKING_ITEMS = Set.of("print", "toYAML");
    /** Functions whose result is never empty, so that the body of their {@code with} is certain to be written. */
    private static final Set<String> NEVER_EMPTY = Set.of("secret", "pkiCert", "nomadVar");

    /** The value of what depends on lacking data. */
    private static final Object UNKNOWN = new Object();
    /** The fields of nothing. */
    private static final Object NO_OWNER = new Object();

    private final Template template;
    private final Template.Variables variables;
    private final WorkBudget budget;
    private final Functions functions;
    private final StringBuilder output = new StringBuilder();
    private Deque<Map<String, Value>> scopes = new ArrayDeque<>();
    /** What {@code $} stands for. */
    private @Nullable Object firstDot;

    private @Nullable Object dot;
    private int depth;
    private int levels;

    /** Null until they matter. */
    private @Nullable TemplateUses uses;
    /** The first data that are lacking. */
    private @Nullable TemplateFault lack;
    /** How often a part of the output was unknown. */
    private int gapCount;
    /** Whether a change of a map or of the scratch may have been skipped. */
    private boolean areMapsUnknown;

    /** The content of a variable. */
    private static final class Value {
        private @Nullable Object content;
    }

    /** What follows a node. */
    private enum Then {
        GO_ON,
        BREAK,
        CONTINUE
    }

    Rendering(Template template, Template.Variables variables, WorkBudget budget) {
        this.template = template;
        this.variables = variables;
        this.budget = budget;
        functions = new Functions(variables, budget);
    }

    String render(List<TemplateNode> nodes) throws TemplateFault {
        scopes.push(new HashMap<>());
        try {
            write(nodes);
        } catch (WorkBudget.Exhausted exhausted) {
            throw lack != null ? lack : new TemplateFault("takes too much work; write less of it by loops");
        } catch (TemplateFault fault) {
            throw lack != null ? lack : fault;
        }
        if (lack != null) {
            throw lack;
        }
        return output.toString();
    }

    private void append(String text) throws TemplateFault {
        if (text.length() > TEXT_MAX - output.length()) {
            throw new TemplateFault("writes more than " + TEXT_MAX + " characters");
        }
        budget.spend(text.length());
        output.append(text);
    }

    private Then write(List<TemplateNode> nodes) throws TemplateFault {
        if (++levels > LEVELS_MAX) {
            throw new TemplateFault("includes its definitions more than " + LEVELS_MAX + " levels deep");
        }
        Then then = writeEach(nodes);
        levels--;
        return then;
    }

    private Then writeEach(List<TemplateNode> nodes) throws TemplateFault {
        for (TemplateNode node : nodes) {
            budget.spend(WorkBudget.VALUE_STEPS);
            Then then = Then.GO_ON;
            if (node instanceof TemplateNode.Text text) {
                append(text.text());
            } else if (node instanceof TemplateNode.Output output) {
                Object value = value(output.pipeline());
                if (UNKNOWN.equals(value)) {
                    gapCount++;
                } else if (output.pipeline().names().isEmpty()) {
                    charge(value, true, 0); // A map may have become deeper since a function returned it.
                    append(Values.written(value, budget));
                }
            } else if (node instanceof TemplateNode.Choice choice) {
                then = choose(choice);
            } else if (node instanceof TemplateNode.Loop loop) {
                then = loop(loop);
            } else if (node instanceof TemplateNode.Inclusion inclusion) {
                include(inclusion.name(), eval(inclusion.dot()));
            } else if (node instanceof TemplateNode.Jump jump) {
                then = jump.isBreak() ? Then.BREAK : Then.CONTINUE;
            }
            if (then != Then.GO_ON) {
                return then;
            }
        }
        return Then.GO_ON;
    }

    /** A definition sees none of the variables around its inclusion. */
    private void include(String name, @Nullable Object value) throws TemplateFault {
        budget.spend((long) WorkBudget.VALUE_STEPS + name.length());
        List<TemplateNode> definition = template.definition(name);
        if (definition == null) {
            throw new TemplateFault("includes \"" + name + "\", which it does not define");
        }
        Deque<Map<String, Value>> outerScopes = scopes;
        Object outerDot = dot;
        Object outerFirstDot = firstDot;
        dot = value;
        firstDot = dot;
        scopes = new ArrayDeque<>();
        scopes.push(new HashMap<>());
        write(definition);
        scopes = outerScopes;
        dot = outerDot;
        firstDot = outerFirstDot;
    }

    /** The text that a definition writes, as a value. */
    private Object execute(List<@Nullable Object> arguments) throws TemplateFault {
        if (!(arguments.get(0) instanceof String name)) {
            throw new TemplateFault("gives " + Functions.EXECUTE + " no name of a definition");
        }
        int start = output.length();
        int gapsBefore = gapCount;
        include(name, arguments.size() > 1 ? arguments.get(1) : null);
        String text = output.substring(start);
        output.setLength(start);
        return gapCount == gapsBefore ? text : UNKNOWN;
    }

    private Then choose(TemplateNode.Choice choice) throws TemplateFault {
        scopes.push(new HashMap<>());
        Object outerDot = dot;
        Object value = value(choice.condition());
        boolean isChosen = Values.isTrue(value);
        dot = isChosen && choice.isWith() ? value : dot;
        boolean isCertain = !UNKNOWN.equals(value)
                || (choice.condition().value() instanceof Expression.Call call
                        && NEVER_EMPTY.contains(call.function()));
        Then then = isCertain ? write(isChosen ? choice.then() : choice.otherwise()) : skip(List.of(choice));
        dot = outerDot;
        scopes.pop();
        return then;
    }

    /** Forgets what {@code nodes} may change, and leaves the loop around them if they may. */
    private Then skip(List<TemplateNode> nodes) {
        SkippedNodes skipped = new SkippedNodes(nodes);
        budget.spend(skipped.count());
        gapCount++;
        areMapsUnknown |= changesMaps();
        for (String name : skipped.assigned()) {
            Value value = find(name);
            if (value != null) {
                value.content = UNKNOWN;
            }
        }
        return skipped.mayBreak() ? Then.BREAK : skipped.mayContinue() ? Then.CONTINUE : Then.GO_ON;
    }

    private boolean changesMaps() {
        uses = uses == null ? template.uses() : uses;
        return Functions.CHANGING_MAPS.stream().anyMatch(uses::calls);
    }

    private Then loop(TemplateNode.Loop loop) throws TemplateFault {
        Object outerDot = dot;
        Object elements = eval(loop.elements().value());
        if (UNKNOWN.equals(elements)) {
            return skip(List.of(loop));
        } else if (elements instanceof Long count) {
            elements = functions.call("loop", List.of(count));
        }
        List<Map.Entry<Object, Object>> entries = Values.entries(elements);
        List<String> names = loop.elements().names();
        budget.spend((long) WorkBudget.VALUE_STEPS * entries.size());
        if (entries.isEmpty()) {
            scopes.push(new HashMap<>());
            Then then = write(loop.whenEmpty());
            scopes.pop();
            return then;
        }
        for (Map.Entry<Object, Object> entry : entries) {
            scopes.push(new HashMap<>());
            dot = entry.getValue();
            if (!names.isEmpty()) {
                set(names.get(names.size() - 1), loop.elements().isDeclared(), entry.getValue());
            }
            if (names.size() > 1) {
                set(names.get(0), loop.elements().isDeclared(), entry.getKey());
            }
            int gapsBefore = gapCount;
            Then then = write(loop.body());
            scopes.pop();
            if (then != Then.GO_ON && gapCount != gapsBefore) { // The jump may be a guess.
                then = skip(loop.body());
            }
            if (then == Then.BREAK) {
                break;
            }
        }
        dot = outerDot;
        return Then.GO_ON;
    }

    private @Nullable Object value(Pipeline pipeline) throws TemplateFault {
        Object value = eval(pipeline.value());
        for (String name : pipeline.names()) {
            set(name, pipeline.isDeclared(), value);
        }
        return value;
    }

    private void set(String name, boolean isDeclared, @Nullable Object content) throws TemplateFault {
        budget.spend(name.length());
        Value value = isDeclared ? new Value() : variable(name);
        value.content = content;
        if (isDeclared) {
            scopes.element().put(name, value);
        }
    }

    private Value variable(String name) throws TemplateFault {
        Value value = find(name);
        if (value == null) {
            throw new TemplateFault("uses the variable " + name + ", which is not declared before");
        }
        return value;
    }

    private @Nullable Value find(String name) {
        for (Map<String, Value> scope : scopes) {
            budget.spend(name.length());
            Value value = scope.get(name);
            if (value != null) {
                return value;
            }
        }
        return null;
    }

    private @Nullable Object eval(Expression expression) throws TemplateFault {
        budget.spend(WorkBudget.VALUE_STEPS / 2);
        checkDepth(++depth);
        Object value = computed(expression);
        depth--;
        return areMapsUnknown && Maps.mayChange(value, budget) ? UNKNOWN : value;
    }

    /** Limits an expression as it is written, and together with those that execute its definition. */
    static void checkDepth(int levels) throws TemplateFault {
        if (levels > DEPTH_MAX) {
            throw new TemplateFault("has an expression that is more than " + DEPTH_MAX + " levels deep");
        }
    }

    private @Nullable Object computed(Expression expression) throws TemplateFault {
        return switch (expression) {
            case Expression.Constant constant -> constant.value();
            case Expression.Dot _ -> dot;
            case Expression.Variable variable ->
                variable.name().equals("$") ? firstDot : variable(variable.name()).content;
            case Expression.Member field -> {
                Object value = member(field);
                yield NO_OWNER.equals(value) ? null : value;
            }
            case Expression.Call call -> call(call);
        };
    }

    /** A chain of fields may begin at nothing, but not lead through it. */
    private @Nullable Object member(Expression.Member field) throws TemplateFault {
        budget.spend(WorkBudget.VALUE_STEPS / 2L + field.name().length());
        Object owner;
        if (field.isChained()) {
            checkDepth(++depth);
            owner = member((Expression.Member) field.of());
            depth--;
        } else {
            owner = Objects.requireNonNullElse(eval(field.of()), NO_OWNER);
        }
        if (NO_OWNER.equals(owner) && template.refusesMissingKeys()) {
            throw Values.missingKey(field.name());
        }
        return NO_OWNER.equals(owner) || UNKNOWN.equals(owner)
                ? owner
                : Values.field(owner, field.name(), template.refusesMissingKeys(), budget);
    }

    private @Nullable Object call(Expression.Call call) throws TemplateFault {
        boolean isAnd = call.function().equals("and");
        boolean isLogical = isAnd || call.function().equals("or");
        List<@Nullable Object> arguments = new ArrayList<>();
        for (Expression expression : call.arguments()) {
            Object argument = eval(expression);
            if (isLogical && UNKNOWN.equals(argument)) {
                areMapsUnknown |= changesMaps();
                return UNKNOWN;
            } else if (isLogical && Values.isTrue(argument) != isAnd) {
                return argument; // The others are not evaluated.
            }
            boolean keepsItems = isLogical || TAKING_ITEMS.contains(call.function());
            arguments.add(!keepsItems && argument instanceof Items.Item item ? item.value() : argument);
            charge(argument, !LOOK_UPS.contains(call.function()), 0);
        }
        if (isLogical) {
            return arguments.get(arguments.size() - 1);
        }
        Object result = result(call.function(), arguments);
        if (result instanceof String text && text.length() > TEXT_MAX) {
            throw new TemplateFault("makes a text that is too long");
        }
        charge(result, !LOOK_UPS.contains(call.function()), 0);
        return result instanceof String text ? ByteText.normalized(text) : result;
    }

    private @Nullable Object result(String function, List<@Nullable Object> arguments) throws TemplateFault {
        boolean isExecution = function.equals(Functions.EXECUTE);
        if (arguments.stream().anyMatch(UNKNOWN::equals) || (areMapsUnknown && function.startsWith("scratch."))) {
            areMapsUnknown |= isExecution ? changesMaps() : Functions.CHANGING_MAPS.contains(function);
            return UNKNOWN;
        } else if (isExecution) {
            return execute(arguments);
        }
        try {
            return functions.call(function, arguments);
        } catch (TemplateFault fault) {
            if (!fault.isLack()) {
                throw fault;
            } else if (lack == null) {
                lack = fault;
                variables.onFirstLack();
            }
            return UNKNOWN;
        }
    }

    /** Charges the characters of {@code value}, and if {@code isWhole} also what its lists and objects contain. */
    private void charge(@Nullable Object value, boolean isWhole, int valueDepth) throws TemplateFault {
        budget.spend(1L + (value instanceof String text ? text.length() : 0));
        if (valueDepth > VALUE_DEPTH_MAX) {
            throw new TemplateFault("makes a value that is more than " + VALUE_DEPTH_MAX + " levels deep");
        } else if (value instanceof Items.Item item) {
            budget.spend(item.value().length());
        } else if (value instanceof JsonNumber number) {
            budget.spend(number.digits().length());
        } else if (isWhole && value instanceof List<?> list) {
            for (Object element : list) {
                charge(element, true, valueDepth + 1);
            }
        } else if (isWhole && value instanceof Map<?, ?> map) {
            for (Map.Entry<?, ?> field : map.entrySet()) {
                charge(field.getKey(), true, valueDepth + 1);
                charge(field.getValue(), true, valueDepth + 1);
            }
        }
    }
}
