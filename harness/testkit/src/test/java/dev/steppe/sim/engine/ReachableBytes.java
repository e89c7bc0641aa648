package dev.steppe.sim.engine;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap of servers by walking their objects, without the simulation's own, its disks and its network.
 * Unlike the used heap of the JVM, the result is the same in every run. Classes of the JDK are read through their API.
 */
final class ReachableBytes {
    private static final int HEADER_BYTES = 16;
    private static final int SLOT_BYTES = 8;
    private static final List<String> SIMULATED = List.of(
            "dev.steppe.sim.", "dev.steppe.check.", "dev.steppe.raft.storage.memory.", "dev.steppe.transport.memory.");

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final ArrayDeque<Object> unvisited = new ArrayDeque<>();
    private final Set<String> skippedClasses;
    private long bytes;

    private ReachableBytes(Set<String> skippedClasses) {
        this.skippedClasses = skippedClasses;
    }

    /** Leaves out the objects of {@code skippedClasses}, which are simple names, and what only they refer to. */
    static long of(Collection<EngineServer> servers, Set<String> skippedClasses) {
        ReachableBytes walk = new ReachableBytes(skippedClasses);
        for (EngineServer server : servers) {
            walk.refer(server.node());
            walk.refer(server.agents());
            walk.refer(server.fsm());
        }
        while (!walk.unvisited.isEmpty()) {
            walk.visit(walk.unvisited.remove());
        }
        return walk.bytes;
    }

    private void refer(@Nullable Object target) {
        bytes += SLOT_BYTES;
        if (target != null
                && SIMULATED.stream().noneMatch(target.getClass().getName()::startsWith)
                && !skippedClasses.contains(target.getClass().getSimpleName())
                && seen.add(target)) {
            unvisited.add(target);
        }
    }

    private void visit(Object object) {
        bytes += HEADER_BYTES;
        if (object instanceof Object[] array) {
            Arrays.stream(array).forEach(this::refer);
        } else if (object.getClass().isArray()) {
            bytes += (long) Array.getLength(object) * (object instanceof byte[] ? 1 : object instanceof long[] ? 8 : 4);
        } else if (object.getClass().getModule().isNamed()) {
            visitOfJdk(object);
        } else {
            visitFields(object);
        }
    }

    private void visitOfJdk(Object object) {
        if (object instanceof Collection<?> collection) {
            collection.forEach(this::refer);
        } else if (object instanceof Map<?, ?> map) {
            map.keySet().forEach(this::refer);
            map.values().forEach(this::refer);
        } else if (object instanceof AtomicReferenceArray<?> array) {
            IntStream.range(0, array.length()).forEach(i -> refer(array.get(i)));
        } else if (object instanceof AtomicReference<?> reference) {
            refer(reference.get());
        } else if (object instanceof Optional<?> optional) {
            refer(optional.orElse(null));
        } else if (object instanceof String text) {
            bytes += text.length();
        } else if (object instanceof BitSet bits) {
            bytes += bits.size() / Byte.SIZE;
        } else if (object instanceof ByteBuffer buffer) {
            bytes += buffer.capacity();
        }
    }

    private void visitFields(Object object) {
        for (Class<?> type = object.getClass(); !type.getModule().isNamed(); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    refer(field.getType().isPrimitive() ? null : valueOf(field, object));
                }
            }
        }
    }

    private static @Nullable Object valueOf(Field field, Object object) {
        try {
            field.setAccessible(true);
            return field.get(object);
        } catch (IllegalAccessException e) {
            throw new LinkageError(field.toString(), e);
        }
    }
}
