package dev.steppe.cli.tools;

import dev.steppe.console.OutputOptions;
import dev.steppe.text.table.TableOptions;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code --decimal-mark}: how the tables of a replay are read. */
final class TableOption {
    @Option(
            names = "--decimal-mark",
            paramLabel = "MARK",
            converter = Mark.class,
            description = "Decimal mark in the tables, point or comma; default: detected.")
    private @Nullable Character decimalMark;

    TableOption() {}

    /** Options for reading the tables; notes about them go to standard error. */
    TableOptions toTableOptions(OutputOptions output) {
        return new TableOptions(decimalMark == null ? 0 : decimalMark, output::warn);
    }

    /** Converts the name of a decimal mark, or the mark itself. */
    static final class Mark implements ITypeConverter<Character> {
        Mark() {}

        @Override
        public Character convert(String text) {
            return switch (text.toLowerCase(Locale.ROOT)) {
                case "point", "." -> '.';
                case "comma", "," -> ',';
                default -> throw new TypeConversionException("write point or comma, not " + text);
            };
        }
    }
}
