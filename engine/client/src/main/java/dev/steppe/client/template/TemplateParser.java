package dev.steppe.client.template;

import dev.steppe.client.template.ActionScanner.Part;
import dev.steppe.client.template.TemplateNode.Expression;
import dev.steppe.client.template.TemplateNode.Pipeline;
import dev.steppe.client.template.Token.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds the tree of a template from its parts. Owned by one thread. */
final class TemplateParser {
    private static final int DEPTH_MAX = 100;
    private static final Set<String> BLOCKS = Set.of("if", "with", "range");

    private final List<Part> parts;
    private final Map<String, List<TemplateNode>> definitions = new LinkedHashMap<>();
    private int next;
    private int depth;
    /** The levels of the expression that was read last. Whoever walks through it needs a frame for each. */
    private int height;
    /** The action that is being read. */
    private Part action = new Part("", "", List.of());

    private int token;

    TemplateParser(List<Part> parts) {
        this.parts = parts;
    }

    List<TemplateNode> parse() throws TemplateFault {
        List<TemplateNode> nodes = nodes();
        if (next < parts.size()) {
            throw new TemplateFault("has " + action.source() + " without a block that it belongs to");
        }
        return nodes;
    }

    /** What {@code define} and {@code block} have named, once the template is parsed. */
    Map<String, List<TemplateNode>> definitions() {
        return definitions;
    }

    /** Reads up to {@code end} or {@code else}, which then is the current action, or to the end of the template. */
    private List<TemplateNode> nodes() throws TemplateFault {
        List<TemplateNode> nodes = new ArrayList<>();
        while (next < parts.size()) {
            Part part = parts.get(next);
            if (!part.isAction()) {
                next++;
                if (!part.text().isEmpty()) {
                    nodes.add(new TemplateNode.Text(part.text()));
                }
                continue;
            }
            action = part;
            token = 0;
            Token first = peek();
            if (first != null && (first.isWord("end") || first.isWord("else"))) {
                return nodes;
            }
            next++;
            if (first != null && first.isWord("define")) {
                define(name());
            } else {
                nodes.add(node(first));
            }
        }
        return nodes;
    }

    private TemplateNode node(@Nullable Token first) throws TemplateFault {
        if (first != null && BLOCKS.contains(first.text()) && first.kind() == Kind.WORD) {
            token++;
            return block(first.text());
        } else if (first != null && (first.isWord("template") || first.isWord("block"))) {
            TemplateNode.Inclusion inclusion =
                    new TemplateNode.Inclusion(name(), peek() == null ? new Expression.Constant(null) : value());
            finish();
            if (first.isWord("block")) {
                define(inclusion.name());
            }
            return inclusion;
        } else if (first != null && (first.isWord("break") || first.isWord("continue"))) {
            token++;
            finish();
            return new TemplateNode.Jump(first.isWord("break"));
        }
        Pipeline pipeline = pipeline();
        finish();
        return new TemplateNode.Output(pipeline);
    }

    private TemplateNode block(String keyword) throws TemplateFault {
        enter();
        Part begin = action;
        Pipeline pipeline = pipeline();
        finish();
        List<TemplateNode> body = nodes();
        List<TemplateNode> otherwise = List.of();
        if (next < parts.size() && action.tokens().get(0).isWord("else")) {
            next++;
            token = 1;
            Token after = peek();
            if (after != null && BLOCKS.contains(after.text()) && !keyword.equals("range")) {
                token++;
                TemplateNode nested = block(after.text()); // Its end is that of the whole.
                depth--;
                return choice(keyword, pipeline, body, List.of(nested));
            }
            finish();
            otherwise = nodes();
        }
        end(begin);
        return choice(keyword, pipeline, body, otherwise);
    }

    /** The quoted name after the keyword of the action. */
    private String name() throws TemplateFault {
        token++;
        Token name = peek();
        if (name == null || name.kind() != Kind.TEXT) {
            throw unreadable();
        }
        token++;
        return name.text();
    }

    private void define(String name) throws TemplateFault {
        enter();
        Part begin = action;
        finish();
        List<TemplateNode> body = nodes();
        end(begin);
        if (definitions.put(name, body) != null) {
            throw new TemplateFault("defines \"" + name + "\" twice");
        }
    }

    /** Leaves the block that {@code begin} has opened. */
    private void end(Part begin) throws TemplateFault {
        if (next == parts.size() || !action.tokens().get(0).isWord("end")) {
            throw new TemplateFault("has " + begin.source() + " without an end");
        }
        next++;
        token = 1;
        finish();
        depth--;
    }

    private static TemplateNode choice(
            String keyword, Pipeline pipeline, List<TemplateNode> body, List<TemplateNode> otherwise) {
        return keyword.equals("range")
                ? new TemplateNode.Loop(pipeline, body, otherwise)
                : new TemplateNode.Choice(pipeline, keyword.equals("with"), body, otherwise);
    }

