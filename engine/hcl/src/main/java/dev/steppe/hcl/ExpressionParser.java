package dev.steppe.hcl;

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
import dev.steppe.hcl.Expression.Traversal;
import dev.steppe.hcl.Expression.Unary;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Parses expressions. */
final class ExpressionParser {
    private static final int NUMBER_MAX_DIGITS = 100;
    private static final int EXPONENT_MAX_DIGITS = 3;
    private static final Operator[] OPERATORS = Operator.values();
    private static final Map<String, HclValue> CONSTANTS =
            Map.of("true", new HclValue.Bool(true), "false", new HclValue.Bool(false), "null", new HclValue.Null());

    private final Cursor cursor;
    private final TemplateParser templates;

    /** Whether the forms of the first version of the language apply here, in which a text has no templates. */
    private boolean isRelaxed;
    /** Tells which templates of a configuration file are constant. */
    private @Nullable Evaluator constants;

    ExpressionParser(Cursor cursor, boolean isRelaxed) {
        this.isRelaxed = isRelaxed;
        this.cursor = cursor;
        templates = new TemplateParser(cursor, this);
    }

    boolean isRelaxed() {
        return isRelaxed;
    }

    /** The identifier that is next; in a configuration file with its dots. */
    String name() {
        int start = cursor.offset();
        cursor.identifier();
        while (isRelaxed && cursor.eats(".")) {
            cursor.identifier();
        }
        return cursor.textFrom(start);
    }

    /** The expression that begins at the next character that is not blank. */
    Expression expression() throws HclFault {
        cursor.enter();
        cursor.skip();
        Expression value = binary(0);
        cursor.skip();
        Place place = cursor.place();
        if (cursor.eats("?")) {
            Expression whenTrue = expression();
            cursor.skip();
            if (!cursor.eats(":")) {
                throw cursor.fault("The choice needs a : and a second value, not " + cursor.shown()
                        + "; write condition ? value : value");
            }
            value = new Conditional(value, whenTrue, expression(), place);
        }
        cursor.leave();
        return value;
    }

    /** Operands joined by operators that bind at least as tightly as {@code binding}. */
    private Expression binary(int binding) throws HclFault {
        Expression left = unary();
        while (true) {
            cursor.skip();
            Operator operator = operator();
            if (operator == null || operator.binding() < binding) {
                return left;
            }
            Place place = cursor.place();
            cursor.eats(operator.sign());
            left = new Binary(operator, left, binary(operator.binding() + 1), place);
        }
    }

    private @Nullable Operator operator() {
        if (cursor.sees("=>")) {
            return null;
        }
        for (Operator operator : OPERATORS) {
            if (cursor.sees(operator.sign())) {
                return operator;
            }
        }
        return null;
    }

    private Expression unary() throws HclFault {
        cursor.skip();
        Place place = cursor.place();
        char sign = cursor.peek();
        if (sign == '-' || sign == '!') {
            cursor.enter();
            cursor.eats(String.valueOf(sign));
            Expression negated = new Unary(sign, unary(), place);
            cursor.leave();
            return negated;
        }
        int start = cursor.offset();
        Expression source = term();
        List<Step> steps = steps(true);
        return steps.isEmpty() ? source : new Traversal(source, steps, cursor.textFrom(start), place);
    }

    /** Attributes, indexes and splats that follow a term. */
    private List<Step> steps(boolean isWhole) throws HclFault {
        List<Step> steps = new ArrayList<>();
        while (true) {
            int end = cursor.offset();
            cursor.skip();
            Place place = cursor.place();
            if (cursor.sees("[") && isWhole) {
                cursor.eats("[");
                steps.add(bracket(place));
            } else if (cursor.sees(".") && !cursor.sees("...")) {
                cursor.eats(".");
                steps.add(attribute(place));
            } else {
                cursor.moveTo(end);
                return steps;
            }
        }
    }

    private Step attribute(Place place) throws HclFault {
        if (cursor.eats("*")) {
            return splat(false, place);
        }
        String digits = cursor.digits();
        if (!digits.isEmpty()) {
            return new Step.Index(new Literal(number(digits, place), place), place);
        }
        if (!cursor.seesIdentifier()) {
            throw cursor.fault("The dot needs a name behind it, not " + cursor.shown());
        }
        return new Step.Attribute(cursor.identifier(), place);
    }

    private Step bracket(Place place) throws HclFault {
        boolean spanned = cursor.spanLines(true);
        cursor.skip();
        Step step;
        if (cursor.eats("*")) {
            closes("]", place);
            cursor.spanLines(spanned);
            step = splat(true, place);
        } else {
            step = new Step.Index(expression(), place);
            closes("]", place);
            cursor.spanLines(spanned);
        }
        return step;
    }

    private Step splat(boolean isWhole, Place place) throws HclFault {
        cursor.enter();
        Step splat = new Step.Splat(steps(isWhole), place);
        cursor.leave();
        return splat;
    }

