package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.ChangesWithSpecs;
import dev.steppe.gateway.GatewayMessage.Watch;
import dev.steppe.gateway.GatewayMessage.WatchWithSpecs;
import dev.steppe.gateway.JobCache;
import dev.steppe.leader.node.SentJobs;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The specifications that a client receives with its assignments. */
final class AssignedSpecsTest {
    private static final Task TASK = Task.of("t", "docker", 10, 10);

    private final ManualLog log = ManualLog.withNode();
    private final ManualServer server = new ManualServer(log).lead();
    private final JobCache cache = new JobCache(JobCache.JOB_COUNT);
    private long seenIndex;

    @BeforeEach
    void connect() {
        seenIndex = ((GatewayMessage.Assigned) server.ask(new WatchWithSpecs(new Watch(7, "n1", 0)))).index();
    }

    @Test
    void sendsWhatTheClientWouldReadAndEachJobOnce() {
        log.submit(Job.of("web", TaskGroup.of("g", 3, TASK)));

        assertEquals(List.of(3, 1), specAndJobCounts());
    }

    @Test
    void omitsAJobThatAnEarlierResponseHadUntilTheClientMayHaveDroppedIt() {
        log.submit(Job.of("web", TaskGroup.of("g", 1, TASK)));
        assertEquals(List.of(1, 1), specAndJobCounts());
        for (int i = 1; i < JobCache.JOB_COUNT; i++) {
            log.submit(Job.batch("other-" + i, TaskGroup.of("g", 1, TASK)));
        }
        specAndJobCounts();
        replace("web");
        assertEquals(List.of(1, 0), specAndJobCounts());

        log.submit(Job.batch("last", TaskGroup.of("g", 1, TASK)));
        specAndJobCounts();
        replace("web");
        assertEquals(List.of(1, 1), specAndJobCounts());
    }

    @Test
    void sendsTheJobAgainAfterAFullResponse() {
        log.submit(Job.of("web", TaskGroup.of("g", 1, TASK)));
        specAndJobCounts();
        connect();
        replace("web");

        assertEquals(List.of(1, 1), specAndJobCounts());
    }

    @Test
    void leavesJobsWithoutRoomToTheClientsRequest() {
        String half = "x".repeat((int) SentJobs.RESPONSE_MAX_BYTES / 2);
        Task large = TASK.withEnv(new TreeMap<>(Map.of("A", half)));
        log.submit(Job.batch("a", TaskGroup.of("g", 1, large)));
        log.submit(Job.batch("b", TaskGroup.of("g", 1, large)));
        log.submit(Job.batch("c", TaskGroup.of("g", 1, TASK)));

        assertEquals(List.of(2, 2), specAndJobCounts());
    }

    @Test
    void sendsNoSpecificationForAPlainWatch() {
        log.submit(Job.of("web", TaskGroup.of("g", 1, TASK)));
        server.settle();

        assertInstanceOf(GatewayMessage.AssignmentChanges.class, server.ask(new Watch(7, "n1", seenIndex)));
    }

    /** Has the newest allocation of the job fail, and replaced at once. */
    private void replace(String jobId) {
        var rows = log.view().allocationsOfJob(JobKey.of(jobId));
        Allocation last = rows.get(rows.size() - 1);
        log.report(last, Allocation.ClientStatus.FAILED);
        var now = new History.Transition(false, true, true, false);
        log.write(new Command.MarkAllocations(List.of(last.id()), now, Evaluation.Trigger.ALLOC_FAILURE));
    }

    /** Of the next response, whose specifications must be those that the client could request. */
    private List<Integer> specAndJobCounts() {
        server.settle();
        var response = (ChangesWithSpecs) server.ask(new WatchWithSpecs(new Watch(7, "n1", seenIndex)));
        seenIndex = response.changes().index();
        Map<AllocationId, GatewayMessage.Spec> specs = cache.specsOf(response);
        specs.forEach((id, spec) -> assertEquals(server.ask(new GatewayMessage.ReadSpec(7, id)), spec));
        return List.of(specs.size(), (int)
                response.specs().stream().filter(spec -> spec.job() != null).count());
    }
}