    private void enter() throws TemplateFault {
        if (++depth > DEPTH_MAX) {
            throw new TemplateFault("is nested more than " + DEPTH_MAX + " levels deep");
        }
    }

    private void riseAbove(int levels) throws TemplateFault {
        height = levels + 1;
        Rendering.checkDepth(height);
    }

    private @Nullable Token peek() {
        return token < action.tokens().size() ? action.tokens().get(token) : null;
    }

    private boolean take(String sign) {
        Token next = peek();
        boolean isThere = next != null && next.is(sign);
        token += isThere ? 1 : 0;
        return isThere;
    }

    private void finish() throws TemplateFault {
        if (peek() != null) {
            throw unreadable();
        }
    }

    private TemplateFault unreadable() {
        return new TemplateFault("contains " + action.source() + ", which cannot be read");
    }

    /** Perhaps variables and a sign before the value. */
    private Pipeline pipeline() throws TemplateFault {
        int start = token;
        List<String> names = new ArrayList<>();
        for (Token next = peek(); next != null && next.kind() == Kind.VARIABLE; next = peek()) {
            names.add(next.text());
            token++;
            if (!take(",")) {
                break;
            }
        }
        boolean isDeclared = take(":=");
        if (names.isEmpty() || (!isDeclared && !take("="))) {
            names.clear();
            token = start;
        }
        return new Pipeline(names, isDeclared, value());
    }

    /** Commands with pipes between them. */
    private Expression value() throws TemplateFault {
        Expression value = command(null);
        while (take("|")) {
            value = command(value);
        }
        return value;
    }

    private Expression command(@Nullable Expression last) throws TemplateFault {
        Token first = peek();
        if (first != null && first.kind() == Kind.WORD && !isConstant(first)) {
            token++;
            List<Expression> arguments = new ArrayList<>();
            int highest = last == null ? 0 : height;
            for (Token token = peek(); token != null && !token.is("|") && !token.is(")"); token = peek()) {
                arguments.add(operand());
                highest = Math.max(highest, height);
            }
            riseAbove(highest);
            if (last != null) {
                arguments.add(last);
            }
            Functions.check(first.text(), arguments.size(), action.source());
            return new Expression.Call(first.text(), arguments);
        } else if (last != null) {
            throw unreadable();
        }
        return operand();
    }

    private static boolean isConstant(Token word) {
        return word.isWord("true") || word.isWord("false") || word.isWord("nil");
    }

    private Expression operand() throws TemplateFault {
        Token first = peek();
        if (first == null) {
            throw unreadable();
        }
        token++;
        height = first.kind() == Kind.MEMBER ? 2 : 1;
        Expression value = switch (first.kind()) {
            case DOT -> new Expression.Dot();
            case MEMBER -> new Expression.Member(new Expression.Dot(), first.text(), false);
            case VARIABLE -> new Expression.Variable(first.text());
            case TEXT -> new Expression.Constant(first.text());
            case NUMBER -> new Expression.Constant(number(first.text()));
            case WORD -> word(first);
            case SIGN -> parenthesized(first);
        };
        boolean isChained = first.kind() == Kind.MEMBER;
        for (Token next = peek(); next != null && next.kind() == Kind.MEMBER && next.isAttached(); next = peek()) {
            value = new Expression.Member(value, next.text(), isChained);
            token++;
            isChained = true;
            riseAbove(height);
        }
        return value;
    }

    private Expression word(Token word) throws TemplateFault {
        if (isConstant(word)) {
            return new Expression.Constant(word.isWord("nil") ? null : (Object) word.isWord("true"));
        }
        Functions.check(word.text(), 0, action.source()); // As an argument, a function has none of its own.
        return new Expression.Call(word.text(), List.of());
    }

    private Expression parenthesized(Token first) throws TemplateFault {
        if (!first.is("(")) {
            throw unreadable();
        }
        enter();
        Expression value = value();
        depth--;
        if (!take(")")) {
            throw unreadable();
        }
        return value;
    }

    private Object number(String written) throws TemplateFault {
        String digits = written.replace("_", "").toLowerCase(Locale.ROOT);
        try {
            if (digits.startsWith("0b") || digits.startsWith("0o")) {
                return Long.parseLong(digits.substring(2), digits.startsWith("0b") ? 2 : 8);
            }
            boolean isWhole = digits.contains("0x") || digits.chars().noneMatch(c -> c == '.' || c == 'e');
            return isWhole ? (Object) Long.decode(digits) : (Object) Values.parseFloat(digits);
        } catch (NumberFormatException e) {
            throw unreadable();
        }
    }
}
