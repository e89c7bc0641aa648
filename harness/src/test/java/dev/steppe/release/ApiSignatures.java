package dev.steppe.release;

import dev.steppe.base.Internal;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The signatures that a release offers: those of the types that the manual lists, and of every type that their public
 * signatures refer to. One line for each type and member, as the JVM links them.
 */
final class ApiSignatures {
    private static final String ROOT = "dev.steppe.";

    /** Offered by the documents of the first releases, beside what the manual lists. */
    private static final List<String> FORMERLY_LISTED = List.of("raft.storage.file.FileDirectory");

    /** Packages and types that public signatures reach, but that only Steppe itself and its tests can use. */
    private static final List<String> INTERNAL = List.of("raft.node.NodeInspection", "state.page.");

    private final TreeMap<String, Class<?>> types = new TreeMap<>();
    private final Deque<Class<?>> unread = new ArrayDeque<>();

    private ApiSignatures() {}

    /**
     * Prints a file for {@link ReleasedApiTest}. The arguments are the program's jar of that release, and the files of
     * the earlier releases, whose lines are left out. Runs in the folder of this module.
     */
    public static void main(String[] args) throws IOException, ClassNotFoundException {
        Path jar = Path.of(args[0]);
        Set<String> earlier = new TreeSet<>();
        for (int i = 1; i < args.length; i++) {
            earlier.addAll(Files.readAllLines(Path.of(args[i])));
        }
        Set<String> listed = listedInManual();
        listed.addAll(FORMERLY_LISTED);
        ApiSignatures signatures = new ApiSignatures();
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        try (URLClassLoader loader =
                        new URLClassLoader(new URL[] {jar.toUri().toURL()}, ClassLoader.getPlatformClassLoader());
                JarFile file = new JarFile(jar.toFile())) {
            for (String name : file.stream().map(JarEntry::getName).sorted().toList()) {
                String type = name.replace('/', '.').replaceFirst("\\.class$", "");
                if (name.endsWith(".class") && isListed(listed, type) && !isInternalToday(type)) {
                    signatures.add(Class.forName(type, false, loader));
                }
            }
            signatures.follow();
            signatures.types.values().stream()
                    .flatMap(type -> of(type, ApiSignatures::isPromised).stream())
                    .filter(line ->
                            !earlier.contains(line) && INTERNAL.stream().noneMatch(name -> line.contains(ROOT + name)))
                    .forEach(out::println);
        }
    }

    /** The packages and types of the API, without {@code dev.steppe}. */
    static Set<String> listedInManual() throws IOException {
        Set<String> listed = new TreeSet<>();
        for (String line : Files.readAllLines(Path.of("../engine/docs/embed/api.md"))) {
            if (line.startsWith("| `")) {
                Pattern.compile("`([^`]+)`")
                        .matcher(line.substring(line.lastIndexOf("| ")))
                        .results()
                        .forEach(match -> listed.add(match.group(1)));
            }
        }
        return listed;
    }

    /** Nested types are reached through their enclosing type, which may hide them. */
    private static boolean isListed(Set<String> listed, String type) {
        if (!type.startsWith(ROOT) || type.contains("$")) {
            return false;
        }
        String name = type.substring(ROOT.length());
        return listed.contains(name) || listed.contains(name.substring(0, Math.max(0, name.lastIndexOf('.'))));
    }

    /** An abstract method binds those who implement it, even if it is internal. */
    private static boolean isPromised(AnnotatedElement member) {
        return !isInternal(member) || (member instanceof Method method && Modifier.isAbstract(method.getModifiers()));
    }

    /** The first releases had no marks. */
    private static boolean isInternalToday(String type) {
        try {
            return isInternal(Class.forName(type, false, ApiSignatures.class.getClassLoader()));
        } catch (ClassNotFoundException removed) {
            return false;
        }
    }

    private static boolean isAmong(List<String> names, String type) {
        return names.stream()
                .anyMatch(name -> name.endsWith(".") ? type.startsWith(ROOT + name) : type.equals(ROOT + name));
    }

    /** The lines of one type; none if other packages cannot name it. */
    static Set<String> of(Class<?> type) {
        return isOffered(type.getModifiers()) ? of(type, member -> true) : Set.of();
    }

    private static Set<String> of(Class<?> type, Predicate<AnnotatedElement> isWanted) {
        TreeSet<String> lines = new TreeSet<>();
        String name = type.getName();
        lines.add(name + " " + (type.isInterface() ? "interface" : type.isEnum() ? "enum" : "class"));
        for (Class<?> parent = type; parent != null; parent = parent.getSuperclass()) {
            addInterfaces(name, parent, lines);
        }
        for (Constructor<?> constructor : type.getDeclaredConstructors()) {
            if (isOffered(constructor.getModifiers()) && isWanted.test(constructor)) {
                lines.add(name + " new" + parameters(constructor.getParameterTypes()));
            }
        }
        for (Field field : type.getDeclaredFields()) {
            if (isOffered(field.getModifiers()) && !field.isSynthetic() && isWanted.test(field)) {
                lines.add(name + " " + kind(field.getModifiers())
                        + field.getType().getName() + " " + field.getName());
            }
        }
        addMethods(type, isWanted, lines);
        return lines;
    }

