package dev.steppe.client.provider;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A value of templates with fixed fields, such as a service. Unlike with a map, reading another field is a fault, and
 * the fields keep their order. As a {@link Map} it has all fields, also the hidden ones. Immutable.
 */
public final class RecordValue extends AbstractMap<String, @Nullable Object> {
    /** Stands where a record is absent. It has no fields. */
    public static final RecordValue NIL = new Builder("nothing", true).build();

    private final String noun;
    private final boolean isPointer;
    private final List<Field> fields;
    private final Map<String, @Nullable Object> byName = new LinkedHashMap<>();

    /** Where a field appears when the whole record is written. */
    public enum Visibility {
        EVERYWHERE,
        /** JSON leaves it out while it is the empty text. */
        NOT_EMPTY_IN_JSON,
        ONLY_IN_JSON,
        NOT_IN_JSON,
        /** Nowhere, as Nomad has no such field; a template can only name it. */
        HIDDEN
    }

    /** A name with its value. */
    public record Field(String name, @Nullable Object value, Visibility visibility) {}

    private RecordValue(String noun, boolean isPointer, List<Field> fields) {
        this.noun = noun;
        this.isPointer = isPointer;
        this.fields = List.copyOf(fields);
        fields.forEach(field -> byName.putIfAbsent(field.name(), field.value()));
    }

    /**
     * Begins a record that {@code print} writes as Go writes a pointer, after an ampersand.
     *
     * @param noun for messages, such as "a service"
     */
    public static Builder pointer(String noun) {
        return new Builder(noun, true);
    }

    /** Begins a record that is written without an ampersand. */
    public static Builder plain(String noun) {
        return new Builder(noun, false);
    }

    /** What it is, for messages. */
    public String noun() {
        return noun;
    }

    /** Whether it was begun by {@link #pointer}. */
    public boolean isPointer() {
        return isPointer;
    }

    /** The fields that it has in JSON. */
    public List<Field> jsonFields() {
        return fields.stream()
                .filter(field -> switch (field.visibility()) {
                    case EVERYWHERE, ONLY_IN_JSON -> true;
                    case NOT_EMPTY_IN_JSON -> !"".equals(field.value());
                    case NOT_IN_JSON, HIDDEN -> false;
                })
                .toList();
    }

    /** The fields that it has when it is printed, and in YAML and TOML. */
    public List<Field> visibleFields() {
        return fields.stream()
                .filter(field ->
                        field.visibility() != Visibility.HIDDEN && field.visibility() != Visibility.ONLY_IN_JSON)
                .toList();
    }

    /** The same record with each value converted. */
    public RecordValue mapped(UnaryOperator<@Nullable Object> conversion) {
        return isEmpty()
                ? this
                : new RecordValue(
                        noun,
                        isPointer,
                        fields.stream()
                                .map(field ->
                                        new Field(field.name(), conversion.apply(field.value()), field.visibility()))
                                .toList());
    }

    /** The same record with another value in one of its fields. */
    public RecordValue with(String name, Object value) {
        return new RecordValue(
                noun,
                isPointer,
                fields.stream()
                        .map(field -> field.name().equals(name) ? new Field(name, value, field.visibility()) : field)
                        .toList());
    }

    @Override
    public Set<Entry<String, @Nullable Object>> entrySet() {
        return Collections.unmodifiableMap(byName).entrySet();
    }

    @Override
    public boolean containsKey(Object name) {
        return byName.containsKey(name);
    }

    @Override
    public @Nullable Object get(Object name) {
        return byName.get(name);
    }

    /** Collects the fields in their order. */
    public static final class Builder {
        private final String noun;
        private final boolean isPointer;
        private final List<Field> fields = new ArrayList<>();

        private Builder(String noun, boolean isPointer) {
            this.noun = noun;
            this.isPointer = isPointer;
        }

        /** Adds a field that appears everywhere. */
        public Builder add(String name, Object value) {
            return add(name, value, Visibility.EVERYWHERE);
        }

        /** Adds a field. */
        public Builder add(String name, Object value, Visibility visibility) {
            fields.add(new Field(name, value, visibility));
            return this;
        }

        /** Adds the texts that {@code json} has under these names; an absent one is empty. */
        public Builder texts(JsonNode json, String... names) {
            for (String name : names) {
                add(name, json.path(name).asText(""));
            }
            return this;
        }

        /** The same for whole numbers. */
        public Builder numbers(JsonNode json, String... names) {
            for (String name : names) {
                add(name, json.path(name).asLong());
            }
            return this;
        }

        /** The same for flags. */
        public Builder flags(JsonNode json, String... names) {
            for (String name : names) {
                add(name, json.path(name).asBoolean());
            }
            return this;
        }

        /** The record. */
        public RecordValue build() {
            return new RecordValue(noun, isPointer, fields);
        }
    }
}
