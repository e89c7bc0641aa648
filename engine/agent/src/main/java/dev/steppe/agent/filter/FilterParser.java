package dev.steppe.agent.filter;

import dev.steppe.agent.filter.FilterExpression.Junction;
import dev.steppe.agent.filter.FilterExpression.Match;
import dev.steppe.agent.filter.FilterExpression.Not;
import dev.steppe.agent.filter.FilterExpression.Operator;
import dev.steppe.agent.filter.FilterExpression.Quantifier;
import dev.steppe.agent.http.RequestRefused;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the language of go-bexpr. It also takes what has only one meaning there but is refused: hyphens in bare words,
 * bare indexes in brackets, and {@code any} or {@code all} beside {@code and} without parentheses.
 *
 * <pre>
 * or       = and { "or" and }
 * and      = unary { "and" unary }
 * unary    = "not" unary | "(" or ")" | ("any" | "all") selector "as" name [ "," name ] "{" or "}" | match
 * match    = selector ("==" | "!=") value | selector "is" ["not"] ("empty" | "nil")
 *          | selector ["not"] ("contains" | "matches") value | value ["not"] "in" selector
 * selector = name { "." name | "[" string "]" } | JSON pointer in double quotes
 * value    = string | number | selector, which stands for its text
 * </pre>
 */
final class FilterParser {
    private static final int LENGTH_MAX = 4_096;
    private static final int DEPTH_MAX = 32;
    private static final String NOT_IN_WORDS = "()[]{},=!\"'`.<>";

    private final String text;
    private int at;
    private int depth;

    /** What stands beside an operator, which decides whether it is a selector or a value. */
    private record Operand(List<String> selector, String literal) {}

    private FilterParser(String text) {
        this.text = text;
    }

    static FilterExpression parse(String text) {
        if (text.length() > LENGTH_MAX) {
            throw Filter.refusal("it has more than " + LENGTH_MAX + " characters");
        }
        FilterParser parser = new FilterParser(text);
        FilterExpression expression = parser.junction(false);
        if (!parser.isAtEnd()) {
            throw parser.expected("and, or, or the end");
        }
        return expression;
    }

    private FilterExpression junction(boolean isAnd) {
        List<FilterExpression> operands = new ArrayList<>();
        do {
            operands.add(isAnd ? unary() : junction(true));
        } while (skipWord(isAnd ? "and" : "or"));
        return operands.size() == 1 ? operands.get(0) : new Junction(isAnd, operands);
    }

    private FilterExpression unary() {
        if (++depth > DEPTH_MAX) {
            throw Filter.refusal("it is nested deeper than " + DEPTH_MAX + " levels");
        }
        FilterExpression expression;
        if (skipPrefix("not")) {
            expression = new Not(unary());
        } else if (skipPrefix("any")) {
            expression = quantifier(false);
        } else if (skipPrefix("all")) {
            expression = quantifier(true);
        } else if (skip("(")) {
            expression = junction(false);
            expect(")");
        } else {
            expression = match();
        }
        depth--;
        return expression;
    }

    /** Skips a keyword, unless it is the value of a match such as {@code all in Datacenters}. */
    private boolean skipPrefix(String keyword) {
        int start = at;
        if (!skipWord(keyword)) {
            return false;
        }
        int end = at;
        skipWord("not");
        boolean isValue = skipWord("in") && !skipWord("in");
        at = isValue ? start : end;
        return !isValue;
    }

    private FilterExpression quantifier(boolean isAll) {
        List<String> selector = operand("a field").selector();
        if (!skipWord("as")) {
            throw expected("as");
        }
        List<String> names = new ArrayList<>();
        do {
            skipBlanks();
            names.add(word("a name"));
        } while (names.size() == 1 && skip(","));
        if (names.size() == 2 && names.get(0).equals(names.get(1))) {
            throw Filter.refusal(names.get(0) + " cannot name both the key and the value");
        }
        expect("{");
        FilterExpression body = junction(false);
        expect("}");
        return new Quantifier(isAll, selector, names, body);
    }

