package dev.steppe.client.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A map of templates whose values are of one type, so that an absent key has the zero of that type: in a map of texts,
 * the empty text. In every other map an absent key has no value. A template changes only its own copy.
 */
public final class TypedMap extends TreeMap<String, @Nullable Object> {
    private static final long serialVersionUID = 1L;

    private final transient Object zero;
    private final boolean isNil;

    private TypedMap(Object zero, boolean isNil) {
        this.zero = zero;
        this.isNil = isNil;
    }

    /** An empty map of texts. */
    public static TypedMap ofTexts() {
        return new TypedMap("", false);
    }

    /** The texts of a JSON object; nil if it is none. */
    public static TypedMap ofTexts(JsonNode object) {
        return of(object, value -> value.asText(""));
    }

    /** An empty map of lists. */
    public static TypedMap ofLists() {
        return new TypedMap(NilList.INSTANCE, false);
    }

    /** An empty map of maps. */
    public static TypedMap ofMaps() {
        return new TypedMap(new TypedMap(RecordValue.NIL, true), false);
    }

    /** The fields of a JSON object, or nil if it is none. The zero is the conversion of a missing node. */
    public static TypedMap of(JsonNode object, Function<JsonNode, Object> conversion) {
        TypedMap map = new TypedMap(conversion.apply(MissingNode.getInstance()), !object.isObject());
        object.forEachEntry((name, value) -> map.put(name, conversion.apply(value)));
        return map;
    }

    /** An empty map of the same type. */
    public TypedMap emptyCopy() {
        return new TypedMap(zero, isNil);
    }

    /** The value of an absent key. */
    public Object zero() {
        return zero instanceof TypedMap map ? map.emptyCopy() : zero;
    }

    /** Whether JSON has {@code null} for it. */
    public boolean isNil() {
        return isNil && isEmpty();
    }
}
