package dev.steppe.console;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Signals that others send to this process. The JDK has no public API for them; where its internal one is missing, they
 * keep their default effect.
 */
public final class ProcessSignals {
    private ProcessSignals() {}

    /** From now on runs {@code action} for each of the signals {@code names}, such as {@code TERM}. */
    public static void on(List<String> names, Runnable action) {
        try {
            Class<?> type = Class.forName("sun.misc.Signal");
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            Object handler = Proxy.newProxyInstance(
                    ProcessSignals.class.getClassLoader(),
                    new Class<?>[] {handlerType},
                    (proxy, method, arguments) -> onCall(method, proxy, arguments, action));
            Method handle = type.getMethod("handle", type, handlerType);
            for (String name : names) {
                handle.invoke(null, type.getConstructor(String.class).newInstance(name), handler);
            }
        } catch (ClassNotFoundException
                | NoSuchMethodException
                | InstantiationException
                | IllegalAccessException
                | InvocationTargetException unavailable) {
            System.getLogger("dev.steppe")
                    .log(System.Logger.Level.DEBUG, "signals keep their usual effect", unavailable);
        }
    }

    private static @Nullable Object onCall(Method method, Object proxy, Object[] arguments, Runnable action) {
        return switch (method.getName()) {
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            case "toString" -> "signal handler";
            default -> {
                action.run();
                yield null;
            }
        };
    }
}
