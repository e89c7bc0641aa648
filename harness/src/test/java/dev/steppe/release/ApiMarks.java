package dev.steppe.release;

import dev.steppe.base.Api;
import dev.steppe.base.Internal;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a class offers according to the marks {@link Api} and {@link Internal}, in this build or in a release. */
final class ApiMarks {
    static final String ROOT = "dev.steppe.";

    private ApiMarks() {}

    /** Whether other packages can name this type of Steppe, and it is not marked as internal. */
    static boolean isVisible(Class<?> type) {
        return isOffered(type) && !isInternal(type);
    }

    static boolean isInternal(AnnotatedElement element) {
        // By name, since the jar of a release has its own class of the annotation.
        return Stream.of(element.getAnnotations())
                .anyMatch(mark -> mark.annotationType().getName().equals(Internal.class.getName()));
    }

    private static boolean isOffered(Class<?> type) {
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
                .flatMap(ApiMarks::classesIn)
                .filter(ApiMarks::isOffered)
                .collect(Collectors.toSet());
    }

    private static Stream<Class<?>> classesIn(Type type) {
        if (type instanceof ParameterizedType generic) {
            return Stream.concat(Stream.of(generic.getRawType()), Stream.of(generic.getActualTypeArguments()))
                    .flatMap(ApiMarks::classesIn);
        } else if (type instanceof GenericArrayType array) {
            return classesIn(array.getGenericComponentType());
        } else if (type instanceof WildcardType wildcard) {
            return Stream.concat(Stream.of(wildcard.getUpperBounds()), Stream.of(wildcard.getLowerBounds()))
                    .flatMap(ApiMarks::classesIn);
        } else if (type instanceof Class<?> plain) {
            return plain.isArray() ? classesIn(plain.getComponentType()) : Stream.of(plain);
        }
        return Stream.empty();
    }
}
