package dev.steppe.model.job;

import dev.steppe.base.Internal;
import java.util.SortedMap;
import java.util.TreeMap;

/** How {@link TaskGroup#maxLosses()} is spelled in the meta of a group. Stateless, any thread. */
@Internal
public final class LossMeta {
    /** The key in the meta of a group. */
    public static final String KEY = "steppe_max_losses";

    /** The highest bound. */
    public static final int MAX = 1_000_000;

    private LossMeta() {}

    /** Whether a group of the job bounds its losses. */
    public static boolean isUsedBy(Job job) {
        return job.groups().stream().anyMatch(group -> group.maxLosses() > 0);
    }

    /** The bound that {@code meta} spells; 0 if it has none, or an invalid one. */
    static int in(SortedMap<String, String> meta) {
        String text = meta.isEmpty() ? null : meta.get(KEY);
        long bound = text == null ? 0 : AmountMeta.parse(text);
        return bound > 0 && bound <= MAX ? (int) bound : 0;
    }

    /** {@code meta} with the bound, unless it has the key already. An invalid bound is spelled too, to be refused. */
    static SortedMap<String, String> spelledIn(SortedMap<String, String> meta, int bound) {
        return bound == 0 || meta.containsKey(KEY) ? meta : OrderedCopy.with(meta, KEY, Integer.toString(bound));
    }

    static SortedMap<String, String> without(SortedMap<String, String> meta) {
        if (!meta.containsKey(KEY)) {
            return meta;
        }
        SortedMap<String, String> rest = new TreeMap<>(meta);
        rest.remove(KEY);
        return OrderedCopy.of(rest);
    }
}
