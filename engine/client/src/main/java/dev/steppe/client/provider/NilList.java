package dev.steppe.client.provider;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.AbstractList;
import java.util.List;

/** The empty list that templates write to JSON as {@code null}, as Go does with a list that was never made. */
public final class NilList extends AbstractList<Object> {
    public static final NilList INSTANCE = new NilList();

    private NilList() {}

    /** The texts of a JSON array; nil if it is none. */
    public static List<?> orTexts(JsonNode array) {
        return array.isArray() ? array.valueStream().map(JsonNode::asText).toList() : INSTANCE;
    }

    /** The list; nil if it is empty. */
    public static List<?> ifEmpty(List<?> list) {
        return list.isEmpty() ? INSTANCE : list;
    }

    @Override
    public Object get(int index) {
        throw new IndexOutOfBoundsException(index);
    }

    @Override
    public int size() {
        return 0;
    }
}
