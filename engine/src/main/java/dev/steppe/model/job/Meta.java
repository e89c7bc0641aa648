package dev.steppe.model.job;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.ArraySortedMap;
import dev.steppe.base.Internal;
import dev.steppe.base.Required;
import dev.steppe.model.field.Field;
import dev.steppe.model.field.Fields;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The labels and the {@linkplain Setting settings} of a job, group, task or node. These records were released and get
 * no further components, so their {@code meta} is an instance of this class and carries their optional fields.
 * Immutable.
 *
 * <p>As a map, it has the labels and the spellings of the settings that 1.1 has released, exactly as a user wrote them.
 * Later settings are not entries of the map. They still count when two instances of this class are compared, so that
 * records which differ in any setting are unequal.
 */
@Internal
public final class Meta extends ArraySortedMap<String> {
    private final SettingSet set;
    private final Fields fields;

    /** The two parts of the stored form. */
    @Internal
    public record Stored(SortedMap<String, String> labels, Fields fields) {}

    /** {@code entries} is an ordered copy, and spells the values that {@code fields} has for shown settings. */
    Meta(SettingSet set, SortedMap<String, String> entries, Fields fields) {
        super(entries);
        this.set = set;
        this.fields = fields;
    }

    SettingSet set() {
        return set;
    }

    /** The value of a setting of this kind of record. Allocates nothing. */
    public <T> T valueOf(Setting<T> setting) {
        return fields.get(setting.field());
    }

    /** The settings that differ from their defaults. */
    public Fields fields() {
        return fields;
    }

    /**
     * A copy with another value of a setting.
     *
     * @throws IllegalArgumentException if the value is invalid
     */
    public <T> Meta with(Setting<T> setting, T value) {
        SortedMap<String, String> spelling = setting.spelling(Required.value(setting.name(), value));
        if (!setting.spelledBy(spelling).equals(value)) {
            throw new IllegalArgumentException(setting + " cannot be " + value + "; " + setting.violationIn(spelling));
        }
        SortedMap<String, String> entries = new TreeMap<>(this);
        entries.keySet().removeIf(setting::hasKey);
        if (setting.isShown()) {
            entries.putAll(spelling);
        }
        return new Meta(set, OrderedCopy.of(entries), fields.with(setting.field(), value));
    }

    /**
     * A copy with another value of a setting that holds bytes and is not an entry of the map. All bytes are valid, so
     * they are not spelled.
     */
    public Meta withBytes(Setting<Opaque> setting, Opaque value) {
        return new Meta(set, this, fields.with(setting.field(), value));
    }

    /**
     * A copy with the value of a component of the released record; an existing entry with the same key takes
     * precedence. An invalid value is spelled too, for the rules of submission to refuse. Allocates nothing if there is
     * nothing to add.
     */
    public <T> Meta withComponent(Setting<T> setting, T value) {
        if (value.equals(valueOf(setting)) || value.equals(setting.field().defaultValue())) {
            return this;
        }
        SortedMap<String, String> entries = setting.spelling(value);
        entries.putAll(this);
        return entries.size() == size() ? this : withEntries("meta", entries);
    }

    /**
     * A copy without the valid entries that would override {@code value}, the new value of a component of the released
     * record.
     */
    public <T> Meta clearedFor(Setting<T> setting, T value) {
        if (valueOf(setting).equals(Required.value(setting.name(), value))) {
            return this;
        }
        SortedMap<String, String> entries = new TreeMap<>(this);
        entries.entrySet()
                .removeIf(entry -> setting.hasKey(entry.getKey())
                        && setting.violation(entry.getKey(), entry.getValue()).isEmpty());
        return withEntries("meta", entries);
    }

    /** The meta with exactly these entries. The settings that are not entries of the map stay as they are. */
    public Meta withEntries(String what, SortedMap<String, String> given) {
        Fields hidden = hidden();
        return given instanceof Meta other && other.set == set && other.hidden().equals(hidden)
                ? other
                : set.of(Required.map(what, given), hidden);
    }

