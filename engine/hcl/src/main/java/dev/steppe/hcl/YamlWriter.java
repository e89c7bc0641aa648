package dev.steppe.hcl;

import dev.steppe.budget.MeteredText;
import dev.steppe.budget.WorkBudget;
import dev.steppe.hcl.HclValue.Mapping;
import dev.steppe.hcl.HclValue.Sequence;
import dev.steppe.hcl.HclValue.Text;
import java.util.Map;
import java.util.Optional;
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

/** Writes values as YAML in block style, with texts in quotes so that no reader takes them for something else. */
final class YamlWriter {
    /** Long texts stay on one line: the library would fold them with backslashes, and so unlike Nomad as well. */
    private static final DumpSettings SETTINGS =
            DumpSettings.builder().setSplitLines(false).build();

    /**
     * The emitter writes an empty key on a line of its own, so it gets this plain text instead. No text of a user is
     * written whole and equal to it: quotes are escaped in quoted texts, and literal texts have a line break.
     */
    private static final String EMPTY_KEY = "empty\"\"";

    private final WorkBudget budget;
    private final Emitter emitter;

    private YamlWriter(MeteredText yaml, WorkBudget budget) {
        this.budget = budget;
        emitter = new Emitter(SETTINGS, new StreamDataWriter() {
            /* Gets the escapes. Nomad leaves a no-break space as it is. */
            @Override
            public void write(String part) {
                yaml.append(part.equals("\\_") ? "\u00a0" : withoutDelete(part));
            }

            @Override
            public void write(String part, int offset, int length) {
                boolean isEmptyKey = length == part.length() && part.equals(EMPTY_KEY);
                yaml.append(isEmptyKey ? "\"\"" : withoutDelete(part.substring(offset, offset + length)));
            }
        });
    }

    /** The emitter leaves this one control character unescaped, which readers refuse. It occurs only in quotes. */
    private static String withoutDelete(String part) {
        return part.replace("\u007f", "\\x7F");
    }

    static String text(HclValue value, WorkBudget budget) {
        budget.spend(16L * WorkBudget.VALUE_STEPS); // for the emitter
        MeteredText yaml = budget.newText();
        YamlWriter writer = new YamlWriter(yaml, budget);
        writer.emitter.emit(new StreamStartEvent());
        writer.emitter.emit(new DocumentStartEvent(false, Optional.empty(), Map.of()));
        writer.write(value);
        boolean isPlain = !(value instanceof Text || value instanceof Sequence || value instanceof Mapping);
        writer.emitter.emit(new DocumentEndEvent(isPlain));
        return yaml.toString();
    }

    private void write(HclValue value) {
        budget.spend(WorkBudget.VALUE_STEPS);
        switch (value) {
            case Sequence list -> {
                emitter.emit(new SequenceStartEvent(Optional.empty(), Optional.empty(), true, FlowStyle.BLOCK));
                list.items().forEach(this::write);
                emitter.emit(new SequenceEndEvent());
            }
            case Mapping map -> {
                emitter.emit(new MappingStartEvent(Optional.empty(), Optional.empty(), true, FlowStyle.BLOCK));
                map.fields().forEach((name, field) -> {
                    if (name.isEmpty()) {
                        scalar(EMPTY_KEY, ScalarStyle.PLAIN);
                    } else {
                        write(name);
                    }
                    write(field);
                });
                emitter.emit(new MappingEndEvent());
            }
            case Text text -> write(text.value());
            case null, default ->
                scalar(
                        value instanceof HclValue.Num number ? Conversion.digits(number) : value.kind(),
                        ScalarStyle.PLAIN);
        }
    }

    /** The emitter falls back to quotes if the lines cannot be shown as they are. */
    private void write(String text) {
        boolean hasLines =
                text.indexOf('\n') >= 0 && text.chars().allMatch(c -> c == '\n' || !Character.isISOControl(c));
        scalar(text, hasLines ? ScalarStyle.LITERAL : ScalarStyle.DOUBLE_QUOTED);
    }

    private void scalar(String text, ScalarStyle style) {
        // The tag is implicit and not written; without one, an empty text would count as an empty document.
        emitter.emit(new ScalarEvent(
                Optional.empty(), Optional.of(Tag.STR.getValue()), new ImplicitTuple(true, true), text, style));
    }
}
