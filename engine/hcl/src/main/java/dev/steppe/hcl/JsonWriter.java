package dev.steppe.hcl;

import dev.steppe.budget.MeteredText;
import dev.steppe.budget.WorkBudget;
import dev.steppe.hcl.HclValue.Mapping;
import dev.steppe.hcl.HclValue.Num;
import dev.steppe.hcl.HclValue.Sequence;
import dev.steppe.hcl.HclValue.Text;
import java.util.Map;

/** Writes values as compact JSON, which is safe inside HTML. */
final class JsonWriter {
    private static final String HEX = "0123456789abcdef";

    private final MeteredText json;

    private JsonWriter(WorkBudget budget) {
        json = budget.newText();
    }

    static String text(HclValue value, WorkBudget budget) {
        JsonWriter writer = new JsonWriter(budget);
        writer.write(value);
        return writer.json.toString();
    }

    private void write(HclValue value) {
        switch (value) {
            case Text text -> quote(text.value());
            case Num number -> json.append(Conversion.digits(number));
            case Sequence list -> {
                String separator = "[";
                for (HclValue item : list.items()) {
                    json.append(separator);
                    write(item);
                    separator = ",";
                }
                json.append(list.items().isEmpty() ? "[]" : "]");
            }
            case Mapping map -> {
                String separator = "{";
                for (Map.Entry<String, HclValue> field : map.fields().entrySet()) {
                    json.append(separator);
                    quote(field.getKey());
                    json.append(':');
                    write(field.getValue());
                    separator = ",";
                }
                json.append(map.fields().isEmpty() ? "{}" : "}");
            }
            case null, default -> json.append(value.kind());
        }
    }

    private void quote(String text) {
        json.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"', '\\' -> json.append('\\').append(c);
                case '\n' -> json.append("\\n");
                case '\r' -> json.append("\\r");
                case '\t' -> json.append("\\t");
                default -> {
                    if (c < ' ' || "<>&\u2028\u2029".indexOf(c) >= 0) {
                        json.append("\\u");
                        for (int shift = 12; shift >= 0; shift -= 4) {
                            json.append(HEX.charAt(c >> shift & 15));
                        }
                    } else {
                        json.append(c);
                    }
                }
            }
        }
        json.append('"');
    }
}
