package dev.steppe.jobspec;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a JSON document, and where its values lie in them. One pass validates the document and allocates only
 * this index; a value is decoded when it is requested. Nomad's tools send about a hundred fields for the simplest job,
 * most of them null. An <em>entry</em> is the position of a value in the index. Immutable once it is built.
 *
 * <p>Only JSON as programs write it has an index. {@link JsonText} reads everything else, and words all errors.
 */
final class JsonIndex {
    /** The entry of the document itself. */
    static final int ROOT = 0;

    // The numbers of an entry. The entries of its children follow it.
    private static final int FROM = 0;
    private static final int TO = 1;
    private static final int NEXT = 2;
    private static final int NAME_FROM = 3;
    private static final int NAME_BYTES = 4;
    private static final int NAME_HASH = 5;
    private static final int ENTRY_INTS = 6;

    private static final int VALUES_MAX = 1 << 14;
    /** Bounds the linear search for a name. */
    private static final int FIELDS_MAX = 1 << 10;
    /** The longest name or number; the parser of {@link JsonText} accepts no longer number. */
    private static final int TOKEN_MAX_BYTES = 1_000;

    private static final int BYTES_PER_VALUE = 14;
    private static final int IRREGULAR = -1;
    private static final String ESCAPES = "\"\\/bfnrt";
    private static final String ESCAPED = "\"\\/\b\f\n\r\t";
    private static final Json NULL = new Json.Null(Json.Place.START);

    private final byte[] bytes;
    private int[] entries;
    private int endEntry;
    private boolean isAscii = true;

    private JsonIndex(byte[] bytes) {
        this.bytes = bytes;
        entries = new int[ENTRY_INTS * Math.min(256, 4 + bytes.length / BYTES_PER_VALUE)];
    }

    /**
     * Null if {@code document} is invalid or very large, or has comments, trailing commas, escaped surrogates, or names
     * that are not plain ASCII. The document is not copied and must not change.
     */
    static @Nullable JsonIndex of(byte[] document) {
        JsonIndex index = new JsonIndex(document);
        int end = index.scanValue(index.skipBlanks(0), 1);
        boolean isValid = end != IRREGULAR
                && index.skipBlanks(end) == document.length
                && (index.isAscii || new String(document, StandardCharsets.UTF_8).indexOf('\ufffd') < 0);
        return isValid ? index : null;
    }

    /** The value, without its position. An object is a view of this index. */
    Json value(int entry) {
        return switch (bytes[fromOffset(entry)]) {
            case '{' -> new Json.Obj(new FieldMap(this, entry), Json.Place.START);
            case '[' -> new Json.Arr(items(entry), Json.Place.START);
            case '"' -> new Json.Text(unescaped(text(fromOffset(entry) + 1, toOffset(entry) - 1)), Json.Place.START);
            case 't', 'f' -> new Json.Bool(bytes[fromOffset(entry)] == 't', Json.Place.START);
            case 'n' -> NULL;
            default -> new Json.Num(text(fromOffset(entry), toOffset(entry)), Json.Place.START);
        };
    }

    /** The first child of an object or a list; equal to {@link #next} if there is none. */
    static int firstChild(int entry) {
        return entry + ENTRY_INTS;
    }

    /** The entry behind this value and its children. */
    int next(int entry) {
        return entries[entry + NEXT];
    }

    int fromOffset(int entry) {
        return entries[entry + FROM];
    }

    /** Exclusive. */
    int toOffset(int entry) {
        return entries[entry + TO];
    }

    boolean isNull(int entry) {
        return bytes[fromOffset(entry)] == 'n';
    }

    /** The objects in this value, including itself. */
    int objectCount(int entry) {
        int count = 0;
        for (int inner = entry; inner < next(entry); inner += ENTRY_INTS) {
            count += bytes[fromOffset(inner)] == '{' ? 1 : 0;
        }
        return count;
    }

    String name(int field) {
        return text(entries[field + NAME_FROM], entries[field + NAME_FROM] + entries[field + NAME_BYTES]);
    }

    /** See {@link FieldMap#markOf}. */
    long nameMark(int field) {
        int length = entries[field + NAME_BYTES];
        return FieldMap.markOf(length == 0 ? 0 : bytes[entries[field + NAME_FROM]], length);
    }

    boolean hasName(int field, String name) {
        boolean isEqual = entries[field + NAME_HASH] == name.hashCode() && entries[field + NAME_BYTES] == name.length();
        for (int i = 0; isEqual && i < name.length(); i++) {
            isEqual = bytes[entries[field + NAME_FROM] + i] == name.charAt(i);
        }
        return isEqual;
    }

    private List<Json> items(int list) {
        List<Json> items = new ArrayList<>();
        for (int item = firstChild(list); item < next(list); item = next(item)) {
            items.add(value(item));
        }
        return items;
    }

    private String text(int fromOffset, int toOffset) {
        return new String(bytes, fromOffset, toOffset - fromOffset, StandardCharsets.UTF_8);
    }

    private static String unescaped(String written) {
        int at = written.indexOf('\\');
        if (at < 0) {
            return written;
        }
        StringBuilder text = new StringBuilder(written.length());
        int from = 0;
        for (; at >= 0; at = written.indexOf('\\', from)) {
            int escape = ESCAPES.indexOf(written.charAt(at + 1));
            text.append(written, from, at);
            from = at + (escape < 0 ? 6 : 2);
            text.append(escape < 0 ? (char) HexFormat.fromHexDigits(written, at + 2, from) : ESCAPED.charAt(escape));
        }
        return text.append(written, from, written.length()).toString();
    }

