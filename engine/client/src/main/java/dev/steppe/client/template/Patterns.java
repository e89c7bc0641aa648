package dev.steppe.client.template;

import com.google.re2j.Matcher;
import dev.steppe.budget.MeteredPattern;
import dev.steppe.budget.MeteredText;
import dev.steppe.budget.WorkBudget;
import dev.steppe.pattern.PatternLimits;
import java.util.List;
import java.util.Objects;

/** The matches of a regular expression in a text, as Go finds them. Used for one call of a function. */
final class Patterns {
    private final String text;
    private final Matcher matcher;
    private final WorkBudget budget;
    /** The end of the previous match; -1 before the first match. */
    private int previousEnd = -1;

    Patterns(String expression, String text, WorkBudget budget) throws TemplateFault {
        MeteredPattern pattern = MeteredPattern.of(expression, budget);
        if (pattern == null) {
            throw TemplateFault.quoting("has a malformed pattern: it " + PatternLimits.violation(expression));
        }
        this.text = text;
        this.budget = budget;
        matcher = pattern.matcher(text);
    }

    /** Finds the next match. An empty one right after the previous one does not count. */
    boolean find() {
        while (matcher.find()) {
            budget.spend(WorkBudget.VALUE_STEPS);
            if (matcher.end() != previousEnd) {
                previousEnd = matcher.end();
                return true;
            }
        }
        return false;
    }

    /** @param limit of their number; negative = none */
    List<String> matches(long limit) {
        List<String> matches = budget.newList();
        while (matches.size() != limit && find()) {
            matches.add(matcher.group());
        }
        return matches;
    }

    /** The parts between the matches, of which the last has the rest once there are {@code limit}. */
    List<String> parts(long limit) {
        List<String> parts = budget.newList();
        int done = 0;
        int lastStart = -1;
        while (limit != 0 && parts.size() != limit - 1 && find()) {
            if (matcher.end() > 0) {
                parts.add(text.substring(done, matcher.start()));
            }
            done = matcher.end();
            lastStart = matcher.start();
        }
        if (limit != 0 && lastStart != text.length()) {
            parts.add(text.substring(done));
        }
        return parts;
    }

    /** @param isLiteral whether dollar signs in the replacement stand for themselves, and not for groups */
    String replaced(String replacement, boolean isLiteral) {
        MeteredText result = budget.newText();
        int done = 0;
        while (find()) {
            result.append(text.substring(done, matcher.start()));
            if (isLiteral) {
                result.append(replacement);
            } else {
                expand(replacement, result);
            }
            done = matcher.end();
        }
        return result.append(text.substring(done)).toString();
    }

    /** A name is as long as possible, so {@code $1x} names the group "1x". */
    private void expand(String replacement, MeteredText result) {
        budget.spend(replacement.length());
        int at = 0;
        while (at < replacement.length()) {
            char next = replacement.charAt(at++);
            boolean isBraced = replacement.startsWith("{", at);
            int start = isBraced ? at + 1 : at;
            int end = start;
            while (next == '$' && end < replacement.length() && ActionScanner.isWordPart(replacement.charAt(end))) {
                end++;
            }
            if (end > start && (!isBraced || replacement.startsWith("}", end))) {
                result.append(group(replacement.substring(start, end)));
                at = isBraced ? end + 1 : end;
            } else {
                result.append(next);
                at += next == '$' && replacement.startsWith("$", at) ? 1 : 0;
            }
        }
    }

    /** Empty if the pattern has no such group, or the group has no part in the match. */
    private String group(String name) {
        budget.spend(WorkBudget.VALUE_STEPS);
        Integer number = name.length() < 9 && name.chars().allMatch(code -> code >= '0' && code <= '9')
                ? Integer.valueOf(name)
                : matcher.pattern().namedGroups().get(name);
        return number == null || number > matcher.groupCount()
                ? ""
                : Objects.requireNonNullElse(matcher.group(number), "");
    }
}
