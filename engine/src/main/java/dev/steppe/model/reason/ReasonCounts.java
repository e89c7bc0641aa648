package dev.steppe.model.reason;

import dev.steppe.base.Internal;
import dev.steppe.base.Required;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Numbers of nodes by reason. A released record declares a map with texts as keys, so this class is such a map, with
 * the {@linkplain ReleasedSpelling released spellings}, and carries the reasons themselves behind it. Immutable.
 */
@Internal
@SuppressWarnings("JdkObsolete") // The released record declares this type.
public final class ReasonCounts extends AbstractMap<String, Integer> implements SortedMap<String, Integer> {
    private static final ReasonCounts EMPTY =
            new ReasonCounts(ReleasedSpelling.FILTERED, new TreeMap<>(), Collections.emptySortedMap());

    private final ReleasedSpelling spelling;
    private final CodedReason[] reasons; // ascending
    private final int[] counts;
    private final SortedMap<String, Integer> byText;

    private ReasonCounts(
            ReleasedSpelling spelling, SortedMap<CodedReason, Integer> byReason, SortedMap<String, Integer> byText) {
        this.spelling = spelling;
        this.byText = byText;
        reasons = byReason.keySet().toArray(new CodedReason[0]);
        counts = new int[reasons.length];
        int position = 0;
        for (int count : byReason.values()) {
            counts[position++] = count;
        }
    }

    /** These counts, shown in {@code spelling}. */
    public static ReasonCounts of(ReleasedSpelling spelling, Map<CodedReason, Integer> byReason) {
        if (byReason.isEmpty()) {
            return EMPTY;
        }
        SortedMap<String, Integer> byText = new TreeMap<>();
        byReason.forEach((reason, count) -> byText.merge(spelling.spell(reason), count, Integer::sum));
        return new ReasonCounts(spelling, new TreeMap<>(byReason), Required.map("counts", byText));
    }

    /** The counts that {@code byText} carries, or else those that its keys spell. */
    public static ReasonCounts parse(ReleasedSpelling spelling, SortedMap<String, Integer> byText) {
        if (byText instanceof ReasonCounts counts && (counts.spelling == spelling || counts.isEmpty())) {
            return counts;
        }
        SortedMap<String, Integer> copy = Required.map("map", byText);
        SortedMap<CodedReason, Integer> byReason = new TreeMap<>();
        copy.forEach((text, count) -> byReason.put(spelling.parse(text), count));
        return copy.isEmpty() ? EMPTY : new ReasonCounts(spelling, byReason, copy);
    }

    /** The reasons, in ascending order. */
    public List<CodedReason> reasons() {
        return List.of(reasons);
    }

    /** The sum of the counts. */
    public int sum() {
        int sum = 0;
        for (int count : counts) {
            sum += count;
        }
        return sum;
    }

    /** A copy of the counts. */
    public SortedMap<CodedReason, Integer> byReason() {
        SortedMap<CodedReason, Integer> byReason = new TreeMap<>();
        for (int i = 0; i < reasons.length; i++) {
            byReason.put(reasons[i], counts[i]);
        }
        return byReason;
    }

    /** Whether every reason {@linkplain CodedReason#isSpelled() is spelled}, so that no key depends on a wording. */
    public boolean isSpelled() {
        for (CodedReason reason : reasons) {
            if (!reason.isSpelled()) {
                return false;
            }
        }
        return true;
    }

    /** The counts {@linkplain CodedReason#at for readers of an apply level}. */
    public ReasonCounts at(int level) {
        if (isSpelled()) {
            return this;
        }
        SortedMap<CodedReason, Integer> known = new TreeMap<>();
        byReason().forEach((reason, count) -> known.merge(reason.at(level), count, Integer::sum));
        return of(spelling, known);
    }

    @Override
    public int size() {
        return byText.size();
    }

    @Override
    public boolean containsKey(Object key) {
        return byText.containsKey(key);
    }

    @Override
    public @Nullable Integer get(Object key) {
        return byText.get(key);
    }

    @Override
    public Set<Map.Entry<String, Integer>> entrySet() {
        return byText.entrySet();
    }

    @Override
    public @Nullable Comparator<? super String> comparator() {
        return null;
    }

    @Override
    public String firstKey() {
        return byText.firstKey();
    }

    @Override
    public String lastKey() {
        return byText.lastKey();
    }

    @Override
    public SortedMap<String, Integer> subMap(String fromKey, String toKey) {
        return byText.subMap(fromKey, toKey);
    }

    @Override
    public SortedMap<String, Integer> headMap(String toKey) {
        return byText.headMap(toKey);
    }

    @Override
    public SortedMap<String, Integer> tailMap(String fromKey) {
        return byText.tailMap(fromKey);
    }
}
