package dev.steppe.client.template;

import com.google.re2j.Pattern;
import dev.steppe.budget.MeteredText;
import dev.steppe.budget.WorkBudget;
import dev.steppe.client.provider.ByteText;
import dev.steppe.client.provider.RecordValue;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.StreamDataWriter;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.emitter.Emitter;
import org.snakeyaml.engine.v2.events.DocumentEndEvent;
import org.snakeyaml.engine.v2.events.DocumentStartEvent;
import org.snakeyaml.engine.v2.events.ImplicitTuple;
import org.snakeyaml.engine.v2.events.MappingEndEvent;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceEndEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;
import org.snakeyaml.engine.v2.events.StreamStartEvent;
import org.snakeyaml.engine.v2.nodes.Tag;

/** Writes one value of a template as YAML. */
final class YamlForm {
    private static final int DEPTH_MAX = 100;
    private static final int BINARY_LINE_CHARS = 70;
    /** The texts that YAML 1.1 reads as a flag, null, number or time unless they are quoted. */
    private static final Pattern OTHER_TYPE = Pattern.compile("(?i)|~|null|y|n|yes|no|on|off|true|false|\\.nan"
            + "|[-+]?(\\.inf|0[xob][0-9a-f_]+|(\\d[\\d_]*(:[0-5]?\\d)*(\\.[\\d_]*)?|\\.\\d+)(e[-+]?\\d+)?)"
            + "|\\d{4}-\\d\\d?-\\d\\d?([t ]\\d.*)?");

    private final WorkBudget budget;
    private final Emitter emitter;

    private YamlForm(MeteredText text, WorkBudget budget) {
        this.budget = budget;
        emitter = new Emitter(DumpSettings.builder().build(), new StreamDataWriter() {
            @Override
            public void write(String part) {
                text.append(part);
            }

            @Override
            public void write(String part, int offset, int length) {
                text.append(part.substring(offset, offset + length));
            }
        });
    }

    static String write(@Nullable Object value, WorkBudget budget) throws TemplateFault {
        budget.spend(16L * WorkBudget.VALUE_STEPS); // for the emitter
        MeteredText text = budget.newText();
        YamlForm form = new YamlForm(text, budget);
        form.emitter.emit(new StreamStartEvent());
        form.emitter.emit(new DocumentStartEvent(false, Optional.empty(), Map.of()));
        form.emit(value, 0);
        form.emitter.emit(new DocumentEndEvent(false));
        return text.toString().strip();
    }

    private void emit(@Nullable Object value, int depth) throws TemplateFault {
        budget.spend(4L * WorkBudget.VALUE_STEPS);
        if (depth > DEPTH_MAX) {
            throw new TemplateFault("writes YAML that is more than " + DEPTH_MAX + " levels deep");
        } else if (value instanceof Items.Item item) {
            emit(Values.ordered(Map.of("key", item.key(), "value", item.value())), depth);
        } else if (value instanceof RecordValue record) {
            Map<String, @Nullable Object> fields = new LinkedHashMap<>();
            record.visibleFields().forEach(field -> fields.put(field.name().toLowerCase(Locale.ROOT), field.value()));
            emit(Values.isNil(record) ? null : fields, depth);
        } else if (value instanceof String text && !ByteText.isUnicode(text)) {
            binary(ByteText.bytes(text));
        } else if (value instanceof Map<?, ?>) {
            emitter.emit(new MappingStartEvent(Optional.empty(), Optional.empty(), true, FlowStyle.BLOCK));
            List<Map.Entry<Object, Object>> fields = Values.entries(value);
            if (!(value instanceof LinkedHashMap<?, ?>)) { // The fields of a record keep their order.
                fields.sort((left, right) ->
                        compareKeys(left.getKey().toString(), right.getKey().toString()));
            }
            for (Map.Entry<Object, Object> field : fields) {
                emit(field.getKey(), depth + 1);
                emit(field.getValue(), depth + 1);
            }
            emitter.emit(new MappingEndEvent());
        } else if (value instanceof List<?> list) {
            emitter.emit(new SequenceStartEvent(Optional.empty(), Optional.empty(), true, FlowStyle.BLOCK));
            for (Object element : list) {
                emit(element, depth + 1);
            }
            emitter.emit(new SequenceEndEvent());
        } else {
            String text = value == null ? "null" : Values.text(Values.numeric(value), budget);
            budget.spend((long) WorkBudget.VALUE_STEPS * text.length());
            ScalarStyle style = value instanceof String ? style(text) : ScalarStyle.PLAIN;
            emitter.emit(
                    new ScalarEvent(Optional.empty(), Optional.empty(), new ImplicitTuple(true, true), text, style));
        }
    }

    /** Signs come first, then numbers by their values, then letters. */
    private int compareKeys(String left, String right) {
        budget.spend(1L + Math.min(left.length(), right.length()));
        int at = 0;
        while (at < left.length() && at < right.length()) {
            int order = Integer.compare(rank(left.charAt(at)), rank(right.charAt(at)));
            int end = Math.max(at + 1, endOfDigits(left, at));
            order = order != 0 ? order : Integer.compare(endOfDigits(left, at), endOfDigits(right, at));
            order = order != 0 ? order : left.substring(at, end).compareTo(right.substring(at, end));
            if (order != 0) {
                return order;
            }
            at = end;
        }
        return Integer.compare(left.length(), right.length());
    }

    private static int rank(char character) {
        return Character.isLetter(character) ? 2 : Character.isDigit(character) ? 1 : 0;
    }

    private static int endOfDigits(String text, int start) {
        int end = start;
        while (end < text.length() && Character.isDigit(text.charAt(end))) {
            end++;
        }
        return end;
    }

    private void binary(byte[] bytes) {
        budget.spend((long) WorkBudget.VALUE_STEPS * bytes.length);
        String digits = Base64.getEncoder().encodeToString(bytes);
        boolean isLong = digits.length() >= BINARY_LINE_CHARS;
        StringBuilder lines = new StringBuilder();
        for (int start = 0; start < digits.length(); start += BINARY_LINE_CHARS) {
            lines.append(digits, start, Math.min(digits.length(), start + BINARY_LINE_CHARS))
                    .append(isLong ? "\n" : "");
        }
        emitter.emit(new ScalarEvent(
                Optional.empty(),
                Optional.of(Tag.BINARY.getValue()),
                new ImplicitTuple(false, false),
                lines.toString(),
                isLong ? ScalarStyle.LITERAL : ScalarStyle.PLAIN));
    }

    /** The emitter adds quotes where the syntax needs them. */
    private static ScalarStyle style(String text) {
        if (text.contains("\n")) {
            return ScalarStyle.LITERAL;
        }
        return OTHER_TYPE.matches(text) ? ScalarStyle.DOUBLE_QUOTED : ScalarStyle.PLAIN;
    }
}
