package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Acls;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.WorkReport;
import dev.steppe.api.Worker;
import dev.steppe.api.WorkerResponse.Status;
import dev.steppe.api.WorkerServer;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclRule;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.remote.WorkerClient;
import dev.steppe.waiting.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An engine that serves workers on loopback, and what their tokens allow. */
@Timeout(60)
final class ServedWorkersTest {
    private Engine engine;
    private WorkerServer server;

    @BeforeEach
    void open() throws OperatingFault {
        engine = Engine.open(EngineConfig.builder().inMemory().build());
        server = engine.serveWorkers("127.0.0.1:0");
        Eventually.holds(
                "an index, which opening a session needs", () -> engine.view().index() > 0);
    }

    @AfterEach
    void close() {
        engine.close();
    }

    private WorkerClient client(String token) {
        return WorkerClient.connectLocally(List.of(server.address()), token);
    }

    private Acls.Issued token(String nodeIds) {
        return engine.acls().createWorkerToken(nodeIds).join();
    }

    private static Node node(String id, String... attributes) {
        SortedMap<String, String> all = new TreeMap<>();
        Stream.of(attributes).forEach(name -> all.put(name, "1"));
        return Node.of(id, "dc1", Resources.cores(4).memoryGib(8).diskGib(10)).toBuilder()
                .attributes(all)
                .build();
    }

    private SessionRequest opening(Node node) {
        return SessionRequest.builder(node.id(), UUID.randomUUID().toString())
                .index(engine.view().index())
                .node(node)
                .build();
    }

    /** Opens a session, and returns its next request. */
    private SessionRequest open(WorkerClient client, String nodeId) {
        SessionRequest first = opening(node(nodeId));
        SessionResponse response = client.exchange(first).join();
        assertEquals(Status.ACCEPTED, response.status(), response.message());
        return first.toBuilder().node(null).index(response.index()).build();
    }

    private void submit() {
        Job job = Job.batch(
                "job", TaskGroup.of("all", 1, Task.of("run", Resources.cores(1).memoryGib(1))));
        engine.submit(job).join().orElseThrow();
    }

    private void assertDenied(String reason, WorkerClient client, SessionRequest request) {
        SessionResponse response = client.exchange(request).join();
        assertEquals(Status.REFUSED, response.status());
        assertTrue(response.message().contains(reason), response.message());
    }

    @Test
    void aWorkerRunsAJobAndLeaves() {
        submit();
        Worker worker = Worker.builder(node("w"), client("")).start(context -> {});

        assertEquals(
                Progress.Outcome.SUCCEEDED,
                engine.finished(JobKey.of("job")).join().outcome());
        worker.leave(Duration.ofMinutes(1)).join();
    }

    @Test
    void aRegionWithAclsDemandsAWorkersToken() {
        engine.acls()
                .putPolicy(AclPolicy.of("nodes", AclRule.of(Capability.Scope.NODE, "write")))
                .join()
                .orElseThrow();
        String ofOperator = engine.acls()
                .createToken(AclToken.Spec.client("", "nodes"), Duration.ZERO)
                .join()
                .secret();

        for (String token : List.of("", "wrong", ofOperator)) {
            assertDenied("send a valid token", client(token), opening(node("w")));
        }
        assertEquals(List.of(), engine.view().nodes());
    }

    @Test
    void aTokenNeitherTakesNorReportsOnNorReadsAnotherNode() {
        WorkerClient owner = client(token("a").secret());
        WorkerClient other = client(token("b-*").secret());
        SessionRequest ofOwner = open(owner, "a");
        submit();
        AllocationId id = owner.exchange(ofOwner.toBuilder().waitMs(60_000).build())
                .join()
                .start()
                .get(0)
                .id();
        List<WorkReport> end = List.of(WorkReport.ended(id, Outcome.SUCCEEDED, ""));

        assertDenied("does not speak for node a", other, opening(node("a")));
        assertDenied(
                "does not speak for node a",
                other,
                ofOwner.toBuilder().reports(end).leaving(true).build());
        assertDenied("does not speak for node absent", other, opening(node("absent")));
        SessionResponse viaOwnNode = other.exchange(
                        open(other, "b-1").toBuilder().reports(end).build())
                .join();

        assertEquals(List.of(id), viaOwnNode.unknown());
        assertEquals(List.of(), viaOwnNode.start());
        assertEquals(id, owner.exchange(ofOwner).join().start().get(0).id());
    }

    @ParameterizedTest
    @ValueSource(strings = {Node.CLIENT_ATTRIBUTE, Node.INSTANCE_ATTRIBUTE, Node.ADDRESS_ATTRIBUTE})
    void noTokenTakesOrImitatesTheNodeOfAClient(String attribute) {
        engine.register(node("machine", attribute)).join().orElseThrow();
        String management = engine.acls()
                .createToken(AclToken.Spec.management(""), Duration.ZERO)
                .join()
                .secret();

        for (String token : List.of(token("*").secret(), management)) {
            assertDenied("belongs to a client", client(token), opening(node("machine")));
            assertDenied("only a client's node", client(token), opening(node("w", attribute)));
            assertEquals(
                    Status.REFUSED,
                    engine.withToken(token)
                            .exchange(opening(node("machine")))
                            .join()
                            .status());
        }
        assertEquals(
                List.of(node("machine", attribute)),
                engine.view().nodes().stream().map(NodeRow::node).toList());
    }

    @Test
    void aCallThatWaitsGetsNoWorkAfterItsTokenIsDeleted() {
        Acls.Issued token = token("w");
        SessionRequest request =
                open(client(token.secret()), "w").toBuilder().waitMs(60_000).build();
        CompletableFuture<SessionResponse> waiting =
                engine.withToken(token.secret()).exchange(request);
        engine.acls().deleteToken(token.accessorId()).join().orElseThrow();
        assertFalse(waiting.isDone());
        submit();

        assertEquals(Status.REFUSED, waiting.join().status());
    }

    @Test
    void aWorkersTokenNeedsLevel5AndAValidName() throws OperatingFault {
        assertTrue(assertInstanceOf(EngineAnswer.Refused.class, token("a b").response())
                .sentence()
                .contains("invalid worker name"));
        try (Engine old =
                Engine.open(EngineConfig.builder().inMemory().maxLevel(4).build())) {
            EngineAnswer answer = old.acls().createWorkerToken("w").join().response();
            assertEquals(
                    RefusalCode.LEVEL_TOO_LOW,
                    assertInstanceOf(EngineAnswer.Refused.class, answer).code());
        }
    }

    @Test
    void refusesAnAddressThatIsOpenWithoutTlsOrTaken() {
        assertTrue(assertThrows(OperatingFault.class, () -> engine.serveWorkers("0.0.0.0:0"))
                .getMessage()
                .contains("need TLS"));
        assertTrue(assertThrows(OperatingFault.class, () -> engine.serveWorkers(server.address()))
                .getMessage()
                .contains(server.address()));
    }

    @Test
    void theListenerEndsWithItsEngine() {
        SessionRequest request = open(client(""), "w");
        engine.close();

        assertThrows(CompletionException.class, client("").exchange(request)::join);
        assertThrows(OperatingFault.class, () -> engine.serveWorkers("127.0.0.1:0"));
    }
}
