package dev.steppe.hcl;

import com.google.re2j.Matcher;
import dev.steppe.budget.MeteredPattern;
import dev.steppe.budget.MeteredText;
import dev.steppe.budget.WorkBudget;
import dev.steppe.hcl.HclValue.Num;
import dev.steppe.hcl.HclValue.Sequence;
import dev.steppe.hcl.HclValue.Text;
import dev.steppe.pattern.PatternLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;

/** Functions of texts. */
final class TextFunctions {
    private static final int INDENTATION_MAX = 1_000;

    private TextFunctions() {}

    static void addTo(Functions functions) {
        functions.add("chomp", 1, 1, args -> new Text(withoutLineEnds(args.text(0))));
        functions.add("format", 1, -1, args -> new FormatText(args, args.values()).text());
        functions.add("formatlist", 1, -1, TextFunctions::formatted);
        functions.add("indent", 2, 2, TextFunctions::indented);
        functions.add("join", 1, -1, TextFunctions::joined);
        functions.add("lower", 1, 1, args -> new Text(mapped(args.text(0), Character::toLowerCase)));
        functions.add("upper", 1, 1, args -> new Text(mapped(args.text(0), Character::toUpperCase)));
        functions.add("title", 1, 1, args -> new Text(titled(args.text(0))));
        functions.add("regex_replace", 3, 3, TextFunctions::patternReplaced);
        functions.add("replace", 3, 3, TextFunctions::replaced);
        functions.add("split", 2, 2, TextFunctions::split);
        functions.add("strlen", 1, 1, args -> Num.of(new Characters(args.text(0)).count()));
        functions.add("strrev", 1, 1, args -> new Text(new Characters(args.text(0)).reversed()));
        functions.add("substr", 3, 3, TextFunctions::part);
        functions.add("trim", 2, 2, args -> {
            args.budget().spendOnSearch(args.text(0), args.text(1));
            return new Text(trimmed(args.text(0), args.text(1)));
        });
        functions.add("trimspace", 1, 1, args -> new Text(args.text(0).strip()));
        functions.add("trimprefix", 2, 2, args -> {
            String text = args.text(0);
            String prefix = args.text(1);
            return new Text(text.startsWith(prefix) ? text.substring(prefix.length()) : text);
        });
        functions.add("trimsuffix", 2, 2, args -> {
            String text = args.text(0);
            String suffix = args.text(1);
            return new Text(text.endsWith(suffix) ? text.substring(0, text.length() - suffix.length()) : text);
        });
    }

    private static String withoutLineEnds(String text) {
        int end = text.length();
        while (end > 0 && (text.charAt(end - 1) == '\n' || text.charAt(end - 1) == '\r')) {
            end--;
        }
        return text.substring(0, end);
    }

    /** With other letters, each of which stands for one. */
    private static String mapped(String text, IntUnaryOperator letters) {
        StringBuilder mapped = new StringBuilder(text.length());
        text.codePoints().map(letters).forEach(mapped::appendCodePoint);
        return mapped.toString();
    }

    /** With a capital at the start of each word. */
    private static String titled(String text) {
        int[] before = {' '};
        return mapped(text, next -> {
            boolean isInside = Character.isLetterOrDigit(before[0]) || before[0] == '_';
            before[0] = next;
            return isInside ? next : Character.toUpperCase(next);
        });
    }

    private static String trimmed(String text, String characters) {
        int start = 0;
        int end = text.length();
        while (start < end && characters.indexOf(text.codePointAt(start)) >= 0) {
            start += Character.charCount(text.codePointAt(start));
        }
        while (end > start && characters.indexOf(text.codePointBefore(end)) >= 0) {
            end -= Character.charCount(text.codePointBefore(end));
        }
        return text.substring(start, end);
    }

    /** Lists are formatted item by item, all other arguments are used for each item. */
    private static HclValue formatted(Arguments arguments) throws HclFault {
        Text template = new Text(arguments.text(0));
        int length = -1;
        for (int i = 1; i < arguments.count(); i++) {
            if (arguments.value(i) instanceof Sequence list) {
                int own = list.items().size();
                if (length >= 0 && own != length) {
                    throw arguments.fault(
                            i,
                            "has " + own + " items, and another list has " + length
                                    + "; all lists must be equally long");
                }
                length = own;
            }
        }
        List<HclValue> texts = arguments.budget().newList();
        for (int item = 0; item < Math.abs(length); item++) {
            List<HclValue> values = arguments.budget().newList();
            values.add(template);
            for (HclValue value : arguments.values().subList(1, arguments.count())) {
                values.add(value instanceof Sequence list ? list.items().get(item) : value);
            }
            texts.add(new FormatText(arguments, values).text());
        }
        return Sequence.of(texts);
    }

    private static HclValue indented(Arguments arguments) throws HclFault {
        int blanks = arguments.whole(0, 0, INDENTATION_MAX);
        return new Text(arguments.budget().replace(arguments.text(1), "\n", "\n" + " ".repeat(blanks)));
    }

    private static HclValue joined(Arguments arguments) throws HclFault {
        String separator = arguments.text(0);
        List<String> texts = new ArrayList<>();
        for (int i = 1; i < arguments.count(); i++) {
            texts.addAll(arguments.texts(i, false));
        }
        return new Text(arguments.budget().join(separator, texts));
    }

    private static HclValue replaced(Arguments arguments) throws HclFault {
        return new Text(arguments.budget().replace(arguments.text(0), arguments.text(1), arguments.text(2)));
    }

    private static HclValue patternReplaced(Arguments arguments) throws HclFault {
        String text = arguments.text(0);
        MeteredPattern pattern = MeteredPattern.of(arguments.text(1), arguments.budget());
        if (pattern == null) {
            throw arguments.fault(1, PatternLimits.violation(arguments.text(1)));
        }
        String template = arguments.text(2);
        Replacement replacement = new Replacement(template);
        MeteredText result = arguments.budget().newText();
        Matcher matcher = pattern.matcher(text);
        int end = 0;
        while (matcher.find()) {
            arguments.budget().spend((long) WorkBudget.VALUE_STEPS + template.length());
            result.append(text.substring(end, matcher.start()));
            replacement.appendTo(result, matcher);
            end = matcher.end();
        }
        return new Text(result.append(text.substring(end)).toString());
    }

    private static HclValue split(Arguments arguments) throws HclFault {
        String separator = arguments.text(0);
        String text = arguments.text(1);
        if (!separator.isEmpty()) {
            return Sequence.ofTexts(arguments.budget().split(text, separator));
        }
        List<String> characters = arguments.budget().newList();
        new Characters(text).forEach(characters::add);
        return Sequence.ofTexts(characters);
    }

    /** A negative offset counts from the end, and a negative length means up to the end. */
    private static HclValue part(Arguments arguments) throws HclFault {
        Characters characters = new Characters(arguments.text(0));
        int offset = arguments.whole(1, Integer.MIN_VALUE, Integer.MAX_VALUE);
        int length = arguments.whole(2, Integer.MIN_VALUE, Integer.MAX_VALUE);
        int size = characters.count();
        long start = offset < 0 ? Math.max(0L, (long) size + offset) : Math.min(offset, size);
        long end = length < 0 ? size : Math.min(size, start + length);
        return new Text(characters.part((int) start, (int) end));
    }
}
