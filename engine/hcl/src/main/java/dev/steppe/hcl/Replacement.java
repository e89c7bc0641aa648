package dev.steppe.hcl;

import com.google.re2j.Matcher;
import dev.steppe.budget.MeteredText;

/** What replaces a match: text in which {@code $1}, <code>${1}</code> and <code>${name}</code> are groups. */
final class Replacement {
    private final String template;

    Replacement(String template) {
        this.template = template;
    }

    /** A group that the pattern does not have is empty. */
    void appendTo(MeteredText result, Matcher match) {
        int at = 0;
        while (at < template.length()) {
            char next = template.charAt(at++);
            if (next != '$' || at == template.length()) {
                result.append(next);
            } else if (template.charAt(at) == '$') {
                result.append('$');
                at++;
            } else {
                boolean isBraced = template.charAt(at) == '{';
                int start = isBraced ? at + 1 : at;
                int end = start;
                while (end < template.length() && isNamePart(template.charAt(end))) {
                    end++;
                }
                boolean isGroup = end > start && (!isBraced || template.startsWith("}", end));
                if (isGroup) {
                    result.append(group(template.substring(start, end), match));
                    at = isBraced ? end + 1 : end;
                } else {
                    result.append('$');
                }
            }
        }
    }

    private static boolean isNamePart(char c) {
        return c == '_' || (c < 128 && Character.isLetterOrDigit(c));
    }

    private static String group(String name, Matcher match) {
        String text = null;
        if (name.chars().allMatch(c -> c >= '0' && c <= '9')) {
            int number = name.length() > 6 ? Integer.MAX_VALUE : Integer.parseInt(name, 0, name.length(), 10);
            text = number <= match.groupCount() ? match.group(number) : null;
        } else if (match.pattern().namedGroups().containsKey(name)) {
            text = match.group(name);
        }
        return text == null ? "" : text;
    }
}
