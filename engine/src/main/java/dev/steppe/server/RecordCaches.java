package dev.steppe.server;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.runtime.ObjectMethods;
import java.util.List;

/**
 * Java 17 remembers the types for which it last generated a record's {@code equals}, {@code hashCode} and
 * {@code toString}, and so retains their class loader (JDK-8078641). Later versions hold them softly. Any thread.
 */
final class RecordCaches {
    private RecordCaches() {}

    /** Makes Java remember {@code String} instead, if the engine's classes can be unloaded at all. */
    static void clear() {
        if (Runtime.version().feature() > 17
                || RecordCaches.class.getClassLoader() == ClassLoader.getSystemClassLoader()) {
            return;
        }
        MethodHandle component = MethodHandles.identity(String.class);
        try {
            for (String method : List.of("equals", "hashCode", "toString")) {
                ObjectMethods.bootstrap(
                        MethodHandles.publicLookup(), method, MethodHandle.class, String.class, "value", component);
            }
        } catch (Throwable e) {
            System.getLogger("dev.steppe")
                    .log(System.Logger.Level.WARNING, "Java may retain the class loader of a closed engine", e);
        }
    }
}