    private void closes(String bracket, Place opened) throws HclFault {
        cursor.skip();
        if (!cursor.eats(bracket)) {
            throw cursor.fault("What begins on line " + opened.line() + ", column " + opened.column() + " needs a "
                    + bracket + " or a comma here, not " + cursor.shown());
        }
    }

    private Expression term() throws HclFault {
        Place place = cursor.place();
        char next = cursor.peek();
        if (next == '"' || cursor.sees("<<")) {
            return isRelaxed ? relaxedText() : text();
        }
        if (next >= '0' && next <= '9') {
            return new Literal(isRelaxed ? numberAsWritten(place) : number(cursor.digits(), place), place);
        }
        if (cursor.seesIdentifier()) {
            return named(cursor.identifier(), place);
        }
        if ("([{".indexOf(next) >= 0 && next != 0) {
            boolean spanned = cursor.spanLines(true);
            cursor.eats(String.valueOf(next));
            Expression term = next == '(' ? group(place) : next == '[' ? list(place) : map(place);
            cursor.spanLines(spanned);
            return term;
        }
        String advice = "'‘’“”".indexOf(next) >= 0 && next != 0 ? "; write texts in straight double quotes" : "";
        throw cursor.fault("A value must stand here, not " + cursor.shown() + advice);
    }

    private Expression text() throws HclFault {
        return cursor.peek() == '"' ? templates.quoted() : templates.heredoc();
    }

    /** A template of constants has its value. Any other text is taken as it is written. */
    private Expression relaxedText() throws HclFault {
        Cursor.Mark start = cursor.mark();
        isRelaxed = false;
        try {
            Expression template = text();
            if (!(template instanceof Literal)) {
                constants = constants == null ? new Evaluator(Functions.withoutFiles()) : constants;
                constants.evaluate(template, Scope.CONSTANT);
            }
            return template;
        } catch (HclFault noTemplate) {
            cursor.reset(start);
        } finally {
            isRelaxed = true;
        }
        return text();
    }

    /** A text if its digits would change, as those of the version 1.10 would. */
    private HclValue numberAsWritten(Place place) throws HclFault {
        int start = cursor.offset();
        if (cursor.sees("0x")) {
            return new HclValue.Text(cursor.identifier());
        }
        HclValue number = number(cursor.digits(), place);
        String written = cursor.textFrom(start);
        return written.equals(Conversion.text(number)) ? number : new HclValue.Text(written);
    }

    private HclValue number(String whole, Place place) throws HclFault {
        StringBuilder digits = new StringBuilder(whole);
        if (cursor.peek() == '.' && cursor.peek(1) >= '0' && cursor.peek(1) <= '9') {
            cursor.eats(".");
            digits.append('.').append(cursor.digits());
        }
        int behind = cursor.peek(1) == '-' || cursor.peek(1) == '+' ? 2 : 1;
        if ((cursor.peek() | 0x20) == 'e' && cursor.peek(behind) >= '0' && cursor.peek(behind) <= '9') {
            digits.append('e').append(behind == 2 ? String.valueOf(cursor.peek(1)) : "");
            cursor.moveTo(cursor.offset() + behind);
            String exponent = cursor.digits();
            if (exponent.length() > EXPONENT_MAX_DIGITS) {
                throw new HclFault(place, "The number is out of range; write one of at most 100 digits");
            }
            digits.append(exponent);
        }
        if (digits.length() > NUMBER_MAX_DIGITS) {
            throw new HclFault(place, "The number is out of range; write one of at most 100 digits");
        }
        return new HclValue.Num(new BigDecimal(digits.toString()));
    }

    private Expression named(String name, Place place) throws HclFault {
        int end = cursor.offset();
        cursor.skip();
        if (cursor.eats("(")) {
            return call(name, place);
        }
        cursor.moveTo(end);
        HclValue constant = CONSTANTS.get(name);
        return constant == null ? new Name(name, place) : new Literal(constant, place);
    }

    private Expression call(String name, Place place) throws HclFault {
        boolean spanned = cursor.spanLines(true);
        List<Expression> arguments = new ArrayList<>();
        boolean isSpread = false;
        cursor.skip();
        while (!cursor.sees(")")) {
            arguments.add(expression());
            cursor.skip();
            isSpread = cursor.eats("...");
            cursor.skip();
            if (isSpread || !cursor.eats(",")) {
                break;
            }
            cursor.skip();
        }
        closes(")", place);
        cursor.spanLines(spanned);
        return new Call(name, List.copyOf(arguments), isSpread, place);
    }

    private Expression group(Place place) throws HclFault {
        Expression inner = expression();
        closes(")", place);
        return new Group(inner, place);
    }

    private Expression list(Place place) throws HclFault {
        if (seesLoop()) {
            return loop(Result.LIST, place);
        }
        List<Expression> items = new ArrayList<>();
        cursor.skip();
        while (!cursor.sees("]")) {
            items.add(expression());
            cursor.skip();
            if (!cursor.eats(",")) {
                break;
            }
            cursor.skip();
        }
        closes("]", place);
        return new Items(List.copyOf(items), place);
    }

