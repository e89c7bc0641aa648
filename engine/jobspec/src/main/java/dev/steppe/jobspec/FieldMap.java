package dev.steppe.jobspec;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The fields of an object in a {@link JsonIndex}, in document order. Each access decodes its value. Immutable. */
final class FieldMap extends AbstractMap<String, Json> {
    private final JsonIndex index;
    private final int entry;
    private final int endEntry;
    private final int count;
    /** The {@link #markOf marks} of the names whose value is not null. */
    private final long valueMarks;
    /** The marks of all names, so that most names that are absent need no search. */
    private final long nameMarks;

    FieldMap(JsonIndex index, int entry) {
        this.index = index;
        this.entry = entry;
        endEntry = index.next(entry);
        int fieldCount = 0;
        long marks = 0;
        long allMarks = 0;
        for (int field = JsonIndex.firstChild(entry); field < endEntry; field = index.next(field)) {
            fieldCount++;
            long mark = index.nameMark(field);
            allMarks |= mark;
            marks |= index.isNull(field) ? 0 : mark;
        }
        nameMarks = allMarks;
        count = fieldCount;
        valueMarks = marks;
    }

    /** One bit, which is equal for names that differ only in letter case. */
    static long markOf(String name) {
        return markOf(name.isEmpty() ? 0 : name.codePointAt(0), name.length());
    }

    static long markOf(int initial, int length) {
        int folded = initial < 0x80 ? initial | 0x20 : Character.toLowerCase(Character.toUpperCase(initial));
        return 1L << (folded + 7 * length);
    }

    /** The marks of the fields whose value is not null. */
    static long valueMarksOf(Map<String, Json> fields) {
        if (fields instanceof FieldMap indexed) {
            return indexed.valueMarks;
        }
        long marks = 0;
        if (!fields.isEmpty()) {
            for (Entry<String, Json> field : fields.entrySet()) {
                marks |= field.getValue() instanceof Json.Null ? 0 : markOf(field.getKey());
            }
        }
        return marks;
    }

    /** Like {@code forEach}, but may skip a null that has no position and cannot hide another spelling of its name. */
    static void forEachSet(Map<String, Json> fields, BiConsumer<String, Json> action) {
        if (fields instanceof FieldMap indexed) {
            indexed.forEachMarked(indexed.valueMarks, action);
        } else {
            fields.forEach(action);
        }
    }

    /** The entry of the object in its index. */
    int entry() {
        return entry;
    }

    /** This object and all that are nested in it. */
    int objectCount() {
        return index.objectCount(entry);
    }

    /** The first name that equals {@code name} in any letter case; {@code name} itself if none does. */
    String spellingOf(String name) {
        long mark = markOf(name);
        for (int field = firstFor(mark); field < endEntry; field = index.next(field)) {
            if (index.nameMark(field) == mark && index.name(field).equalsIgnoreCase(name)) {
                return index.name(field);
            }
        }
        return name;
    }

    @Override
    public @Nullable Json get(Object name) {
        int field = find((String) name);
        return field == endEntry ? null : index.value(field);
    }

    @Override
    public boolean containsKey(Object name) {
        return find((String) name) != endEntry;
    }

    @Override
    public int size() {
        return count;
    }

    @Override
    public void forEach(BiConsumer<? super String, ? super Json> action) {
        forEachMarked(-1L, action);
    }

    @Override
    public Set<Entry<String, Json>> entrySet() {
        Map<String, Json> decoded = new LinkedHashMap<>();
        forEach(decoded::put);
        return Collections.unmodifiableMap(decoded).entrySet();
    }

    /** Where the search for a name with this mark begins. */
    private int firstFor(long mark) {
        return (nameMarks & mark) == 0 ? endEntry : JsonIndex.firstChild(entry);
    }

    private int find(String name) {
        int field = firstFor(markOf(name));
        while (field < endEntry && !index.hasName(field, name)) {
            field = index.next(field);
        }
        return field;
    }

    private void forEachMarked(long marks, BiConsumer<? super String, ? super Json> action) {
        for (int field = JsonIndex.firstChild(entry); field < endEntry; field = index.next(field)) {
            if ((marks & index.nameMark(field)) != 0) {
                action.accept(index.name(field), index.value(field));
            }
        }
    }
}
