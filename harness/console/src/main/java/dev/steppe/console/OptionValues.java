package dev.steppe.console;

import java.lang.reflect.AnnotatedElement;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi.Text;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;

/**
 * Which values an option accepts. That follows from its type and its {@link Range}, so the help and the refusal of
 * every command say the same.
 */
final class OptionValues {
    private static final int DESCRIPTION_COLUMN = 4; // of the five columns of picocli's option list

    private OptionValues() {}

    /** Makes {@code line} and its subcommands read options and print their help as described here. */
    static CommandLine applyTo(CommandLine line) {
        return line.setCaseInsensitiveEnumValuesAllowed(true).setHelpFactory(ValueHelp::new);
    }

    /** Rejects numbers outside the range of their option, unless only help is wanted. */
    static void checkRanges(ParseResult parsed) {
        if (parsed.isUsageHelpRequested() || parsed.isVersionHelpRequested()) {
            return;
        }
        if (parsed.hasSubcommand()) {
            checkRanges(parsed.subcommand());
            return;
        }
        for (OptionSpec option : parsed.commandSpec().options()) {
            Range range = range(option);
            Object value = option.getValue();
            if (range != null && value instanceof Number number && !isInside(range, number.doubleValue())) {
                throw new ParameterException(parsed.commandSpec().commandLine(), refusal(option, parsed, value));
            }
        }
    }

    /** What is wrong with the arguments, in a message. */
    static String message(ParameterException refusal) {
        ArgSpec argument = refusal.getArgSpec();
        if (argument instanceof OptionSpec option && refusal.getCause() instanceof TypeConversionException cause) {
            return option.converters().length > 0 || accepted(option).isEmpty()
                    ? name(option, refusal.getCommandLine().getParseResult()) + ": " + cause.getMessage()
                    : refusal(option, refusal.getCommandLine().getParseResult(), refusal.getValue());
        }
        return String.valueOf(refusal.getMessage());
    }

    private static String refusal(OptionSpec option, @Nullable ParseResult parsed, @Nullable Object value) {
        return name(option, parsed) + " must be " + accepted(option) + ", not " + plain(value);
    }

    /** The name of the option that was typed. */
    private static String name(OptionSpec option, @Nullable ParseResult parsed) {
        List<String> typed = parsed == null ? List.of() : parsed.originalArgs();
        return Arrays.stream(option.names())
                .filter(name -> typed.stream().anyMatch(word -> word.equals(name) || word.startsWith(name + "=")))
                .findFirst()
                .orElse(option.names()[0]);
    }

    private static boolean isInside(Range range, double value) {
        return value <= range.to() && (range.isAbove() ? value > range.from() : value >= range.from());
    }

    private static @Nullable Range range(ArgSpec argument) {
        return argument.userObject() instanceof AnnotatedElement field ? field.getAnnotation(Range.class) : null;
    }

    /** The accepted values in words; empty if the description of the option has to name them. */
    private static String accepted(ArgSpec argument) {
        Range range = range(argument);
        if (range != null) {
            return words(range);
        }
        Class<?> type = argument.type();
        if (type.isEnum()) {
            List<String> words = Arrays.stream(type.getEnumConstants())
                    .map(OptionValues::plain)
                    .toList();
            int last = words.size() - 1;
            return last == 0 ? words.get(0) : String.join(", ", words.subList(0, last)) + " or " + words.get(last);
        }
        if (type == long.class || type == Long.class || type == int.class || type == Integer.class) {
            return "a whole number";
        }
        return type == double.class || type == Double.class ? "a number" : "";
    }

    private static String words(Range range) {
        boolean isBounded = range.to() != Double.POSITIVE_INFINITY;
        String from = plain(range.from());
        if (range.isAbove()) {
            return "above " + from + (isBounded ? " and at most " + plain(range.to()) : "");
        }
        return isBounded ? from + " to " + plain(range.to()) : "at least " + from;
    }

    /** As it is written on the command line. */
    private static String plain(@Nullable Object value) {
        if (value instanceof Enum<?> constant) {
            return constant.name().toLowerCase(Locale.ROOT);
        }
        return value instanceof Double number && Double.isFinite(number)
                ? BigDecimal.valueOf(number).stripTrailingZeros().toPlainString()
                : String.valueOf(value);
    }

    /** The default help, and below each description the accepted values and the default. */
    private static final class ValueHelp extends Help {
        ValueHelp(CommandSpec command, ColorScheme colors) {
            super(command, colors);
        }

        @Override
        public IOptionRenderer createDefaultOptionRenderer() {
            IOptionRenderer defaultRenderer = super.createDefaultOptionRenderer();
            return (option, labels, colors) -> {
                List<Text[]> rows = new ArrayList<>(Arrays.asList(defaultRenderer.render(option, labels, colors)));
                String values = values(option);
                if (!values.isEmpty()) {
                    Text[] row = new Text[DESCRIPTION_COLUMN + 1];
                    Arrays.fill(row, colors.text(""));
                    row[DESCRIPTION_COLUMN] = colors.text("(" + values + ")");
                    rows.add(row);
                }
                return rows.toArray(new Text[0][]);
            };
        }

        private static String values(OptionSpec option) {
            boolean isListed = range(option) != null || option.type().isEnum();
            Object initial = option.required() || option.arity().max() == 0 ? null : option.initialValue();
            String values = isListed ? accepted(option) : "";
            boolean isNothing = initial == null || List.of("", "[]", "{}").contains(plain(initial));
            String defaultValue = isNothing ? "" : "default: " + plain(initial);
            return Stream.of(values, defaultValue)
                    .filter(part -> !part.isEmpty())
                    .collect(Collectors.joining("; "));
        }
    }
}
