package dev.steppe.hcl;

import dev.steppe.hcl.Expression.Binding;
import dev.steppe.hcl.Expression.Traversal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses texts in quotes and heredocs, with the interpolations and directives in them. */
final class TemplateParser {
    private final Cursor cursor;
    private final ExpressionParser expressions;

    TemplateParser(Cursor cursor, ExpressionParser expressions) {
        this.cursor = cursor;
        this.expressions = expressions;
    }

    /** A text in quotes, which are next. */
    Expression quoted() throws HclFault {
        Place place = cursor.place();
        cursor.eats("\"");
        TemplateParts parts = new TemplateParts(place);
        StringBuilder words = new StringBuilder();
        Place wordsAt = cursor.place();
        int openCount = 0; // of braces since a ${ that stays as it is written, within which quotes end nothing
        while (openCount > 0 || !cursor.eats("\"")) {
            if (expressions.isRelaxed() && (openCount > 0 ? cursor.sees("{") : cursor.sees("${"))) {
                words.append(cursor.eats("$") ? "${" : "{");
                cursor.eats("{");
                openCount++;
                continue;
            }
            openCount -= openCount > 0 && cursor.sees("}") ? 1 : 0;
            if (cursor.isEnd() || cursor.peek() == '\n') {
                throw new HclFault(place, "The text has no closing quote on its line; add it, or write a heredoc");
            }
            if (seesSequence()) {
                parts.words(words, wordsAt);
                sequence(parts);
                wordsAt = cursor.place();
            } else if (cursor.peek() == '\\') {
                words.appendCodePoint(escaped());
            } else {
                character(words);
            }
        }
        parts.words(words, wordsAt);
        return parts.tree();
    }

    /** A text in quotes without anything to fill in, as labels are. */
    String label() throws HclFault {
        Expression text = quoted();
        if (text instanceof Expression.Literal literal && literal.value() instanceof HclValue.Text plain) {
            return plain.value();
        }
        throw new HclFault(text.place(), "A label must be a plain text; use a dynamic block to compute it");
    }

    /** A text over several lines, up to a line that has only the word behind {@code <<}. */
    Expression heredoc() throws HclFault {
        Place place = cursor.place();
        cursor.eats("<<");
        boolean isIndented = cursor.eats("-");
        String end = cursor.seesIdentifier() ? cursor.identifier() : "";
        if (end.isEmpty() || !cursor.restOfLine().isBlank()) {
            throw new HclFault(place, "A heredoc begins with << and a word at the end of the line, such as <<EOF");
        }
        TemplateParts parts = new TemplateParts(place);
        StringBuilder words = new StringBuilder();
        cursor.eats("\n");
        Place wordsAt = cursor.place();
        boolean isLineStart = true;
        while (!(isLineStart && endsHeredoc(end))) {
            if (cursor.isEnd()) {
                throw new HclFault(place, "The heredoc has no end; write " + Excerpt.of(end) + " on a line of its own");
            }
            isLineStart = false;
            if (seesSequence()) {
                parts.words(words, wordsAt);
                sequence(parts);
                wordsAt = cursor.place();
            } else if (cursor.eats("\n")) {
                words.append('\n');
                parts.words(words, wordsAt);
                wordsAt = cursor.place();
                isLineStart = true;
            } else {
                character(words);
            }
        }
        if (isIndented) {
            parts.removeIndentation();
        }
        return parts.tree();
    }

    private boolean endsHeredoc(String end) {
        int start = cursor.offset();
        if (cursor.restOfLine().strip().equals(end)) {
            return true;
        }
        cursor.moveTo(start);
        return false;
    }

    private boolean seesSequence() {
        return !expressions.isRelaxed() && (cursor.sees("${") || cursor.sees("%{"));
    }

