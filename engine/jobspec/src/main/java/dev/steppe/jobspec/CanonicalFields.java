package dev.steppe.jobspec;

import dev.steppe.jobspec.JobBlocks.BlockType;
import dev.steppe.jobspec.JobBlocks.Kind;
import dev.steppe.jobspec.JobBlocks.Part;
import dev.steppe.text.DurationText;
import dev.steppe.text.NumberText;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One spelling for the fields that the scheduler keeps without interpreting them. Nomad's command and SDKs send every
 * field, set or not, while a person writes only some, in any order. Versions of a job are compared by their bytes, so
 * these differences must not reach the log. {@link JobBlocks} says for which fields zero is a value.
 */
enum CanonicalFields {
    /** Sorted, in the table's letter case, and without the zeros that stand for "not set". */
    STORED,
    /** Also without fields that have their default, and with one notation of each number. For comparisons. */
    MEANING;

    /** The canonical form of the {@code fields} of a block. */
    SortedMap<String, Json> of(BlockType type, Map<String, Json> fields) {
        SortedMap<String, Json> canonical = new TreeMap<>();
        fields.forEach((name, written) -> {
            Part part = type.ofField(name);
            Json value = part == null ? content(written) : value(part, written);
            if (part == null ? !value.isEmpty() : isSet(part, value)) {
                canonical.put(part == null || fields.containsKey(part.jsonField()) ? name : part.jsonField(), value);
            }
        });
        return canonical;
    }

    private Json value(Part part, Json value) {
        if (!part.kind().isBlock()) {
            return content(value instanceof Json.Text text ? unquoted(part.kind(), text) : value);
        } else if (value instanceof Json.Arr list) {
            return items(list, item -> block(part, item));
        } else if (part.kind() == Kind.KEYED && value instanceof Json.Obj blocks) {
            return fields(blocks, block -> isBare(block(part, block)) ? null : block(part, block));
        }
        return block(part, value);
    }

    private Json block(Part part, Json value) {
        return value instanceof Json.Obj block
                ? new Json.Obj(of(part.innerType(), block.fields()), block.place())
                : content(value);
    }

    private boolean isSet(Part part, Json value) {
        if (value instanceof Json.Obj block) {
            return !isBare(block) || part.defaultValue().equals(Part.NO_DEFAULT);
        } else if (value instanceof Json.Arr list) {
            // The scheduler has already taken the mode and the ports out of the first network.
            boolean isOnlyNetwork = part.kind() == Kind.NETWORKS && list.items().size() == 1;
            return isOnlyNetwork ? !isBare(list.items().get(0)) : !list.isEmpty();
        }
        if (!part.defaultValue().isEmpty() && literal(value).equals(part.defaultValue())) {
            return this == STORED && !value.isEmpty();
        }
        boolean canBeZero = value instanceof Json.Num || value instanceof Json.Bool;
        return !value.isEmpty() || (canBeZero && !part.defaultValue().isEmpty());
    }

    private static boolean isBare(Json block) {
        return block instanceof Json.Obj object && object.fields().isEmpty();
    }

    private static String literal(Json scalar) {
        if (scalar instanceof Json.Text text) {
            return '"' + text.value() + '"';
        }
        return scalar instanceof Json.Num number ? number.digits() : scalar.kind();
    }

    /** A number, flag or duration in quotes, as Nomad's tools write it. What is malformed stays, for its reader. */
    private static Json unquoted(Kind kind, Json.Text text) {
        if (kind != Kind.FLAG && kind != Kind.DURATION && kind != Kind.WHOLE) {
            return text;
        }
        String word = text.value().strip().toLowerCase(Locale.ROOT);
        if (kind == Kind.FLAG && (word.equals("true") || word.equals("false"))) {
            return new Json.Bool(word.equals("true"), text.place());
        }
        long nanos = kind == Kind.DURATION ? DurationText.nanosOf(text.value()) : -1;
        if (nanos >= 0) {
            return new Json.Num(Long.toString(nanos), text.place());
        }
        NumberText number = kind == Kind.WHOLE ? NumberText.of(word) : null;
        return number == null || number.grouped() != null
                ? text
                : new Json.Num(number.value().toString(), text.place());
    }

    /** A value whose fields are the user's, such as a driver's config: only nulls say nothing there. */
    private Json content(Json value) {
        if (value instanceof Json.Obj object) {
            return fields(object, field -> field instanceof Json.Null ? null : content(field));
        } else if (value instanceof Json.Arr list) {
            return items(list, this::content);
        }
        return this == MEANING && value instanceof Json.Num number ? shortest(number) : value;
    }

    private static Json shortest(Json.Num number) {
        try {
            BigDecimal value = new BigDecimal(number.digits()).stripTrailingZeros();
            boolean isShort = Math.abs((long) value.scale()) <= ObjectReader.LONG_DIGITS;
            return new Json.Num(isShort ? value.toPlainString() : value.toString(), number.place());
        } catch (NumberFormatException | ArithmeticException exponentBeyondInt) {
            return number;
        }
    }

    /** The canonical form of a field's value; null to leave the field out. */
    private interface FieldForm {
        @Nullable
        Json of(Json value);
    }

    private static Json fields(Json.Obj object, FieldForm form) {
        SortedMap<String, Json> fields = new TreeMap<>();
        object.fields().forEach((name, written) -> {
            Json value = form.of(written);
            if (value != null) {
                fields.put(name, value);
            }
        });
        return new Json.Obj(fields, object.place());
    }

    private static Json items(Json.Arr list, UnaryOperator<Json> form) {
        List<Json> items = new ArrayList<>(list.items());
        items.replaceAll(form);
        return new Json.Arr(items, list.place());
    }
}
