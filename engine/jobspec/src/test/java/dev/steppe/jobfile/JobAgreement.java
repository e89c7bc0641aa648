package dev.steppe.jobfile;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Compares a job document with the one that Nomad's command makes of the same file. That one names every field, so an
 * absent field agrees with null, false, 0 and what is empty.
 */
final class JobAgreement {
    private final List<String> differences = new ArrayList<>();

    private JobAgreement() {}

    /** The fields that differ. */
    static List<String> differences(JsonNode ours, JsonNode theirs) {
        JobAgreement agreement = new JobAgreement();
        agreement.compare("", ours, theirs);
        return agreement.differences;
    }

    private void compare(String at, @Nullable JsonNode ours, @Nullable JsonNode theirs) {
        if (ours == null || ours.isNull()) {
            if (theirs != null && !isEmpty(theirs)) {
                differences.add(at + " is missing; it must be " + theirs);
            }
        } else if (theirs == null || theirs.isNull()) {
            differences.add(at + " must not be there: " + ours);
        } else if (ours.isObject() && theirs.isObject()) {
            TreeSet<String> names = new TreeSet<>();
            ours.fieldNames().forEachRemaining(names::add);
            theirs.fieldNames().forEachRemaining(names::add);
            names.forEach(name -> compare(at + "." + name, ours.get(name), theirs.get(name)));
        } else if (ours.isArray() && theirs.isArray() && ours.size() == theirs.size()) {
            for (int i = 0; i < ours.size(); i++) {
                compare(at + "[" + i + "]", ours.get(i), theirs.get(i));
            }
        } else if (!(ours.isNumber() && theirs.isNumber() && ours.doubleValue() == theirs.doubleValue())
                && !ours.equals(theirs)) {
            differences.add(at + " is " + ours + "; it must be " + theirs);
        }
    }

    private static boolean isEmpty(JsonNode value) {
        for (JsonNode part : value) {
            if (!isEmpty(part)) {
                return false;
            }
        }
        return value.isContainerNode()
                || value.isNull()
                || value.asText().isEmpty()
                || value.asText().equals("0")
                || value.asText().equals("false");
    }
}