    /** A character as written, or <code>${</code> and <code>%{</code> as escaped by doubling their first character. */
    private void character(StringBuilder words) {
        if (!expressions.isRelaxed() && cursor.eats("$${")) {
            words.append("${");
        } else if (!expressions.isRelaxed() && cursor.eats("%%{")) {
            words.append("%{");
        } else {
            words.append(cursor.peek());
            cursor.moveTo(cursor.offset() + 1);
        }
    }

    private int escaped() throws HclFault {
        Place place = cursor.place();
        cursor.eats("\\");
        char kind = cursor.peek();
        cursor.moveTo(cursor.offset() + 1);
        int control = "abfv".indexOf(kind);
        if (expressions.isRelaxed() && control >= 0) {
            return "\007\b\f\013".charAt(control);
        } else if (expressions.isRelaxed() && kind == 'x') {
            return codePoint(2, place);
        }
        return switch (kind) {
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case '"' -> '"';
            case '\\' -> '\\';
            case 'u' -> codePoint(4, place);
            case 'U' -> codePoint(8, place);
            default ->
                throw new HclFault(
                        place,
                        "A backslash must precede n, r, t, u, U, a quote or another backslash; write \\\\ for one");
        };
    }

    private int codePoint(int digitCount, Place place) throws HclFault {
        long code = 0;
        for (int i = 0; i < digitCount; i++) {
            int digit = Character.digit(cursor.peek(), 16);
            if (digit < 0 || cursor.peek() > 'f') {
                throw new HclFault(place, "The escape needs " + digitCount + " hexadecimal digits");
            }
            code = code * 16 + digit;
            cursor.moveTo(cursor.offset() + 1);
        }
        boolean isSurrogate = code >= Character.MIN_SURROGATE && code <= Character.MAX_SURROGATE;
        if (code > Character.MAX_CODE_POINT || isSurrogate) {
            throw new HclFault(place, "The escape names no character; write its code point with \\U and 8 digits");
        }
        return (int) code;
    }

    /** An interpolation or a directive. */
    private void sequence(TemplateParts parts) throws HclFault {
        Place place = cursor.place();
        boolean isDirective = cursor.peek() == '%';
        cursor.moveTo(cursor.offset() + 2);
        cursor.enter();
        boolean spanned = cursor.spanLines(true);
        boolean trimsBefore = cursor.eats("~");
        int start = cursor.offset();
        if (isDirective) {
            directive(parts, place);
        } else {
            Expression value = expressions.expression();
            cursor.skip();
            if (value instanceof Traversal steps && !trimsBefore && cursor.sees("}")) {
                value = new Traversal(steps.source(), steps.steps(), cursor.textFrom(start), steps.place());
            } else if (value instanceof Expression.Name name && !trimsBefore && cursor.sees("}")) {
                value = new Traversal(name, List.of(), cursor.textFrom(start), name.place());
            }
            parts.value(value);
        }
        cursor.skip();
        parts.trim(trimsBefore, cursor.eats("~"));
        if (!cursor.eats("}")) {
            String sign = isDirective ? "%" : "$";
            throw cursor.fault("What begins on line " + place.line() + ", column " + place.column()
                    + " needs a } here, not " + cursor.shown() + "; write " + sign + sign + "{ for the characters "
                    + sign + "{");
        }
        cursor.spanLines(spanned);
        cursor.leave();
    }

    private void directive(TemplateParts parts, Place place) throws HclFault {
        cursor.skip();
        String word = cursor.seesIdentifier() ? cursor.identifier() : "";
        @Nullable Expression condition = null;
        @Nullable Binding binding = null;
        switch (word) {
            case "if" -> condition = expressions.expression();
            case "for" -> {
                cursor.skip();
                binding = expressions.binding("");
            }
            case "else", "endif", "endfor" -> {}
            default ->
                throw new HclFault(
                        place, "%{ must be followed by if, else, endif, for or endfor; write %%{ for the characters");
        }
        parts.directive(word, condition, binding, place);
    }
}
