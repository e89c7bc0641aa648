package dev.steppe.hcl;

import dev.steppe.budget.MeteredText;
import dev.steppe.budget.WorkBudget;
import dev.steppe.hcl.HclValue.Mapping;
import dev.steppe.hcl.HclValue.Sequence;
import dev.steppe.hcl.HclValue.Text;
import java.util.HexFormat;
import java.util.Map;

/** Writes values as YAML in block style, with texts in quotes so that no reader takes them for something else. */
final class YamlWriter {
    private final MeteredText yaml;

    private YamlWriter(WorkBudget budget) {
        yaml = budget.newText();
    }

    static String text(HclValue value, WorkBudget budget) {
        YamlWriter writer = new YamlWriter(budget);
        writer.write(value, 0);
        boolean isPlain = !(value instanceof Text || value instanceof Sequence || value instanceof Mapping);
        return writer.yaml.append(isPlain ? "...\n" : "").toString();
    }

    private static boolean isBlock(HclValue value) {
        return (value instanceof Sequence list && !list.items().isEmpty())
                || (value instanceof Mapping map && !map.fields().isEmpty());
    }

    /** Writes a value from the current position; its further lines begin with {@code indentation} blanks. */
    private void write(HclValue value, int indentation) {
        boolean isFirst = true;
        if (value instanceof Sequence list && isBlock(list)) {
            for (HclValue item : list.items()) {
                indent(isFirst ? 0 : indentation);
                yaml.append("- ");
                write(item, indentation + 2);
                isFirst = false;
            }
        } else if (value instanceof Mapping map && isBlock(map)) {
            for (Map.Entry<String, HclValue> field : map.fields().entrySet()) {
                indent(isFirst ? 0 : indentation);
                quote(field.getKey());
                yaml.append(':');
                HclValue inner = field.getValue();
                int deeper = inner instanceof Sequence ? indentation : indentation + 2;
                if (isBlock(inner)) {
                    yaml.append('\n');
                    indent(deeper);
                } else {
                    yaml.append(' ');
                }
                write(inner, deeper);
                isFirst = false;
            }
        } else {
            scalar(value, indentation);
            yaml.append('\n');
        }
    }

    private void indent(int blanks) {
        yaml.append(" ".repeat(blanks));
    }

    private void scalar(HclValue value, int indentation) {
        if (value instanceof Text text) {
            if (text.value().indexOf('\n') >= 0 && isReadableInLines(text.value())) {
                lines(text.value(), Math.max(2, indentation));
            } else {
                quote(text.value());
            }
        } else if (value instanceof Sequence) {
            yaml.append("[]");
        } else if (value instanceof Mapping) {
            yaml.append("{}");
        } else {
            yaml.append(value instanceof HclValue.Num number ? Conversion.digits(number) : value.kind());
        }
    }

    private static boolean isReadableInLines(String text) {
        return text.charAt(0) != ' '
                && text.charAt(0) != '\n'
                && !text.endsWith("\n\n")
                && !text.contains(" \n")
                && !text.endsWith(" ")
                && text.chars().allMatch(c -> c == '\n' || !Character.isISOControl(c));
    }

    private void lines(String text, int indentation) {
        yaml.append(text.endsWith("\n") ? "|" : "|-");
        for (String line : (Iterable<String>) text.lines()::iterator) {
            yaml.append('\n');
            indent(line.isEmpty() ? 0 : indentation);
            yaml.append(line);
        }
    }

    private void quote(String text) {
        yaml.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"', '\\' -> yaml.append('\\').append(c);
                case '\n' -> yaml.append("\\n");
                case '\r' -> yaml.append("\\r");
                case '\t' -> yaml.append("\\t");
                default -> {
                    if (Character.isISOControl(c)) {
                        yaml.append("\\x").append(HexFormat.of().withUpperCase().toHexDigits((byte) c));
                    } else {
                        yaml.append(c);
                    }
                }
            }
        }
        yaml.append('"');
    }
}
