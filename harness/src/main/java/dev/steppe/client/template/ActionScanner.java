package dev.steppe.client.template;

import dev.steppe.client.template.Token.Kind;
import java.util.ArrayList;
import java.util.List;

/** Divides a template into texts and actions, and an action into tokens. */
final class ActionScanner {
    private static final String BLANKS = " \t\r\n";
    /** Begins the names of the only functions that have a dot. */
    private static final String SCRATCH = "scratch.";

    private final String text;
    private int at;

    private ActionScanner(String text, int at) {
        this.text = text;
        this.at = at;
    }

    /**
     * A text, or the tokens of an action.
     *
     * @param source the action as it is written, for messages; empty for a text
     */
    record Part(String text, String source, List<Token> tokens) {
        boolean isAction() {
            return !source.isEmpty();
        }
    }

    /** Comments are left out, and so are the blanks that a minus beside a delimiter removes. */
    static List<Part> parts(String template, String left, String right) throws TemplateFault {
        List<Part> parts = new ArrayList<>();
        int done = 0;
        boolean isTrimmed = false;
        for (int start = template.indexOf(left); start >= 0; start = template.indexOf(left, done)) {
            int from = start + left.length();
            boolean trimsBefore = template.startsWith("-", from) && isBlank(template, from + 1);
            String before = template.substring(done, start);
            before = isTrimmed ? before.stripLeading() : before;
            parts.add(new Part(trimsBefore ? before.stripTrailing() : before, "", List.of()));
            ActionScanner scanner = new ActionScanner(template, trimsBefore ? from + 1 : from);
            List<Token> tokens = scanner.tokens(right);
            isTrimmed = template.startsWith("-", scanner.at);
            String source = template.substring(from, scanner.at).strip();
            done = scanner.at + (isTrimmed ? 1 : 0) + right.length();
            if (!source.contains("/*") || !tokens.isEmpty()) {
                parts.add(new Part("", left + " " + source + " " + right, tokens));
            }
        }
        String rest = template.substring(done);
        parts.add(new Part(isTrimmed ? rest.stripLeading() : rest, "", List.of()));
        return parts;
    }

    private static boolean isBlank(String text, int at) {
        return at < text.length() && BLANKS.indexOf(text.charAt(at)) >= 0;
    }

    /** Stops before {@code right}, or before the minus that belongs to it. */
    private List<Token> tokens(String right) throws TemplateFault {
        List<Token> tokens = new ArrayList<>();
        boolean isAttached = false;
        while (at < text.length()) {
            if (text.startsWith(right, at) || (!isAttached && text.startsWith("-" + right, at))) {
                return tokens;
            } else if (isBlank(text, at)) {
                at++;
                isAttached = false;
            } else if (text.startsWith("/*", at)) {
                int end = text.indexOf("*/", at);
                at = end < 0 ? text.length() : end + 2;
            } else {
                tokens.add(token(isAttached));
                isAttached = true;
            }
        }
        throw new TemplateFault("has an action without \"" + right + "\"");
    }

    private Token token(boolean isAttached) throws TemplateFault {
        char c = text.charAt(at);
        int start = at;
        if (c == '"' || c == '`') {
            return new Token(Kind.TEXT, quoted(c), isAttached);
        } else if (c == '.' && !isDigit(start + 1)) {
            at++;
            String name = word();
            return new Token(name.isEmpty() ? Kind.DOT : Kind.MEMBER, name, isAttached);
        } else if (c == '$') {
            at++;
            return new Token(Kind.VARIABLE, "$" + word(), isAttached);
        } else if (isDigit(start) || ((c == '-' || c == '+' || c == '.') && isDigit(start + 1))) {
            at++;
            while (at < text.length() && (isWordPart(text.charAt(at)) || text.charAt(at) == '.')) {
                at++;
            }
            return new Token(Kind.NUMBER, text.substring(start, at), isAttached);
        } else if (isWordPart(c)) {
            if (text.startsWith(SCRATCH, at)) {
                at += SCRATCH.length();
            }
            word();
            return new Token(Kind.WORD, text.substring(start, at), isAttached);
        }
        String sign = text.startsWith(":=", at) ? ":=" : String.valueOf(c);
        if (!List.of("(", ")", "|", ",", "=", ":=").contains(sign)) {
            throw new TemplateFault("has an unexpected \"" + sign + "\" in an action");
        }
        at += sign.length();
        return new Token(Kind.SIGN, sign, isAttached);
    }

    private boolean isDigit(int place) {
        return place < text.length() && text.charAt(place) >= '0' && text.charAt(place) <= '9';
    }

    private static boolean isWordPart(char c) {
        return c == '_' || Character.isLetterOrDigit(c);
    }

    private String word() {
        int start = at;
        while (at < text.length() && isWordPart(text.charAt(at))) {
            at++;
        }
        return text.substring(start, at);
    }

    private String quoted(char quote) throws TemplateFault {
        StringBuilder value = new StringBuilder();
        for (at++; at < text.length() && text.charAt(at) != quote; at++) {
            char c = text.charAt(at);
            if (c == '\\' && quote == '"' && at + 1 < text.length()) {
                at++;
                char escaped = text.charAt(at);
                int known = "ntr\"\\".indexOf(escaped);
                if (known < 0) {
                    throw new TemplateFault("has the unknown escape \"\\" + escaped + "\"");
                }
                c = "\n\t\r\"\\".charAt(known);
            }
            value.append(c);
        }
        if (at == text.length()) {
            throw new TemplateFault("has a text without its closing quotation mark");
        }
        at++;
        return value.toString();
    }
}