    /** Only the second version of the language has loops, and their texts use the loop's names. */
    private Loop loop(Result kind, Place place) throws HclFault {
        boolean wasRelaxed = isRelaxed;
        isRelaxed = false;
        Binding binding = binding(":");
        Expression key = null;
        if (kind == Result.MAP) {
            key = expression();
            cursor.skip();
            if (!cursor.eats("=>")) {
                throw cursor.fault("A loop in braces needs a key, => and a value, not " + cursor.shown());
            }
        }
        Expression value = expression();
        cursor.skip();
        boolean isGrouped = kind == Result.MAP && cursor.eats("...");
        Loop loop = new Loop(kind, binding, key, value, condition(), isGrouped, place);
        closes(kind == Result.MAP ? "}" : "]", place);
        isRelaxed = wasRelaxed;
        return loop;
    }

    private Expression map(Place place) throws HclFault {
        if (seesLoop()) {
            return loop(Result.MAP, place);
        }
        List<Field> fields = new ArrayList<>();
        cursor.skip();
        while (!cursor.sees("}")) {
            fields.add(field());
            cursor.spanLines(true);
            cursor.skip();
        }
        closes("}", place);
        return new Fields(List.copyOf(fields), place);
    }

    /** A key and its value; a comma or the end of the line ends it. */
    private Field field() throws HclFault {
        Place place = cursor.place();
        int start = cursor.offset();
        String name = cursor.seesIdentifier() ? name() : "";
        cursor.skip();
        Expression key;
        if (!name.isEmpty() && (cursor.sees("=") || cursor.sees(":") || seesBlock())) {
            key = new Literal(new HclValue.Text(name), place);
        } else {
            cursor.moveTo(start);
            key = expression();
            if (key instanceof Traversal) {
                throw new HclFault(
                        place, "The key has a dot; write it in quotes, or in parentheses if it is a reference");
            }
        }
        cursor.skip();
        if (seesBlock()) {
            Field block = new Field(key, blockAsMap());
            cursor.skip();
            cursor.eats(",");
            return block;
        }
        if (!cursor.eats("=") && !cursor.eats(":")) {
            throw cursor.fault("The key needs a = and a value behind it, not " + cursor.shown());
        }
        if (isRelaxed) {
            cursor.skip();
        }
        cursor.spanLines(false);
        Expression value = expression();
        cursor.skip();
        if (!cursor.eats(",") && !cursor.sees("}") && !cursor.sees("\n") && !isRelaxed) {
            throw cursor.fault("A comma, a new line or a } must stand here, not " + cursor.shown());
        }
        return new Field(key, value);
    }

    private boolean seesBlock() {
        return isRelaxed && (cursor.sees("{") || cursor.sees("\""));
    }

    /** A block within a map; each label is the key of another map. */
    private Expression blockAsMap() throws HclFault {
        Place place = cursor.place();
        cursor.enter();
        Expression map;
        if (cursor.sees("{")) {
            map = term();
        } else if (seesBlock()) {
            Expression label = term();
            cursor.skip();
            map = new Fields(List.of(new Field(label, blockAsMap())), place);
        } else {
            throw cursor.fault("The key needs = and a value, or { and a block, not " + cursor.shown());
        }
        cursor.leave();
        return map;
    }

    private boolean seesLoop() throws HclFault {
        cursor.skip();
        int start = cursor.offset();
        boolean isLoop = cursor.seesIdentifier() && cursor.identifier().equals("for");
        cursor.skip();
        isLoop = isLoop && cursor.seesIdentifier();
        if (!isLoop) {
            cursor.moveTo(start);
        }
        return isLoop;
    }

    /** The names and the collection of a loop; the position is behind its first word. */
    Binding binding(String end) throws HclFault {
        String first = loopName();
        cursor.skip();
        String second = null;
        if (cursor.eats(",")) {
            cursor.skip();
            second = loopName();
            cursor.skip();
        }
        if (!cursor.seesIdentifier() || !cursor.identifier().equals("in")) {
            throw cursor.fault("A loop begins with for NAME in LIST, or for KEY, VALUE in MAP");
        }
        Expression collection = expression();
        cursor.skip();
        if (!end.isEmpty() && !cursor.eats(end)) {
            throw cursor.fault("The loop needs a : and a result, not " + cursor.shown());
        }
        return second == null ? new Binding(null, first, collection) : new Binding(first, second, collection);
    }

    private String loopName() throws HclFault {
        if (!cursor.seesIdentifier()) {
            throw cursor.fault("A loop begins with for NAME in LIST, not with " + cursor.shown());
        }
        return cursor.identifier();
    }

    private @Nullable Expression condition() throws HclFault {
        cursor.skip();
        int start = cursor.offset();
        if (cursor.seesIdentifier() && cursor.identifier().equals("if")) {
            return expression();
        }
        cursor.moveTo(start);
        return null;
    }
}
