package dev.steppe.doctor;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;

/**
 * The result of one check.
 *
 * @param name in camel case
 * @param value what was found, with units
 * @param advice what to do and why; empty if there is nothing to do
 */
public record Check(String name, String value, Verdict verdict, String advice) {
    /** How good a value is. */
    public enum Verdict {
        OK,
        /** Works, but could be better. */
        ADVICE,
        /** Servers could fail here, or figures measured here would mislead. */
        UNFIT,
        /** The system does not tell. */
        UNKNOWN;

        /** The word in results. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Adds an object for each check to a JSON array. */
    public static void write(List<Check> checks, ArrayNode rows) {
        for (Check check : checks) {
            ObjectNode row = rows.addObject();
            row.put("name", check.name());
            row.put("value", check.value());
            row.put("verdict", check.verdict().text());
            row.put("advice", check.advice());
        }
    }

    static Check ok(String name, String value) {
        return new Check(name, value, Verdict.OK, "");
    }

    static Check unknown(String name, String source) {
        return new Check(name, "unknown", Verdict.UNKNOWN, "this system has no " + source);
    }
}
