package dev.steppe.model.job;

import dev.steppe.base.Internal;
import dev.steppe.base.Required;
import dev.steppe.model.field.FieldSet;
import dev.steppe.model.field.Fields;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one kind of record, and the place where a map of texts becomes its {@link Meta}. Filled while
 * {@link SpecSettings} is initialized; any thread may read it from then on.
 */
@Internal
public final class SettingSet {
    private final String record;
    private final FieldSet fields;
    private final Meta empty = new Meta(this, Collections.emptySortedMap(), Fields.NONE);
    private List<Setting<?>> all = List.of();

    /** @param record the record's name, and that of its block in job files */
    SettingSet(String record) {
        this.record = record;
        fields = new FieldSet("a " + record);
    }

    /**
     * Begins a declaration.
     *
     * @param path the attribute in job files, such as {@code max_losses}, or its block and attribute, such as
     *     {@code after.success}; empty if only the meta can state the setting
     */
    <T> Setting.Builder<T> declare(int tag, String path, SettingType<T> type, T defaultValue) {
        return new Setting.Builder<>(this, tag, path, type, defaultValue);
    }

    <T> Setting<T> add(Setting<T> setting) {
        List<Setting<?>> more = new ArrayList<>(all);
        more.add(setting);
        all = List.copyOf(more);
        return setting;
    }

    /** {@code job}, {@code group}, {@code task} or {@code node}. */
    public String record() {
        return record;
    }

    /** The tags and codecs of the settings. */
    public FieldSet fields() {
        return fields;
    }

    /** The settings, in the order of their declarations. */
    public List<Setting<?>> all() {
        return all;
    }

    /** The setting that {@code metaKey} spells; null if it spells none of these. */
    public @Nullable Setting<?> withKey(String metaKey) {
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).hasKey(metaKey)) {
                return all.get(i);
            }
        }
        return null;
    }

    /**
     * The meta of a record that a user or a document has stated, with every setting that it spells. An invalid spelling
     * stays a label, for the rules of submission to refuse.
     *
     * @param what names the argument if it is or contains null
     */
    public Meta read(String what, SortedMap<String, String> given) {
        if (given instanceof Meta meta && meta.set() == this) {
            return meta;
        }
        SortedMap<String, String> entries = Required.map(what, given);
        if (!mayHaveSettings(entries)) {
            return of(entries, Fields.NONE);
        }
        Fields values = Fields.NONE;
        SortedMap<String, String> shown = new TreeMap<>(entries);
        for (Setting<?> setting : all) {
            if (!setting.isShown() && setting.violationIn(entries).isEmpty()) {
                values = setting.readInto(values, entries);
                shown.keySet().removeIf(setting::hasKey);
            }
        }
        return of(shown.size() == entries.size() ? entries : OrderedCopy.of(shown), values);
    }

    /**
     * The meta that was {@linkplain Meta#stored stored} as these labels and fields. A label that a later release has
     * made the key of a setting stays a label.
     *
     * @throws IllegalArgumentException if a value is invalid, or if a label spells a field too
     */
    public Meta restore(SortedMap<String, String> labels, Fields tagged) {
        if (tagged.isEmpty()) {
            return of(labels, Fields.NONE);
        }
        SortedMap<String, String> entries = new TreeMap<>(labels);
        for (int i = 0; i < all.size(); i++) {
            Setting<?> setting = all.get(i);
            if (!tagged.has(setting.field())) {
                continue;
            }
            if (!setting.spellInto(setting.isShown() ? entries : new TreeMap<>(), tagged)) {
                throw new IllegalArgumentException(setting + " has an invalid value");
            } else if (setting.isShown() && mayHaveSettings(labels) && setting.hasKeyIn(labels)) {
                throw new IllegalArgumentException(setting + " is both a field and a label");
            }
        }
        return new Meta(this, OrderedCopy.of(entries), withShown(tagged, labels, shown -> !tagged.has(shown.field())));
    }

    /**
     * The meta of these ordered entries, with the shown settings that they spell, and the other settings from
     * {@code hidden}.
     */
    Meta of(SortedMap<String, String> entries, Fields hidden) {
        return entries.isEmpty() && hidden.isEmpty()
                ? empty
                : new Meta(this, entries, withShown(hidden, entries, shown -> true));
    }

    private Fields withShown(Fields values, SortedMap<String, String> entries, Predicate<Setting<?>> isRead) {
        Fields more = values;
        for (int i = mayHaveSettings(entries) ? 0 : all.size(); i < all.size(); i++) {
            Setting<?> setting = all.get(i);
            more = setting.isShown() && isRead.test(setting) ? setting.readInto(more, entries) : more;
        }
        return more;
    }

    /** False if no key of {@code meta} spells a setting, which is the usual case. Allocates nothing. */
    public static boolean mayHaveSettings(SortedMap<String, String> meta) {
        return !meta.isEmpty() && meta.lastKey().compareTo(Setting.KEY_PREFIX) >= 0;
    }
}
