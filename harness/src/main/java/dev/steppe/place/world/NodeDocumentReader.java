package dev.steppe.place.world;

import dev.steppe.jobspec.ObjectReader;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.node.NodeStatus;
import java.util.SortedMap;

/**
 * Reads a node in Nomad's JSON format; see {@code engine/docs/measure/place.md#nodes}. By default a node is ready and
 * eligible, is in datacenter {@code dc1} and node pool {@code default}, and reserves nothing.
 */
final class NodeDocumentReader {
    private static final String DATACENTER_DEFAULT = "dc1";

    private NodeDocumentReader() {}

    static NodeReading read(ObjectReader node) {
        String id = node.text("ID", "");
        if (id.isEmpty()) {
            node.problem("ID", "is missing; give the node an id");
        }
        String name = node.text("Name", id);
        String datacenter = node.text("Datacenter", "");
        String pool = node.text("NodePool", "");
        SortedMap<String, String> attributes = node.textMap("Attributes");
        Equipment equipment = new EquipmentReader(node).equipment();
        Node read = new Node(
                id.isEmpty() ? "?" : id,
                name.isEmpty() ? id : name,
                datacenter.isEmpty() ? DATACENTER_DEFAULT : datacenter,
                node.text("NodeClass", ""),
                attributes,
                node.textMap("Meta"),
                capacity(node),
                pool.isEmpty() ? Job.DEFAULT_POOL : pool,
                equipment);
        boolean isDriverless = equipment.drivers().isEmpty()
                && attributes.keySet().stream().noneMatch(key -> key.startsWith("driver."));
        return new NodeReading(
                read, node.word("Status", NodeStatus.class, NodeStatus.READY), eligibility(node), isDriverless);
    }

    private static Eligibility eligibility(ObjectReader node) {
        if (node.has("DrainStrategy") || node.flag("Drain", false)) {
            return Eligibility.DRAINING;
        }
        return node.word("SchedulingEligibility", Eligibility.class, Eligibility.ELIGIBLE);
    }

    /** Total resources minus those that the node reserves; never negative. */
    private static Resources capacity(ObjectReader node) {
        ObjectReader total = node.part("NodeResources");
        ObjectReader kept = node.part("ReservedResources");
        return new Resources(
                left(total.part("Cpu").count("CpuShares", 0), kept.part("Cpu").count("CpuShares", 0)),
                left(
                        total.part("Memory").count("MemoryMB", 0),
                        kept.part("Memory").count("MemoryMB", 0)),
                left(total.part("Disk").count("DiskMB", 0), kept.part("Disk").count("DiskMB", 0)));
    }

    private static int left(int total, int kept) {
        return Math.max(0, total - kept);
    }
}
