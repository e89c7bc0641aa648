package dev.steppe.hcl;

import dev.steppe.hcl.Expression.Binding;
import dev.steppe.hcl.Expression.Conditional;
import dev.steppe.hcl.Expression.Literal;
import dev.steppe.hcl.Expression.Loop;
import dev.steppe.hcl.Expression.Result;
import dev.steppe.hcl.Expression.Template;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The parts of one template in the order of the file, and the tree that its directives make of them. */
final class TemplateParts {
    private final Place place;
    private final List<Part> parts = new ArrayList<>();
    private boolean trimsNext;
    private int next;

    TemplateParts(Place place) {
        this.place = place;
    }

    private sealed interface Part {
        /** Text as written; in a heredoc up to the end of its line. */
        record Words(String text, Place place) implements Part {}

        record Value(Expression value) implements Part {}

        record Directive(
                String word,
                @Nullable Expression condition,
                @Nullable Binding binding,
                Place place) implements Part {}
    }

    /** Adds the text in {@code words}, if there is any, and empties them. */
    void words(StringBuilder words, Place at) {
        if (!words.isEmpty()) {
            String text = words.toString();
            parts.add(new Part.Words(trimsNext ? text.stripLeading() : text, at));
            trimsNext = false;
            words.setLength(0);
        }
    }

    void value(Expression value) {
        parts.add(new Part.Value(value));
    }

    void directive(String word, @Nullable Expression condition, @Nullable Binding binding, Place at) {
        parts.add(new Part.Directive(word, condition, binding, at));
    }

    /** Whether blanks are removed from the text before and after the newest part. */
    void trim(boolean before, boolean after) {
        int previous = parts.size() - 2;
        if (before && previous >= 0 && parts.get(previous) instanceof Part.Words words) {
            parts.set(previous, new Part.Words(words.text().stripTrailing(), words.place()));
        }
        trimsNext = after;
    }

    /** Removes the blanks that all lines have in common at their start. Lines without text do not count. */
    void removeIndentation() {
        int common = Integer.MAX_VALUE;
        boolean isLineStart = true;
        for (Part part : parts) {
            if (isLineStart && !isBlankLine(part)) {
                common = Math.min(common, part instanceof Part.Words words ? indentation(words.text()) : 0);
            }
            isLineStart = endsLine(part);
        }
        isLineStart = true;
        for (int i = 0; i < parts.size(); i++) {
            Part part = parts.get(i);
            if (isLineStart && !isBlankLine(part) && part instanceof Part.Words words) {
                parts.set(i, new Part.Words(words.text().substring(common), words.place()));
            }
            isLineStart = endsLine(part);
        }
    }

    private static boolean endsLine(Part part) {
        return part instanceof Part.Words words && words.text().endsWith("\n");
    }

    private static boolean isBlankLine(Part part) {
        return part instanceof Part.Words words
                && words.text().isBlank()
                && words.text().endsWith("\n");
    }

    private static int indentation(String line) {
        int count = 0;
        while (count < line.length() && (line.charAt(count) == ' ' || line.charAt(count) == '\t')) {
            count++;
        }
        return count;
    }

    /** The template: a constant text, the value of its only interpolation, or a {@link Template}. */
    Expression tree() throws HclFault {
        if (parts.size() == 1 && parts.get(0) instanceof Part.Value only) {
            return only.value();
        }
        Template whole = until(Set.of(), place, 1);
        if (whole.parts().isEmpty()) {
            return new Literal(new HclValue.Text(""), place);
        }
        return whole.parts().size() == 1 && whole.parts().get(0) instanceof Literal words ? words : whole;
    }

    /** The parts up to a directive in {@code ends}, which is then the one before {@link #next}. */
    private Template until(Set<String> ends, Place opened, int depth) throws HclFault {
        if (depth > Cursor.DEPTH_MAX) {
            throw new HclFault(
                    opened, "The template is nested deeper than " + Cursor.DEPTH_MAX + " levels; flatten it");
        }
        List<Expression> tree = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        while (next < parts.size()) {
            Part part = parts.get(next++);
            if (part instanceof Part.Words words) {
                text.append(words.text());
                continue;
            }
            flush(text, tree, opened);
            if (part instanceof Part.Value value) {
                tree.add(value.value());
            } else if (part instanceof Part.Directive directive) {
                if (ends.contains(directive.word())) {
                    return new Template(List.copyOf(tree), opened);
                }
                tree.add(nested(directive, depth));
            }
        }
        if (!ends.isEmpty()) {
            throw new HclFault(
                    opened,
                    "The directive has no end in its text; write %{ " + (ends.contains("endfor") ? "endfor" : "endif")
                            + " }");
        }
        flush(text, tree, opened);
        return new Template(List.copyOf(tree), opened);
    }

    private static void flush(StringBuilder text, List<Expression> tree, Place at) {
        if (!text.isEmpty()) {
            tree.add(new Literal(new HclValue.Text(text.toString()), at));
            text.setLength(0);
        }
    }

    private Expression nested(Part.Directive directive, int depth) throws HclFault {
        Place at = directive.place();
        if (directive.binding() != null) {
            Template body = until(Set.of("endfor"), at, depth + 1);
            return new Loop(Result.TEXT, directive.binding(), null, body, null, false, at);
        }
        if (directive.condition() == null) {
            throw new HclFault(at, "%{ " + directive.word() + " } has no beginning; write an if or for before it");
        }
        Template whenTrue = until(Set.of("else", "endif"), at, depth + 1);
        boolean hasElse =
                parts.get(next - 1) instanceof Part.Directive end && end.word().equals("else");
        Template whenFalse = hasElse ? until(Set.of("endif"), at, depth + 1) : new Template(List.of(), at);
        return new Conditional(directive.condition(), whenTrue, whenFalse, at);
    }
}
