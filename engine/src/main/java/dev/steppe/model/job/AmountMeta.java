package dev.steppe.model.job;

import dev.steppe.base.Internal;
import dev.steppe.base.Required;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How named amounts are spelled in the meta of nodes and tasks, where Nomad's tools and the stored formats carry them.
 * The constructors of these records translate the spelling; everything else reads their fields.
 */
@Internal
public enum AmountMeta {
    /** What a node has, or a task needs of its node. */
    OF_NODE("steppe_amount_"),
    /** What a task needs of a limit of the region. */
    OF_REGION("steppe_limit_");

    /** What every key begins with that spells a setting. */
    public static final String KEY_PREFIX = "steppe_";

    /** In the meta of a group: {@code true} lets its disk count in the score. */
    public static final String SCORES_DISK = "steppe_score_disk";

    /** The most names of a node, a group or a quota. */
    public static final int NAMES_MAX = 128;

    private static final int NAME_MAX_CHARS = 64;
    private static final int DIGITS_MAX = 13;
    private static final List<String> BUILT_IN = List.of("count", "cpu", "cores", "memory", "disk");

    private final String prefix;

    AmountMeta(String prefix) {
        this.prefix = prefix;
    }

    /** False if no key of {@code meta} concerns the scheduler, as is the rule. Allocates nothing. */
    public static boolean mayHaveSettings(SortedMap<String, String> meta) {
        return !meta.isEmpty() && meta.lastKey().compareTo(KEY_PREFIX) >= 0;
    }

    /** The key of the amount with this name. */
    public String keyOf(String name) {
        return prefix + name;
    }

    /** The valid amounts of {@code meta}; an earlier release may have stored others. */
    public NamedAmounts in(SortedMap<String, String> meta) {
        NamedAmounts sum = NamedAmounts.NONE;
        if (mayHaveSettings(meta)) {
            for (Map.Entry<String, String> entry : meta.entrySet()) {
                if (entry.getKey().startsWith(prefix) && violation(entry).isEmpty()) {
                    sum = sum.plus(NamedAmounts.of(entry.getKey().substring(prefix.length()), parse(entry.getValue())));
                }
            }
        }
        return sum;
    }

    /** {@code meta} with each of {@code amounts} for which it has no key yet; invalid amounts are spelled too. */
    public SortedMap<String, String> spelledIn(SortedMap<String, String> meta, @Nullable NamedAmounts amounts) {
        if (amounts == null || amounts.isEmpty()) {
            return meta;
        }
        SortedMap<String, String> all = new TreeMap<>(meta);
        for (int i = 0; i < amounts.size(); i++) {
            all.putIfAbsent(keyOf(amounts.nameAt(i)), Long.toString(amounts.amountAt(i)));
        }
        return all.size() == meta.size() ? meta : OrderedCopy.of(all);
    }

    /** {@code meta} without its valid amounts. */
    public SortedMap<String, String> without(SortedMap<String, String> meta) {
        if (!mayHaveSettings(meta)) {
            return meta;
        }
        SortedMap<String, String> rest = new TreeMap<>(meta);
        rest.entrySet()
                .removeIf(entry -> isKey(entry.getKey()) && violation(entry).isEmpty());
        return OrderedCopy.of(rest);
    }

    /** {@code meta} without a spelling that would override {@code amounts}. */
    public SortedMap<String, String> clearedFor(SortedMap<String, String> meta, NamedAmounts amounts) {
        return in(meta).equals(Required.value("amounts", amounts)) ? meta : without(meta);
    }

    /** A copy of {@code meta} with this amount; throws IllegalArgumentException if name or amount is invalid. */
    public SortedMap<String, String> with(SortedMap<String, String> meta, String name, long amount) {
        check(name, amount);
        SortedMap<String, String> all = new TreeMap<>(meta);
        all.put(keyOf(name), Long.toString(amount));
        return all;
    }

    /** Throws IllegalArgumentException if name or amount is invalid. */
    public static void check(String name, long amount) {
        String violation = violation(Required.value("name", name), amount);
        if (!violation.isEmpty()) {
            throw new IllegalArgumentException(
                    "the amount " + amount + " of \"" + name + "\" is invalid: " + violation);
        }
    }

    /** Throws IllegalArgumentException if the name is invalid. */
    public static void checkName(String name) {
        String violation = violation(Required.value("name", name), 0);
        if (!violation.isEmpty()) {
            throw new IllegalArgumentException("the amount \"" + name + "\" is invalid: " + violation);
        }
    }

    /** The names of the valid amounts of {@code meta}, also of those that are 0. */
    public List<String> namesIn(SortedMap<String, String> meta) {
        return !mayHaveSettings(meta)
                ? List.of()
                : meta.entrySet().stream()
                        .filter(entry ->
                                isKey(entry.getKey()) && violation(entry).isEmpty())
                        .map(entry -> entry.getKey().substring(prefix.length()))
                        .toList();
    }

    /** Whether {@code key} names such an amount, valid or not. */
    public boolean isKey(String key) {
        return key.startsWith(prefix);
    }

    /** The first invalid amount of {@code meta}, as {@code KEY: what to do}; empty if all are valid. */
    public String violation(SortedMap<String, String> meta) {
        int count = 0;
        for (Map.Entry<String, String> entry : meta.entrySet()) {
            if (isKey(entry.getKey())) {
                String violation = ++count > NAMES_MAX ? "name at most " + NAMES_MAX + " amounts" : violation(entry);
                if (!violation.isEmpty()) {
                    return entry.getKey() + ": " + violation;
                }
            }
        }
        return "";
    }

    private String violation(Map.Entry<String, String> entry) {
        return violation(entry.getKey().substring(prefix.length()), parse(entry.getValue()));
    }

    /** What to do about an invalid name or amount; empty if both are valid. */
    public static String violation(String name, long amount) {
        boolean isPlain = !name.isEmpty() && name.length() <= NAME_MAX_CHARS;
        for (int i = 0; isPlain && i < name.length(); i++) {
            char c = name.charAt(i);
            isPlain = c == '_' || c == '-' || (c < 128 && Character.isLetterOrDigit(c));
        }
        if (!isPlain) {
            return "name it with 1 to " + NAME_MAX_CHARS + " letters, digits, dashes or underscores";
        } else if (BUILT_IN.contains(name)) {
            return name + " is built in; choose another name";
        }
        return amount < 0 || amount > NamedAmounts.MAX ? "write a whole number from 0 to " + NamedAmounts.MAX : "";
    }

    /** -1 unless the text is a decimal number that is short enough. */
    public static long parse(String text) {
        String digits = text.strip();
        boolean isNumber = !digits.isEmpty() && digits.length() <= DIGITS_MAX;
        for (int i = 0; isNumber && i < digits.length(); i++) {
            isNumber = digits.charAt(i) >= '0' && digits.charAt(i) <= '9';
        }
        return isNumber ? Long.parseLong(digits) : -1;
    }
}
