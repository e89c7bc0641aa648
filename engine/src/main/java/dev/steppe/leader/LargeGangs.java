package dev.steppe.leader;

import dev.steppe.command.Command;
import dev.steppe.fsm.RequestedJob;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.PlanSize;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a gang of more than 4,096 members whose plan may not fit into an entry of the log; see
 * {@code engine/docs/jobs/all-at-once.md}, Large gangs. The longest plan counts, which stops and replaces every member:
 * a gang that could start but not return after an update would be worse than a refusal. The ids, addresses and device
 * names are the longest of the nodes in the job's pool. An instance checks one job.
 */
public final class LargeGangs {
    private static final int PORT_MAX = 65_535;

    private int nodeCount;
    private String nodeId = "";
    private String address = "";
    private String deviceGroup = "";
    private String deviceId = "";
    private int coreId;

    private LargeGangs(String pool, StateView view) {
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            Node node = view.nodeAt(ordinal).node();
            if (pool.equals(Job.ALL_POOL) || pool.equals(node.nodePool())) {
                add(node);
            }
        }
    }

    /** Why a job that the command would store is refused; null if none is. */
    static @Nullable Refusal refusal(Command command, StateView view, int entryMaxBytes) {
        List<RequestedJob> jobs = RequestedJob.allOf(command, view);
        for (int i = 0; i < jobs.size(); i++) { // Every report passes here: an iterator would be garbage.
            Refusal refusal = refusal(jobs.get(i).spec(), view, entryMaxBytes);
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    /** Why the submission of the job is refused; null if it is not. A stored gang may always shrink. */
    public static @Nullable Refusal refusal(Job job, StateView view, int entryMaxBytes) {
        int count = job.isGang() ? job.totalCount() : 0;
        if (count <= JobRules.ALL_AT_ONCE_NARROW_MAX) {
            return null;
        }
        JobVersion current = view.job(job.key());
        if (current != null && RequestedJob.isWithin(job, current)) {
            return null;
        }
        long bytes = new LargeGangs(job.nodePool(), view).entryBytes(job);
        return bytes <= entryMaxBytes
                ? null
                : Refusal.of(
                        RefusalCode.JOB_INVALID,
                        "TaskGroups ask for " + count + " allocations all at once, whose plan may take " + bytes
                                + " bytes of the log, and an entry has room for " + entryMaxBytes
                                + "; ask for fewer allocations, ports or devices, or leave out AllAtOnce");
    }

    private void add(Node node) {
        nodeCount++;
        nodeId = longer(nodeId, node.id());
        for (NodeNetwork network : node.equipment().networks()) {
            network.addresses().forEach(each -> address = longer(address, each.address()));
        }
        for (DeviceGroup group : node.equipment().devices()) {
            deviceGroup = longer(deviceGroup, group.id());
            group.instances().forEach(instance -> deviceId = longer(deviceId, instance.id()));
        }
        node.equipment().cores().ids().forEach(id -> coreId = Math.max(coreId, id));
    }

    private static String longer(String known, String other) {
        return PlanSize.ofWord(other) > PlanSize.ofWord(known) ? other : known;
    }

    private long entryBytes(Job job) {
        long bytes = PlanSize.ENTRY_BYTES
                + PlanSize.ofFrame(job.key(), Plan.DeploymentChange.NONE, 0)
                + Math.min(job.totalCount(), nodeCount) * PlanSize.ofWord(nodeId);
        for (TaskGroup group : job.groups()) {
            bytes += PlanSize.ofWord(group.name()) + group.count() * PlanSize.ofReplacement(longestHeld(group));
        }
        return bytes;
    }

    private Held longestHeld(TaskGroup group) {
        List<Held.Port> ports = group.needs().network().ports().stream()
                .map(port -> new Held.Port(port.label(), PORT_MAX, port.to(), address, false))
                .toList();
        List<Integer> cores = new ArrayList<>();
        List<Held.Device> devices = new ArrayList<>();
        int memoryMaxMb = 0;
        for (Task task : group.tasks()) {
            cores.addAll(Collections.nCopies(task.needs().coreCount(), coreId));
            for (DeviceAsk request : task.needs().devices()) {
                List<String> ids = Collections.nCopies(Math.max(1, request.count()), deviceId);
                devices.add(new Held.Device(task.name(), deviceGroup, ids, request.thousandths()));
            }
            memoryMaxMb = task.needs().memoryMaxMb() == 0 ? memoryMaxMb : Integer.MAX_VALUE;
        }
        return new Held(ports, cores, devices, memoryMaxMb, group.amounts(), group.limits());
    }
}
