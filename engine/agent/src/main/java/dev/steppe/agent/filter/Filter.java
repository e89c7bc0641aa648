package dev.steppe.agent.filter;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.steppe.agent.filter.FieldType.Kind;
import dev.steppe.agent.filter.FilterExpression.Junction;
import dev.steppe.agent.filter.FilterExpression.Match;
import dev.steppe.agent.filter.FilterExpression.Not;
import dev.steppe.agent.filter.FilterExpression.Operator;
import dev.steppe.agent.filter.FilterExpression.Quantifier;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.budget.MeteredPattern;
import dev.steppe.budget.WorkBudget;
import dev.steppe.hcl.NearestName;
import dev.steppe.pattern.PatternLimits;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Selects the rows of one request by their fields, in the language of {@link FilterParser}. Selectors and values are
 * checked against the schema of the rows before any row is read, so a mistake is refused on an empty list too. Owned by
 * one thread.
 */
public final class Filter implements Predicate<Object> {
    /** The steps that all rows of one request may take. */
    static final long STEPS_MAX = 1L << 27;
    /** The steps of reading a filter; most of them go into its patterns, which stay in memory. */
    private static final long PREPARATION_STEPS_MAX = 1L << 20;

    private static final int MATCH_STEPS = 4;

    private final WorkBudget budget;
    private final Variable row;
    /** The fields of the row that the expression names; the others need not be converted. */
    private final Set<String> namedFields = new HashSet<>();

    private final BooleanSupplier condition;

    /** The row, or a name that {@code any} or {@code all} declares. */
    private static final class Variable {
        private final FieldType type;
        private JsonNode value = MissingNode.getInstance();

        private Variable(FieldType type) {
            this.type = type;
        }
    }

    /** A selector whose type is known. Its value is missing if a key, an element or an object on its way is. */
    private record Selection(String written, FieldType type, Supplier<JsonNode> value) {}

    private Filter(FilterExpression expression, Class<?> schema, WorkBudget budget) {
        this.budget = budget;
        row = new Variable(FieldType.ofRow(schema));
        condition = condition(expression, Map.of());
    }

    /**
     * The rows that {@code expression} selects; all if it is empty. Refuses the request if it is malformed, and when it
     * has taken too much work.
     *
     * @param schema describes the rows
     */
    public static Predicate<Object> of(String expression, Class<?> schema) {
        return of(expression, schema, new WorkBudget(STEPS_MAX));
    }

    /** The same for rows that {@code reader} converts, once it is told which of their fields the expression names. */
    public static <T> Predicate<T> of(
            String expression, Class<?> schema, Function<Set<String>, Function<T, ?>> reader) {
        if (!(of(expression, schema) instanceof Filter filter)) {
            return row -> true;
        }
        Function<T, ?> fields = reader.apply(filter.namedFields);
        return row -> filter.test(fields.apply(row));
    }

    static Predicate<Object> of(String expression, Class<?> schema, WorkBudget budget) {
        try {
            return expression.isBlank() ? row -> true : new Filter(FilterParser.parse(expression), schema, budget);
        } catch (WorkBudget.Exhausted exhausted) {
            throw tooMuch();
        }
    }

    static RequestRefused refusal(String reason) {
        // Clients recognize the beginning of this message.
        return new RequestRefused(
                BAD_REQUEST, "failed to create result paginator: failed to read filter expression: " + reason);
    }

    private static RequestRefused mismatch(String reason) {
        return new RequestRefused(BAD_REQUEST, "failed to read result page: " + reason);
    }

    private static RequestRefused tooMuch() {
        return mismatch("the filter takes too much work; use fewer patterns, and fewer any or all inside each other");
    }

    @Override
    public boolean test(Object value) {
        row.value = ApiJson.tree(value, namedFields);
        try {
            return condition.getAsBoolean();
        } catch (WorkBudget.Exhausted exhausted) {
            throw tooMuch();
        }
    }

