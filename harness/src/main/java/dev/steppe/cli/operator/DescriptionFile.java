package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.config.ByteSize;
import dev.steppe.base.OperatingFault;
import dev.steppe.claim.QueueSettings;
import dev.steppe.hcl.HclDocument;
import dev.steppe.hcl.HclProblem;
import dev.steppe.hcl.HclSection;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.quota.QuotaLimit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A file that describes a namespace, node pool, quota or volume, in HCL or JSON, converted to what an agent takes. */
final class DescriptionFile {
    private static final String STANDARD_INPUT = "-";
    private static final int INPUT_MAX_BYTES = 1 << 20;

    private DescriptionFile() {}

    /** {@code name} is that of a file, or a dash for standard input. */
    static ObjectNode namespace(String name) throws OperatingFault, IOException {
        return read(name, root -> {
            ObjectNode json = JsonNodeFactory.instance.objectNode();
            json.put("Name", root.text("name", "")).put("Description", root.text("description", ""));
            json.put("Quota", root.text("quota", ""));
            json.put("Weight", root.whole("weight", 0, QueueSettings.WEIGHT_MAX, 0));
            root.textMap("meta").forEach(json.putObject("Meta")::put);
            HclSection capabilities = root.section("capabilities");
            ObjectNode allowed = json.putObject("Capabilities");
            texts(capabilities, "enabled_task_drivers", allowed.putArray("EnabledTaskDrivers"));
            texts(capabilities, "disabled_task_drivers", allowed.putArray("DisabledTaskDrivers"));
            texts(capabilities, "enabled_network_modes", allowed.putArray("EnabledNetworkModes"));
            texts(capabilities, "disabled_network_modes", allowed.putArray("DisabledNetworkModes"));
            return json;
        });
    }

    private static void texts(HclSection section, String name, ArrayNode list) {
        section.texts(name).forEach(list::add);
    }

    /** The same for a node pool. */
    static ObjectNode nodePool(String name) throws OperatingFault, IOException {
        return read(name, root -> {
            ObjectNode json = JsonNodeFactory.instance.objectNode();
            List<HclSection> pools = root.labelled("node_pool");
            if (pools.size() != 1) {
                root.problem("node_pool", "must stand here once: node_pool \"NAME\" { … }");
                return json;
            }
            HclSection pool = pools.get(0);
            json.put("Name", String.join(" ", pool.labels())).put("Description", pool.text("description", ""));
            pool.textMap("meta").forEach(json.putObject("Meta")::put);
            json.putNull("Reservation");
            if (pool.has("reservation")) {
                HclSection reservation = pool.section("reservation");
                json.putObject("Reservation")
                        .put("After", reservation.text("after", "never"))
                        .put("ByPriority", reservation.flag("by_priority", true));
            }
            json.putNull("TimeLimits");
            if (pool.has("time_limits")) {
                HclSection limits = pool.section("time_limits");
                json.putObject("TimeLimits")
                        .put("Default", limits.text("default", "off"))
                        .put("Max", limits.text("max", "off"));
            }
            if (pool.has("scheduler_config")) {
                HclSection scheduler = pool.section("scheduler_config");
                ObjectNode own = json.putObject("SchedulerConfiguration");
                own.put("SchedulerAlgorithm", scheduler.text("scheduler_algorithm", ""));
                if (scheduler.has("memory_oversubscription_enabled")) {
                    own.put("MemoryOversubscriptionEnabled", scheduler.flag("memory_oversubscription_enabled", false));
                }
            }
            return json;
        });
    }

    /** The same for a quota. */
    static ObjectNode quota(String name) throws OperatingFault, IOException {
        return read(name, root -> {
            ObjectNode json = JsonNodeFactory.instance.objectNode();
            json.put("Name", root.text("name", "")).put("Description", root.text("description", ""));
            ArrayNode limits = json.putArray("Limits");
            for (HclSection limit : root.sections("limit")) {
                HclSection amounts = limit.section("region_limit");
                ObjectNode allowed = limits.addObject()
                        .put("Region", limit.text("region", ""))
                        .putObject("RegionLimit")
                        .put("CPU", amount(amounts, "cpu"))
                        .put("Cores", amount(amounts, "cores"))
                        .put("MemoryMB", amount(amounts, "memory"))
                        .put("MemoryMaxMB", amount(amounts, "memory_max"));
                ArrayNode devices = allowed.putArray("Devices");
                for (HclSection device : amounts.labelled("device")) {
                    devices.addObject()
                            .put("Name", String.join(" ", device.labels()))
                            .put("Count", amount(device, "count"));
                }
                for (HclSection named : amounts.labelled("amount")) {
                    long count = named.whole("count", QuotaLimit.NONE_ALLOWED, NamedAmounts.MAX, QuotaLimit.UNLIMITED);
                    if (allowed.withObjectProperty("Amounts")
                                    .putIfAbsent(String.join(" ", named.labels()), allowed.numberNode(count))
                            != null) {
                        named.problem("count", "is given twice; keep one block");
                    }
                }
            }
            return json;
        });
    }

    /** The same for a host volume. The agent judges what Steppe does not support, as it does for Nomad's command. */
    static ObjectNode hostVolume(String name) throws OperatingFault, IOException {
        return read(name, root -> {
            if (!root.text("type", "host").equals("host")) {
                root.problem("type", "must be \"host\"; a CSI volume is registered through the Java API");
            }
            ObjectNode json = JsonNodeFactory.instance.objectNode();
            json.put("ID", root.text("id", "")).put("Name", root.text("name", ""));
            json.put("Namespace", root.text("namespace", "")).put("PluginID", root.text("plugin_id", ""));
            json.put("NodeID", root.text("node_id", "")).put("NodePool", root.text("node_pool", ""));
            json.put("HostPath", root.text("host_path", "")).put("CapacityBytes", bytes(root, "capacity"));
            json.put("RequestedCapacityMinBytes", bytes(root, "capacity_min"));
            json.put("RequestedCapacityMaxBytes", bytes(root, "capacity_max"));
            root.textMap("parameters").forEach(json.putObject("Parameters")::put);
            for (HclSection constraint : root.sections("constraint")) {
                constraint.skipContent();
                root.problem("constraint", "is not supported; name the node by node_id, or its pool by node_pool");
            }
            ArrayNode modes = json.putArray("RequestedCapabilities");
            for (HclSection capability : root.sections("capability")) {
                modes.addObject()
                        .put("AccessMode", capability.text("access_mode", ""))
                        .put("AttachmentMode", capability.text("attachment_mode", ""));
            }
            return json;
        });
    }

    private static long bytes(HclSection section, String name) {
        long bytes = ByteSize.parse(section.text(name, "0"));
        if (bytes < 0) {
            section.problem(name, ByteSize.VIOLATION);
        }
        return bytes;
    }

    private static long amount(HclSection section, String name) {
        return section.whole(name, QuotaLimit.NONE_ALLOWED, Integer.MAX_VALUE, QuotaLimit.UNLIMITED);
    }

    private static ObjectNode read(String name, Function<HclSection, ObjectNode> convert)
            throws OperatingFault, IOException {
        HclDocument document = name.equals(STANDARD_INPUT)
                ? HclDocument.parse("standard input", System.in.readNBytes(INPUT_MAX_BYTES))
                : HclDocument.read(Path.of(name));
        ObjectNode json = convert.apply(document.root());
        List<HclProblem> problems = document.problems();
        if (!problems.isEmpty()) {
            throw new OperatingFault(
                    problems.stream().map(HclProblem::text).collect(Collectors.joining(System.lineSeparator())));
        }
        return json;
    }
}
