package dev.steppe.client.template;

import dev.steppe.budget.MeteredText;
import java.util.Locale;

/** Go's {@code printf} with the verbs that templates use: d, f, q, s, t, v, x and a percent sign. */
final class TextFormat {
    private static final int WIDTH_MAX = 1_000;
    private static final String VERBS = "dfqstvx";

    private TextFormat() {}

    static String format(Arguments given) throws TemplateFault {
        String format = given.text(0);
        MeteredText text = given.budget().newText();
        int argument = 1;
        int at = 0;
        while (at < format.length()) {
            char c = format.charAt(at);
            at++;
            if (c != '%') {
                text.append(c);
                continue;
            }
            int start = at;
            while (at < format.length() && "+- 0123456789.".indexOf(format.charAt(at)) >= 0) {
                at++;
            }
            char verb = at < format.length() ? format.charAt(at) : 0;
            at++;
            if (verb == '%') {
                text.append('%');
            } else if (VERBS.indexOf(verb) < 0 || argument == given.count()) {
                throw new TemplateFault("has the format \"" + format + "\", which clients cannot fill in");
            } else {
                text.append(formatted(format.substring(start, at - 1), verb, given, argument));
                argument++;
            }
        }
        return text.toString();
    }

    private static String formatted(String flags, char verb, Arguments given, int argument) throws TemplateFault {
        Object value = given.get(argument);
        String text;
        if (verb == 'f') {
            int dot = flags.indexOf('.');
            String digits = dot < 0 ? "6" : flags.substring(dot + 1);
            double number =
                    value instanceof Number one ? one.doubleValue() : Double.parseDouble("" + given.whole(argument));
            text = String.format(Locale.ROOT, "%." + width(digits) + "f", number);
        } else if (verb == 'x' && value instanceof Long number) {
            text = Long.toHexString(number);
        } else if (verb == 'd') {
            text = Long.toString(given.whole(argument));
        } else {
            text = verb == 'q'
                    ? JsonForm.quoted(given.text(argument), given.budget())
                    : Values.text(value, given.budget());
        }
        String whole = flags.contains(".") ? flags.substring(0, flags.indexOf('.')) : flags;
        boolean isLeft = whole.startsWith("-");
        boolean isZeroed = whole.startsWith("0") && value instanceof Number;
        int missing = width(isLeft ? whole.substring(1) : whole) - text.length();
        String padding = (isZeroed ? "0" : " ").repeat(Math.max(0, missing));
        return isLeft ? text + padding : padding + text;
    }

    private static int width(String digits) throws TemplateFault {
        boolean isNumber = digits.length() < 5 && digits.chars().allMatch(c -> c >= '0' && c <= '9');
        int width = digits.isEmpty() ? 0 : isNumber ? Integer.parseInt(digits) : WIDTH_MAX + 1;
        if (width > WIDTH_MAX) {
            throw new TemplateFault("has a format with the width " + digits + "; use 0 to " + WIDTH_MAX);
        }
        return width;
    }
}
