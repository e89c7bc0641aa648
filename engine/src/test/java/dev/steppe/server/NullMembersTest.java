package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.Coordination;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.node.Node;
import dev.steppe.model.volume.Volume;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Every component of every record that an embedder passes in refuses null, unless it is marked nullable. */
final class NullMembersTest {
    private static final List<Class<?>> HANDED_IN = List.of(
            Job.class,
            Node.class,
            SchedulerConfig.class,
            NodePool.class,
            Volume.class,
            AllocationReport.class,
            GatewayMessage.Propose.class,
            GatewayMessage.Submit.class,
            GatewayMessage.Steer.class,
            GatewayMessage.Beat.class,
            GatewayMessage.Sync.class,
            GatewayMessage.ChangeMembers.class,
            Command.RegisterNodes.class,
            Command.Report.class,
            Command.StopJob.class,
            Command.PurgeJob.class,
            Command.ScaleGroup.class,
            Command.RevertJob.class,
            Command.TagVersion.class,
            Command.MarkVersion.class,
            Command.EvaluateJob.class,
            Command.Dispatch.class,
            Command.PromoteDeployment.class,
            Command.SetNodeStatus.class,
            Command.SetEligibility.class,
            Command.DrainNodes.class,
            Command.MarkAllocations.class,
            Command.SetSchedulerConfig.class,
            Command.PutNodePool.class,
            Command.PutVolume.class,
            Command.DropVolume.class,
            Command.DropNodePool.class,
            Command.WriteKeyValues.class);

    /** An instance of each record found so far. */
    private final Map<Class<?>, Object> samples = new LinkedHashMap<>();

    @Test
    void refusesNullByName() throws ReflectiveOperationException {
        for (Class<?> type : HANDED_IN) {
            sample(type);
        }
        List<String> taken = new ArrayList<>();
        for (Class<?> type : samples.keySet()) {
            RecordComponent[] members = type.getRecordComponents();
            for (int i = 0; i < members.length; i++) {
                boolean mayBeNull = members[i].getType().isPrimitive()
                        || members[i].getAnnotatedType().isAnnotationPresent(Nullable.class)
                        || constructor(type).getAnnotatedParameterTypes()[i].isAnnotationPresent(Nullable.class);
                if (!mayBeNull) {
                    check(type, i, taken);
                }
            }
        }
        assertEquals(List.of(), taken);
        assertTrue(samples.size() > 50, () -> "met only " + samples.keySet());
    }

    private void check(Class<?> type, int member, List<String> taken) throws ReflectiveOperationException {
        String name = type.getSimpleName() + "." + type.getRecordComponents()[member].getName();
        Object[] arguments = arguments(type);
        arguments[member] = null;
        try {
            constructor(type).newInstance(arguments);
            taken.add(name);
        } catch (InvocationTargetException e) {
            NullPointerException refusal = assertInstanceOf(NullPointerException.class, e.getCause(), name);
            assertEquals(name + " must not be null", refusal.getMessage());
        }
        if (arguments(type)[member] instanceof List<?>) {
            arguments[member] = Arrays.asList((Object) null);
            Throwable refusal = assertThrows(
                            InvocationTargetException.class,
                            () -> constructor(type).newInstance(arguments),
                            name)
                    .getCause();
            assertEquals(name + "[0] must not be null", refusal.getMessage());
        }
    }

    private static Constructor<?> constructor(Class<?> type) throws ReflectiveOperationException {
        Class<?>[] types = Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new);
        return type.getDeclaredConstructor(types);
    }

    private Object[] arguments(Class<?> type) throws ReflectiveOperationException {
        RecordComponent[] members = type.getRecordComponents();
        Object[] arguments = new Object[members.length];
        for (int i = 0; i < members.length; i++) {
            if (members[i].getAnnotatedType() instanceof AnnotatedParameterizedType many) {
                for (var element : many.getAnnotatedActualTypeArguments()) {
                    if (element.getType() instanceof Class<?> elementType) {
                        sample(elementType);
                    }
                }
            }
            // Only a batch may be empty.
            arguments[i] = members[i].getName().equals("isBatch") ? Boolean.TRUE : sample(members[i].getType());
        }
        return arguments;
    }

    private Object sample(Class<?> type) throws ReflectiveOperationException {
        if (type == String.class) {
            return "x";
        } else if (type == int.class || type == Integer.class) {
            return 1;
        } else if (type == long.class || type == Long.class) {
            return 1L;
        } else if (type == boolean.class || type == Boolean.class) {
            return false;
        } else if (type == List.class) {
            return List.of();
        } else if (type == SortedMap.class) {
            return new TreeMap<>();
        } else if (type == Opaque.class) {
            return Opaque.of(new byte[0]);
        } else if (type == NamedAmounts.class) {
            return NamedAmounts.NONE;
        } else if (type == Coordination.class) {
            return Coordination.NONE;
        } else if (type == Fields.class) {
            return Fields.NONE;
        } else if (type == Command.class) {
            return sample(Command.StopJob.class);
        } else if (type.isEnum()) {
            return type.getEnumConstants()[0];
        }
        assertTrue(type.isRecord(), () -> "no sample of " + type);
        Object known = samples.get(type);
        if (known == null) {
            known = constructor(type).newInstance(arguments(type));
            samples.put(type, known);
        }
        return known;
    }
}
