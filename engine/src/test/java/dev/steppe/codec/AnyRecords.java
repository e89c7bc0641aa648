package dev.steppe.codec;

import dev.steppe.command.Command;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.Coordination;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.rollout.RolloutOptions;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import org.jspecify.annotations.Nullable;

/**
 * Random values of any record of the model, built from its components: a new component is covered without a change
 * here. Names repeat, so that string tables are used; values for which a record has a constant often are that constant;
 * values that the record refuses are drawn again.
 */
public final class AnyRecords {
    private static final List<String> NAMES =
            List.of("web", "lb", "db-1", "a3f0c1de-7d9b-4c2f-9d83-2f1b8e6a1c55", "tokyo", "são-paulo");
    /** Includes strings that a careless decoder would corrupt. */
    private static final List<String> TEXTS =
            List.of("", "\ufffd", "a\ufffd\ud83d\ude00", "\u0000", "${attr.kernel.name}", "default");

    private static final int TRIES_MAX = 1_000;
    private static final int ROWS_MAX = 3;

    private final Random random;

    /** Draws only from {@code random}. */
    public AnyRecords(Random random) {
        this.random = random;
    }

    /** A value with one changed component at any depth. */
    public record Change<T>(String member, T value) {}

    /** Any value of {@code type}, a record or a sealed family of records. Does not shrink. */
    public static <T> Arbitrary<T> of(Class<T> type) {
        return Arbitraries.randomValue(random -> new AnyRecords(random).next(type));
    }

    /** The next value of {@code type}. */
    public <T> T next(Class<T> type) {
        return type.cast(draw(type));
    }

    /** Copies of {@code value}, each with another component changed. */
    public <T extends Record> List<Change<T>> changes(T value) {
        List<Change<T>> changes = new ArrayList<>();
        RecordComponent[] members = value.getClass().getRecordComponents();
        for (int i = 0; i < members.length; i++) {
            Object[] parts = parts(value);
            for (Change<Object> part : changesOf(members[i].getGenericType(), parts[i])) {
                Object[] changed = parts.clone();
                changed[i] = part.value();
                Object built = build(value.getClass(), changed);
                if (built != null && !built.equals(value)) {
                    @SuppressWarnings("unchecked")
                    T copy = (T) built;
                    changes.add(new Change<>(members[i].getName() + part.member(), copy));
                }
            }
        }
        return changes;
    }

    /** {@code value} with another {@code member}. */
    public static <T extends Record> T with(T value, String member, Object part) {
        Object[] parts = parts(value);
        RecordComponent[] members = value.getClass().getRecordComponents();
        for (int i = 0; i < members.length; i++) {
            parts[i] = members[i].getName().equals(member) ? part : parts[i];
        }
        @SuppressWarnings("unchecked")
        T copy = (T) build(value.getClass(), parts);
        return Objects.requireNonNull(copy);
    }

    private List<Change<Object>> changesOf(Type type, @Nullable Object value) {
        List<Change<Object>> changes = new ArrayList<>();
        if (value instanceof Record nested) {
            changes(nested).forEach(change -> changes.add(new Change<>("." + change.member(), change.value())));
            return changes;
        }
        if (value instanceof List<?> rows && !rows.isEmpty()) {
            for (Change<Object> change : changesOf(argument(type, 0), rows.get(0))) {
                List<Object> changed = new ArrayList<>(rows);
                changed.set(0, change.value());
                changes.add(new Change<>("[0]" + change.member(), changed));
            }
        }
        for (int i = 0; i < TRIES_MAX && changes.isEmpty(); i++) {
            Object other = draw(type);
            if (!other.equals(value)) {
                changes.add(new Change<>("", other));
            }
        }
        return changes;
    }

