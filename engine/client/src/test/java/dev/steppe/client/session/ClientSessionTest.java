package dev.steppe.client.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.client.AllocationUpdate;
import dev.steppe.client.AssignedAllocation;
import dev.steppe.client.ClientConfig;
import dev.steppe.client.ClientFixture;
import dev.steppe.client.ClientRuntime;
import dev.steppe.client.TaskEvent;
import dev.steppe.client.TaskState;
import dev.steppe.client.link.ServerRequests;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.gateway.AssignedSpec;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A session whose servers are played by the test. */
final class ClientSessionTest implements ServerRequests {
    private static final AllocationId WITHHELD = new AllocationId(1, 1);
    private static final AllocationId OTHER = new AllocationId(1, 2);
    private static final Answer ACCEPTED = new GatewayMessage.Accepted(0, 1, 0);

    private final List<Map.Entry<Ask, Consumer<Answer>>> open = new ArrayList<>();
    private long nowNs;
    private final ClientSession session = new ClientSession(this, () -> nowNs, warning -> {});

    @TempDir
    private Path directory;

    @Test
    void keepsAnUnreportedAllocationThatAFullResponseWithholds() throws Exception {
        assertEquals(List.of(), endedAfterWithholding(states(WITHHELD, OTHER)));
    }

    @Test
    void stopsAnUnreportedAllocationThatIsNoLongerLive() throws Exception {
        assertEquals(List.of(WITHHELD), endedAfterWithholding(states(OTHER)));
    }

    @Test
    void keepsItIfServersThatCouldCompareRefuseTo() throws Exception {
        Refusal forbidden = Refusal.of(RefusalCode.ALLOCATION_OF_OTHER_CLIENT, WITHHELD);
        assertEquals(List.of(), endedAfterWithholding(new GatewayMessage.Refused(0, forbidden)));
    }

    @Test
    void stopsItIfTheServersAreTooOldToCompare() throws Exception {
        assertEquals(List.of(WITHHELD), endedAfterWithholding(new GatewayMessage.Refused(0, "an older build")));
    }

    @Test
    void repeatsHealthForTheDeploymentThatItWasFoundFor() throws Exception {
        assertEquals(List.of(Health.UNKNOWN, Health.HEALTHY), healthAfterALostReport(0));
    }

    @Test
    void doesNotRepeatHealthForADeploymentThatBeganMeanwhile() throws Exception {
        assertEquals(List.of(Health.UNKNOWN, Health.UNKNOWN), healthAfterALostReport(7));
    }

