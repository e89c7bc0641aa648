package dev.steppe.feasible;

import java.util.ArrayList;
import java.util.List;

/**
 * The targets that exist for nodes, or for devices.
 *
 * @param subject {@code node} or {@code device}
 * @param names targets without a key, such as {@code node.datacenter}
 * @param families prefixes of targets with a key, such as {@code attr}
 */
record TargetNames(String subject, List<String> names, List<String> families) {
    private static final String BRACKETS = "$ {}()[]";
    private static final int SHOWN_MAX_CHARS = 100;

    /** Takes ordered copies. */
    public TargetNames {
        names = List.copyOf(names);
        families = List.copyOf(families);
    }

    /** All targets as written in a job, with {@code NAME} for keys. */
    public List<String> written() {
        List<String> all = new ArrayList<>();
        names.forEach(name -> all.add(target(name)));
        families.forEach(family -> all.add(target(family + ".NAME")));
        return all;
    }

    /** The rest of a message about the unknown target {@code written}. */
    String violation(String written) {
        String meant = suggestion(written);
        List<String> all = written();
        String last = all.remove(all.size() - 1);
        return "is " + shown(written) + ", which no " + subject + " has; write "
                + (meant.isEmpty() ? "" : meant + ", or another one of ")
                + String.join(", ", all) + " and " + last;
    }

    /** The target that was probably meant; empty if none is similar. */
    String suggestion(String written) {
        String name = bare(written);
        int dot = name.indexOf('.');
        String nearest = SpellingSuggestion.to(name, names);
        for (String known : names) {
            // node.name for node.unique.name
            boolean isShortened = dot > 0
                    && known.startsWith(name.substring(0, dot + 1))
                    && known.endsWith(name.substring(name.lastIndexOf('.')));
            nearest = nearest.isEmpty() && isShortened ? known : nearest;
        }
        if (!nearest.isEmpty() || dot <= 0 || dot + 1 == name.length()) {
            return nearest.isEmpty() ? "" : target(nearest);
        }
        String group = name.substring(0, dot);
        String key = name.substring(dot + 1);
        for (String family : families) {
            String word = family.substring(family.lastIndexOf('.') + 1);
            boolean isLong = word.equals("attr") && group.startsWith("attrib");
            if (isLong || !SpellingSuggestion.to(group, List.of(word)).isEmpty()) {
                return target(family + "." + key);
            }
            if (key.startsWith(word + ".")) {
                return target(family + key.substring(word.length()));
            }
        }
        boolean isOfSubject = names.get(0).startsWith(group + ".");
        return isOfSubject || group.equals("device") ? "" : target(families.get(0) + "." + name);
    }

    private static String target(String name) {
        return "${" + name + "}";
    }

    /** The target without the braces around it. */
    private static String bare(String written) {
        int from = 0;
        int to = written.length();
        while (from < to && BRACKETS.indexOf(written.charAt(from)) >= 0) {
            from++;
        }
        while (to > from && BRACKETS.indexOf(written.charAt(to - 1)) >= 0) {
            to--;
        }
        return written.substring(from, to);
    }

    /** The text, truncated if it is long. */
    static String shown(String written) {
        return written.length() <= SHOWN_MAX_CHARS ? written : written.substring(0, SHOWN_MAX_CHARS) + "...";
    }
}
