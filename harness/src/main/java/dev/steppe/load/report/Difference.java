package dev.steppe.load.report;

import java.util.List;
import java.util.Locale;

/** A setting, or a fact of machine or JVM, in which two runs differ. */
record Difference(Kind kind, String name, String before, String after) {
    /** These do not make a comparison unfair: the build is what is compared, and the fingerprint sums up the rest. */
    private static final List<String> IGNORED_FACTS = List.of("build", "fingerprint");

    /** Documents of earlier versions lack these, which says nothing about their runs. */
    private static final List<String> OPTIONAL = List.of("via", "count", "clients", "disk", "fileSystem");

    /** Where the cause lies. */
    enum Kind {
        SETTINGS,
        MACHINE;

        String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The differences in these fields of the documents. */
    static List<Difference> inSettings(Run before, Run after, List<String> fields) {
        return fields.stream()
                .map(field -> new Difference(Kind.SETTINGS, field, before.setting(field), after.setting(field)))
                .filter(Difference::exists)
                .toList();
    }

    static List<Difference> inMachine(Run before, Run after) {
        return Run.factNames(List.of(before, after)).stream()
                .filter(name -> !IGNORED_FACTS.contains(name))
                .map(name -> new Difference(Kind.MACHINE, name, before.fact(name), after.fact(name)))
                .filter(Difference::exists)
                .toList();
    }

    private boolean exists() {
        return !before.equals(after)
                && !(OPTIONAL.contains(name) && (before.equals(Run.ABSENT) || after.equals(Run.ABSENT)));
    }

    /** The difference as text. For lists of flags, it shows only the flags that differ. */
    String text() {
        return name.equals("flags")
                ? name + ": " + without(before, after) + " → " + without(after, before)
                : name + ": " + before + " → " + after;
    }

    private static String without(String flags, String others) {
        List<String> shared = List.of(others.split(" ", -1));
        List<String> own = List.of(flags.split(" ", -1)).stream()
                .filter(flag -> !flag.isEmpty() && !shared.contains(flag))
                .toList();
        return own.isEmpty() ? Run.ABSENT : String.join(" ", own);
    }
}
