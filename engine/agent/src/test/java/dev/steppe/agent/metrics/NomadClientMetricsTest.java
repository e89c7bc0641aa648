package dev.steppe.agent.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.api.Gauge;
import dev.steppe.client.AllocationUpdate;
import dev.steppe.client.AssignedAllocation;
import dev.steppe.client.ClientUsage;
import dev.steppe.client.TaskState;
import dev.steppe.client.driver.TaskStats;
import dev.steppe.client.machine.Measurement;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Slot;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class NomadClientMetricsTest {
    private static final Job JOB = Job.of("web", TaskGroup.of("g", 1, Task.of("t", "docker", 100, 64)));

    private final Scrape scrape = new Scrape("east");

    /** Its task uses half a processor; the driver does not know its resident memory. */
    private static ClientUsage.Allocation allocation(int number, ClientStatus status) {
        AllocationId id = new AllocationId(1, number + 1L);
        TaskState state = new TaskState(TaskState.Phase.RUNNING, false, 2, 0, 0, 0, List.of());
        Measurement<TaskStats> used = new Measurement<>(new TaskStats(1, 0), new TaskStats(4_096, 500), 1_000, 0);
        return new ClientUsage.Allocation(
                new AssignedAllocation(id, new Slot(JOB.key(), "g", number), JOB, Held.NONE),
                new AllocationUpdate(id, status, 0, Health.UNKNOWN, "", new TreeMap<>(Map.of("t", state)), List.of()),
                ClientUsage.Obstacle.NONE,
                new TreeMap<>(Map.of("t", used)));
    }

    private NomadClientMetrics metrics(List<ClientUsage.Allocation> allocations) {
        Node node = Node.of("n1", "dc1", new Resources(1_000, 1_024, 1_000));
        return new NomadClientMetrics(scrape, new PublicIds("east"), new ClientUsage(node, null, allocations));
    }

    private List<Double> values(String name) {
        return scrape.flattened().stream()
                .filter(gauge -> gauge.name().equals("nomad_client_" + name))
                .map(Gauge::value)
                .toList();
    }

    @Test
    void anEndedAllocationReservesNothingAndWhatWasNotMeasuredIsAbsent() {
        NomadClientMetrics metrics =
                metrics(List.of(allocation(0, ClientStatus.RUNNING), allocation(1, ClientStatus.FAILED)));
        metrics.addNode();
        metrics.addTasks(namespace -> true);

        assertEquals(List.of(1.0), values("allocations_terminal"));
        assertEquals(List.of(900.0), values("unallocated_cpu"));
        assertEquals(List.of(50.0), values("allocs_cpu_total_percent"));
        assertEquals(List.of(2.0), values("allocs_restart"));
        for (String unknown : List.of("allocs_memory_rss", "allocs_cpu_total_ticks", "host_memory_total", "uptime")) {
            assertEquals(List.of(), values(unknown), unknown);
        }
    }

    @Test
    void tasksEndAtTheLimitAndTheRestIsCounted() {
        NomadClientMetrics metrics = metrics(IntStream.range(0, NomadClientMetrics.TASKS_MAX + 3)
                .mapToObj(number -> allocation(number, ClientStatus.RUNNING))
                .toList());

        assertEquals(3, metrics.addTasks(namespace -> true));
        assertEquals(NomadClientMetrics.TASKS_MAX, values("allocs_memory_usage").size());
    }
}
