package dev.steppe.model.job;

import dev.steppe.base.Internal;
import dev.steppe.model.field.Field;
import dev.steppe.model.field.Fields;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An optional field of a job, group, task or node, with the names that users write. {@link SpecSettings} declares all
 * of them. Immutable, and compared by identity.
 *
 * <p>Nomad's tools and the JSON of the records have no room for further fields, so every setting also has a
 * <em>spelling</em>: one or more entries of the meta, such as {@code steppe_max_losses = "3"}.
 */
@Internal
public final class Setting<T> {
    /** The prefix of every key that spells a setting. */
    public static final String KEY_PREFIX = "steppe_";

    /** Which methods of the record show the spelling. */
    enum Shown {
        /** No method shows the spelling. This holds for every setting that came after 1.1. */
        NOWHERE,
        /** {@code meta()} shows the spelling, as in earlier releases. */
        IN_META,
        /**
         * {@code meta()} and {@code labels()} show the spelling, as in earlier releases, and so a change counts as the
         * change of a label.
         */
        AS_LABEL
    }

    private final SettingSet set;
    private final Field<T> field;
    private final SettingType<T> type;
    private final List<String> path;
    private final String key;
    private final Shown shown;
    private final boolean changesInPlace;

    private Setting(Builder<T> builder, Field<T> field) {
        this.field = field;
        set = builder.set;
        type = builder.type;
        path = builder.path.isEmpty() ? List.of() : List.of(builder.path.split("\\.", -1));
        key = builder.key.isEmpty() ? KEY_PREFIX + String.join("_", path) : builder.key;
        shown = builder.shown;
        changesInPlace = builder.changesInPlace;
    }

    /** The settings of the same kind of record. */
    public SettingSet set() {
        return set;
    }

    /** Its tag, codec, default and level. */
    public Field<T> field() {
        return field;
    }

    public SettingType<T> type() {
        return type;
    }

    /** Its attribute in job files, after the name of its block if it has one; empty if only the meta can state it. */
    public List<String> path() {
        return path;
    }

    /** The name of the setting in messages: its path in job files, or else its key. */
    public String name() {
        return path.isEmpty() ? key : String.join(".", path);
    }

    /** The key of its spelling. The keys of named amounts begin with this text, and end with the name. */
    public String key() {
        return key;
    }

    /** Whether {@code metaKey} belongs to its spelling. */
    public boolean hasKey(String metaKey) {
        return type.kind() == SettingType.Kind.AMOUNTS ? metaKey.startsWith(key) : metaKey.equals(key);
    }

    /** Whether a key of {@code meta} belongs to its spelling. */
    boolean hasKeyIn(SortedMap<String, String> meta) {
        for (String metaKey : meta.keySet()) {
            if (hasKey(metaKey)) {
                return true;
            }
        }
        return false;
    }

    /** Whether {@code meta()} shows its spelling. */
    public boolean isShown() {
        return shown != Shown.NOWHERE;
    }

    boolean isLabel() {
        return shown == Shown.AS_LABEL;
    }

    /** Whether running allocations go on when the value changes. */
    boolean changesInPlace() {
        return changesInPlace;
    }

    /** The entries that spell {@code value}; none for the default. */
    SortedMap<String, String> spelling(T value) {
        SortedMap<String, String> entries = new TreeMap<>();
        if (!value.equals(field.defaultValue())) {
            type.spell(value, key, entries);
        }
        return entries;
    }

    /** The entries that spell its value in {@code fields}. */
    SortedMap<String, String> spellingOf(Fields fields) {
        return spelling(fields.get(field));
    }

    /** Adds the spelling of its value in {@code fields}, which is not the default. Returns whether it is valid. */
    boolean spellInto(Map<String, String> entries, Fields fields) {
        return type.spell(fields.get(field), key, entries);
    }

    /** The entries of {@code meta} that have its keys, whether they are valid or not. */
    SortedMap<String, String> entriesIn(SortedMap<String, String> meta) {
        SortedMap<String, String> entries = new TreeMap<>();
        for (Map.Entry<String, String> entry : meta.entrySet()) {
            if (hasKey(entry.getKey())) {
                entries.put(entry.getKey(), entry.getValue());
            }
        }
        return entries;
    }

    /** What to do about an entry with one of its keys; empty if the entry is valid. */
    String violation(String metaKey, String text) {
        return type.violation(metaKey.substring(key.length()), text);
    }

    /** The value that the valid entries of {@code meta} spell; the default if there are none. */
    public T spelledBy(SortedMap<String, String> meta) {
        SortedMap<String, String> bySuffix = null;
        for (Map.Entry<String, String> entry : meta.entrySet()) {
            if (hasKey(entry.getKey())
                    && violation(entry.getKey(), entry.getValue()).isEmpty()) {
                bySuffix = bySuffix == null ? new TreeMap<>() : bySuffix;
                bySuffix.put(entry.getKey().substring(key.length()), entry.getValue());
            }
        }
        return bySuffix == null ? field.defaultValue() : type.parse(bySuffix);
    }

    /** {@code fields} with the value that {@code meta} spells. */
    Fields readInto(Fields fields, SortedMap<String, String> meta) {
        return fields.with(field, spelledBy(meta));
    }

    /** {@code fields} with the value that {@code source} has. */
    Fields copyInto(Fields fields, Fields source) {
        return fields.with(field, source.get(field));
    }

    /** The first invalid entry of its spelling in {@code meta}, as {@code KEY: what to do}; empty if all are valid. */
    public String violationIn(SortedMap<String, String> meta) {
        int count = 0;
        for (Map.Entry<String, String> entry : meta.entrySet()) {
            if (hasKey(entry.getKey())) {
                String violation = ++count > AmountRules.NAMES_MAX
                        ? "name at most " + AmountRules.NAMES_MAX + " amounts"
                        : violation(entry.getKey(), entry.getValue());
                if (!violation.isEmpty()) {
                    return entry.getKey() + ": " + violation;
                }
            }
        }
        return "";
    }

    @Override
    public String toString() {
        return name();
    }

    /** By default, a change of the setting replaces the allocations that it concerns. */
    static final class Builder<T> {
        private final SettingSet set;
        private final int tag;
        private final String path;
        private final SettingType<T> type;
        private final T defaultValue;
        private String key = "";
        private Shown shown = Shown.NOWHERE;
        private boolean changesInPlace;

        Builder(SettingSet set, int tag, String path, SettingType<T> type, T defaultValue) {
            this.set = set;
            this.tag = tag;
            this.path = path;
            this.type = type;
            this.defaultValue = defaultValue;
        }

        /** Running allocations go on when the value changes. */
        Builder<T> inPlace() {
            changesInPlace = true;
            return this;
        }

        /** Sets the meta key of a setting that has no attribute in job files. */
        Builder<T> spelled(String ownKey) {
            key = ownKey;
            return this;
        }

        /** Declares a setting of release 1.1 or before, which those releases stored as entries of the meta. */
        Builder<T> released(Shown where, String releasedKey) {
            shown = where;
            key = releasedKey;
            return this;
        }

        /**
         * Ends the declaration. A region below {@code level} refuses the setting.
         *
         * @param action completes "this region cannot … yet"
         */
        Setting<T> since(int level, String action) {
            return set.add(new Setting<>(this, set.fields().declare(tag, type.codec(), defaultValue, level, action)));
        }

        /** Ends the declaration of a released setting that no region refuses. */
        Setting<T> atEveryLevel() {
            return since(0, "");
        }
    }
}
