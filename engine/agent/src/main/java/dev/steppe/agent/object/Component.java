package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A component of a record of the API, as its declaration describes it.
 *
 * @param field the name in JSON
 */
record Component(String field, Method accessor, Type type, boolean isNullable, boolean isUnwrapped) {
    private static final Map<String, String> ACRONYMS = Map.of(
            "Id", "ID", "Ids", "IDs", "Mb", "MB", "Ip", "IP", "Tg", "TG", "Http", "HTTP", "Tls", "TLS", "Csi", "CSI");

    private static final ClassValue<List<Component>> OF_RECORD = new ClassValue<>() {
        @Override
        protected List<Component> computeValue(Class<?> record) {
            return Arrays.stream(record.getRecordComponents())
                    .map(Component::of)
                    .toList();
        }
    };

    static List<Component> allOf(Class<?> record) {
        return OF_RECORD.get(record);
    }

    private static Component of(RecordComponent component) {
        Method accessor = component.getAccessor();
        JsonProperty renamed = accessor.getAnnotation(JsonProperty.class);
        return new Component(
                renamed == null ? fieldName(component.getName()) : renamed.value(),
                accessor,
                component.getGenericType(),
                component.getAnnotatedType().isAnnotationPresent(Nullable.class),
                accessor.isAnnotationPresent(JsonUnwrapped.class));
    }

    /** Capitalizes each word of a component's name, and spells acronyms as Nomad does. */
    static String fieldName(String name) {
        StringBuilder field = new StringBuilder();
        int start = 0;
        for (int end = 1; end <= name.length(); end++) {
            if (end == name.length() || Character.isUpperCase(name.charAt(end))) {
                String word = Character.toUpperCase(name.charAt(start)) + name.substring(start + 1, end);
                field.append(ACRONYMS.getOrDefault(word, word));
                start = end;
            }
        }
        return field.toString();
    }

    boolean isOmitted() {
        return accessor.isAnnotationPresent(Omitted.class);
    }
}
