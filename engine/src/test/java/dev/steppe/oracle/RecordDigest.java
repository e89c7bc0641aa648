package dev.steppe.oracle;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Opaque;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Digests of records that are the same in every JVM and independent of the product's own hashes. Components that are
 * null, zero, false or empty do not count, so a record may gain a component without changing old digests.
 */
final class RecordDigest {
    private static final ClassValue<RecordComponent[]> COMPONENTS = new ClassValue<>() {
        @Override
        protected RecordComponent[] computeValue(Class<?> type) {
            // The meta spells the components that JSON omits, and is digested.
            return Arrays.stream(type.getRecordComponents())
                    .filter(component -> !component.getAccessor().isAnnotationPresent(JsonIgnore.class))
                    .toArray(RecordComponent[]::new);
        }
    };

    private final Map<Record, Long> known = new HashMap<>(); // look-up only

    int of(Object value) {
        return Long.hashCode(digest(value));
    }

    private long digest(@Nullable Object value) {
        if (value == null) {
            return 0;
        } else if (value instanceof Record row) {
            return digestRecord(row);
        } else if (value instanceof Number number) {
            return mix(value instanceof Double real ? Double.doubleToLongBits(real) : number.longValue());
        } else if (value instanceof Boolean flag) {
            return flag ? 1 : 0;
        } else if (value instanceof String || value instanceof Enum<?>) {
            return value.toString().chars().asLongStream().reduce(0, RecordDigest::append);
        } else if (value instanceof Opaque opaque) {
            return opaque.lengthBytes() == 0 ? 0 : mix(Arrays.hashCode(opaque.bytes()));
        } else if (value instanceof NamedAmounts amounts) {
            return digest(amounts.toMap());
        } else if (value instanceof List<?> list) {
            return list.stream().mapToLong(this::digest).reduce(0, RecordDigest::append);
        } else if (value instanceof Set<?> set) {
            return set.stream().mapToLong(item -> append(0, digest(item))).sum();
        } else if (value instanceof Map<?, ?> map) {
            return digest(map.entrySet());
        } else if (value instanceof Map.Entry<?, ?> entry) {
            return append(digest(entry.getKey()), digest(entry.getValue()));
        }
        throw new AssertionError("no digest for " + value.getClass());
    }

    private long digestRecord(Record row) {
        Long cached = known.get(row);
        if (cached != null) {
            return cached;
        }
        long sum = 0;
        for (RecordComponent component : COMPONENTS.get(row.getClass())) {
            try {
                long value = digest(component.getAccessor().invoke(row));
                sum += value == 0 ? 0 : append(component.getName().hashCode(), value);
            } catch (ReflectiveOperationException e) {
                throw new LinkageError(component.toString(), e);
            }
        }
        known.put(row, sum);
        return sum;
    }

    private static long append(long digest, long item) {
        return mix(mix(digest + 1) ^ item);
    }

    /** A bijection that maps 0 to 0. */
    private static long mix(long value) {
        long mixed = (value ^ (value >>> 31)) * 0x9E3779B97F4A7C15L;
        return mixed ^ (mixed >>> 29);
    }
}
