package dev.steppe.load;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.workload.Workload.Feature;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Sends a workload's commands of an operator through the routes of a running region, under a run's mark. Thread-safe.
 */
final class RemoteOperator {
    private final RemoteRegion region;
    private final AgentClient agent;
    private final RunMark mark;

    RemoteOperator(RemoteRegion region, RunMark mark) {
        this.region = region;
        this.agent = region.in("");
        this.mark = mark;
    }

    /** The features that a run can set up without changing how the region schedules the jobs of others. */
    static Set<Feature> features(boolean hasNodes, boolean allowsOtherWork) {
        // The first two are settings of the whole region, and no route registers a CSI volume.
        Set<Feature> features = Feature.mixed();
        features.removeAll(EnumSet.of(Feature.PREEMPTION, Feature.RESERVATIONS, Feature.CSI_VOLUMES));
        if (!hasNodes) { // Nomad has none, and gets the same jobs as Steppe.
            features.removeAll(EnumSet.of(Feature.QUOTAS, Feature.WEIGHTS, Feature.GPUS));
        }
        if (allowsOtherWork) { // One weight makes the whole queue follow shares.
            features.remove(Feature.WEIGHTS);
        }
        return features;
    }

    /** Creates the pools, quotas and namespaces of {@code settings}, and a namespace in place of the default one. */
    void configure(List<Command> settings, boolean hasNodes) throws OperatingFault, InterruptedException {
        Map<String, ObjectNode> namespaces = new TreeMap<>();
        namespaces.put(Namespace.DEFAULT, withMeta(mark.name(Namespace.DEFAULT)));
        for (Command setting : settings) {
            if (setting instanceof Command.PutNodePool put) {
                putPool(put.pool(), hasNodes);
            } else if (setting instanceof Command.WriteKeyValues rows) {
                for (Write row : rows.writes()) {
                    write(row, namespaces);
                }
            } else {
                throw new IllegalArgumentException("no route for " + setting);
            }
        }
        for (ObjectNode namespace : namespaces.values()) {
            agent.put("/v1/namespace", namespace);
        }
    }

    /** The API takes the rows of a namespace as one object, so they are collected in {@code namespaces}. */
    private void write(Write row, Map<String, ObjectNode> namespaces) throws OperatingFault, InterruptedException {
        if (Quota.TABLE.keyOf(row.key()) != null) {
            putQuota(
                    key(Quota.TABLE, row),
                    Quota.TABLE.values().decode(row.value()).limit());
        } else if (Quota.ASSIGNMENTS.keyOf(row.key()) != null) {
            namespace(key(Quota.ASSIGNMENTS, row), namespaces)
                    .put("Quota", mark.name(Quota.ASSIGNMENTS.values().decode(row.value())));
        } else if (QueueSettings.WEIGHTS.keyOf(row.key()) != null) {
            namespace(key(QueueSettings.WEIGHTS, row), namespaces)
                    .put("Weight", QueueSettings.WEIGHTS.values().decode(row.value()));
        } else {
            namespace(key(Namespace.TABLE, row), namespaces);
        }
    }

    private static String key(KeyValueTable<String, ?> table, Write row) {
        return Objects.requireNonNull(table.keyOf(row.key()), () -> "no route for " + row.key());
    }

    private ObjectNode namespace(String name, Map<String, ObjectNode> namespaces) {
        return namespaces.computeIfAbsent(name, _ -> withMeta(mark.name(name)));
    }

    /** Without nodes an algorithm has no effect, and Nomad would refuse it. */
    private void putPool(NodePool pool, boolean hasNodes) throws OperatingFault, InterruptedException {
        ObjectNode json = withMeta(mark.name(pool.name()));
        if (hasNodes && pool.algorithm() != null) {
            json.putObject("SchedulerConfiguration")
                    .put("SchedulerAlgorithm", pool.algorithm().name().toLowerCase(Locale.ROOT));
        }
        agent.put("/v1/node/pools", json);
    }

    private void putQuota(String name, QuotaLimit limit) throws OperatingFault, InterruptedException {
        ObjectNode json = named(mark.name(name));
        ArrayNode devices = json.putArray("Limits")
                .addObject()
                .put("Region", region.name())
                .putObject("RegionLimit")
                .put("CPU", limit.cpuMhz())
                .put("Cores", limit.coreCount())
                .put("MemoryMB", limit.memoryMb())
                .put("MemoryMaxMB", limit.memoryMaxMb())
                .putArray("Devices");
        limit.devices()
                .forEach((device, count) ->
                        devices.addObject().put("Name", device).put("Count", count));
        agent.put("/v1/quota", json);
    }

    private static ObjectNode withMeta(String name) {
        ObjectNode json = named(name);
        json.putObject("Meta").put(RunMark.META_KEY, "true");
        return json;
    }

    private static ObjectNode named(String name) {
        return JsonNodeFactory.instance.objectNode().put("Name", name).put("Description", RunMark.DESCRIPTION);
    }

    /** Begins the drain of one node, or ends it and makes the node eligible. */
    void drain(Command command) throws OperatingFault, InterruptedException {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        List<String> ids;
        if (command instanceof Command.DrainNodes drain) {
            ids = drain.nodeIds();
            json.putObject("DrainSpec")
                    .put("Deadline", TimeUnit.MILLISECONDS.toNanos(drain.spec().deadlineMs()));
        } else {
            ids = ((Command.SetEligibility) command).nodeIds();
            json.put("MarkEligible", true);
        }
        agent.put("/v1/node/" + ids.get(0) + "/drain", json);
    }
}
