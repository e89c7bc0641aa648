package dev.steppe.model.job;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Internal;
import dev.steppe.base.Required;
import java.util.Arrays;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongBinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Whole amounts with user-defined names, such as bandwidth or licences ({@code engine/docs/jobs/amounts.md}). A name
 * that is missing has the amount 0. Immutable.
 */
public final class NamedAmounts {
    /** 0 of everything. */
    public static final NamedAmounts NONE = new NamedAmounts(new String[0], new long[0]);

    /** The most of one amount that a node, a task, a quota or a limit may state. */
    public static final long MAX = 1_000_000_000_000L;

    private final String[] names; // ascending
    private final long[] amounts; // never 0

    private NamedAmounts(String[] names, long[] amounts) {
        this.names = names;
        this.amounts = amounts;
    }

    /** A single amount. */
    public static NamedAmounts of(String name, long amount) {
        // Many rows have the same few names, and a search compares them for each node.
        String shared = Required.value("name", name).intern();
        return amount == 0 ? NONE : new NamedAmounts(new String[] {shared}, new long[] {amount});
    }

    /** The amounts of the map. */
    @JsonCreator
    public static NamedAmounts of(SortedMap<String, Long> amounts) {
        String[] names = new String[amounts.size()];
        int count = 0;
        for (Map.Entry<String, Long> entry : amounts.entrySet()) {
            if (entry.getValue() != 0) {
                names[count++] = Required.value("name", entry.getKey()).intern();
            }
        }
        if (count == 0) {
            return NONE;
        }
        Arrays.sort(names, 0, count); // The map may have an order of its own.
        long[] values = new long[count];
        for (int i = 0; i < count; i++) {
            values[i] = amounts.getOrDefault(names[i], 0L);
        }
        return new NamedAmounts(count == names.length ? names : Arrays.copyOf(names, count), values);
    }

    /** The amount with this name; 0 if there is none. Allocates nothing. */
    public long get(String name) {
        for (int i = 0; i < names.length; i++) {
            if (names[i].equals(name)) {
                return amounts[i];
            }
        }
        return 0;
    }

    /** Whether all amounts are 0. */
    public boolean isEmpty() {
        return names.length == 0;
    }

    /** The amounts that are not 0. The caller owns the map. */
    @JsonValue
    public SortedMap<String, Long> toMap() {
        SortedMap<String, Long> map = new TreeMap<>();
        for (int i = 0; i < names.length; i++) {
            map.put(names[i], amounts[i]);
        }
        return map;
    }

    /** The number of amounts that are not 0; their positions are in the order of their names. */
    @Internal
    public int size() {
        return names.length;
    }

    @Internal
    public String nameAt(int position) {
        return names[position];
    }

    @Internal
    public long amountAt(int position) {
        return amounts[position];
    }

    /** The first name whose amount in {@code need} is positive and exceeds the amount here; null if there is none. */
    @Internal
    public @Nullable String firstShortOf(NamedAmounts need) {
        for (int i = 0; i < need.names.length; i++) {
            if (need.amounts[i] > Math.max(0, get(need.names[i]))) {
                return need.names[i];
            }
        }
        return null;
    }

    /** Whether there is enough of each amount that {@code need} has. */
    public boolean covers(NamedAmounts need) {
        return firstShortOf(need) == null;
    }

    /** Whether both have a name in common. */
    @Internal
    public boolean overlaps(NamedAmounts other) {
        for (String name : names) {
            if (other.get(name) != 0) {
                return true;
            }
        }
        return false;
    }

    /** The sum. */
    public NamedAmounts plus(NamedAmounts other) {
        return other.isEmpty() ? this : isEmpty() ? other : merged(other, Long::sum);
    }

    /** The difference, which may be negative. */
    public NamedAmounts minus(NamedAmounts other) {
        return other.isEmpty() ? this : merged(other, (left, right) -> left - right);
    }

    /** Each amount times {@code factor}. */
    @Internal
    public NamedAmounts times(long factor) {
        return isEmpty() || factor == 1 ? this : merged(NONE, (amount, zero) -> amount * factor);
    }

    /** The smaller amount of each name. */
    @Internal
    public NamedAmounts min(NamedAmounts other) {
        return isEmpty() && other.isEmpty() ? this : merged(other, Math::min);
    }

    /** The larger amount of each name; neither may be negative. */
    @Internal
    public NamedAmounts max(NamedAmounts other) {
        return other.isEmpty() ? this : isEmpty() ? other : merged(other, Math::max);
    }

    /** By how much each of these amounts exceeds what {@code other} has. */
    @Internal
    public NamedAmounts beyond(NamedAmounts other) {
        return isEmpty() ? this : merged(other, (own, theirs) -> Math.max(0, own - Math.max(0, theirs)));
    }

    private NamedAmounts merged(NamedAmounts other, LongBinaryOperator operator) {
        if (Arrays.equals(names, other.names)) { // The usual case, for each allocation on a node.
            long[] results = new long[names.length];
            boolean hasZero = false;
            for (int i = 0; i < results.length; i++) {
                results[i] = operator.applyAsLong(amounts[i], other.amounts[i]);
                hasZero |= results[i] == 0;
            }
            if (!hasZero && results.length > 0) {
                return new NamedAmounts(names, results);
            }
        }
        String[] allNames = new String[names.length + other.names.length];
        long[] results = new long[allNames.length];
        int count = 0;
        for (int left = 0, right = 0; left < names.length || right < other.names.length; ) {
            int order = left == names.length
                    ? 1
                    : right == other.names.length ? -1 : names[left].compareTo(other.names[right]);
            allNames[count] = order <= 0 ? names[left] : other.names[right];
            results[count] =
                    operator.applyAsLong(order <= 0 ? amounts[left++] : 0, order >= 0 ? other.amounts[right++] : 0);
            count += results[count] == 0 ? 0 : 1;
        }
        return count == 0 ? NONE : new NamedAmounts(Arrays.copyOf(allNames, count), Arrays.copyOf(results, count));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof NamedAmounts that
                        && Arrays.equals(amounts, that.amounts)
                        && Arrays.equals(names, that.names));
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(names) + Arrays.hashCode(amounts);
    }

    /** In words: {@code 4000 iops, 800 mbit}. */
    @Override
    public String toString() {
        return IntStream.range(0, names.length)
                .mapToObj(i -> amounts[i] + " " + names[i])
                .collect(Collectors.joining(", "));
    }
}
