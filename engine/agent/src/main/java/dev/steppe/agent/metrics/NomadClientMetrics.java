package dev.steppe.agent.metrics;

import dev.steppe.agent.object.AllocationStats;
import dev.steppe.agent.object.NodeStats;
import dev.steppe.client.AssignedAllocation;
import dev.steppe.client.ClientUsage;
import dev.steppe.client.ClientUsage.Allocation;
import dev.steppe.client.ClientUsage.Obstacle;
import dev.steppe.client.TaskState;
import dev.steppe.client.driver.TaskStats;
import dev.steppe.client.machine.Measurement;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.server.RegionGauges;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The metrics of a client under Nomad's names, labels and units. A number that was not measured is absent. Used by one
 * thread, for one scrape.
 */
public final class NomadClientMetrics {
    /** Tasks with series of their own, at most seven each. */
    static final int TASKS_MAX = 1_000;

    private static final long MIB = 1 << 20;

    private final RegionGauges gauges;
    private final PublicIds ids;
    private final ClientUsage usage;
    private final List<Allocation> live;
    private final String host;
    /** 0 if it is not known. */
    private final int coreMhz;

    private final Map<String, String> nodeLabels;

    /** Adds to {@code scrape}. */
    public NomadClientMetrics(Scrape scrape, PublicIds ids, ClientUsage usage) {
        gauges = scrape.gauges();
        this.ids = ids;
        this.usage = usage;
        live = usage.allocations().stream()
                .filter(allocation -> !allocation.report().status().isTerminal())
                .toList();
        Node node = usage.node();
        host = node.attributes().getOrDefault("unique.hostname", node.name());
        coreMhz = node.equipment().cores().coreMhz();
        nodeLabels = Map.of(
                "host", host,
                "node_id", ids.nodeText(node.id()),
                "datacenter", node.datacenter(),
                "node_pool", node.nodePool(),
                "node_class", node.nodeClass().isEmpty() ? "none" : node.nodeClass());
    }

    /** Adds the counts of allocations, what they reserve, and what the machine uses. */
    public void addNode() {
        addCount("pending", allocation -> allocation.report().status() == ClientStatus.PENDING);
        addCount("running", allocation -> allocation.report().status() == ClientStatus.RUNNING);
        addCount("terminal", allocation -> allocation.report().status().isTerminal());
        addCount("blocked", allocation -> allocation.obstacle() == Obstacle.BLOCKED);
        addCount("migrating", allocation -> allocation.obstacle() == Obstacle.MIGRATING);

        Resources capacity = usage.node().capacity();
        addReserved("cpu", capacity.cpuMhz(), this::cpuMhz);
        addReserved(
                "memory",
                capacity.memoryMb(),
                assigned -> assigned.group().resources().memoryMb());
        addReserved("disk", capacity.diskMb(), assigned -> assigned.group().diskMb());
        if (usage.machine() != null) {
            gauges.add("nomad_client_uptime", nodeLabels, (double)
                    usage.machine().now().uptimeSeconds());
            addHost(NodeStats.of(usage.machine(), coreMhz));
        }
    }

    private void addCount(String state, Predicate<Allocation> isInState) {
        long count = usage.allocations().stream().filter(isInState).count();
        gauges.add("nomad_client_allocations_" + state, nodeLabels, (double) count);
    }

    private long cpuMhz(AssignedAllocation assigned) {
        return assigned.group().resources().cpuMhz()
                + (long) assigned.held().cores().size() * coreMhz;
    }

    private void addReserved(String resource, long capacity, ToLongFunction<AssignedAllocation> amount) {
        long reserved =
                live.stream().map(Allocation::assigned).mapToLong(amount).sum();
        gauges.add("nomad_client_allocated_" + resource, nodeLabels, (double) reserved);
        // A replacement may be here while the allocation whose room it takes is still shutting down.
        gauges.add("nomad_client_unallocated_" + resource, nodeLabels, (double) Math.max(0, capacity - reserved));
    }

