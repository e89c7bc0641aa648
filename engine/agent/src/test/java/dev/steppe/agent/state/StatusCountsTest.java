package dev.steppe.agent.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.effort.Effort;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.server.SteppedRegion;
import dev.steppe.state.StateStore;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class StatusCountsTest {
    private final StatusCounts counts = new StatusCounts(new StateStore().view());
    private SteppedRegion region;
    private boolean isFollowing = true;

    @BeforeEach
    void open() throws OperatingFault {
        region = SteppedRegion.builder()
                .views(view -> counts.onView(view, isFollowing))
                .open();
        write(new Command.RegisterNodes(List.of(Node.of("n", "dc1", new Resources(1_000, 100_000, 100_000)))));
    }

    @AfterEach
    void close() {
        region.close();
    }

    private void write(Command command) {
        region.write(command);
        region.settle();
    }

    private void submit(String id, JobType type, int groupCount, int cpuMhz) {
        TaskGroup[] groups = IntStream.range(0, groupCount)
                .mapToObj(i -> TaskGroup.of("g" + i, 1, Task.of("t", "exec", cpuMhz, 10)))
                .toArray(TaskGroup[]::new);
        write(new Command.Submit(Job.batch(id, groups).withType(type), Command.ANY_INDEX, 1));
    }

    private void report(String id, ClientStatus status) {
        for (Allocation row : region.view().allocationsOfJob(JobKey.of(id))) {
            write(Command.Report.of("n", List.of(new ReportItem(row.id(), status, Allocation.Health.HEALTHY))));
        }
    }

    private static StatusCounts.Reading read(StatusCounts source) {
        return source.read(namespace -> true, 5);
    }

    @Test
    void listsJobsThatAreNotDeadFirstAndOnlyReadableOnes() {
        submit("ended", JobType.BATCH, 1, 100);
        submit("large", JobType.BATCH, 1, 5_000);
        submit("busy", JobType.BATCH, 2, 100);
        report("ended", ClientStatus.COMPLETE);

        StatusCounts.Reading reading = read(counts);

        assertEquals(Map.of("running", 1, "pending", 1, "dead", 1), reading.jobs());
        assertEquals(List.of(JobKey.of("large"), JobKey.of("busy"), JobKey.of("ended")), reading.firstJobs());
        assertEquals(4, reading.groupCount());
        assertEquals(2, reading.rows().get(ClientStatus.PENDING));
        assertEquals(List.of(), counts.read(namespace -> false, 5).firstJobs());
    }

    @Test
    void visitsOnlyTheJobsThatHaveChanged() {
        IntStream.range(0, 50).forEach(i -> submit("j" + i, JobType.BATCH, 1, 10));
        read(counts);
        report("j7", ClientStatus.COMPLETE);

        assertEquals(1, read(counts).jobs().get("dead"));
        assertEquals(51, counts.visitedJobCount());
    }

    @Test
    @Tag("effort")
    void agreesWithACountOfAllRowsThroughPurgesCollectionsAndGaps() {
        SplittableRandom random = new SplittableRandom(1);
        for (int step = 0; step < Effort.times(300); step++) {
            int number = random.nextInt(8);
            String id = "j" + number;
            isFollowing = step % 100 != 99;
            switch (random.nextInt(9)) {
                case 0 -> write(new Command.StopJob(JobKey.of(id)));
                case 1 -> write(new Command.PurgeJob(JobKey.of(id), 0));
                case 2 -> report(id, ClientStatus.RUNNING);
                case 3, 4 -> report(id, ClientStatus.COMPLETE);
                case 5 -> {
                    var unused = region.request(GatewayMessage.Collect::new);
                    region.settle();
                }
                default ->
                    submit(
                            id,
                            number < 3 ? JobType.SERVICE : JobType.BATCH,
                            random.nextInt(1, 3),
                            random.nextInt(50, 400));
            }
            if (random.nextInt(3) == 0) {
                assertEquals(read(new StatusCounts(region.view())), read(counts), "step " + step);
            }
        }
    }
}
