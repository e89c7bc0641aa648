package dev.steppe.api;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.WorkerResponse.Start;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation.Slot;
import dev.steppe.model.placement.AllocationId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** What tasks have really done, checked as it happens and without asking the engine. Jobs have one group. */
final class TaskRecords {
    static final String LIMIT = "licence";
    static final int LICENCES = 3;
    static final String GROUP = "g";

    private final Set<AllocationId> started = new HashSet<>();
    private final Set<Slot> running = new HashSet<>();
    private final Set<Slot> done = new HashSet<>();
    private final Map<Slot, Long> fences = new HashMap<>();
    private final Map<JobKey, Integer> counts = new HashMap<>();
    private long licencesInUse;

    /** The job was accepted with so many allocations. */
    void expect(JobKey job, int count) {
        counts.put(job, count);
    }

    void start(Start start) {
        String name = start.slot().name();
        assertTrue(started.add(start.id()), () -> "an allocation of " + name + " starts twice");
        assertTrue(running.add(start.slot()), () -> name + " runs beside its predecessor");
        assertTrue(start.fence() > fences.getOrDefault(start.slot(), 0L), () -> name + " has an old fence");
        fences.put(start.slot(), start.fence());
        licencesInUse += start.group().limits().get(LIMIT);
        assertTrue(licencesInUse <= LICENCES, () -> name + " passes the limit");
        for (String id : Dependency.SUCCESS.of(start.job())) {
            assertTrue(isDone(JobKey.of(id)), () -> name + " starts before " + id + " is done");
        }
    }

    void end(Start start, boolean isWhole) {
        running.remove(start.slot());
        licencesInUse -= start.group().limits().get(LIMIT);
        if (isWhole) {
            done.add(start.slot());
        }
    }

    /** Whether every task of the job has run to its end. */
    boolean isDone(JobKey job) {
        for (int ordinal = 0; ordinal < counts.get(job); ordinal++) {
            if (!done.contains(new Slot(job, GROUP, ordinal))) {
                return false;
            }
        }
        return true;
    }
}