    private void addHost(NodeStats stats) {
        NodeStats.Memory memory = stats.memory();
        gauges.add("nomad_client_host_memory_total", nodeLabels, (double) memory.total());
        gauges.add("nomad_client_host_memory_available", nodeLabels, (double) memory.available());
        gauges.add("nomad_client_host_memory_used", nodeLabels, (double) memory.used());
        gauges.add("nomad_client_host_memory_free", nodeLabels, (double) memory.free());
        for (NodeStats.Cpu cpu : stats.processors()) {
            Map<String, String> labels = nodeLabelsWith("cpu", cpu.name());
            gauges.add("nomad_client_host_cpu_user", labels, cpu.user());
            gauges.add("nomad_client_host_cpu_system", labels, cpu.system());
            gauges.add("nomad_client_host_cpu_idle", labels, cpu.idle());
            gauges.add("nomad_client_host_cpu_total", labels, cpu.totalPercent());
            gauges.add("nomad_client_host_cpu_total_percent", labels, cpu.totalPercent());
            addMhz("nomad_client_host_cpu_total_ticks", labels, cpu.totalTicks());
        }
        NodeStats.Disk disk = stats.allocDirStats();
        Map<String, String> labels = nodeLabelsWith("disk", disk.device());
        gauges.add("nomad_client_host_disk_size", labels, (double) disk.sizeBytes());
        gauges.add("nomad_client_host_disk_used", labels, (double) disk.used());
        gauges.add("nomad_client_host_disk_available", labels, (double) disk.available());
        gauges.add("nomad_client_host_disk_used_percent", labels, disk.usedPercent());
    }

    private Map<String, String> nodeLabelsWith(String name, String value) {
        Map<String, String> labels = new TreeMap<>(nodeLabels);
        labels.put(name, value);
        return labels;
    }

    private void addMhz(String name, Map<String, String> labels, double mhz) {
        if (coreMhz > 0) {
            gauges.add(name, labels, mhz);
        }
    }

    /**
     * Adds the first {@link #TASKS_MAX} tasks of the allocations that have not ended; returns the number of the others.
     *
     * @param isReadable whether the jobs of a namespace may be named
     */
    public int addTasks(Predicate<String> isReadable) {
        int taskCount = 0;
        for (Allocation allocation : live) {
            if (isReadable.test(allocation.assigned().slot().job().namespace())) {
                for (Task task : allocation.assigned().group().tasks()) {
                    if (++taskCount <= TASKS_MAX) {
                        addTask(allocation, task);
                    }
                }
            }
        }
        return Math.max(0, taskCount - TASKS_MAX);
    }

    private void addTask(Allocation allocation, Task task) {
        AssignedAllocation assigned = allocation.assigned();
        Map<String, String> labels = Map.of(
                "host", host,
                "namespace", assigned.slot().job().namespace(),
                "job", assigned.slot().job().id(),
                "task_group", assigned.slot().group(),
                "task", task.name(),
                "alloc_id", ids.text(assigned.id()));
        TaskState state = allocation.report().tasks().get(task.name());
        if (state != null) {
            gauges.add("nomad_client_allocs_restart", labels, state.restarts());
        }
        if (state != null && state.phase() == TaskState.Phase.RUNNING) {
            double cpuMhz = task.cpuMhz() + (double) task.needs().coreCount() * coreMhz;
            gauges.add("nomad_client_allocs_cpu_allocated", labels, cpuMhz);
            gauges.add("nomad_client_allocs_memory_allocated", labels, (double) (task.memoryMb() * MIB));
        }
        Measurement<TaskStats> used = allocation.tasks().get(task.name());
        if (used != null) {
            double cores = AllocationStats.cores(used);
            gauges.add("nomad_client_allocs_cpu_total_percent", labels, cores * 100);
            addMhz("nomad_client_allocs_cpu_total_ticks", labels, cores * coreMhz);
            gauges.add("nomad_client_allocs_memory_usage", labels, (double)
                    used.now().memoryBytes());
            if (used.now().residentBytes() != TaskStats.UNKNOWN) {
                gauges.add("nomad_client_allocs_memory_rss", labels, (double)
                        used.now().residentBytes());
            }
        }
    }
}