    private FilterExpression match() {
        Operand first = operand("a field");
        boolean isNegated = skip("!=");
        Match match;
        if (isNegated || skip("==")) {
            match = new Match(
                    first.selector(), Operator.EQUALS, operand("a value").literal());
        } else if (skipWord("is")) {
            isNegated = skipWord("not");
            boolean isAboutNil = skipWord("nil");
            if (!isAboutNil && !skipWord("empty")) {
                throw expected("empty or nil");
            }
            match = new Match(first.selector(), isAboutNil ? Operator.IS_NIL : Operator.IS_EMPTY, "");
        } else {
            isNegated = skipWord("not");
            match = search(first);
        }
        return isNegated ? new Not(match) : match;
    }

    private Match search(Operand first) {
        if (skipWord("contains")) {
            return new Match(
                    first.selector(), Operator.CONTAINS, operand("a value").literal());
        } else if (skipWord("matches")) {
            return new Match(
                    first.selector(), Operator.MATCHES, operand("a pattern").literal());
        } else if (skipWord("in")) {
            return new Match(operand("a field").selector(), Operator.CONTAINS, first.literal());
        }
        throw expected("==, !=, in, contains, matches, is empty or is nil");
    }

    private Operand operand(String what) {
        skipBlanks();
        if (isAtQuote()) {
            String literal = string();
            return new Operand(literal.startsWith("/") ? pointer(literal) : List.of(literal.split("\\.", -1)), literal);
        }
        List<String> parts = new ArrayList<>(List.of(word(what)));
        while (text.startsWith(".", at) || text.startsWith("[", at)) {
            if (text.charAt(at++) == '.') {
                parts.add(word("a name"));
            } else {
                skipBlanks();
                parts.add(isAtQuote() ? string() : word("a key in quotes"));
                expect("]");
            }
        }
        return new Operand(parts, String.join(".", parts));
    }

    private static List<String> pointer(String pointer) {
        List<String> parts = new ArrayList<>();
        for (String part : pointer.substring(1).split("/", -1)) {
            parts.add(part.replace("~1", "/").replace("~0", "~"));
        }
        return parts;
    }

    private String word(String what) {
        int start = at;
        while (isInWord(at)) {
            at++;
        }
        if (at == start) {
            throw expected(what);
        }
        return text.substring(start, at);
    }

    private boolean isInWord(int index) {
        return index < text.length()
                && !Character.isWhitespace(text.charAt(index))
                && NOT_IN_WORDS.indexOf(text.charAt(index)) < 0;
    }

    private boolean isAtQuote() {
        return text.startsWith("\"", at) || text.startsWith("`", at);
    }

    private String string() {
        char quote = text.charAt(at++);
        int start = at;
        while (at < text.length() && text.charAt(at) != quote) {
            at += quote == '"' && text.charAt(at) == '\\' ? 2 : 1;
        }
        if (at >= text.length()) {
            throw Filter.refusal("the string at character " + start + " has no closing quote");
        }
        String written = text.substring(start, at++);
        return quote == '"' ? GoLiterals.unescaped(written) : written;
    }

    private void skipBlanks() {
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
    }

    private boolean isAtEnd() {
        skipBlanks();
        return at == text.length();
    }

    private boolean skip(String sign) {
        skipBlanks();
        boolean isThere = text.startsWith(sign, at);
        at += isThere ? sign.length() : 0;
        return isThere;
    }

    private boolean skipWord(String word) {
        skipBlanks();
        int end = at + word.length();
        return !isInWord(end) && !text.startsWith(".", end) && skip(word);
    }

    private void expect(String sign) {
        if (!skip(sign)) {
            throw expected(sign);
        }
    }

    private RequestRefused expected(String what) {
        return Filter.refusal("expected " + what + (at == text.length() ? " at its end" : " at character " + (at + 1)));
    }
}
