package dev.steppe.model.job;

import dev.steppe.base.EditDistance;
import dev.steppe.base.Internal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Warns of keys in a meta that begin like the spelling of a setting, but are none. They stay labels: a newer release
 * may know them, and an earlier one has stored them. Stateless, any thread.
 */
@Internal
public final class UnknownSettings {
    private static final int WARNINGS_MAX = 100;
    private static final int SHOWN_MAX_CHARS = 100;

    private UnknownSettings() {}

    /** One warning for each such key of the job, at most 100. Allocates nothing if no meta may have settings. */
    public static List<String> of(Job job) {
        if (!mayHaveAny(job)) {
            return List.of();
        }
        List<String> warnings = new ArrayList<>();
        Multiregion multiregion = job.multiregion();
        add("meta", job.meta().keySet(), multiregion != null, warnings);
        Lineage.Parameterized parameters = job.lineage().parameterized();
        if (parameters != null) {
            add("parameterized.meta_required", parameters.metaRequired(), false, warnings);
            add("parameterized.meta_optional", parameters.metaOptional(), false, warnings);
        }
        if (multiregion != null) {
            for (Multiregion.RegionSpec region : multiregion.regions()) {
                add("region \"" + region.name() + "\": meta", region.meta().keySet(), false, warnings);
            }
        }
        for (TaskGroup group : job.groups()) {
            String ofGroup = "group \"" + group.name() + "\"";
            add(ofGroup + ": meta", group.meta().keySet(), false, warnings);
            for (Task task : group.tasks()) {
                add(
                        ofGroup + ", task \"" + task.name() + "\": meta",
                        task.meta().keySet(),
                        false,
                        warnings);
            }
        }
        return Collections.unmodifiableList(warnings);
    }

    /**
     * One warning for each such key in the meta of a node. Each is the rest of a message that begins with the name of
     * that meta.
     */
    public static List<String> ofNode(Map<String, String> meta) {
        return meta.keySet().stream()
                .filter(key -> beginsLikeSetting(key) && SpecSettings.NODE.withKey(key) == null)
                .limit(WARNINGS_MAX)
                .map(key -> unknown(key, nearest(meant(key), List.of(SpecSettings.NODE), List.of())))
                .toList();
    }

    private static boolean mayHaveAny(Job job) {
        boolean mayHave = mayHaveAny(job.meta())
                || job.multiregion() != null
                || job.lineage().parameterized() != null;
        for (int i = 0; !mayHave && i < job.groups().size(); i++) {
            TaskGroup group = job.groups().get(i);
            mayHave = mayHaveAny(group.meta());
            for (int k = 0; !mayHave && k < group.tasks().size(); k++) {
                mayHave = mayHaveAny(group.tasks().get(k).meta());
            }
        }
        return mayHave;
    }

    private static boolean mayHaveAny(SortedMap<String, String> meta) {
        // Capitals sort first, so the usual meta needs no search for them.
        if (!meta.isEmpty() && meta.firstKey().compareTo("T") < 0) {
            return meta.keySet().stream().anyMatch(UnknownSettings::beginsLikeSetting);
        }
        return SettingSet.mayHaveSettings(meta)
                && meta.tailMap(Setting.KEY_PREFIX).firstKey().startsWith(Setting.KEY_PREFIX);
    }

    private static boolean beginsLikeSetting(String key) {
        String prefix = Setting.KEY_PREFIX;
        return key.startsWith(prefix)
                || (key.startsWith("S") && key.regionMatches(true, 0, prefix, 0, prefix.length()));
    }

    /** The key as it is compared with those of the settings. */
    private static String meant(String key) {
        return key.startsWith(Setting.KEY_PREFIX) ? shown(key) : shown(key).toLowerCase(Locale.ROOT);
    }

    /** A known key that is invalid or in the wrong meta gets no warning, since the job is refused for it. */
    private static void add(String where, Collection<String> keys, boolean hasStrategy, List<String> warnings) {
        for (String key : keys) {
            if (warnings.size() == WARNINGS_MAX || !beginsLikeSetting(key)) {
                continue;
            }
            Setting<?> setting = settingOf(key);
            if (setting != null) {
                if (!setting.isShown()) {
                    warnings.add(where + " has " + key + ", which is only a label there; set " + setting + " instead");
                }
            } else if (!StrategyFields.META_KEYS.contains(key)) {
                warnings.add(where + " "
                        + unknown(key, nearest(meant(key), SpecSettings.OF_JOBS, StrategyFields.META_KEYS)));
            } else if (!hasStrategy) {
                warnings.add(where + " has " + key + ", which has no effect there; set it in the meta of a job of"
                        + " several regions");
            }
        }
    }

    private static @Nullable Setting<?> settingOf(String key) {
        Setting<?> setting = null;
        for (int i = 0; setting == null && i < SpecSettings.OF_JOBS.size(); i++) {
            setting = SpecSettings.OF_JOBS.get(i).withKey(key);
        }
        return setting;
    }

    private static String unknown(String key, String nearest) {
        return "has " + shown(key) + ", which is no setting and only a label; did you mean " + nearest + "?";
    }

    private static String nearest(String key, List<SettingSet> sets, List<String> otherKeys) {
        Stream<String> keys = sets.stream()
                .flatMap(set -> set.all().stream())
                .map(setting -> setting.key() + (setting.type().kind() == SettingType.Kind.AMOUNTS ? nameIn(key) : ""));
        return Stream.concat(keys, otherKeys.stream())
                .min(Comparator.comparingInt(known -> EditDistance.withSwaps(key, known)))
                .orElseThrow();
    }

    /** What would be the name of the amount: {@code mbit} in {@code steppe_amounts_mbit} and {@code steppe_mbit}. */
    private static String nameIn(String key) {
        String rest = key.substring(Setting.KEY_PREFIX.length());
        String name = rest.substring(rest.indexOf('_') + 1);
        return name.isEmpty() ? "NAME" : name;
    }

    private static String shown(String key) {
        StringBuilder shown = new StringBuilder();
        key.codePoints()
                .limit(SHOWN_MAX_CHARS)
                .forEach(c -> shown.appendCodePoint(Character.isISOControl(c) ? '?' : c));
        return shown.toString();
    }
}
