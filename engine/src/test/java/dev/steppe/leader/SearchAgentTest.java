package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.move.DrainReport;
import dev.steppe.move.StoredMove;
import dev.steppe.runtime.BlockingAgent;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Node a drains, and its service fits on b or c only after a replica of another service has left that node. The search
 * agent runs only when the test says so.
 */
final class SearchAgentTest {
    private static final JobKey LARGE = JobKey.of("large");
    private static final JobKey SMALL = JobKey.of("small");

    private final ManualLog log = new ManualLog();
    private final ManualServer server = new ManualServer(log, 1, 0, -1);

    @BeforeEach
    void drain() {
        runOn("a", LARGE, 6_000);
        runOn("b", SMALL, 3_000);
        runOn("c", JobKey.of("other"), 4_000);
        server.hanging.add("search");
        server.lead().propose(new Command.DrainNodes(List.of("a"), DrainSpec.within(Duration.ofHours(1))));
        server.pass(1_000);
    }

    private void register(String nodeId) {
        log.write(new Command.RegisterNodes(List.of(Node.of(nodeId, "dc1", new Resources(8_000, 8_000, 100_000)))));
    }

    /** No earlier node has room for the job, or the job is the first. */
    private void runOn(String nodeId, JobKey key, int cpuMhz) {
        register(nodeId);
        List<String> others =
                Stream.of("a", "b").filter(id -> id.compareTo(nodeId) < 0).toList();
        log.write(new Command.SetEligibility(others, NodeRow.Eligibility.INELIGIBLE));
        report(log.place(service(key, cpuMhz)).get(0), Allocation.Health.HEALTHY);
        log.write(new Command.SetEligibility(others, NodeRow.Eligibility.ELIGIBLE));
    }

    private static Job service(JobKey key, int cpuMhz) {
        return Job.of(
                key.id(),
                TaskGroup.of("g", 1, Task.of("t", "exec", cpuMhz, 100)).withUpdate(Update.NONE));
    }

    private void report(Allocation row, Allocation.Health health) {
        log.write(Command.Report.of(
                row.nodeId(), List.of(new ReportItem(row.id(), Allocation.ClientStatus.RUNNING, health))));
    }

    /** The result is then in the leader's mailbox. */
    private int search() {
        return server.work(server.agent("search"));
    }

    /** The stored moves that have a target, after the next round of the drain. */
    private List<String> moves() {
        server.pass(1_000);
        return StoredMove.TABLE.keys(log.view()).stream()
                .map(id -> log.view().allocation(id).slot().job().id() + " to "
                        + StoredMove.of(log.view(), id).toNodeId())
                .filter(move -> !move.endsWith(" to "))
                .toList();
    }

    @Test
    void searchesOnAThreadOfItsOwnWhileTheLeaderGoesOn() {
        assertInstanceOf(BlockingAgent.class, server.agent("search"));
        server.pass(600_000);
        assertEquals(List.of(), moves());
        assertEquals(
                ReasonCode.NO_PLACE,
                DrainReport.of(log.view(), "a").get(0).codedReason().code());

        assertEquals(2, search(), "one attempt and its report");

        assertEquals(List.of("large to b", "small to c"), moves());
    }

    @Test
    void dropsAResultFromAnEarlierLeadership() {
        server.hanging.add("leader");
        server.wiring.onFollower(log.term, 2);
        server.wiring.onLeader(++log.term);
        search();
        server.hanging.remove("leader");

        server.settle();

        assertEquals(List.of(), moves());
        search();
        assertEquals(List.of("large to b", "small to c"), moves());
    }

    @Test
    void givesUpTheSearchWithTheLeadership() {
        server.follow(2);

        assertEquals(0, search());
    }

    @Test
    void givesUpTheSearchWithTheDrain() {
        server.propose(new Command.SetEligibility(List.of("a"), NodeRow.Eligibility.ELIGIBLE));
        server.pass(5_000);

        assertEquals(0, search());
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "c"})
    void movesNothingIfOtherWorkHasTakenATargetMeanwhile(String nodeId) {
        log.place(service(JobKey.of("late"), 2_500)
                .withConstraints(List.of(new Constraint("${node.unique.id}", "=", nodeId))));
        search();

        assertEquals(List.of(), moves());
    }

    @Test
    void movesNoOtherServiceIfTheDrainHasFoundAPlaceMeanwhile() {
        register("d");
        server.pass(5_000);
        search();

        assertEquals(List.of("large to d"), moves());
    }

    @Test
    void movesNothingForADrainThatWasCanceledWhileAnotherGoesOn() {
        register("d");
        report(log.place(service(JobKey.of("huge"), 8_000)).get(0), Allocation.Health.HEALTHY);
        server.propose(new Command.DrainNodes(List.of("d"), DrainSpec.within(Duration.ofHours(1))));
        server.propose(new Command.SetEligibility(List.of("a"), NodeRow.Eligibility.ELIGIBLE));
        search();

        assertEquals(List.of(), moves());
    }

    @Test
    void movesNothingIfTheOtherServiceWasStoppedMeanwhile() {
        server.propose(new Command.StopJob(SMALL));
        search();
        server.pass(5_000);

        assertEquals(List.of("large to b"), moves());
    }

    @Test
    void logsASearchThatThrowsAndRepeatsIt() {
        server.scorer.faultCount = 1;

        assertEquals(
                List.of("the search for room for a drain has failed, and will be repeated"), Warnings.of(this::search));

        assertEquals(List.of(), moves());
        server.pass(10_000);
        search();
        assertEquals(List.of("large to b", "small to c"), moves());
    }

    @Test
    void declinesASearchThatMightFillTheHeap() {
        server.agents.limitHeap(1_000);

        List<String> warnings = Warnings.of(this::search);

        assertEquals(
                List.of("a drain cannot search 3 allocations for room with a heap of 0 MiB: give the servers -Xmx1m or"
                        + " more, or add a node"),
                warnings);
        assertEquals(List.of(), moves());
    }
}
