package dev.steppe.model.reason;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reasons as people read them, for comparisons in tests. */
public final class ReasonTexts {
    private ReasonTexts() {}

    public static @Nullable String textOf(@Nullable CodedReason reason) {
        return reason == null ? null : reason.text();
    }

    public static SortedMap<String, Integer> textsOf(Map<CodedReason, Integer> counts) {
        SortedMap<String, Integer> texts = new TreeMap<>();
        counts.forEach((reason, count) -> texts.merge(reason.text(), count, Integer::sum));
        return texts;
    }
}
