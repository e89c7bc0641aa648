package dev.steppe.client.template;

import dev.steppe.client.provider.ByteText;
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
            before = isTrimmed ? withoutLeadingBlanks(before) : before;
            parts.add(new Part(trimsBefore ? withoutTrailingBlanks(before) : before, "", List.of()));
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
        parts.add(new Part(isTrimmed ? withoutLeadingBlanks(rest) : rest, "", List.of()));
        return parts;
    }

    private static String withoutLeadingBlanks(String text) {
        int start = 0;
        while (isBlank(text, start)) {
            start++;
        }
        return text.substring(start);
    }

    private static String withoutTrailingBlanks(String text) {
        int end = text.length();
        while (end > 0 && isBlank(text, end - 1)) {
            end--;
        }
        return text.substring(0, end);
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
        } else if (c == '\'') {
            String character = quoted(c);
            if (character.codePointCount(0, character.length()) != 1) {
                throw new TemplateFault("has a text in single quotation marks; use double ones");
            }
            int code = character.codePointAt(0);
            return new Token(Kind.NUMBER, Integer.toString(ByteText.isRaw(code) ? code & 0xFF : code), isAttached);
        } else if (c == '.' && !isDigit(start + 1)) {
            at++;
            String name = word();
            return new Token(name.isEmpty() ? Kind.DOT : Kind.MEMBER, name, isAttached);
        } else if (c == '$') {
            at++;
            return new Token(Kind.VARIABLE, "$" + word(), isAttached);
        } else if (isDigit(start) || ((c == '-' || c == '+' || c == '.') && isDigit(start + 1))) {
            at++;
            while (at < text.length() && isInNumber()) {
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

    private boolean isInNumber() {
        char next = text.charAt(at);
        boolean isExponentSign = (next == '-' || next == '+') && Character.toLowerCase(text.charAt(at - 1)) == 'e';
        return isWordPart(next) || next == '.' || isExponentSign;
    }

    private boolean isDigit(int place) {
        return place < text.length() && text.charAt(place) >= '0' && text.charAt(place) <= '9';
    }

    static boolean isWordPart(char c) {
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
            if (c == '\\' && quote != '`' && at + 1 < text.length()) {
                at++;
                value.appendCodePoint(escaped());
            } else if (c != '\r' || quote != '`') {
                value.append(c);
            }
        }
        if (at == text.length()) {
            throw new TemplateFault("has a text without its closing quotation mark");
        }
        at++;
        return ByteText.normalized(value.toString());
    }

    /** The character or raw byte that the escape after a backslash stands for. Stops at the escape's last character. */
    private int escaped() throws TemplateFault {
        char letter = text.charAt(at);
        int known = Escapes.LETTERS.indexOf(letter);
        if (known >= 0 || letter == '\'') {
            return known < 0 ? letter : Escapes.CHARACTERS.charAt(known);
        }
        int kind = "xuU".indexOf(letter);
        int start = kind < 0 ? at : at + 1;
        int end = start + (kind < 0 ? 3 : 2 << kind);
        int radix = kind < 0 ? 8 : 16;
        boolean isNumber = end < text.length()
                && text.substring(start, end).chars().allMatch(digit -> Character.digit(digit, radix) >= 0);
        int code = isNumber ? Integer.parseUnsignedInt(text, start, end, radix) : -1;
        boolean isByte = kind <= 0;
        if (!Character.isValidCodePoint(code) || (isByte ? code > 0xFF : code != ByteText.character(code))) {
            throw new TemplateFault("has the unknown escape \"\\" + letter + "\"");
        }
        at = end - 1;
        return isByte ? ByteText.ofByte((byte) code) : code;
    }
}
