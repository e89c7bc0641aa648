package dev.steppe.feasible;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.node.Node;
import dev.steppe.model.reason.CodedReason;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The requirements of a group on the node itself, in the order of {@code engine/docs/reference/feasibility.md}:
 * everything except volumes, distinct constraints and free capacity. The result depends only on job and node.
 * Immutable.
 */
public final class GroupConditions {
    private static final int POOL = 1;
    private static final int CANDIDATE_REQUIREMENTS = 2; // datacenter and pool come first

    private final List<NodeRequirement> requirements;
    private final int groupFrom;
    private final boolean jobEscapes;
    private final boolean groupEscapes;

    private GroupConditions(
            List<NodeRequirement> requirements, int groupFrom, boolean jobEscapes, boolean groupEscapes) {
        this.requirements = requirements;
        this.groupFrom = groupFrom;
        this.jobEscapes = jobEscapes;
        this.groupEscapes = groupEscapes;
    }

    /** The requirements of {@code group} of {@code job}, with the newest syntax and no checks of embedders. */
    public static GroupConditions of(Job job, TaskGroup group) {
        return of(job, group, ConditionParser.NEWEST, List.of());
    }

    /** The requirements of {@code group} of {@code job}, with the syntax that the state uses. */
    public static GroupConditions of(Job job, TaskGroup group, ConditionParser conditionParser) {
        return of(job, group, conditionParser, List.of());
    }

    static GroupConditions of(
            Job job, TaskGroup group, ConditionParser conditionParser, List<FeasibilityCheck> checks) {
        List<NodeRequirement> requirements = new ArrayList<>();
        requirements.add(new NodeRequirement.Datacenter(job.datacenters()));
        requirements.add(new NodeRequirement.Pool(job.nodePool()));
        addConstraints(job.constraints(), conditionParser, requirements);
        int groupFrom = requirements.size();
        requirements.add(new NodeRequirement.Drivers(driversOf(group.tasks())));
        addConstraints(group.constraints(), conditionParser, requirements);
        for (Task task : group.tasks()) {
            addConstraints(task.constraints(), conditionParser, requirements);
        }
        DeviceRequirements devices = DeviceRequirements.of(group, conditionParser);
        if (!devices.isEmpty()) {
            requirements.add(new NodeRequirement.Devices(devices));
        }
        requirements.add(NetworkRequirement.of(group, conditionParser));
        for (FeasibilityCheck check : checks) {
            requirements.add(new NodeRequirement.Added(check, job, group));
        }
        return new GroupConditions(requirements, groupFrom, hasUnique(job.constraints()), escapes(group, checks));
    }

    /** Distinct drivers, in the order of the tasks. */
    private static List<String> driversOf(List<Task> tasks) {
        if (tasks.size() == 1) {
            return List.of(tasks.get(0).driver());
        }
        List<String> drivers = new ArrayList<>(tasks.size());
        for (Task task : tasks) {
            if (!drivers.contains(task.driver())) {
                drivers.add(task.driver());
            }
        }
        return Collections.unmodifiableList(drivers);
    }

    private static void addConstraints(
            List<Constraint> written, ConditionParser conditionParser, List<NodeRequirement> requirements) {
        for (Constraint constraint : written) {
            NodeCondition condition = NodeCondition.of(constraint, conditionParser);
            if (condition.isAboutNode()) {
                requirements.add(new NodeRequirement.Condition(condition));
            }
        }
    }

    /** Whether the group's requirements may have different results for nodes of one class. */
    private static boolean escapes(TaskGroup group, List<FeasibilityCheck> checks) {
        if (hasUnique(group.constraints()) || needsPlugins(group)) {
            return true;
        }
        for (Task task : group.tasks()) {
            if (isUnique(task)) {
                return true;
            }
        }
        for (FeasibilityCheck check : checks) {
            if (NodeRequirement.Added.isUnique(check)) {
                return true;
            }
        }
        return false;
    }

