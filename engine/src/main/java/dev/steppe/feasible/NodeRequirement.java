package dev.steppe.feasible;

import dev.steppe.base.InvariantBroken;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.pattern.Glob;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A requirement of a group on the node itself, independent of other allocations
 * ({@code engine/docs/reference/feasibility.md}).
 */
interface NodeRequirement {
    /** Whether the node meets it. Allocates nothing for simple conditions. */
    boolean isMetBy(Node node);

    /** The reason why a node does not meet it. */
    CodedReason reason(Node node);

    /**
     * Whether each node has to be checked; otherwise all nodes of a {@link NodeFamilies family} have the same result.
     */
    default boolean isUnique() {
        return false;
    }

    /** Whether all nodes of one computed class have the same result, whatever their equipment. */
    default boolean isOfClass() {
        return false;
    }

    /** The targets that it reads, beyond what {@link NodeFamilies} always compares; null if it may read any. */
    default @Nullable List<String> targets() {
        return List.of();
    }

    /** One of the job's datacenters. Other nodes are not even candidates. */
    record Datacenter(List<String> globs) implements NodeRequirement {
        @Override
        public boolean isMetBy(Node node) {
            for (String glob : globs) {
                if (Glob.matches(glob, node.datacenter())) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public CodedReason reason(Node node) {
            return ReasonCode.OTHER_DATACENTER.reason();
        }

        @Override
        public boolean isOfClass() {
            return true;
        }
    }

    /** The job's node pool. Other nodes are not even candidates. */
    record Pool(String pool) implements NodeRequirement {
        @Override
        public boolean isMetBy(Node node) {
            return pool.equals(Job.ALL_POOL) || pool.equals(node.nodePool());
        }

        @Override
        public CodedReason reason(Node node) {
            return ReasonCode.OTHER_NODE_POOL.reason();
        }
    }

    /** A constraint of the job, the group or a task. */
    record Condition(NodeCondition condition) implements NodeRequirement {
        @Override
        public boolean isMetBy(Node node) {
            return condition.holdsOn(node);
        }

        @Override
        public CodedReason reason(Node node) {
            return ReasonCode.CONSTRAINT.with(condition.written());
        }

        @Override
        public boolean isUnique() {
            return condition.isUnique();
        }

        @Override
        public boolean isOfClass() {
            return !condition.isUnique();
        }

        @Override
        public List<String> targets() {
            return List.of(condition.written().left(), condition.written().right());
        }
    }

    /** Healthy drivers for all tasks ({@code engine/docs/reference/feasibility.md#drivers}). */
    record Drivers(List<String> names) implements NodeRequirement {
        /** The prefix of the attributes that it reads. */
        static final String ATTRIBUTE = "driver.";

        @Override
        public boolean isMetBy(Node node) {
            SortedMap<String, Boolean> known = node.equipment().drivers();
            if (known.isEmpty() && !reportsDrivers(node.attributes())) {
                // A node that reports no drivers at all is assumed to have them.
                return true;
            }
            for (String name : names) {
                Boolean isHealthy = known.get(name);
                if (isHealthy == null ? !isTrue(node.attributes().get(ATTRIBUTE + name)) : !isHealthy) {
                    return false;
                }
            }
            return true;
        }

        private static boolean reportsDrivers(SortedMap<String, String> attributes) {
            if (attributes.isEmpty()) {
                return false;
            }
            SortedMap<String, String> from = attributes.tailMap(ATTRIBUTE);
            return !from.isEmpty() && from.firstKey().startsWith(ATTRIBUTE);
        }

        private static boolean isTrue(@Nullable String value) {
            return value != null && Boolean.TRUE.equals(BooleanText.of(value));
        }

        @Override
        public CodedReason reason(Node node) {
            return ReasonCode.MISSING_DRIVERS.reason();
        }
    }

    /** Devices for all requests of the tasks. */
    record Devices(DeviceRequirements requirements) implements NodeRequirement {
        @Override
        public boolean isMetBy(Node node) {
            return requirements.areMetBy(node);
        }

        @Override
        public CodedReason reason(Node node) {
            return ReasonCode.MISSING_DEVICES.reason();
        }

        @Override
        public boolean isUnique() {
            return requirements.isAboutInstances();
        }
    }

    /** A check added by an embedder. If it throws, the node is infeasible and the exception is the reason. */
    record Added(FeasibilityCheck check, Job job, TaskGroup group) implements NodeRequirement {
        @Override
        public boolean isMetBy(Node node) {
            return refusal(node) == null;
        }

        @Override
        public CodedReason reason(Node node) {
            CodedReason reason = refusal(node);
            return reason == null ? ReasonCode.NONE.reason() : reason;
        }

        @Nullable
        CodedReason refusal(Node node) {
            try {
                String text = check.refusal(node, job, group);
                return text == null ? null : CodedReason.ofText(text);
            } catch (InvariantBroken e) {
                throw e;
            } catch (RuntimeException e) {
                return ReasonCode.CHECK_THREW.with(check.getClass().getName(), e);
            }
        }

        @Override
        public boolean isUnique() {
            return isUnique(check);
        }

        @Override
        public @Nullable List<String> targets() {
            return null;
        }

        /** Whether the check has to run for each node; true also if the check throws. */
        static boolean isUnique(FeasibilityCheck check) {
            try {
                return check.isUnique();
            } catch (InvariantBroken e) {
                throw e;
            } catch (RuntimeException e) {
                return true;
            }
        }
    }
}