    /** An equal meta, which shares the keys of {@code sibling} if they are alike. */
    @SuppressWarnings("ReferenceEquality") // Only another object is worth wrapping.
    Meta sharingKeys(Meta sibling) {
        SortedMap<String, String> shared = isEmpty() ? this : sharingKeys(this, sibling);
        return shared == this ? this : new Meta(set, shared, fields);
    }

    /** The entries without the valid spellings of settings. */
    public SortedMap<String, String> labels() {
        if (!SettingSet.mayHaveSettings(this)) {
            return OrderedCopy.of(this);
        }
        SortedMap<String, String> labels = new TreeMap<>(this);
        labels.entrySet().removeIf(entry -> {
            Setting<?> setting = set.withKey(entry.getKey());
            return setting != null
                    && setting.isShown()
                    && !setting.isLabel()
                    && setting.violation(entry.getKey(), entry.getValue()).isEmpty();
        });
        return OrderedCopy.of(labels);
    }

    /** The entries with the spellings of all settings, from which {@link SettingSet#read} makes an equal meta. */
    @JsonValue
    public SortedMap<String, String> spelledOut() {
        Fields hidden = hidden();
        if (hidden.isEmpty()) {
            return OrderedCopy.of(this);
        }
        SortedMap<String, String> entries = new TreeMap<>(this);
        set.all().forEach(setting -> entries.putAll(setting.spellingOf(hidden)));
        return OrderedCopy.of(entries);
    }

    /**
     * What is stored at {@code level}. From level 5 on, the settings are fields and not labels. But a spelling that a
     * field could not show again, such as {@code a, b} for {@code a,b}, stays as its user wrote it.
     */
    public Stored stored(int level) {
        Fields tagged = hidden();
        if (level < Field.TAGGED_LEVEL) {
            return new Stored(this, tagged);
        }
        SortedMap<String, String> labels = new TreeMap<>(this);
        for (Setting<?> setting : set.all()) {
            if (setting.isShown()
                    && fields.has(setting.field())
                    && setting.spellingOf(fields).equals(setting.entriesIn(this))) {
                tagged = setting.copyInto(tagged, fields);
                labels.keySet().removeIf(setting::hasKey);
            }
        }
        return new Stored(labels, tagged);
    }

    /** A copy without the settings that a reader of {@code level} could not decode. */
    Meta readableAt(int level) {
        Fields hidden = hidden();
        return hidden.firstAbove(level) == null ? this : set.of(this, hidden.only(field -> field.level() <= level));
    }

    /** Whether the settings differ in a way that replaces allocations. A change of a label is not looked at. */
    public boolean differsDestructivelyFrom(Meta other) {
        for (int i = fields.equals(other.fields) ? set.all().size() : 0;
                i < set.all().size();
                i++) {
            Setting<?> setting = set.all().get(i);
            if (!setting.changesInPlace()
                    && !setting.isLabel()
                    && !valueOf(setting).equals(other.valueOf(setting))) {
                return true;
            }
        }
        return false;
    }

    /** The settings that are not entries of the map. Allocates nothing if there are none. */
    Fields hidden() {
        Fields hidden = Fields.NONE;
        for (int i = fields.isEmpty() ? set.all().size() : 0; i < set.all().size(); i++) {
            hidden = set.all().get(i).isShown() ? hidden : set.all().get(i).copyInto(hidden, fields);
        }
        return hidden;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (super.equals(other) && (!(other instanceof Meta that) || hidden().equals(that.hidden())));
    }

    @Override
    @SuppressWarnings("RedundantOverride") // Stated because equals is overridden; equal maps need equal codes.
    public int hashCode() {
        return super.hashCode();
    }

    @Override
    public String toString() {
        return hidden().isEmpty() ? super.toString() : spelledOut().toString();
    }
}