    private Object draw(Type type) {
        if (type instanceof ParameterizedType generic) {
            return generic.getRawType() == SortedMap.class ? map(generic) : list(generic);
        }
        Class<?> plain = (Class<?>) type;
        if (plain == int.class || plain == Integer.class) {
            return (int) number(random.nextInt());
        } else if (plain == long.class || plain == Long.class) {
            return number(random.nextLong());
        } else if (plain == boolean.class || plain == Boolean.class) {
            return random.nextBoolean();
        } else if (plain == String.class) {
            return oneOf(random.nextInt(4) == 0 ? TEXTS : NAMES);
        } else if (plain == Opaque.class) {
            byte[] bytes = new byte[random.nextInt(8)];
            random.nextBytes(bytes);
            return Opaque.of(bytes);
        } else if (plain == PackedTaskStates.class) {
            return PackedTaskStates.wrap(((Opaque) draw(Opaque.class)).bytes());
        } else if (plain == CodedReason.class) {
            return random.nextBoolean() ? ReasonCode.NONE.reason() : ReasonCode.TARGET_NOT_LEFT.with(oneOf(NAMES));
        } else if (plain == Command.ChangeMoves.Change.class) {
            AllocationId id = (AllocationId) draw(AllocationId.class);
            return random.nextBoolean()
                    ? new Command.ChangeMoves.Change(id, oneOf(NAMES))
                    : new Command.ChangeMoves.Change(id, (CodedReason) draw(CodedReason.class));
        } else if (plain == RolloutOptions.class) {
            return RolloutOptions.builder()
                    .revert(random.nextBoolean())
                    .deferredRegions(NAMES.subList(0, random.nextInt(3)))
                    .build();
        } else if (plain == NamedAmounts.class) {
            return random.nextBoolean()
                    ? NamedAmounts.NONE
                    : NamedAmounts.of(oneOf(List.of("mbit", "iops")), random.nextLong(1, NamedAmounts.MAX))
                            .plus(NamedAmounts.of("slots", random.nextInt(2)));
        } else if (plain == Coordination.class) {
            return random.nextBoolean()
                    ? Coordination.NONE
                    : Coordination.of(
                            NAMES.subList(0, random.nextInt(3)),
                            NAMES.subList(1, 1 + random.nextInt(3)),
                            oneOf(List.of(MemberLoss.values())));
        } else if (plain.isEnum()) {
            return oneOf(Arrays.asList(plain.getEnumConstants()));
        } else if (plain.isSealed()) {
            return draw(oneOf(Arrays.stream(plain.getPermittedSubclasses())
                    .filter(kind -> !Command.ReleasedForm.class.isAssignableFrom(kind))
                    .toList()));
        }
        return record(plain);
    }

    private long number(long any) {
        return switch (random.nextInt(4)) {
            case 0 -> 0;
            case 1 -> random.nextInt(70_000);
            case 2 -> -1 - random.nextInt(3);
            default -> any;
        };
    }

    private List<Object> list(ParameterizedType type) {
        List<Object> rows = new ArrayList<>();
        for (int i = random.nextInt(ROWS_MAX); i > 0; i--) {
            rows.add(draw(argument(type, 0)));
        }
        return rows;
    }

    private SortedMap<String, Object> map(ParameterizedType type) {
        SortedMap<String, Object> rows = new TreeMap<>();
        for (int i = random.nextInt(ROWS_MAX); i > 0; i--) {
            rows.put((String) draw(String.class), draw(argument(type, 1)));
        }
        return rows;
    }

    private Object record(Class<?> type) {
        List<Object> defaultValues = constants(type);
        if (!defaultValues.isEmpty() && random.nextInt(3) == 0) {
            return oneOf(defaultValues);
        }
        RecordComponent[] members = type.getRecordComponents();
        for (int i = 0; i < TRIES_MAX; i++) {
            Object[] parts = new Object[members.length];
            for (int part = 0; part < parts.length; part++) {
                boolean isAbsent = isNullable(members[part].getAnnotatedType()) && random.nextBoolean();
                parts[part] = members[part].getType() == Fields.class
                        ? AnyFields.of(type, random)
                        : isAbsent ? null : draw(members[part].getGenericType());
            }
            Object built = build(type, parts);
            if (built != null) {
                return built;
            }
        }
        throw new AssertionError("nothing drawn makes a " + type);
    }

    /** Constants of the type, declared in the record itself. */
    private static List<Object> constants(Class<?> type) {
        List<Object> constants = new ArrayList<>();
        for (Field field : type.getDeclaredFields()) {
            boolean isDefault = Modifier.isStatic(field.getModifiers()) && Modifier.isPublic(field.getModifiers());
            if (isDefault && field.getType() == type) {
                try {
                    constants.add(field.get(null));
                } catch (IllegalAccessException e) {
                    throw new LinkageError(e.getMessage(), e);
                }
            }
        }
        return constants;
    }

    private static boolean isNullable(AnnotatedType type) {
        return type.isAnnotationPresent(Nullable.class);
    }

    private static Type argument(Type type, int place) {
        return ((ParameterizedType) type).getActualTypeArguments()[place];
    }

    static Object[] parts(Record value) {
        RecordComponent[] members = value.getClass().getRecordComponents();
        Object[] parts = new Object[members.length];
        try {
            for (int i = 0; i < parts.length; i++) {
                parts[i] = members[i].getAccessor().invoke(value);
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
        return parts;
    }

    /** The record, or null if its constructor refuses the values. */
    static @Nullable Object build(Class<?> type, Object[] parts) {
        Class<?>[] types = Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new);
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(types);
            return constructor.newInstance(parts);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof IllegalArgumentException) {
                return null;
            }
            throw new AssertionError(e);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    private <T> T oneOf(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }
}
