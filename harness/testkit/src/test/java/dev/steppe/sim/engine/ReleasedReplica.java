package dev.steppe.sim.engine;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** The state machine of an earlier release, loaded from its jar. What it throws is an {@link AssertionError}. */
final class ReleasedReplica implements AutoCloseable {
    private final URLClassLoader loader;
    private final Object codec;
    private final Object verifier;
    private Object fsm;
    private Object view;

    ReleasedReplica(Path jar) throws IOException {
        loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, ClassLoader.getPlatformClassLoader());
        codec = create("dev.steppe.codec.CommandCodec");
        verifier = create("dev.steppe.verify.PlanVerifier");
    }

    /** Begins with an empty log. */
    void reset() throws ReflectiveOperationException {
        Class<?> history = loader.loadClass("dev.steppe.fsm.HistorySink");
        Consumer<Object> published = newer -> view = newer;
        fsm = loader.loadClass("dev.steppe.fsm.EngineFsm")
                .getMethod("ofLog", Consumer.class, history)
                .invoke(null, published, history.getField("NONE").get(null));
    }

    /** Applies a command, and returns the hash of the state after it. */
    long apply(long index, long term, long logTimeMs, byte[] command) {
        Object at = call(create("dev.steppe.raft.api.machine.EntryPosition"), "at", index, term, logTimeMs);
        call(fsm, "apply", at, buffer(command), 0, command.length);
        call(fsm, "applied", index, logTimeMs);
        return (Long) call(fsm, "stateHash");
    }

    /** The verdict on the first plan of an encoded {@code CommitPlans}, in the present state. */
    Object verify(byte[] command, long nowMs) {
        List<?> plans = (List<?>) call(call(codec, "decode", buffer(command), 0, command.length), "plans");
        return call(verifier, "verify", call(plans.get(0), "plan"), view, nowMs);
    }

    /** The kind of a {@code PlanVerdict} of any build, and its refused rows. Their reasons are no part of the state. */
    static String describe(Object verdict) {
        return verdict.getClass().getSimpleName()
                + ((List<?>) call(verdict, "refusals"))
                        .stream()
                                .map(refusal -> call(refusal, "kind") + " " + call(refusal, "row"))
                                .toList();
    }

    private Object buffer(byte[] bytes) {
        try {
            return loader.loadClass("org.agrona.concurrent.UnsafeBuffer")
                    .getConstructor(byte[].class)
                    .newInstance((Object) bytes);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the release has no buffer", e);
        }
    }

    private Object create(String className) {
        try {
            return loader.loadClass(className).getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the release has no " + className, e);
        }
    }

    private static Object call(Object target, String name, Object... arguments) {
        try {
            for (Method method : target.getClass().getMethods()) {
                if (method.getName().equals(name) && method.getParameterCount() == arguments.length) {
                    return method.invoke(target, arguments);
                }
            }
            throw new NoSuchMethodError(name);
        } catch (InvocationTargetException e) {
            throw new AssertionError("the release stops in " + name, e.getCause());
        } catch (IllegalAccessException e) {
            throw new LinkageError("the release hides " + name, e);
        }
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}
