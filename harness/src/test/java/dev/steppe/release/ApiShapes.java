package dev.steppe.release;

import static dev.steppe.release.ApiMarks.ROOT;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The shape of a type is what record patterns and exhaustive switches depend on: the components of a record, the
 * constants of an enum, or the subtypes of a sealed type. A change of a shape links, so japicmp accepts it, but it
 * breaks the source of a program.
 */
final class ApiShapes {
    /** Every release adds to these enums and sealed types, and to those nested in them. Their records are fixed. */
    private static final Set<String> GROWING = Set.of(
            ROOT + "model.refusal.RefusalCode", ROOT + "model.config.ApplyRule", ROOT + "gateway.GatewayMessage");

    private ApiShapes() {}

    /** Prints the shapes of this build for {@link ReleasedShapesTest}. Run it in the folder of this module. */
    public static void main(String[] arguments) throws IOException, ClassNotFoundException {
        ofApi().forEach((type, shape) -> System.out.println(type + " " + shape));
    }

    /** The shapes of the API of this build, by the names of their types. */
    static SortedMap<String, String> ofApi() throws IOException, ClassNotFoundException {
        SortedMap<String, String> shapes = new TreeMap<>();
        for (Class<?> type : MarkedApiTest.apiTypes()) {
            of(type).ifPresent(shape -> shapes.put(inShort(type.getName()), inShort(shape)));
        }
        return shapes;
    }

    private static Optional<String> of(Class<?> type) {
        if (type.isRecord()) {
            return describe(
                    "record",
                    Stream.of(type.getRecordComponents())
                            .map(component -> component.getGenericType().getTypeName() + " " + component.getName()));
        } else if (GROWING.contains(type.getNestHost().getName())) {
            return Optional.empty();
        } else if (type.isEnum()) {
            return describe(
                    "enum",
                    Stream.of(type.getDeclaredFields())
                            .filter(Field::isEnumConstant)
                            .map(Field::getName));
        } else if (type.isSealed()) {
            return describe(
                    "sealed",
                    Stream.of(type.getPermittedSubclasses()).map(Class::getName).sorted());
        }
        return Optional.empty();
    }

    private static Optional<String> describe(String kind, Stream<String> members) {
        List<String> all = members.toList();
        return Optional.of(kind + "(" + String.join(", ", all) + ")");
    }

    private static String inShort(String names) {
        return names.replace(ROOT, "").replace("java.lang.", "").replace("java.util.", "");
    }
}