    /** Includes inherited methods, since callers link them through the type that they name. */
    private static void addMethods(Class<?> type, Predicate<AnnotatedElement> isWanted, Set<String> lines) {
        List<Method> methods = new ArrayList<>();
        for (Class<?> parent = type; parent != null && parent.getName().startsWith(ROOT); ) {
            for (Method method : parent.getDeclaredMethods()) {
                if (isOffered(method.getModifiers()) && !method.isSynthetic()) {
                    methods.add(method);
                }
            }
            parent = parent.getSuperclass();
        }
        for (Method method : type.getMethods()) {
            if (method.getDeclaringClass().getName().startsWith(ROOT) && !method.isSynthetic()) {
                methods.add(method);
            }
        }
        for (Method method : methods.stream().filter(isWanted).toList()) {
            lines.add(line(type.getName(), method));
            String source = sourceLine(type.getName(), method);
            if (source.contains("<") || method.getExceptionTypes().length > 0) {
                lines.add(source);
            }
        }
    }

    /** With type arguments and exceptions, on which the compiler insists though the JVM does not. */
    private static String sourceLine(String type, Method method) {
        return type + " source " + method.getGenericReturnType().getTypeName() + " " + method.getName() + "("
                + names(method.getGenericParameterTypes()) + ")"
                + (method.getExceptionTypes().length == 0 ? "" : " throws " + names(method.getExceptionTypes()));
    }

    private static String names(Type[] types) {
        return Stream.of(types).map(Type::getTypeName).collect(Collectors.joining(", "));
    }

    /** Those that it extends or implements, and theirs. */
    private static void addInterfaces(String name, Class<?> type, Set<String> lines) {
        for (Class<?> offered : type.getInterfaces()) {
            if (isOffered(offered.getModifiers()) && type.getName().startsWith(ROOT)) {
                lines.add(name + " is " + offered.getName());
            }
            addInterfaces(name, offered, lines);
        }
    }

    private static String line(String type, Method method) {
        return type + " " + kind(method.getModifiers()) + method.getReturnType().getName() + " " + method.getName()
                + parameters(method.getParameterTypes());
    }

    private static String kind(int modifiers) {
        return Modifier.isStatic(modifiers) ? "static " : "";
    }

    private static String parameters(Class<?>[] types) {
        return Arrays.stream(types).map(Class::getName).collect(Collectors.joining(", ", "(", ")"));
    }

    static boolean isInternal(AnnotatedElement element) {
        // By name, since the jar of a release has its own class of the annotation.
        return Stream.of(element.getAnnotations())
                .anyMatch(mark -> mark.annotationType().getName().equals(Internal.class.getName()));
    }

    /** Whether this is a type of Steppe that other packages can name. */
    static boolean isOffered(Class<?> type) {
        return type.getName().startsWith(ROOT) && isOffered(type.getModifiers());
    }

    private static boolean isOffered(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    /** The public types of Steppe that the signatures of one type name, with its enclosing and nested types. */
    static Set<Class<?>> namedBy(Class<?> type) {
        List<Type> named = new ArrayList<>();
        named.add(type.getGenericSuperclass());
        Collections.addAll(named, type.getGenericInterfaces());
        named.add(type.getDeclaringClass());
        Collections.addAll(named, type.getDeclaredClasses());
        for (Method method : type.getDeclaredMethods()) {
            if (isOffered(method.getModifiers()) && !isInternal(method)) {
                named.add(method.getGenericReturnType());
                Collections.addAll(named, method.getGenericParameterTypes());
                Collections.addAll(named, method.getGenericExceptionTypes());
            }
        }
        for (Constructor<?> constructor : type.getDeclaredConstructors()) {
            if (isOffered(constructor.getModifiers())) {
                Collections.addAll(named, constructor.getGenericParameterTypes());
            }
        }
        for (Field field : type.getDeclaredFields()) {
            if (isOffered(field.getModifiers())) {
                named.add(field.getGenericType());
            }
        }
        return named.stream()
                .flatMap(ApiSignatures::classesIn)
                .filter(ApiSignatures::isOffered)
                .collect(Collectors.toSet());
    }

    private static Stream<Class<?>> classesIn(Type type) {
        if (type instanceof ParameterizedType generic) {
            return Stream.concat(Stream.of(generic.getRawType()), Stream.of(generic.getActualTypeArguments()))
                    .flatMap(ApiSignatures::classesIn);
        } else if (type instanceof GenericArrayType array) {
            return classesIn(array.getGenericComponentType());
        } else if (type instanceof WildcardType wildcard) {
            return Stream.concat(Stream.of(wildcard.getUpperBounds()), Stream.of(wildcard.getLowerBounds()))
                    .flatMap(ApiSignatures::classesIn);
        } else if (type instanceof Class<?> plain) {
            return plain.isArray() ? classesIn(plain.getComponentType()) : Stream.of(plain);
        }
        return Stream.empty();
    }

    private void follow() {
        for (Class<?> type = unread.poll(); type != null; type = unread.poll()) {
            namedBy(type).forEach(this::add);
        }
    }

    private void add(Class<?> type) {
        if (isOffered(type)
                && !isInternal(type)
                && !isAmong(INTERNAL, type.getName())
                && types.putIfAbsent(type.getName(), type) == null) {
            unread.add(type);
        }
    }
}
