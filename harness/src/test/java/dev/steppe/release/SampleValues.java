package dev.steppe.release;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Makes one value of any type from its public constructors and factories, by trying arguments until its checks pass.
 * The first tries fill every component. Names no class of Steppe, so that it also runs on the jar of a release.
 */
final class SampleValues {
    static final ObjectMapper STRICT = new ObjectMapper();
    /** Like the mapper of Spring Boot. Methods such as {@code isTerminal} are written, and cannot be read. */
    static final ObjectMapper LENIENT = new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private static final int TRIES_MAX = 400;
    private static final int FULL_TRIES_MAX = 200;
    private static final List<Integer> NUMBERS = List.of(1, 0, 1, 2, 3, 50, 1_000, 2_000, 65_536, 1 << 20, 1 << 26);
    private static final List<String> TEXTS = List.of("a", "a", "a", "", "127.0.0.1:4647", "10.0.0.0/8", "1");

    private final Map<Class<?>, Optional<Object>> samples = new HashMap<>();

    /**
     * Prints the file of {@link JsonValuesTest}. The class path has the jar of a release, and the argument is its
     * commit.
     */
    public static void main(String[] arguments) throws IOException, ClassNotFoundException {
        SampleValues values = new SampleValues();
        for (String name : new Release(arguments[0]).promisedTypes()) {
            Class<?> type = Class.forName(name);
            Object sample = type.isRecord() ? values.of(type).orElse(null) : null;
            if (sample != null && survives(sample, LENIENT)) {
                String mapper = survives(sample, STRICT) ? "strict" : "lenient";
                System.out.println(name + " " + mapper + " " + STRICT.writeValueAsString(sample));
            }
        }
    }

    /** Whether the value is the same after it was written and read; not every class has {@code equals}. */
    static boolean survives(Object value, ObjectMapper mapper) {
        try {
            String json = mapper.writeValueAsString(value);
            Object read = mapper.readValue(json, value.getClass());
            return json.equals(mapper.writeValueAsString(read))
                    && (value.equals(read) || value.toString().equals(read.toString()));
        } catch (IOException e) {
            return false;
        }
    }

    /** Gives samples that only their own types can make. */
    void add(Object... values) {
        for (Object value : values) {
            samples.put(value.getClass(), Optional.of(value));
        }
    }

    /** Empty if no try succeeds, as for a type that needs a function. */
    Optional<Object> of(Class<?> type) {
        if (!samples.containsKey(type)) {
            samples.put(type, Optional.empty()); // For a type that contains itself.
            samples.put(type, make(type));
        }
        return samples.get(type);
    }

    private Optional<Object> make(Class<?> type) {
        Random random = new Random(1);
        for (Executable maker : makersOf(type)) {
            for (int attempt = 0; attempt < TRIES_MAX; attempt++) {
                List<Object> arguments = new ArrayList<>();
                for (Type parameter : maker.getGenericParameterTypes()) {
                    arguments.add(argument(parameter, attempt, random));
                }
                Optional<Object> made = call(maker, arguments.toArray());
                if (made.isPresent() && !type.isInstance(made.get())) {
                    made = build(made.get(), attempt, random);
                }
                if (made.isPresent()) {
                    return made;
                }
            }
        }
        return Optional.empty();
    }

    /** Calls each setter of the builder, and builds; empty if it refuses. */
    private Optional<Object> build(Object builder, int attempt, Random random) {
        List<Method> setters = Stream.of(builder.getClass().getMethods())
                .filter(method -> method.getReturnType() == builder.getClass() && method.getParameterCount() == 1)
                .sorted(Comparator.comparing(Method::toString))
                .toList();
        try {
            for (Method setter : setters) {
                setter.invoke(builder, argument(setter.getGenericParameterTypes()[0], attempt, random));
            }
            return Optional.of(builder.getClass().getMethod("build").invoke(builder));
        } catch (ReflectiveOperationException | IllegalArgumentException refused) {
            return Optional.empty();
        }
    }

    private static Optional<Object> call(Executable maker, Object[] arguments) {
        try {
            return Optional.ofNullable(
                    maker instanceof Constructor<?> constructor
                            ? constructor.newInstance(arguments)
                            : ((Method) maker).invoke(null, arguments));
        } catch (ReflectiveOperationException | IllegalArgumentException refused) {
            return Optional.empty();
        }
    }

    /** Those with the most parameters first. */
    private static List<Executable> makersOf(Class<?> type) {
        Stream<Method> factories = Stream.of(type.getDeclaredMethods())
                .filter(method -> Modifier.isStatic(method.getModifiers())
                        && (method.getReturnType() == type || method.getName().equals("builder")));
        return Stream.<Executable>concat(Stream.of(type.getConstructors()), factories)
                .filter(maker -> Modifier.isPublic(maker.getModifiers()))
                .sorted(Comparator.comparing(Executable::getParameterCount)
                        .reversed()
                        .thenComparing(Executable::toString))
                .toList();
    }

    private Object argument(Type type, int attempt, Random random) {
        boolean isOmitted = attempt >= FULL_TRIES_MAX && random.nextBoolean();
        if (type instanceof ParameterizedType generic) {
            return collection(generic, isOmitted, attempt, random);
        }
        if (!(type instanceof Class<?> plain)) {
            return null;
        }
        int choice = attempt == 0 ? 0 : random.nextInt(1 << 20);
        int number = NUMBERS.get(choice % NUMBERS.size());
        return switch (plain.getSimpleName()) {
            case "int", "Integer" -> number;
            case "long", "Long" -> (long) number;
            case "double", "Double" -> (double) number;
            case "boolean", "Boolean" -> choice % 2 == 0;
            case "byte" -> (byte) number;
            case "String" -> TEXTS.get(choice % TEXTS.size());
            case "Path" -> Path.of("/a");
            case "Duration" -> Duration.ofMillis(number);
            default -> isOmitted ? null : other(plain, choice, random);
        };
    }

    private Object other(Class<?> type, int choice, Random random) {
        if (type.isEnum()) {
            return type.getEnumConstants()[choice % type.getEnumConstants().length];
        } else if (type.isArray()) {
            Object array = Array.newInstance(type.getComponentType(), 1);
            Array.set(array, 0, argument(type.getComponentType(), 0, random));
            return array;
        } else if (type.isSealed()) {
            return of(type.getPermittedSubclasses()[0]).orElse(null);
        }
        return isValue(type) ? of(type).orElse(null) : null;
    }

    /** A record, or a class that describes itself and holds no resource. */
    static boolean isValue(Class<?> type) {
        boolean describesItself = Stream.of(type.getDeclaredMethods())
                .anyMatch(method -> method.getName().equals("toString"));
        return type.getName().startsWith("dev.steppe.")
                && describesItself
                && !type.isEnum()
                && !AutoCloseable.class.isAssignableFrom(type);
    }

    private Object collection(ParameterizedType type, boolean isEmpty, int attempt, Random random) {
        Type[] parts = type.getActualTypeArguments();
        Object first = isEmpty ? null : argument(parts[0], attempt, random);
        Object last = isEmpty ? null : argument(parts[parts.length - 1], attempt, random);
        boolean isFilled = first != null && last != null;
        return switch (((Class<?>) type.getRawType()).getSimpleName()) {
            case "List" -> isFilled ? List.of(first) : List.of();
            case "Set", "SortedSet" -> new TreeSet<>(first instanceof Comparable ? Set.of(first) : Set.of());
            case "Map", "SortedMap" ->
                new TreeMap<>(isFilled && first instanceof Comparable ? Map.of(first, last) : Map.of());
            default -> null;
        };
    }
}
