package dev.steppe.jobspec;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A JSON value and its position in the document. Numbers keep their digits as written. */
public sealed interface Json {
    /** The position of the value's first character. */
    Place place();

    /** The kind of value, as worded in messages. */
    String kind();

    /** Whether the value is null, false, 0 or empty. */
    boolean isEmpty();

    /** Line and column, from 1. */
    record Place(int line, int column) {
        /** The first character of a document. */
        static final Place START = new Place(1, 1);
    }

    /** An object; fields are in document order and names are unique. */
    record Obj(Map<String, Json> fields, Place place) implements Json {
        /**
         * The spelling of field {@code name} in the document. Letter case matters only if several fields differ by
         * nothing else.
         */
        String written(String name) {
            return fields.containsKey(name) ? name : otherSpelling(name);
        }

        /** The same if no field has exactly that name. */
        String otherSpelling(String name) {
            if (fields instanceof FieldMap parsed) {
                return parsed.spellingOf(name);
            }
            for (String other : fields.keySet()) {
                if (other.equalsIgnoreCase(name)) {
                    return other;
                }
            }
            return name;
        }

        /** The field {@code name}, in any letter case; null if absent. */
        public @Nullable Json field(String name) {
            Json exact = fields.get(name);
            if (exact != null) {
                return exact;
            }
            String other = otherSpelling(name);
            return other.equals(name) ? null : fields.get(other);
        }

        /** The object as compact text. */
        public String text() {
            return JsonText.compact(fields);
        }

        @Override
        public String kind() {
            return "an object";
        }

        @Override
        public boolean isEmpty() {
            return fields.values().stream().allMatch(Json::isEmpty);
        }
    }

    /** An array. */
    record Arr(List<Json> items, Place place) implements Json {
        @Override
        public String kind() {
            return "a list";
        }

        @Override
        public boolean isEmpty() {
            return items.isEmpty();
        }
    }

    /** A string, well-formed Unicode. */
    record Text(String value, Place place) implements Json {
        @Override
        public String kind() {
            return "a text";
        }

        @Override
        public boolean isEmpty() {
            return value.isEmpty();
        }
    }

    /** A number as written. */
    record Num(String digits, Place place) implements Json {
        @Override
        public String kind() {
            return "a number";
        }

        @Override
        public boolean isEmpty() {
            return digits.equals("0");
        }
    }

    /** A boolean. */
    record Bool(boolean value, Place place) implements Json {
        @Override
        public String kind() {
            return value ? "true" : "false";
        }

        @Override
        public boolean isEmpty() {
            return !value;
        }
    }

    /** Null; treated as absent. */
    record Null(Place place) implements Json {
        @Override
        public String kind() {
            return "null";
        }

        @Override
        public boolean isEmpty() {
            return true;
        }
    }
}
