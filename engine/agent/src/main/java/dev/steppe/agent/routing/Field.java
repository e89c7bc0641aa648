package dev.steppe.agent.routing;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A field of a request's body that a route declares. {@link InputCheck} rejects every other field that has a value.
 *
 * @param name as documented; requests may write it in any case
 * @param type of its value, unless that is null
 * @param use what becomes of the value
 * @param detail the parameter for {@link Use#PATH} and {@link Use#QUERY}; otherwise why the field has no effect
 * @param fields of an object, or of each object in a list; empty if the route reads the whole value
 */
public record Field(String name, Type type, Use use, String detail, List<Field> fields) {
    /** A type of JSON. */
    enum Type {
        BOOLEAN("true or false"),
        INTEGER("a whole number"),
        STRING("a text"),
        ARRAY("a list"),
        OBJECT("an object"),
        /** The route checks the type. */
        ANY("");

        private final String description;

        Type(String description) {
            this.description = description;
        }

        String description() {
            return description;
        }
    }

    /** What becomes of a value. */
    public enum Use {
        /** The route reads it. */
        READ,
        /** It repeats a parameter of the path, and is rejected if it differs. */
        PATH,
        /** It requests something that has no effect here, and the response carries a warning. */
        WARNED,
        /** It requests nothing, whatever its value. */
        INERT,
        /** It stands for a parameter of the query, and is rejected if that has another value. */
        QUERY
    }

    public static Field flag(String name) {
        return read(name, Type.BOOLEAN);
    }

    public static Field number(String name) {
        return read(name, Type.INTEGER);
    }

    public static Field text(String name) {
        return read(name, Type.STRING);
    }

    /** A list; of objects with {@code fields}, if there are any. */
    public static Field list(String name, Field... fields) {
        return read(name, Type.ARRAY, fields);
    }

    /** An object with {@code fields}; without any, the route reads all of it. */
    public static Field object(String name, Field... fields) {
        return read(name, Type.OBJECT, fields);
    }

    /** A value whose type the route checks. */
    public static Field any(String name) {
        return read(name, Type.ANY);
    }

    private static Field read(String name, Type type, Field... fields) {
        return new Field(name, type, Use.READ, "", List.of(fields));
    }

    /** Repeats {@code parameter} of the path. */
    public static Field ofPath(String name, String parameter) {
        return new Field(name, Type.STRING, Use.PATH, parameter, List.of());
    }

    /** Stands for {@code parameter} of the query. */
    public static Field ofQuery(String name, String parameter) {
        return new Field(name, Type.STRING, Use.QUERY, parameter, List.of());
    }

    /** Has no effect, for {@code reason}; for what Nomad's tools send and a refusal would only hinder. */
    public static Field warned(String name, String reason) {
        return new Field(name, Type.ANY, Use.WARNED, reason, List.of());
    }

    /** Requests nothing, for {@code reason}. */
    public static Field inert(String name, String reason) {
        return new Field(name, Type.ANY, Use.INERT, reason, List.of());
    }

    /** Set by the server; clients send it back with an object that they have read. */
    public static Field computed(String name) {
        return inert(name, "set by the server");
    }

    /** The field that {@code written} names, in any case; null if there is none. */
    static @Nullable Field find(List<Field> fields, String written) {
        for (Field field : fields) {
            if (field.name.equalsIgnoreCase(written)) {
                return field;
            }
        }
        return null;
    }
}
