package dev.steppe.agent.event;

import com.fasterxml.jackson.databind.util.RawValue;
import dev.steppe.model.job.HeapSize;
import dev.steppe.model.job.Opaque;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Estimates the heap of public records and their content, as if they shared nothing. Stateless. */
final class RecordSize {
    private static final int OBJECT_BYTES = 16;
    private static final int FIELD_BYTES = 6;
    /** An object with an array. */
    private static final int HOLDER_BYTES = 44;

    private static final ClassValue<Layout> LAYOUTS = new ClassValue<>() {
        @Override
        protected Layout computeValue(Class<?> type) {
            RecordComponent[] components = type.getRecordComponents();
            List<Method> references = Arrays.stream(components)
                    .filter(component -> !component.getType().isPrimitive())
                    .map(RecordComponent::getAccessor)
                    .filter(Method::trySetAccessible)
                    .toList();
            return new Layout(OBJECT_BYTES + FIELD_BYTES * components.length, references);
        }
    };

    private record Layout(int ownBytes, List<Method> references) {}

    private RecordSize() {}

    /** Bytes; 0 for null, constants and empty values. */
    static long of(@Nullable Object value) {
        if (value == null || value instanceof Enum<?>) {
            return 0;
        } else if (value instanceof String text) {
            return HeapSize.of(text);
        } else if (value instanceof Opaque opaque) {
            return HeapSize.of(opaque);
        } else if (value instanceof RawValue json) {
            return of(json.rawValue());
        } else if (value instanceof Collection<?> items) {
            return items.isEmpty() ? 0 : ofItems(items);
        } else if (value instanceof Map<?, ?> map) {
            return map.isEmpty() ? 0 : ofItems(map.keySet()) + ofItems(map.values());
        }
        return value instanceof Record row ? ofRecord(row) : OBJECT_BYTES;
    }

    private static long ofItems(Collection<?> items) {
        long bytes = HOLDER_BYTES;
        for (Object item : items) {
            bytes += FIELD_BYTES + of(item);
        }
        return bytes;
    }

    private static long ofRecord(Record row) {
        Layout layout = LAYOUTS.get(row.getClass());
        long bytes = layout.ownBytes();
        for (Method accessor : layout.references()) {
            try {
                bytes += of(accessor.invoke(row));
            } catch (ReflectiveOperationException fault) {
                throw new IllegalStateException("a record cannot be read: " + accessor, fault);
            }
        }
        return bytes;
    }
}
