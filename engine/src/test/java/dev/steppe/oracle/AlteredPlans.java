package dev.steppe.oracle;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Plan;
import dev.steppe.state.StateView;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A plan with one member altered, for every member that it has down to single numbers: walks the records themselves, so
 * that none is forgotten, and none that is added later.
 */
final class AlteredPlans {
    private final StateView view;
    private final JobKey job;
    private final List<Altered> all = new ArrayList<>();

    /**
     * One of them.
     *
     * @param change which member, and how it is altered, such as {@code places.held.ports.number more}
     */
    record Altered(String change, Plan plan) {}

    /** One altered value, and how it came about. */
    private record Other(String change, @Nullable Object value) {}

    private AlteredPlans(StateView view, JobKey job) {
        this.view = view;
        this.job = job;
    }

    /** All alterations of {@code plan}; other rows that they name are those of {@code view}. */
    static List<Altered> of(Plan plan, StateView view) {
        AlteredPlans altered = new AlteredPlans(view, plan.job());
        for (Other alteration : altered.ofRecord("", plan)) {
            if (alteration.value() instanceof Plan other && !other.equals(plan)) {
                altered.all.add(new Altered(alteration.change(), other));
            }
        }
        return altered.all;
    }

    private List<Other> ofRecord(String at, Record value) {
        List<Other> others = new ArrayList<>();
        RecordComponent[] members = value.getClass().getRecordComponents();
        Object[] values =
                Arrays.stream(members).map(member -> valueOf(member, value)).toArray();
        for (int i = 0; i < members.length; i++) {
            String path = at.isEmpty() ? members[i].getName() : at + "." + members[i].getName();
            for (Other alteration : ofValue(path, members[i].getType(), values[i])) {
                Object[] changed = values.clone();
                changed[i] = alteration.value();
                others.add(new Other(alteration.change(), build(value.getClass(), members, changed)));
            }
        }
        return others;
    }

    private List<Other> ofValue(String path, Class<?> type, @Nullable Object value) {
        if (type == AllocationId.class) {
            return ofAllocation(path, (AllocationId) value);
        }
        if (value instanceof Record inner) {
            return ofRecord(path, inner);
        }
        if (value instanceof List<?> rows) {
            return ofRows(path, rows);
        }
        if (value instanceof NamedAmounts amounts) {
            return List.of(new Other(path + " more", amounts.plus(NamedAmounts.of("mbit", 1))));
        }
        if (value instanceof Boolean flag) {
            return List.of(new Other(path + " other", !flag));
        }
        if (value instanceof String text) {
            return ofText(path, text);
        }
        if (value instanceof Integer number) {
            return List.of(
                    new Other(path + " less", number - 1),
                    new Other(path + " more", number + 1),
                    new Other(path + " least", Integer.MIN_VALUE),
                    new Other(path + " most", Integer.MAX_VALUE));
        }
        if (value instanceof Long number) {
            return List.of(
                    new Other(path + " less", number - 1),
                    new Other(path + " more", number + 1),
                    new Other(path + " least", Long.MIN_VALUE),
                    new Other(path + " most", Long.MAX_VALUE));
        }
        if (value instanceof Enum<?> word) {
            return Arrays.stream(word.getDeclaringClass().getEnumConstants())
                    .map(constant -> new Other(path + " " + constant, constant))
                    .toList();
        }
        throw new AssertionError("no way to alter " + path + ": " + value);
    }

    private List<Other> ofRows(String path, List<?> rows) {
        List<Other> others = new ArrayList<>();
        for (int i = 0; i < rows.size(); i++) {
            Object row = rows.get(i);
            List<Other> ofRow = ofValue(path, row.getClass(), row);
            for (Other alteration : ofRow) {
                List<Object> changed = new ArrayList<>(rows);
                changed.set(i, alteration.value());
                others.add(new Other(alteration.change(), changed));
            }
            List<Object> fewer = new ArrayList<>(rows);
            fewer.remove(i);
            others.add(new Other(path + "[] missing", fewer));
            List<Object> twice = new ArrayList<>(rows);
            twice.add(i, row);
            others.add(new Other(path + "[] twice", twice));
        }
        return others;
    }

    private List<Other> ofText(String path, String text) {
        List<Other> others = new ArrayList<>();
        others.add(new Other(path + " unknown", text + "x"));
        for (int ordinal = 0; ordinal < view.nodes().nodeCount(); ordinal++) {
            Node node = view.nodeAt(ordinal).node();
            namesOn(node, path).distinct().forEach(name -> others.add(new Other(path + " another", name)));
        }
        return others;
    }

    /** What could stand there instead. */
    private static Stream<String> namesOn(Node node, String path) {
        Equipment equipment = node.equipment();
        return switch (path) {
            case "places.nodeId" -> Stream.of(node.id());
            case "places.held.devices.group" -> equipment.devices().stream().map(DeviceGroup::id);
            case "places.held.devices.instances" ->
                equipment.devices().stream()
                        .flatMap(group -> group.instances().stream())
                        .map(DeviceGroup.Instance::id);
            case "places.held.ports.address" ->
                equipment.networks().stream()
                        .flatMap(network -> network.addresses().stream())
                        .map(NodeNetwork.Address::address);
            default -> Stream.of();
        };
    }

    private List<Other> ofAllocation(String path, @Nullable AllocationId id) {
        List<Other> others = new ArrayList<>();
        others.add(new Other(path + " unknown", new AllocationId(77, 77)));
        if (id != null && path.endsWith("previous")) {
            others.add(new Other(path + " none", null));
        }
        Set<AllocationId> live = new LinkedHashSet<>();
        for (int ordinal = 0; ordinal < view.nodes().nodeCount(); ordinal++) {
            for (Allocation constant : view.liveAllocationsOn(ordinal)) {
                boolean isForeign = !constant.slot().job().equals(job);
                others.add(new Other(path + (isForeign ? " foreign" : " sibling"), constant.id()));
                live.add(constant.id());
            }
        }
        for (Allocation constant : view.allocationsOfJob(job)) {
            if (!live.contains(constant.id())) {
                others.add(new Other(path + " ended", constant.id()));
            }
        }
        return others;
    }

    private static Object valueOf(RecordComponent member, Record value) {
        try {
            return member.getAccessor().invoke(value);
        } catch (ReflectiveOperationException closed) {
            throw new LinkageError(member.getName(), closed);
        }
    }

    private static Object build(Class<?> type, RecordComponent[] members, Object[] values) {
        Class<?>[] types = Arrays.stream(members).map(RecordComponent::getType).toArray(Class<?>[]::new);
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(types);
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException refused) {
            throw new LinkageError(type.getName(), refused);
        }
    }
}
