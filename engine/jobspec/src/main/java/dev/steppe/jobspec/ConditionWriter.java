package dev.steppe.jobspec;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Preferences;
import dev.steppe.model.condition.Spread;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** Writes what {@link ConditionReader} reads, and lists and maps of strings. */
final class ConditionWriter {
    private final JsonGenerator out;

    ConditionWriter(JsonGenerator out) {
        this.out = out;
    }

    void constraints(List<Constraint> constraints) throws IOException {
        out.writeArrayFieldStart("Constraints");
        for (Constraint constraint : constraints) {
            out.writeStartObject();
            condition(constraint);
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    void affinities(List<Affinity> affinities) throws IOException {
        out.writeArrayFieldStart("Affinities");
        for (Affinity affinity : affinities) {
            out.writeStartObject();
            condition(affinity.condition());
            out.writeNumberField("Weight", affinity.weight());
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    void preferences(Preferences preferences) throws IOException {
        affinities(preferences.affinities());
        out.writeArrayFieldStart("Spreads");
        for (Spread spread : preferences.spreads()) {
            out.writeStartObject();
            out.writeStringField("Attribute", spread.attribute());
            out.writeNumberField("Weight", spread.weight());
            out.writeArrayFieldStart("SpreadTarget");
            for (Spread.Share share : spread.shares()) {
                out.writeStartObject();
                out.writeStringField("Value", share.value());
                out.writeNumberField("Percent", share.percent());
                out.writeEndObject();
            }
            out.writeEndArray();
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    void texts(String name, List<String> texts) throws IOException {
        out.writeArrayFieldStart(name);
        for (String text : texts) {
            out.writeString(text);
        }
        out.writeEndArray();
    }

    void texts(String name, SortedMap<String, String> texts) throws IOException {
        out.writeObjectFieldStart(name);
        for (Map.Entry<String, String> entry : texts.entrySet()) {
            out.writeStringField(entry.getKey(), entry.getValue());
        }
        out.writeEndObject();
    }

    private void condition(Constraint condition) throws IOException {
        out.writeStringField("LTarget", condition.left());
        out.writeStringField("Operand", condition.operand());
        out.writeStringField("RTarget", condition.right());
    }
}