    private BooleanSupplier condition(FilterExpression expression, Map<String, Variable> scope) {
        if (expression instanceof Junction junction) {
            List<BooleanSupplier> operands = new ArrayList<>();
            junction.operands().forEach(operand -> operands.add(condition(operand, scope)));
            return () -> {
                for (BooleanSupplier operand : operands) {
                    if (operand.getAsBoolean() != junction.isAnd()) {
                        return !junction.isAnd();
                    }
                }
                return junction.isAnd();
            };
        } else if (expression instanceof Not not) {
            BooleanSupplier operand = condition(not.operand(), scope);
            return () -> !operand.getAsBoolean();
        } else if (expression instanceof Quantifier quantifier) {
            return quantifier(quantifier, scope);
        }
        Match match = (Match) expression;
        Selection selection = select(match.selector(), scope);
        boolean needsParts = match.operator() != Operator.EQUALS && match.operator() != Operator.MATCHES;
        if (needsParts && !zero(selection.type()).isNull()) {
            throw mismatch(selection.written() + " is never empty or nil, and contains nothing; use ==");
        }
        Predicate<JsonNode> test = switch (match.operator()) {
            case EQUALS -> equality(selection.written(), selection.type(), match.literal());
            case CONTAINS -> containment(selection, match.literal());
            case MATCHES -> matching(match.literal());
            case IS_EMPTY ->
                value -> value.isTextual()
                        ? value.textValue().isEmpty()
                        : isNil(value) || (value.isContainerNode() && value.isEmpty());
            case IS_NIL -> Filter::isNil;
        };
        return () -> test.test(selection.value().get());
    }

    private BooleanSupplier quantifier(Quantifier quantifier, Map<String, Variable> outer) {
        Selection selection = select(quantifier.selector(), outer);
        FieldType type = selection.type();
        if (type.kind() != Kind.LIST && type.kind() != Kind.MAP && type.kind() != Kind.ANY) {
            throw mismatch(selection.written() + " is not a list or a map");
        }
        List<String> names = quantifier.names();
        boolean hasBoth = names.size() == 2;
        Variable first = new Variable(hasBoth || type.kind() == Kind.MAP ? type.key() : type.element());
        Variable second = new Variable(type.element());
        Map<String, Variable> scope = new HashMap<>(outer); // look-up only
        scope.put(names.get(0), first);
        if (hasBoth) {
            scope.put(names.get(1), second);
        }
        BooleanSupplier body = condition(quantifier.body(), scope);
        return () -> {
            JsonNode collection = selection.value().get();
            Iterator<String> keys = collection.fieldNames();
            int index = 0;
            for (JsonNode element : collection) {
                budget.spend(MATCH_STEPS);
                second.value = element;
                first.value = collection.isObject()
                        ? TextNode.valueOf(keys.next())
                        : hasBoth ? IntNode.valueOf(index++) : element;
                if (body.getAsBoolean() != quantifier.isAll()) {
                    return !quantifier.isAll();
                }
            }
            return quantifier.isAll();
        };
    }

    private Selection select(List<String> selector, Map<String, Variable> scope) {
        Variable root = scope.getOrDefault(selector.get(0), row);
        List<String> parts = scope.containsKey(selector.get(0)) ? selector.subList(1, selector.size()) : selector;
        if (!scope.containsKey(selector.get(0))) {
            namedFields.add(selector.get(0));
        }
        FieldType type = root.type;
        boolean isField = false;
        for (int i = 0; i < parts.size(); i++) {
            FieldType child = type.child(parts.get(i));
            if (child == null) {
                throw unknownField(selector, selector.size() - parts.size() + i, type);
            }
            isField = type.kind() == Kind.OBJECT;
            type = child;
        }
        JsonNode absent = isField ? zero(type) : MissingNode.getInstance();
        return new Selection(String.join(".", selector), type, () -> follow(root.value, parts, absent));
    }

    private static RequestRefused unknownField(List<String> selector, int position, FieldType owner) {
        String part = selector.get(position);
        String reason = switch (owner.kind()) {
            case OBJECT ->
                "struct field with name \"" + part + "\""
                        + NearestName.advice(
                                part, owner.fieldNames(), "the fields are " + String.join(", ", owner.fieldNames()));
            case LIST -> "\"" + part + "\" is no index; write any LIST as x { x." + part + " == … }";
            default -> "\"" + part + "\" is in no object; write a key with dots as [\"a.b\"]";
        };
        return mismatch("error finding value in datum: /" + String.join("/", selector) + " at part " + position
                + ": couldn't find key: " + reason);
    }

