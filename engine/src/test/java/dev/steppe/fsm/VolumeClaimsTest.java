package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Held;
import dev.steppe.model.volume.Volume;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class VolumeClaimsTest {
    private static final int COUNT = 2_000;
    private static final Job JOB = Job.batch("job", TaskGroup.of("g", COUNT, Task.of("t", "exec", 1, 10)));

    @Test
    void anEntryWritesAVolumeOnceForAllAllocationsThatEnd() {
        long baseBytes = bytesOfEnds(1);

        long addedBytes = bytesOfEnds(COUNT) - baseBytes;

        assertTrue(addedBytes < 2_000L * COUNT, "a copy of the claims for each end takes 8 MB; all took " + addedBytes);
    }

    /** What the end of all allocations but the first allocates, if the first so many claim a volume. */
    private static long bytesOfEnds(int claimCount) {
        FsmWorld world = new FsmWorld();
        world.nodes(Node.of("n1", "dc1", new Resources(1_000_000, 1_000_000, 100_000_000)));
        List<Command.AdoptJobs.Running> running = IntStream.range(0, COUNT)
                .mapToObj(ordinal -> new Command.AdoptJobs.Running("g", ordinal, "n1", Held.NONE))
                .toList();
        world.apply(new Command.AdoptWork(List.of(new Command.AdoptWork.Work(JOB, running, List.of())), 0));
        List<Allocation> rows = world.state().allocationsOfJob(JOB.key());
        List<Volume.Claim> claims = rows.stream()
                .limit(claimCount)
                .map(row -> new Volume.Claim(row.id(), JOB.key(), "g", true))
                .toList();
        world.state()
                .putVolume(new Volume(
                        "default",
                        "disk",
                        Volume.Kind.CSI,
                        "disk",
                        "csi",
                        true,
                        true,
                        true,
                        List.of(),
                        List.of(),
                        claims));
        world.state().purgeJob(JOB.key()); // Without its version, only the claims tell what an allocation uses.
        List<ReportItem> ends = rows.subList(1, COUNT).stream()
                .map(row -> new ReportItem(row.id(), ClientStatus.COMPLETE, Health.UNKNOWN))
                .toList();
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

        long before = threads.getCurrentThreadAllocatedBytes();
        world.apply(Command.Report.of("n1", ends));
        long bytes = threads.getCurrentThreadAllocatedBytes() - before;

        assertEquals(
                claims.subList(0, 1), world.state().volume("default", "disk").claims());
        return bytes;
    }
}
