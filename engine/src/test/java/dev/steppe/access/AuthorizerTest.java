package dev.steppe.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.codec.AnyRecords;
import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.Submission;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclRule;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.server.ServerFixture;
import dev.steppe.state.StateStore;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class AuthorizerTest {
    private static final Set<String> OF_NODES = Set.of(
            "FindServers",
            "FindApiAddresses",
            "Beat",
            "Renew",
            "Sync",
            "Watch",
            "WatchWithSpecs",
            "WatchVariables",
            "WatchServices",
            "ReadSpec",
            "ReadShutdown",
            "ReadDisks",
            "ReadRights",
            "ReadPredecessors",
            "ReadAllocationStates",
            "RegisterNodes",
            "Report");
    private static final Set<String> OF_JOB_OWNERS = Set.of(
            "Submit",
            "SubmitRollout",
            "SubmitRolloutWith",
            "CommandRollout",
            "StopEverywhere",
            "Steer",
            "StopJob",
            "PurgeJob",
            "DeregisterJob",
            "ScaleGroup",
            "RevertJob",
            "TagVersion",
            "MarkVersion",
            "EvaluateJob",
            "HoldJob",
            "ResumePipeline",
            "Dispatch",
            "PromoteDeployment",
            "PauseDeployment");

    private static final ChildRequest CHILD = new ChildRequest(JobKey.of("parent"), new TreeMap<>(), Opaque.NONE, 0);

    private final Authorizer authorizer = new Authorizer();
    private final StateStore store = new StateStore();

    private static Stream<Class<?>> recordsOf(Class<?> type) {
        return type.isSealed()
                ? Arrays.stream(type.getPermittedSubclasses())
                        .filter(kind -> !Command.ReleasedForm.class.isAssignableFrom(kind))
                        .flatMap(AuthorizerTest::recordsOf)
                : Stream.of(type);
    }

    /** The types of requests and commands that pass; without those that need an allocation, which have other tests. */
    private Set<String> allowedTo(Principal principal) {
        AnyRecords records = new AnyRecords(new Random(1));
        return Stream.concat(recordsOf(Ask.class), recordsOf(Command.class))
                .filter(type -> type != GatewayMessage.Propose.class)
                .filter(type ->
                        type != GatewayMessage.SignIdentity.class && type != GatewayMessage.ReadTaskVariable.class)
                .filter(type -> type != GatewayMessage.ReadVariables.class && type != Command.WriteKeyValues.class)
                .filter(type -> authorize(principal, plain(records.next(type))) == null)
                .map(Class::getSimpleName)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The message without what needs a stricter role than its type. */
    private static Object plain(Object message) {
        if (message instanceof Command.Dispatch) {
            return new Command.Dispatch(CHILD);
        }
        return message instanceof Command.ScaleGroup scaling ? scaling.withEvent(Opaque.NONE) : message;
    }

    @Test
    void onlyTheLeaderCollectsJobs() {
        Submission job = new AnyRecords(new Random(1)).next(Submission.class).with(Submission.EVAL_PRIORITY, 70);
        assertEquals(null, authorize(Principal.SERVER, new Command.Submit(job)));
        for (Command batch : List.of(
                new Command.Submit(List.of(job)),
                new Command.Submit(List.of()),
                new Command.Dispatch(List.of(CHILD)),
                new Command.Dispatch(List.of()))) {
            assertEquals(RefusalCode.COMMAND_FORBIDDEN, authorize(Principal.SERVER, batch));
            assertEquals(RefusalCode.PERMISSION_DENIED, authorize(Principal.token(Rights.UNKNOWN), batch));
        }
    }

    @Test
    void onlyServersWriteScalingEvents() {
        Command scaling = new Command.ScaleGroup(CHILD.parent(), "g", 1, 0, 0).withEvent(Opaque.of("{}"));

        assertEquals(RefusalCode.COMMAND_FORBIDDEN, authorize(Principal.client(1), scaling));
        assertEquals(null, authorize(Principal.SERVER, scaling));
    }

    private @Nullable RefusalCode authorize(Principal principal, Object message) {
        Ask request = message instanceof Command command ? new GatewayMessage.Propose(1, command) : (Ask) message;
        Refusal refusal = authorizer.authorize(principal, request, store.view());
        return refusal == null ? null : refusal.code();
    }

    @Test
    void everyRequestIsListed() {
        recordsOf(Ask.class)
                .filter(type -> type != GatewayMessage.Propose.class)
                .forEach(type -> assertNotNull(RequestTable.of(type), type.getName()));
    }

    @Test
    void aNodeMaySpeakOfNodesOnly() {
        assertEquals(new TreeSet<>(OF_NODES), allowedTo(Principal.node(1)));
    }

    @Test
    void aClientOfEmbeddedServersMayAlsoOwnJobs() {
        Set<String> allowed = allowedTo(Principal.client(1));
        allowed.removeAll(OF_NODES);
        assertEquals(new TreeSet<>(OF_JOB_OWNERS), allowed);
    }

    @Test
    void anotherRegionMayTakePartInRolloutsOnly() {
        assertEquals(Set.of("MoveRollout", "StageJob", "StopGlobally"), allowedTo(Principal.OTHER_REGION));
    }

    @Test
    void aTokenWithoutRightsMayDoNothing() {
        assertEquals(Set.of(), allowedTo(Principal.token(Rights.anonymous(List.of()))));
    }

    @Test
    void whereAclsAreOnNoCertificateOwnsJobsOrWritesTheirRows() {
        Command policy =
                new Command.WriteKeyValues(List.of(AclTables.POLICIES.put("p", AclPolicy.of("p"), Command.ANY_INDEX)));
        EngineFsm fsm = new EngineFsm(store, view -> {});
        fsm.apply(new EntryPosition().at(1, 1, 0), new Command.RaiseLevel(2));
        fsm.apply(new EntryPosition().at(2, 1, 0), policy);
        fsm.applied(2, 0);

        assertEquals(new TreeSet<>(OF_NODES), allowedTo(Principal.client(1)));
        Rights operator = Rights.anonymous(List.of(AclPolicy.of("p", AclRule.of(Capability.Scope.OPERATOR, "write"))));
        for (Principal principal : List.of(
                Principal.client(1),
                Principal.LOCAL_CLIENT,
                Principal.node(1),
                Principal.OTHER_REGION,
                Principal.token(operator))) {
            assertNotNull(authorize(principal, policy), principal.toString());
        }
    }

    @Test
    void noRequestMayDoWhatOnlyTheLeaderDoes() {
        assertEquals(RefusalCode.COMMAND_FORBIDDEN, authorize(Principal.SERVER, new Command.RaiseLevel(1)));
        assertEquals(RefusalCode.COMMAND_FORBIDDEN, authorize(Principal.SERVER, new Command.CommitPlans(1, List.of())));
    }

    @Test
    void aNodeWritesNoKeyButTaskStates() {
        Write variable = Write.put("variable/default/x", Opaque.NONE, Command.ANY_INDEX);
        Write ended = Write.delete(TaskStateKeys.of(new AllocationId(1, 1)), Command.ANY_INDEX);
        assertNull(authorize(Principal.node(1), new Command.WriteKeyValues(List.of(ended))));
        assertEquals(
                RefusalCode.FORBIDDEN_TO_NODES,
                authorize(Principal.node(1), new Command.WriteKeyValues(List.of(ended, variable))));
    }

    @Test
    void aNodeBelongsToTheClientThatRegisteredIt() {
        Node unnamed = ServerFixture.node("n1");
        Command registration =
                new Command.RegisterNodes(List.of(Principal.node(1).claim(unnamed)));
        assertEquals(RefusalCode.NODE_OF_OTHER_CLIENT, authorize(Principal.node(2), registration));
        EngineFsm fsm = new EngineFsm(store, view -> {});
        fsm.apply(new EntryPosition().at(1, 1, 0), registration);
        fsm.applied(1, 0);

        for (Object request : List.of(
                new Command.RegisterNodes(List.of(unnamed)),
                Command.Report.of("n1", List.of()),
                new GatewayMessage.Renew(1, List.of("other", "n1")),
                new GatewayMessage.WatchServices(1, "n1", List.of()),
                new GatewayMessage.WatchVariables(1, "n1", List.of()))) {
            assertNull(authorize(Principal.node(1), request));
            assertEquals(RefusalCode.NODE_OF_OTHER_CLIENT, authorize(Principal.node(2), request));
        }
    }
}
