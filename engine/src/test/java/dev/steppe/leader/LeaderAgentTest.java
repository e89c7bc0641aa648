package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.access.Principal;
import dev.steppe.base.InvariantBroken;
import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Applied;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.Assigned;
import dev.steppe.gateway.GatewayMessage.AssignmentChanges;
import dev.steppe.gateway.GatewayMessage.Beat;
import dev.steppe.gateway.GatewayMessage.Busy;
import dev.steppe.gateway.GatewayMessage.ChangeMembers;
import dev.steppe.gateway.GatewayMessage.ChangedServices;
import dev.steppe.gateway.GatewayMessage.Collect;
import dev.steppe.gateway.GatewayMessage.DeleteEvaluations;
import dev.steppe.gateway.GatewayMessage.DescribeMembers;
import dev.steppe.gateway.GatewayMessage.MemberChange;
import dev.steppe.gateway.GatewayMessage.MemberState;
import dev.steppe.gateway.GatewayMessage.Members;
import dev.steppe.gateway.GatewayMessage.NotLeader;
import dev.steppe.gateway.GatewayMessage.OfServer;
import dev.steppe.gateway.GatewayMessage.Propose;
import dev.steppe.gateway.GatewayMessage.Read;
import dev.steppe.gateway.GatewayMessage.ReadRights;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.Relayed;
import dev.steppe.gateway.GatewayMessage.RelayedResponse;
import dev.steppe.gateway.GatewayMessage.SignIdentity;
import dev.steppe.gateway.GatewayMessage.SignedIdentity;
import dev.steppe.gateway.GatewayMessage.Submit;
import dev.steppe.gateway.GatewayMessage.Sync;
import dev.steppe.gateway.GatewayMessage.TokenRights;
import dev.steppe.gateway.GatewayMessage.Watch;
import dev.steppe.gateway.GatewayMessage.WatchServices;
import dev.steppe.gateway.GatewayMessage.WatchVariables;
import dev.steppe.gateway.GatewayMessage.WithEffect;
import dev.steppe.gateway.IdentityIssuer;
import dev.steppe.gateway.VariableReader;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.runtime.WakeableAgent;
import dev.steppe.server.ServerFixture;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LeaderAgentTest {
    private static final JobKey WEB = JobKey.of("web");
    private static final Answer DONE = new Accepted(7, 0, -1);
    private static final Command CLOSE = new Command.SetEligibility(List.of("n1"), NodeRow.Eligibility.INELIGIBLE);

    private final ManualLog log = ManualLog.withNode();
    private final ManualServer server = new ManualServer(log);
    private final LeaderAgent leader = server.leader;

    @Test
    void preparesANewRegionBeforeItsFirstRequest() {
        ManualServer fresh = newRegion();
        fresh.log.membersLevel = OptionalInt.of(ApplyRule.NEWEST_LEVEL);
        Command register = new Command.RegisterNodes(List.of(ServerFixture.node("n1")));
        fresh.post(new Propose(7, register));

        fresh.lead();

        assertEquals(
                List.of(
                        new Command.RaiseLevel(ApplyRule.NEWEST_LEVEL),
                        new Command.BeginEpoch(4_000, 9),
                        new Command.DeclareNamespaces(),
                        new Command.WriteKeyValues(List.of(
                                QueueSettings.OF_REGION.put("", ReservationConfig.DEFAULT, 0),
                                QueueSettings.POLICY.put("", QueuePolicy.DEFAULT, 0))),
                        write(Tables.STRICT_TEMPLATES.put("", Opaque.NONE, 0)),
                        register),
                fresh.log.takeCommitted());
        assertTrue(fresh.leader.hasLed());
        assertFalse(fresh.leader.isDormant());
    }

    @Test
    void preparesItAsSoonAsAllMembersKnowTheLevel() {
        ManualServer fresh = newRegion().lead();
        fresh.log.membersLevel = OptionalInt.of(ApplyRule.NEWEST_LEVEL);
        fresh.log.nowMs += 100;

        assertEquals(5, fresh.leader.doWork());
        assertEquals(5, fresh.log.open().size());
    }

    @Test
    void storesAPresetReservationInAnOlderRegion() {
        leader.presetReservation(ReservationConfig.BY_PRIORITY);
        server.lead();

        assertEquals(ReservationConfig.BY_PRIORITY, QueueSettings.OF_REGION.valueOr(log.view(), "", null));
    }

    @Test
    void checksTheMembersTenSecondsAfterItsElection() {
        log.write(Tables.SERVER_ADDRESSES.put(9, "gone:4646", 0));
        server.lead().pass(9_999);
        assertEquals(List.of(9), Tables.SERVER_ADDRESSES.keys(log.view()));

        log.nowMs++;
        assertEquals(1, leader.doWork());
        server.settle();

        assertEquals(List.of(), Tables.SERVER_ADDRESSES.keys(log.view()));
    }

    @Test
    void countsEachMessageAndViewAsWork() {
        server.lead();

        leader.postInternal(new LeaderMessage.GroupResponse(server.responses::add, DONE));
        server.post(new Beat(7, List.of("n1")));
        assertEquals(1, server.backlog("requests"));
        log.skip(1);

        assertEquals(4, leader.doWork(), "the view comes as appended and as committed");
        assertEquals(List.of(DONE, DONE), server.responses);
    }

    @Test
    void staysAwakeAsAFollowerWhileTheLogHoldsAProposalBack() {
        server.lead();
        log.verdict = ProposeVerdict.BACK_PRESSURED;
        server.propose(CLOSE);
        assertEquals(1, server.backlog("proposals"));
        server.follow(2);
        assertFalse(leader.isDormant());

        log.verdict = ProposeVerdict.NOT_LEADER;

        assertEquals(1, leader.doWork());
        assertEquals(new NotLeader(7, -1), server.response());
    }

    @Test
    void servesTheRequestsOfServers() {
        server.lead();

        assertEquals(new Accepted(7, log.view().index(), -1), server.ask(new Read(7)));
        assertEquals(
                new Members(7, List.of(new MemberState(1, "host-1:4647", true, true, 0, 0))),
                server.ask(new DescribeMembers(7)));
        assertEquals(DONE, server.ask(new ChangeMembers(7, MemberChange.LEAD, 1)));
        assertEquals(new RelayedResponse(9, DONE), server.ask(new Relayed(9, 0, true, new Beat(7, List.of("n1")))));
        assertInstanceOf(Applied.class, server.ask(new WithEffect(new Propose(7, CLOSE))));
        assertNull(server.ask(new ChangeMembers(7, MemberChange.ADD_NON_VOTING, 2, "new", 1)));
        assertEquals(List.of(2), Tables.NON_VOTERS.keys(log.view()));
    }

    /** A new kind of request fails here until it has a sample, and then until the leader has a handler. */
    @Test
    void hasAHandlerForEachKindOfRequestOfServers() {
        server.lead();
        List<Ask> samples = List.of(
                new Read(7),
                new Collect(7),
                new DeleteEvaluations(7, List.of(404L)),
                new DescribeMembers(7),
                new ChangeMembers(7, MemberChange.LEAD, 1),
                new Relayed(9, 0, true, new Beat(7, List.of("n1"))),
                new WithEffect(new Propose(7, CLOSE)));

        assertEquals(
                Set.of(OfServer.class.getPermittedSubclasses()),
                samples.stream().map(Ask::getClass).collect(Collectors.toSet()));
        for (Ask sample : samples) {
            assertNotNull(server.ask(sample), sample::toString);
        }
    }

    @Test
    void refusesWhatTheSenderMayNotRequest() {
        assertEquals(
                new Refused(7, Refusal.of(RefusalCode.FORBIDDEN_TO_NODES, "Collect")),
                server.lead().ask(Principal.node(5), new Collect(7)));
    }

    @Test
    void readsWithoutALeaseOnlyIfItStillLeadsAfterTheConfirmation() {
        server.lead();
        log.leaseIndex = -1;
        assertNull(server.ask(new Sync(7, List.of("n1"))));
        log.reads.remove().onReadable(1);
        assertEquals(new Assigned(7, log.view().index(), List.of()), server.response());

        server.ask(new Sync(7, List.of("n1")));
        server.follow(2);
        log.reads.remove().onReadable(1);

        assertEquals(new NotLeader(7, 2), server.response());
    }

    @ParameterizedTest
    @CsvSource({"2, 1", "1, 2"})
    void neitherPlansNorReadsOnceTheLogHasMovedOn(int leaderId, long term) {
        server.lead();
        log.leaderId = leaderId;
        log.term = term;
        log.submit(ServerFixture.job(WEB, 1));

        assertNull(server.ask(new Sync(7, List.of("n1"))));
        assertEquals(List.of(), log.takeCommitted());
    }

    @Test
    void sendsAllWaitingClientsToTheNextLeader() {
        leader.connectCatalog((request, index, onResponse) -> {});
        log.membership = ManualLog.group(1, 1);
        server.lead();
        server.ask(new Watch(1, "n1", watchedIndex()));
        server.ask(new WatchVariables(2, "n1", List.of()));
        server.ask(new WatchServices(3, "n1", List.of()));
        server.ask(new ChangeMembers(4, MemberChange.PROMOTE, 2));
        log.changes.remove().listener().onRefusedForNow("behind");
        server.work();

        server.follow(2);

        assertEquals(
                Set.of(
                        new NotLeader(1, 2),
                        new NotLeader(2, 2),
                        new ChangedServices(3, List.of()),
                        new NotLeader(4, -1)),
                Set.copyOf(server.responses));
    }

    @Test
    void repeatsADelayedChangeAndEndsLongWaits() {
        log.membership = ManualLog.group(1, 1);
        server.lead();
        server.ask(new ChangeMembers(4, MemberChange.PROMOTE, 2));
        log.changes.remove().listener().onRefusedForNow("behind");
        server.ask(new Watch(1, "n1", watchedIndex()));
        server.ask(new WatchVariables(2, "n1", List.of()));

        log.nowMs += 30_000;

        assertEquals(5, leader.doWork(), "with the check of the members and the sweep");
        assertEquals(1, log.changes.size());
        assertEquals(2, server.responses.size());
    }

    @Test
    void tellsAWaitingNodeOfItsNewAllocation() {
        server.lead().ask(new Watch(7, "n1", watchedIndex()));

        log.submit(ServerFixture.job(WEB, 1));

        assertEquals(
                1,
                assertInstanceOf(AssignmentChanges.class, server.response())
                        .assignments()
                        .size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"collection", "acls"})
    void tellsAWaitingNodeEverythingAgain(String occasion) {
        server.lead().ask(new Watch(7, "n1", watchedIndex()));

        if (occasion.equals("acls")) {
            log.enforce();
        } else {
            leader.post(new LeaderMessage.Request(new Collect(8), false, response -> {}));
        }
        IntStream.range(0, 10).forEach(i -> server.pass(1));

        assertInstanceOf(Assigned.class, server.response());
    }

    @Test
    void letsANodeWaitThatKnowsOfTheAclsOfItsRegion() {
        log.enforce();
        server.lead().ask(new Watch(7, "n1", watchedIndex()));

        log.skip(1);

        assertNull(server.response());
    }

    @Test
    void startsFromAllRowsAfterItHasMissedViews() {
        server.lead().ask(new Watch(7, "n1", watchedIndex()));
        IntStream.range(0, 4_096).forEach(i -> log.skip(1));
        log.submit(ServerFixture.job(WEB, 1));
        log.register("n2");
        log.write(new Command.DrainNodes(List.of("n2"), DrainSpec.atOnce()));
        log.skip(1);

        assertInstanceOf(Assigned.class, server.response());
        assertEquals(1, log.view().allocationCountOf(WEB));
        assertEquals(NodeRow.Eligibility.INELIGIBLE, log.view().node("n2").eligibility());
    }

    @Test
    void beginsToLeadFromTheNewestOfManyViews() {
        IntStream.range(0, 600).forEach(i -> log.skip(1));
        log.write(QueueSettings.OF_REGION.put("", ReservationConfig.BY_PRIORITY, 0));
        leader.presetReservation(ReservationConfig.BY_PRIORITY);

        server.lead();

        assertEquals(List.of(), log.takeCommitted());
    }

    @Test
    void callsBackWhenAJobHasSettled() {
        List<Integer> placedCounts = new ArrayList<>();
        server.lead();
        log.submit(ServerFixture.job(WEB, 2));
        leader.post(new LeaderMessage.AwaitSettled(
                WEB, view -> placedCounts.add(view.allocationCountOf(WEB)), Assertions::fail));
        server.work();
        assertEquals(List.of(), placedCounts);

        server.settle();

        assertEquals(List.of(2), placedCounts);
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 1"})
    void takesItsOwnTimeForADelayedEvaluationOnlyAsTheLeader(boolean leads, int settledCount) {
        List<StateView> settled = new ArrayList<>();
        log.place(ServerFixture.job(WEB, 1));
        log.write(new Command.CreateEvaluations(
                List.of(new Command.CreateEvaluations.Asked(WEB, Evaluation.Trigger.SWEEP, log.nowMs + 500, 0))));
        if (leads) {
            server.lead();
        }
        log.nowMs += 500;

        leader.onAwaitSettled(new LeaderMessage.AwaitSettled(WEB, settled::add, Assertions::fail));

        assertEquals(settledCount, settled.size());
    }

    @Test
    void respondsToEveryOpenRequestAtItsEndAndNeverLeadsAgain() {
        server.lead();
        log.verdict = ProposeVerdict.BACK_PRESSURED;
        server.ask(new Propose(1, CLOSE));
        leader.onRequest(new LeaderMessage.Request(
                new Submit(2, ServerFixture.job(WEB, 1), Command.ANY_INDEX, 0), false, server.responses::add));
        server.wiring.onLeader(2);
        IntStream.range(3, 1_200).forEach(id -> server.post(new Read(id)));
        log.close();

        leader.end();

        assertEquals(
                IntStream.range(1, 1_200).mapToObj(id -> new NotLeader(id, -1)).collect(Collectors.toSet()),
                Set.copyOf(server.responses));
    }

    @Test
    void signalsBackPressureAndStopsRatherThanLoseAChangeOfRole() {
        var request = new LeaderMessage.Request(new Read(7), false, server.responses::add);
        IntStream.range(0, 16_384).forEach(i -> assertTrue(leader.post(request)));
        assertFalse(leader.post(request));

        var message = new LeaderMessage.Follow(2);
        IntStream.range(0, 65_536).forEach(i -> assertTrue(leader.postInternal(message)));
        assertThrows(InvariantBroken.class, () -> server.wiring.onLeader(1));
    }

    @Test
    void hasAgentsWithTheirOwnNamesAndSignals() {
        ManualServer larger = new ManualServer(new ManualLog(), 2, 0, 1);
        List<Agent> all = larger.agents.all();

        assertEquals(
                List.of("leader", "planner-0", "planner-1", "applier", "search", "watcher"),
                all.stream().map(Agent::roleName).toList());
        assertEquals(
                6,
                all.stream()
                        .map(agent -> Objects.requireNonNull(((WakeableAgent) agent).wakeupSignal()))
                        .distinct()
                        .count());
        assertEquals(2, larger.agents.planners().size());
        assertEquals(
                Set.of("evaluations", "leases", "plans", "proposals", "requests"),
                larger.meter.backlogs().keySet());
    }

    @Test
    void leavesIdentitiesToItsIssuer() {
        server.lead();
        Ask sign = new SignIdentity(7, new AllocationId(1, 1), "server", "default");
        assertEquals(new Refused(7, "this server issues no workload identities"), server.ask(sign));
        CompletableFuture<Rights> verdict = new CompletableFuture<>();
        leader.issueIdentities(new IdentityIssuer() {
            @Override
            public CompletionStage<Answer> sign(SignIdentity request) {
                return request.name().equals("default")
                        ? CompletableFuture.completedFuture(new SignedIdentity(7, "jwt", 0))
                        : CompletableFuture.failedFuture(new IllegalStateException("no key"));
            }

            @Override
            public CompletionStage<Rights> verify(String jwt) {
                return verdict;
            }
        });

        assertEquals(new SignedIdentity(7, "jwt", 0), server.ask(sign));
        assertEquals(new Busy(7), server.ask(new SignIdentity(7, new AllocationId(1, 1), "server", "other")));
        Answer nobody = new TokenRights(7, false, false, Opaque.NONE, List.of());
        assertEquals(nobody, server.ask(new ReadRights(7, "hash")));
        assertNull(server.ask(new ReadRights(7, "eyJ.claims")));
        verdict.complete(Rights.UNKNOWN);
        assertEquals(nobody, server.response());
    }

    private long watchedIndex() {
        return ((Assigned) server.ask(new Watch(7, "n1", 0))).index();
    }

    private static ManualServer newRegion() {
        ManualServer fresh = new ManualServer(new ManualLog(0));
        fresh.leader.beginEpochs(() -> 4_000 + fresh.log.nowMs, () -> 9);
        fresh.leader.declareNamespaces();
        fresh.leader.connect((VariableReader) (request, onResponse) -> {});
        return fresh;
    }

    private static Command write(Write write) {
        return new Command.WriteKeyValues(List.of(write));
    }
}