    @ParameterizedTest
    @CsvSource({"RUNNING, 0", "PENDING, 7", "UNKNOWN, 7"})
    void reportsAsLostWhatHasBegunUnderAnEarlierClient(Allocation.ClientStatus status, int statesHash)
            throws Exception {
        try (ClientRuntime client = opened()) {
            register(client);
            respond(GatewayMessage.WatchWithSpecs.class, assigned(5, OTHER));
            respond(GatewayMessage.ReadAllocationStates.class, state(status, statesHash));

            Command sent = respond(GatewayMessage.Propose.class, ACCEPTED).command();
            assertEquals(
                    List.of(ReportItem.ended(OTHER, Allocation.Outcome.LOST)
                            .withMessage("its client has no record of it any more")),
                    itemsOf(sent));
            assertEquals(0, specRequestCount());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PENDING", "UNKNOWN"})
    void startsWhatHasNotBegunOnceTheServersConfirmThat(Allocation.ClientStatus status) throws Exception {
        try (ClientRuntime client = opened()) {
            register(client);
            respond(GatewayMessage.WatchWithSpecs.class, assigned(5, OTHER));
            assertEquals(0, specRequestCount());

            respond(GatewayMessage.ReadAllocationStates.class, state(status, 0));
            assertEquals(1, specRequestCount());
        }
    }

    /** Its lease lasts a second; a later response may name an allocation that the servers have replaced since. */
    @ParameterizedTest
    @CsvSource({"1000, false, 0", "1000, true, 0", "1001, false, 1", "1001, true, 1"})
    void startsOnTheSpecOfAnAssignmentOnlyIfItsLeaseHasLasted(long waitMs, boolean isRenewed, int requestCount)
            throws Exception {
        try (ClientRuntime client = opened()) {
            register(client);
            Answer renewed = new GatewayMessage.Renewed(0, 1_000, List.of());
            respond(GatewayMessage.Renew.class, renewed);
            respond(GatewayMessage.WatchWithSpecs.class, assigned(5));
            session.doWork();
            nowNs += TimeUnit.MILLISECONDS.toNanos(waitMs);
            if (isRenewed) {
                respond(GatewayMessage.Renew.class, renewed);
            }
            var assignments = ((GatewayMessage.Assigned) assigned(6, OTHER)).assignments();
            Job job = Job.of("shop", TaskGroup.of("web", 1, Task.of("t", "absent", 1, 10)));
            respond(
                    GatewayMessage.WatchWithSpecs.class,
                    new GatewayMessage.ChangesWithSpecs(
                            new GatewayMessage.AssignmentChanges(0, 6, 5, assignments, List.of()),
                            List.of(new AssignedSpec(OTHER, 0, false, 9, job))));

            assertEquals(requestCount, specRequestCount());
            assertEquals(
                    requestCount == 0,
                    client.allocations().toCompletableFuture().get().contains(OTHER));
        }
    }

    @Test
    void reportsTheEndOfAnAllocationThatWasStoppedWhileItWasWithheld() throws Exception {
        try (ClientRuntime client = opened()) {
            register(client);
            respond(GatewayMessage.WatchWithSpecs.class, assigned(5));
            respond(
                    GatewayMessage.WatchWithSpecs.class,
                    new GatewayMessage.AssignmentChanges(0, 6, 5, List.of(), List.of(WITHHELD)));
            client.allocations().toCompletableFuture().get(); // The runtime has handled all earlier calls.

            var report = itemsOf(nextCommand(ACCEPTED)).get(0);
            assertEquals(WITHHELD, report.id());
            assertEquals(Allocation.ClientStatus.COMPLETE, report.client());
            assertEquals(Allocation.Outcome.LOST, report.ending());
            assertFalse(report.tasks().hasSucceeded());
        }
    }

    /** A restore brings back an allocation whose record has outlasted the ends of many others. */
    @ParameterizedTest
    @CsvSource({"RUNNING, false", "PENDING, false", "RUNNING, true"})
    void repeatsAnOldEndThatTheServersHaveLost(Allocation.ClientStatus restored, boolean isStopped) throws Exception {
        try (ClientRuntime client = opened()) {
            register(client);
            Job job = Job.of("shop", TaskGroup.of("web", 1, Task.of("t", "absent", 1, 10)));
            client.run(new AssignedAllocation(
                    OTHER, new Allocation.Slot(job.key(), "web", 0), job, 0, 0, Held.NONE, List.of(), false));
            acceptEndAndManyOthers();

            respond(GatewayMessage.WatchWithSpecs.class, isStopped ? assigned(5) : assigned(5, OTHER));
            respond(
                    GatewayMessage.ReadAllocationStates.class,
                    isStopped
                            ? new GatewayMessage.AllocationStates(0, List.of(), List.of(OTHER), false)
                            : state(restored, 0));

            assertEquals(List.of(OTHER), acceptEnds());
        }
    }

    @Nested
    @StartsProcesses
    final class WithProcesses {
        /** If a restore has undone the stop, "stopped" would be a failed attempt, or the end of a system job's run. */
        @ParameterizedTest
        @CsvSource({"true, LOST", "false, STOPPED"})
        void reportsWhatWasStoppedOnRequestBeforeThisSessionAsLost(boolean isRequested, Allocation.Outcome ending)
                throws Exception {
            Node node = Node.of("n1", "dc1", new Resources(0, 0, 0));
            ClientConfig config = ClientConfig.in(directory).withDriver("raw_exec", Map.of("enabled", "true"));
            try (ClientRuntime client = ClientRuntime.open(config, node, session)) {
                register(client);
                Job job = ClientFixture.job("service", ClientFixture.script("main", "exec sleep 600", ""));
                client.run(new AssignedAllocation(OTHER, new Allocation.Slot(job.key(), "web", 0), job, Held.NONE));
                if (isRequested) {
                    client.stop(OTHER, "");
                } else {
                    client.stopUnasked(OTHER, "");
                }

                List<ReportItem> ends = new ArrayList<>();
                Eventually.holds("its end is reported", () -> ends.addAll(acceptEndItems()));
                assertEquals(ending, ends.get(0).ending());
            }
        }
    }

    @Test
    void forgetsAnOldEndWithoutARecord() throws Exception {
        try (ClientRuntime client = opened()) {
            register(client);
            session.changed(update(OTHER, Allocation.ClientStatus.FAILED, "died"));
            acceptEndAndManyOthers();

            respond(GatewayMessage.WatchWithSpecs.class, assigned(5, OTHER));
            respond(GatewayMessage.ReadAllocationStates.class, state(Allocation.ClientStatus.RUNNING, 0));

            assertEquals(
                    Allocation.Outcome.LOST,
                    itemsOf(nextCommand(ACCEPTED)).get(0).ending());
        }
    }

    private void acceptEndAndManyOthers() {
        Eventually.holds("its end is reported", () -> acceptEnds().contains(OTHER));
        for (int number = 0; number < 60; number++) {
            session.changed(update(new AllocationId(2, number), Allocation.ClientStatus.COMPLETE, ""));
        }
        assertEquals(60, acceptEnds().size());
    }

    /** Accepts the next report, if there is one, and returns the allocations that it calls ended. */
    private List<AllocationId> acceptEnds() {
        return acceptEndItems().stream().map(ReportItem::id).toList();
    }

    private List<ReportItem> acceptEndItems() {
        return proposalCount() == 0
                ? List.of()
                : itemsOf(nextCommand(ACCEPTED)).stream()
                        .filter(item -> item.hasStatus() && item.client().isTerminal())
                        .toList();
    }

    @Test
    void startsWithoutAComparisonIfTheServersAreTooOldForIt() throws Exception {
        try (ClientRuntime client = opened()) {
            register(client);
            respond(GatewayMessage.WatchWithSpecs.class, assigned(5, OTHER));
            respond(GatewayMessage.ReadAllocationStates.class, new GatewayMessage.Refused(0, "an older build"));
            assertEquals(1, specRequestCount());
        }
    }

    @Test
    void sendsTheTextOfAFailureAndOmitsItForServersThatRefuseIt() throws Exception {
        try (ClientRuntime client = opened()) {
            register(client);
            String text = "x".repeat(5_000);
            session.changed(new AllocationUpdate(
                    OTHER, Allocation.ClientStatus.FAILED, 0, Health.UNKNOWN, text, new TreeMap<>(), List.of()));
            Answer refused = new GatewayMessage.Refused(0, Refusal.of(RefusalCode.FORBIDDEN_TO_NODES, "it"));

            ReportItem first = itemsOf(
                            respond(GatewayMessage.Propose.class, refused).command())
                    .get(0);
            assertEquals("x".repeat(4_093) + "...", first.message());
            assertEquals(
                    List.of(first.withMessage("")),
                    itemsOf(respond(GatewayMessage.Propose.class, ACCEPTED).command()));
        }
    }

    @Test
    void sendsStatesStatusAndTheTextOfAFailureInOneMessage() throws Exception {
        try (ClientRuntime client = opened()) {
            register(client);
            session.changed(update(OTHER, Allocation.ClientStatus.FAILED, "died"));

            ReportItem sent = itemsOf(nextCommand(ACCEPTED)).get(0);

            assertEquals("died", sent.message());
            assertEquals(Allocation.ClientStatus.FAILED, sent.client());
            assertTrue(sent.taskStates().text().contains("\"DisplayMessage\":\"died\""));
            assertEquals(0, proposalCount());
        }
    }

    @Test
    void sendsStatesAndThenTheSameReportForAWhileIfTheServersRefuseBothTogether() throws Exception {
        try (ClientRuntime client = opened()) {
            register(client);
            session.changed(update(OTHER, Allocation.ClientStatus.RUNNING, ""));
            Answer refused = new GatewayMessage.Refused(0, Refusal.of(RefusalCode.LEVEL_TOO_LOW, "do that"));

            ReportItem together = itemsOf(nextCommand(refused)).get(0);
            var json = (Command.WriteKeyValues) nextCommand(ACCEPTED);
            assertEquals(together.taskStates().json(), json.writes().get(0).value());
            assertEquals(Health.HEALTHY, together.health());
            assertEquals(
                    List.of(new ReportItem(OTHER, together.client(), together.health(), together.tasks())),
                    itemsOf(nextCommand(ACCEPTED)));

            session.changed(update(WITHHELD, Allocation.ClientStatus.RUNNING, ""));
            assertInstanceOf(Command.WriteKeyValues.class, nextCommand(ACCEPTED));
            assertEquals(List.of(0L, 1L), statesAndStatuses(nextCommand(ACCEPTED)));

            nowNs += TimeUnit.SECONDS.toNanos(10);
            session.changed(update(OTHER, Allocation.ClientStatus.FAILED, "died"));
            assertEquals(List.of(1L, 1L), statesAndStatuses(nextCommand(ACCEPTED)));
        }
    }

    @Test
    void repeatsLostStatesAndSendsTheReportsWithTheLastOfThem() throws Exception {
        try (ClientRuntime client = opened()) {
            register(client);
            for (int number = 0; number < 4; number++) {
                session.changed(
                        update(new AllocationId(1, number), Allocation.ClientStatus.RUNNING, "x".repeat(30_000)));
            }
            nextCommand(new GatewayMessage.Unknown(0, "the node is cut off"));

            assertEquals(List.of(3L, 0L), statesAndStatuses(nextCommand(ACCEPTED)));
            assertEquals(List.of(1L, 4L), statesAndStatuses(nextCommand(ACCEPTED)));
            assertEquals(0, proposalCount());
        }
    }

    private static AllocationUpdate update(AllocationId id, Allocation.ClientStatus status, String message) {
        TaskState.Phase phase = status.isTerminal() ? TaskState.Phase.DEAD : TaskState.Phase.RUNNING;
        TaskEvent event = new TaskEvent("Event", 1, message, new TreeMap<>());
        TaskState task = new TaskState(phase, false, 0, 0, 1, 0, List.of(event));
        return new AllocationUpdate(
                id, status, 0, Health.HEALTHY, message, new TreeMap<>(Map.of("main", task)), List.of());
    }

    private Command nextCommand(Answer response) {
        nowNs += TimeUnit.SECONDS.toNanos(1);
        return respond(GatewayMessage.Propose.class, response).command();
    }

    private long proposalCount() {
        nowNs += TimeUnit.MINUTES.toNanos(1);
        session.doWork();
        return open.stream()
                .filter(request -> request.getKey() instanceof GatewayMessage.Propose)
                .count();
    }

    private ClientRuntime opened() throws Exception {
        return ClientRuntime.open(ClientConfig.in(directory), Node.of("n1", "dc1", new Resources(0, 0, 0)), session);
    }

    private void register(ClientRuntime client) {
        session.start(client);
        respond(GatewayMessage.Propose.class, ACCEPTED);
    }

    private long specRequestCount() {
        return open.stream()
                .filter(request -> request.getKey() instanceof GatewayMessage.ReadSpec)
                .count();
    }

    private static Answer state(Allocation.ClientStatus status, int statesHash) {
        var state = new GatewayMessage.AllocationState(OTHER, status, Health.UNKNOWN, 0, 9, statesHash);
        return new GatewayMessage.AllocationStates(0, List.of(state), List.of(), false);
    }

    /** The health in the reports before and after the servers have named the allocation's deployment. */
    private List<Health> healthAfterALostReport(long deploymentId) throws Exception {
        Node node = Node.of("n1", "dc1", new Resources(0, 0, 0));
        Answer accepted = new GatewayMessage.Accepted(0, 1, 0);
        try (ClientRuntime client = ClientRuntime.open(ClientConfig.in(directory), node, session)) {
            session.start(client);
            respond(GatewayMessage.Propose.class, accepted);
            session.changed(new AllocationUpdate(
                    OTHER, Allocation.ClientStatus.RUNNING, 0, Health.HEALTHY, "", new TreeMap<>(), List.of()));
            assertEquals(Health.HEALTHY, nextHealth(new GatewayMessage.Unknown(0, "the node is cut off")));
            Health before = nextHealth(accepted);
            GatewayMessage.AllocationState state = new GatewayMessage.AllocationState(
                    OTHER, Allocation.ClientStatus.UNKNOWN, Health.UNKNOWN, deploymentId, 0, 0);
            respond(
                    GatewayMessage.ReadAllocationStates.class,
                    new GatewayMessage.AllocationStates(0, List.of(state), List.of(), false));
            return List.of(before, nextHealth(accepted));
        }
    }

    private Health nextHealth(Answer response) {
        nowNs += TimeUnit.MINUTES.toNanos(1);
        GatewayMessage.Propose propose = respond(GatewayMessage.Propose.class, response);
        return itemsOf(propose.command()).get(0).health();
    }

    /** Assigns two allocations, omits the first from the next full response, and then responds to the comparison. */
    private List<AllocationId> endedAfterWithholding(Answer comparison) throws Exception {
        Node node = Node.of("n1", "dc1", new Resources(0, 0, 0));
        try (ClientRuntime client = ClientRuntime.open(ClientConfig.in(directory), node, session)) {
            session.start(client);
            respond(GatewayMessage.Propose.class, new GatewayMessage.Accepted(0, 1, 0));
            respond(GatewayMessage.WatchWithSpecs.class, assigned(5, WITHHELD, OTHER));
            respond(GatewayMessage.WatchWithSpecs.class, assigned(6, OTHER));
            respond(GatewayMessage.ReadAllocationStates.class, comparison);
            client.allocations().toCompletableFuture().get(); // The runtime has handled all earlier calls.
            session.doWork();
        }
        List<AllocationId> ended = new ArrayList<>();
        for (Map.Entry<Ask, Consumer<Answer>> request : open) {
            if (request.getKey() instanceof GatewayMessage.Propose propose
                    && propose.command() instanceof Command.Report report) {
                itemsOf(report).forEach(row -> ended.add(row.id()));
            }
        }
        return ended;
    }

    private <T extends Ask> T respond(Class<T> type, Answer response) {
        session.doWork();
        Map.Entry<Ask, Consumer<Answer>> request = open.stream()
                .filter(candidate -> type.isInstance(candidate.getKey()))
                .findFirst()
                .orElseThrow();
        open.remove(request);
        request.getValue().accept(response);
        return type.cast(request.getKey());
    }

    private static Answer assigned(long index, AllocationId... ids) {
        Allocation.Slot slot = new Allocation.Slot(JobKey.of("shop"), "web", 0);
        return new GatewayMessage.Assigned(
                0,
                index,
                Stream.of(ids)
                        .map(id -> new GatewayMessage.Assignment(id, "n1", slot, 0, 0, 0, 0, Held.NONE))
                        .toList());
    }

    private static Answer states(AllocationId... ids) {
        List<GatewayMessage.AllocationState> states = Stream.of(ids)
                .map(id -> new GatewayMessage.AllocationState(
                        id, Allocation.ClientStatus.PENDING, Allocation.Health.UNKNOWN, 0, 0, 0))
                .toList();
        return new GatewayMessage.AllocationStates(0, states, List.of(), false);
    }

    @Override
    public String roleName() {
        return "test";
    }

    @Override
    public boolean post(Runnable work) {
        return false;
    }

    @Override
    public void request(LongFunction<Ask> request, Consumer<Answer> onResponse) {
        open.add(Map.entry(request.apply(0), onResponse));
    }

    private static List<ReportItem> itemsOf(Command command) {
        return assertInstanceOf(Command.Report.class, command).nodes().get(0).items();
    }

    private static List<Long> statesAndStatuses(Command command) {
        return List.of(
                itemsOf(command).stream()
                        .filter(item -> item.taskStates() != null)
                        .count(),
                itemsOf(command).stream().filter(ReportItem::hasStatus).count());
    }
}
