package dev.steppe.client.template;

import dev.steppe.budget.MeteredText;
import dev.steppe.budget.WorkBudget;
import dev.steppe.client.provider.ByteText;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.function.IntFunction;

/** Escapes a text for another language, as Go's functions for that language do. */
final class Escapes {
    /** The characters that a backslash and the letter at the same position of {@link #LETTERS} stand for. */
    static final String CHARACTERS = "\n\t\r\"\\\b\f\007\013";

    static final String LETTERS = "ntr\"\\bfav";
    /** The first ones, which JSON and TOML have too. */
    private static final int COMMON_COUNT = 7;

    private static final int DELETE = 0x7f;
    private static final int LINE_SEPARATOR = 0x2028;
    private static final int PARAGRAPH_SEPARATOR = 0x2029;
    private static final HexFormat HEX = HexFormat.of();

    private Escapes() {}

    /** A literal of Go, in {@code quote}. */
    static String go(String text, char quote, boolean isAscii, WorkBudget budget) {
        String escaped = escaped(text, budget, code -> {
            int known = code == '"' ? -1 : CHARACTERS.indexOf(code);
            if (code == quote || known >= 0) {
                return "\\" + (code == quote ? quote : LETTERS.charAt(known));
            } else if (isPrintable(code) && (code < DELETE || !isAscii)) {
                return Character.toString(code);
            } else if (code <= DELETE || ByteText.isRaw(code)) {
                return "\\x" + HEX.toHexDigits((byte) code);
            }
            return Character.isBmpCodePoint(code) ? unicode(code) : "\\U" + HEX.toHexDigits(code);
        });
        return quote + escaped + quote;
    }

    /** @param isForHtml whether the characters that have a meaning in HTML are escaped as well */
    static String json(String text, boolean isForHtml, WorkBudget budget) {
        return quoted(text, budget, code -> {
            if (code != ByteText.character(code)) {
                return unicode(ByteText.REPLACEMENT);
            }
            boolean isSpecial =
                    code == LINE_SEPARATOR || code == PARAGRAPH_SEPARATOR || (isForHtml && "<>&".indexOf(code) >= 0);
            return isSpecial ? unicode(code) : Character.toString(code);
        });
    }

    static String toml(String text, WorkBudget budget) {
        return quoted(text, budget, code -> code == DELETE ? unicode(code) : Character.toString(code));
    }

    /** @param form of the characters that JSON and TOML need not escape */
    private static String quoted(String text, WorkBudget budget, IntFunction<String> form) {
        String escaped = escaped(text, budget, code -> {
            int known = CHARACTERS.indexOf(code);
            if (known >= 0 && known < COMMON_COUNT) {
                return "\\" + LETTERS.charAt(known);
            }
            return code < ' ' ? unicode(code) : form.apply(code);
        });
        return '"' + escaped + '"';
    }

    static String html(String text, WorkBudget budget) {
        return escaped(text, budget, code -> switch (code) {
            case '<' -> "&lt;";
            case '>' -> "&gt;";
            case '&' -> "&amp;";
            case '"', '\'' -> "&#" + code + ";";
            default -> Character.toString(code);
        });
    }

    static String javaScript(String text, WorkBudget budget) {
        return escaped(text, budget, code -> {
            if ("\\'\"".indexOf(code) >= 0) {
                return "\\" + (char) code;
            }
            boolean isPlain = (isPrintable(code) || code == DELETE || ByteText.isRaw(code)) && "<>&=".indexOf(code) < 0;
            return isPlain ? Character.toString(code) : "\\u" + String.format(Locale.ROOT, "%04X", code);
        });
    }

    static String query(String text) {
        return URLEncoder.encode(
                        new String(ByteText.bytes(text), StandardCharsets.ISO_8859_1), StandardCharsets.ISO_8859_1)
                .replace("*", "%2A")
                .replace("%7E", "~");
    }

    private static String unicode(int code) {
        return "\\u" + HEX.toHexDigits((char) code);
    }

    private static boolean isPrintable(int code) {
        return switch (Character.getType(code)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.PRIVATE_USE,
                    Character.SURROGATE,
                    Character.UNASSIGNED -> false;
            default -> code == ' ' || !Character.isSpaceChar(code);
        };
    }

    private static String escaped(String text, WorkBudget budget, IntFunction<String> form) {
        budget.spend(2L * text.length());
        MeteredText escaped = budget.newText();
        text.codePoints().forEach(code -> escaped.append(form.apply(code)));
        return escaped.toString();
    }
}