    static boolean needsPlugins(TaskGroup group) {
        for (VolumeAsk request : group.needs().volumes()) {
            if (request.kind() == VolumeAsk.Kind.CSI) {
                return true;
            }
        }
        return false;
    }

    private static boolean isUnique(Task task) {
        for (DeviceAsk request : task.needs().devices()) {
            if (hasUnique(request.constraints())) {
                return true;
            }
        }
        return hasUnique(task.constraints());
    }

    private static boolean hasUnique(List<Constraint> constraints) {
        for (Constraint constraint : constraints) {
            if (isUnique(constraint)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isUnique(Constraint constraint) {
        return NodeTarget.of(constraint.left()).isUnique()
                || NodeTarget.of(constraint.right()).isUnique();
    }

    /** The first reason why the node cannot run the group; null if it can. */
    public @Nullable CodedReason refusal(Node node) {
        for (NodeRequirement nodeRequirement : requirements) {
            if (!nodeRequirement.isMetBy(node)) {
                return nodeRequirement.reason(node);
            }
        }
        return null;
    }

    /**
     * Whether an allocation that is on the node may stay there under this version of the group. It holds its devices
     * and ports, and its drivers have started it, so a probe that misses them now is no reason to replace it. Nor is an
     * outage of Consul or a driver, which removes the attributes that a constraint has read.
     *
     * @param own the version that the allocation runs; null if it is no longer stored
     */
    public boolean letsStay(Node node, @Nullable JobVersion own, String group) {
        for (NodeRequirement requirement : requirements) {
            boolean isHeld = requirement instanceof NodeRequirement.Drivers
                    || requirement instanceof NodeRequirement.Devices
                    || requirement instanceof NetworkRequirement
                    || (requirement instanceof NodeRequirement.Condition constraint
                            && constraint.condition().readsSilentService(node)
                            && own != null
                            && hasConstraint(
                                    own.spec(), group, constraint.condition().written()));
            if (!isHeld && !requirement.isMetBy(node)) {
                return false;
            }
        }
        return true;
    }

    private static boolean hasConstraint(Job job, String groupName, Constraint constraint) {
        TaskGroup group = job.group(groupName).orElse(null);
        return job.constraints().contains(constraint)
                || (group != null
                        && (group.constraints().contains(constraint)
                                || group.tasks().stream()
                                        .anyMatch(task -> task.constraints().contains(constraint))));
    }

    /** All reasons why the node cannot run the group, in order; empty if it can. */
    List<CodedReason> refusals(Node node) {
        return requirements.stream()
                .filter(nodeRequirement -> !nodeRequirement.isMetBy(node))
                .map(requirement -> requirement.reason(node))
                .toList();
    }

    /** All requirements, those of the job first. */
    List<NodeRequirement> requirements() {
        return requirements;
    }

    /** The targets that the requirements read, except unique ones, in order; null if they may read any. */
    @Nullable
    List<String> sharedTargets() {
        SortedSet<String> all = new TreeSet<>();
        for (NodeRequirement requirement : requirements) {
            List<String> targets = requirement.isUnique() ? List.of() : requirement.targets();
            if (targets == null) {
                return null;
            }
            all.addAll(targets);
        }
        all.removeIf(target -> NodeTarget.of(target).isLiteral());
        return List.copyOf(all);
    }

    /** Position of the first requirement of the group itself. */
    int groupFrom() {
        return groupFrom;
    }

    /** Whether a node that does not meet the requirement at {@code position} is not even a candidate. */
    static boolean isOfCandidates(int position) {
        return position < CANDIDATE_REQUIREMENTS;
    }

    /** Whether the node is in the job's pool. */
    boolean isInPool(Node node) {
        return requirements.get(POOL).isMetBy(node);
    }

    /** Whether the job's constraints may have different results for nodes of one class. */
    boolean jobEscapes() {
        return jobEscapes;
    }

    /** Whether the group's requirements may have different results for nodes of one class. */
    boolean groupEscapes() {
        return groupEscapes;
    }
}