    /** The value of a field that its object leaves out. */
    private static JsonNode zero(FieldType type) {
        return switch (type.isNullable() ? Kind.ANY : type.kind()) {
            case INTEGER, NUMBER -> IntNode.valueOf(0);
            case BOOLEAN -> BooleanNode.FALSE;
            default -> NullNode.getInstance();
        };
    }

    private JsonNode follow(JsonNode root, List<String> parts, JsonNode absent) {
        budget.spend(MATCH_STEPS);
        JsonNode value = root;
        JsonNode owner = root;
        for (String part : parts) {
            budget.spend(1 + part.length() / MATCH_STEPS);
            owner = value;
            value = owner.isArray() ? owner.path(FieldType.index(part)) : owner.path(part);
        }
        return isNil(value) && owner.isObject() ? absent : value;
    }

    private static boolean isNil(JsonNode value) {
        return value.isMissingNode() || value.isNull();
    }

    private Predicate<JsonNode> equality(String selector, FieldType type, String literal) {
        Boolean flag = GoLiterals.flag(literal);
        BigDecimal integer = GoLiterals.integer(literal);
        BigDecimal number = integer != null || type.kind() == Kind.INTEGER ? integer : GoLiterals.number(literal);
        String problem = switch (type.kind()) {
            case STRING, ANY -> "";
            case BOOLEAN -> flag == null ? "is true or false, not " + literal : "";
            case INTEGER -> number == null ? "is a whole number, not " + literal : "";
            case NUMBER -> number == null ? "is a number, not " + literal : "";
            default -> "has parts, which cannot be compared with a value; use contains, any, or one of its fields";
        };
        if (!problem.isEmpty()) {
            throw mismatch("error getting match value in expression: " + selector + " " + problem);
        }
        return value -> {
            budget.spend(1 + literal.length() / MATCH_STEPS);
            if (value.isNumber()) {
                return number != null && value.decimalValue().compareTo(number) == 0;
            } else if (value.isBoolean()) {
                return flag != null && flag == value.booleanValue();
            }
            return value.isNull() ? literal.isEmpty() : literal.equals(value.textValue());
        };
    }

    /** A part of a string, an element of a list, or a key of a map. */
    private Predicate<JsonNode> containment(Selection selection, String literal) {
        Kind kind = selection.type().kind();
        Predicate<JsonNode> isWanted = equality(
                "an element of " + selection.written(),
                kind == Kind.LIST
                        ? selection.type().element()
                        : selection.type().key(),
                literal);
        return value -> {
            if (value.isTextual()) {
                budget.spendOnSearch(value.textValue(), literal);
                return value.textValue().contains(literal);
            }
            budget.spend(literal.length() / MATCH_STEPS);
            return value.isObject() ? value.has(literal) : anyElement(value, isWanted);
        };
    }

    /** Whether the pattern is found anywhere in a string, a number, or an element of a list. */
    private Predicate<JsonNode> matching(String literal) {
        MeteredPattern pattern = MeteredPattern.of(literal, budget);
        if (pattern == null) {
            throw refusal("the pattern " + literal + " " + PatternLimits.violation(literal));
        }
        if (budget.spentSteps() > PREPARATION_STEPS_MAX) {
            throw tooMuch();
        }
        Predicate<JsonNode> isFound = value -> {
            budget.spend(WorkBudget.VALUE_STEPS);
            return value.isValueNode()
                    && pattern.matcher(value.isNull() ? "" : value.asText()).find();
        };
        return value -> value.isArray() ? anyElement(value, isFound) : isFound.test(value);
    }

    private static boolean anyElement(JsonNode list, Predicate<JsonNode> test) {
        for (JsonNode element : list) {
            if (test.test(element)) {
                return true;
            }
        }
        return false;
    }
}