    /** Like each method that scans, takes the offset of a token and returns the offset behind it, or IRREGULAR. */
    private int scanValue(int from, int depth) {
        int entry = endEntry;
        if (entry == VALUES_MAX * ENTRY_INTS || depth > JsonText.DEPTH_MAX) {
            return IRREGULAR;
        }
        entries = entry < entries.length ? entries : Arrays.copyOf(entries, 2 * entry);
        endEntry += ENTRY_INTS;
        int to = switch (byteAt(from)) {
            case 'n' -> scanWord(from, "null");
            case 't' -> scanWord(from, "true");
            case 'f' -> scanWord(from, "false");
            case '"' -> scanText(from);
            case '{' -> scanObject(from, depth);
            case '[' -> scanList(from, depth);
            default -> scanNumber(from);
        };
        entries[entry + FROM] = from;
        entries[entry + TO] = to;
        entries[entry + NEXT] = endEntry;
        return to;
    }

    private int scanObject(int from, int depth) {
        int at = skipBlanks(from + 1);
        if (byteAt(at) == '}') {
            return at + 1;
        }
        int first = endEntry;
        long hashBits = 0;
        for (int count = 0; count < FIELDS_MAX; count++) {
            int field = endEntry;
            at = skipBlanks(scanField(at, depth));
            if (at == IRREGULAR) {
                break;
            }
            long bit = 1L << entries[field + NAME_HASH];
            if ((hashBits & bit) != 0 && repeatsHash(first, field)) {
                break;
            }
            hashBits |= bit;
            if (byteAt(at) != ',') {
                return byteAt(at) == '}' ? at + 1 : IRREGULAR;
            }
            at = skipBlanks(at + 1);
        }
        return IRREGULAR;
    }

    private boolean repeatsHash(int first, int field) {
        int other = first;
        while (entries[other + NAME_HASH] != entries[field + NAME_HASH]) {
            other = next(other);
        }
        return other != field;
    }

    private int scanField(int from, int depth) {
        int at = from + 1;
        int hash = 0; // as of a String
        for (; at < bytes.length && isPlain(bytes[at]); at++) {
            hash = 31 * hash + bytes[at];
        }
        int colon = skipBlanks(at + 1);
        if (byteAt(from) != '"' || byteAt(at) != '"' || byteAt(colon) != ':' || at - from > TOKEN_MAX_BYTES) {
            return IRREGULAR;
        }
        int field = endEntry;
        int to = scanValue(skipBlanks(colon + 1), depth + 1);
        if (to != IRREGULAR) {
            entries[field + NAME_FROM] = from + 1;
            entries[field + NAME_BYTES] = at - from - 1;
            entries[field + NAME_HASH] = hash;
        }
        return to;
    }

    private int scanList(int from, int depth) {
        int at = skipBlanks(from + 1);
        if (byteAt(at) != ']') {
            at = from;
            do {
                at = skipBlanks(scanValue(skipBlanks(at + 1), depth + 1));
            } while (byteAt(at) == ',');
        }
        return byteAt(at) == ']' ? at + 1 : IRREGULAR;
    }

    private int scanText(int from) {
        int at = from + 1;
        while (true) {
            byte next = byteAt(at);
            if (isPlain(next)) {
                at++;
            } else if (next < 0) {
                isAscii = false;
                at++;
            } else if (next == '\\') {
                at = scanEscape(at);
            } else {
                return next == '"' ? at + 1 : IRREGULAR;
            }
        }
    }

    private int scanEscape(int from) {
        if (byteAt(from + 1) != 'u') {
            return ESCAPES.indexOf(byteAt(from + 1)) < 0 ? IRREGULAR : from + 2;
        }
        int code = 0;
        for (int at = from + 2; at < from + 6; at++) {
            if (!HexFormat.isHexDigit(byteAt(at))) {
                return IRREGULAR;
            }
            code = code << 4 | HexFormat.fromHexDigit(bytes[at]);
        }
        return Character.isSurrogate((char) code) ? IRREGULAR : from + 6;
    }

    private int scanNumber(int from) {
        int at = byteAt(from) == '-' ? from + 1 : from;
        at = byteAt(at) == '0' ? at + 1 : scanDigits(at);
        at = byteAt(at) == '.' ? scanDigits(at + 1) : at;
        if (byteAt(at) == 'e' || byteAt(at) == 'E') {
            at = scanDigits(byteAt(at + 1) == '+' || byteAt(at + 1) == '-' ? at + 2 : at + 1);
        }
        return at - from > TOKEN_MAX_BYTES ? IRREGULAR : at;
    }

    private int scanDigits(int from) {
        int at = from;
        while (byteAt(at) >= '0' && byteAt(at) <= '9') {
            at++;
        }
        return at == from ? IRREGULAR : at;
    }

    private int scanWord(int from, String word) {
        for (int i = 1; i < word.length(); i++) {
            if (byteAt(from + i) != word.charAt(i)) {
                return IRREGULAR;
            }
        }
        return from + word.length();
    }

    private int skipBlanks(int from) {
        int at = from;
        while (isBlank(byteAt(at))) {
            at++;
        }
        return at;
    }

    /** Outside the document, and so at IRREGULAR, a zero, which is valid nowhere. */
    private byte byteAt(int offset) {
        return offset >= 0 && offset < bytes.length ? bytes[offset] : 0;
    }

    private static boolean isBlank(byte next) {
        return next <= ' ' && (next == ' ' || next == '\n' || next == '\r' || next == '\t');
    }

    private static boolean isPlain(byte next) {
        return next >= ' ' && next != '"' && next != '\\';
    }
}
