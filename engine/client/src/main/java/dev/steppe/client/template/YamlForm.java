package dev.steppe.client.template;

import com.google.re2j.Pattern;
import dev.steppe.budget.MeteredText;
import dev.steppe.budget.WorkBudget;
import java.util.List;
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

/** Writes one value of a template as YAML. */
final class YamlForm {
    private static final int DEPTH_MAX = 100;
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
        } else if (value instanceof Items.Tuple tuple) {
            emit(Values.ordered(Map.of("k", tuple.key(), "v", tuple.value())), depth);
        } else if (value instanceof Map<?, ?>) {
            emitter.emit(new MappingStartEvent(Optional.empty(), Optional.empty(), true, FlowStyle.BLOCK));
            for (Map.Entry<Object, Object> field : Values.entries(value)) {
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
            String text = value == null ? "null" : Values.text(value, budget);
            budget.spend((long) WorkBudget.VALUE_STEPS * text.length());
            ScalarStyle style = value instanceof String ? style(text) : ScalarStyle.PLAIN;
            emitter.emit(
                    new ScalarEvent(Optional.empty(), Optional.empty(), new ImplicitTuple(true, true), text, style));
        }
    }

    /** The emitter adds quotes where the syntax needs them. */
    private static ScalarStyle style(String text) {
        if (text.contains("\n")) {
            return ScalarStyle.LITERAL;
        }
        return OTHER_TYPE.matches(text) ? ScalarStyle.DOUBLE_QUOTED : ScalarStyle.PLAIN;
    }
}
