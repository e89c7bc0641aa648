package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.applier.ApplierConfig;
import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.HistorySink;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.leader.job.DeploymentWatcher;
import dev.steppe.leader.node.PendingRegistrations;
import dev.steppe.leader.retention.StateBudget;
import dev.steppe.metrics.StageTimer;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.retention.Retention;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.api.RoleListener;
import dev.steppe.raft.node.NodeWorld;
import dev.steppe.raft.node.RaftNode;
import dev.steppe.rank.Scorer;
import dev.steppe.rank.Wish;
import dev.steppe.region.FederationState;
import dev.steppe.region.RegionDirectory;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.Mailbox;
import dev.steppe.runtime.Published;
import dev.steppe.runtime.SeededEntropy;
import dev.steppe.runtime.SystemClocks;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.runtime.WakeupSignal;
import dev.steppe.server.ServerFixture;
import dev.steppe.server.planning.ServerWatch;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import dev.steppe.state.VerifyView;
import dev.steppe.state.proposal.ProposedState;
import dev.steppe.verify.PlanVerdict;
import dev.steppe.verify.PlanVerifier;
import dev.steppe.verify.Verifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Leader tasks, one planner and the applier over a real log, stepped by hand: an earlier leadership ends at a chosen
 * moment of the planner's work, and the log's current term begins. That term is 2, so that an earlier one is possible.
 */
final class PlanningTermTest {
    /** Entries of at most 4 KiB: a plan of 400 rows is too long for the log. */
    private static final RaftConfig.Limits LIMITS = new RaftConfig.Limits(4 << 20, 4 << 10, 2 << 20, 4 << 20);

    private static final JobKey FIRST = JobKey.of("first");
    private static final JobKey SECOND = JobKey.of("second");
    private static final JobKey THIRD = JobKey.of("third");

    private final Published<StateView> published = new Published<>(new StateStore().view());
    private final Mailbox<LeaderMessage.Internal> inbox = new Mailbox<>(1_024);
    private final WakeupSignal signal = new WakeupSignal();
    private final ViewSink<StateView> views = new ViewSink<>(published, 1_024, signal, view -> {});
    private final ViewSink<AppendedView> appendedViews =
            new ViewSink<>(new Published<>(AppendedView.ofCommitted(published.get())), 1_024, signal, view -> {});
    private final HaltSwitch.Recorder halts = new HaltSwitch.Recorder();
    private final List<PlannerAgent> planners = new ArrayList<>();
    private final AgentWiring.Environment environment =
            new AgentWiring.Environment(() -> 0, ServerWatch.NONE, 0, () -> 0);
    private RaftNode<CommandOutcome> raft;
    private Proposals proposals;
    private ApplierAgent applier;
    private PlannerAgent planner;
    private LeaderTasks tasks;
    private RequestHandler handler;
    /** Only receives messages; its parts are driven directly. */
    private LeaderAgent leader;

    private long term;
    private boolean isMoody;
    private Verifier verifier = new PlanVerifier();

    @TempDir
    private Path directory;

    @BeforeEach
    void open() throws Exception {
        openNode().close();
        raft = openNode();
        term = raft.status().term();
        assertTrue(term >= 2, "a second leadership");
        proposals = new Proposals(raft, inbox, 64);
        applier = new ApplierAgent(raft, published, ApplierConfig.DEFAULT, environment);
        tasks = new LeaderTasks(
                proposals,
                new DeploymentWatcher(true),
                null,
                () -> 0,
                Retention.forever(),
                new StateBudget(raft),
                new EvaluationDispatcher(proposals, appendedViews, planners, environment),
                new SearchAgent(inbox, ServerWatch.NONE));
        leader = leader();
        planner = addPlanner();
        write(new Command.RegisterNodes(List.of(ServerFixture.node("n1"), ServerFixture.node("n2"))));
        write(new Command.Submit(ServerFixture.job(FIRST, 3), Command.ANY_INDEX, 0));
    }

    @Test
    void writesNoDrainIntoALogThatOlderServersRead() {
        Command drain = new Command.DrainNodes(List.of("n1"), DrainSpec.atOnce());
        List<GatewayMessage.Answer> responses = new ArrayList<>();
        LeaderMessage.Request request =
                new LeaderMessage.Request(new GatewayMessage.Propose(5, drain), false, responses::add);
        handler.handle(request, published.get(), 0);
        String refusal = "this region cannot drain nodes yet: every server of the region must run this build first"
                + ", without max_level";
        assertEquals(List.of(new GatewayMessage.Refused(5, refusal)), responses);
        handler.handle(request, published.get(), 1);
        assertEquals(1, responses.size(), "the second one is in the log");
    }

    @Test
    void writesNoCommandIntoALogThatOlderServersCannotRead() {
        Command write = new Command.WriteKeyValues(
                List.of(Command.WriteKeyValues.Write.put("a", Opaque.NONE, Command.ANY_INDEX)));
        List<GatewayMessage.Answer> responses = new ArrayList<>();
        JobKey web = JobKey.of("web");
        List<Command> commands = List.of(
                write,
                new Command.DropNodePool("gpu"),
                new Command.PurgeNode("n"),
                new Command.MarkVersion(web, 0, true),
                new Command.Dispatch(new ChildRequest(web, new TreeMap<>(), Opaque.NONE, 0).named("once")));
        for (Command command : commands) {
            handler.handle(
                    new LeaderMessage.Request(new GatewayMessage.Propose(5, command), false, responses::add),
                    published.get(),
                    0);
        }
        List<String> actions = List.of(
                "store key-values",
                "delete node pools",
                "purge nodes",
                "mark a version as stable or unstable",
                "do that");
        String advice = " yet: every server of the region must run this build first, without max_level";
        List<GatewayMessage.Refused> refusals = actions.stream()
                .map(action -> new GatewayMessage.Refused(5, "this region cannot " + action + advice))
                .toList();
        assertEquals(refusals, responses);
    }

    private LeaderAgent leader() {
        TreeMap<String, List<Integer>> servers = new TreeMap<>(Map.of("local", List.of(1)));
        FederationState alone = new FederationState(
                FederationState.Timing.DEFAULT, new RegionDirectory("local", 1, servers), "no rollout watcher");
        FederationTasks federation = new FederationTasks("local", raft, alone, proposals, inbox, published);
        handler = new RequestHandler(
                "local",
                new RequestValidator(proposals.codec(), LIMITS.maxEntryBytes()),
                proposals,
                federation,
                tasks,
                new PendingRegistrations(),
                () -> 0);
        return new LeaderAgent(
                new LeaderAgent.Parts(raft, signal, inbox, views, published, proposals, federation, tasks, handler));
    }

    private PlannerAgent addPlanner() {
        PlannerAgent added = new PlannerAgent(
                planners.size(),
                new Planner(PlannerConfig.DEFAULT, List.of(new MoodyScorer())),
                (plan, view, nowMs) -> verifier.verify(plan, view, nowMs),
                appendedViews.published(),
                applier,
                signal,
                environment);
        planners.add(added);
        return added;
    }

    @AfterEach
    void close() {
        raft.close();
        assertEquals(List.of(), halts.halts());
    }

    private RaftNode<CommandOutcome> openNode() throws Exception {
        RaftConfig config = new RaftConfig(
                1, "local", 1, List.of(new Member(1, "localhost", 0)), RaftConfig.Timing.DEFAULT, LIMITS);
        RoleListener roles = new RoleListener() {
            @Override
            public void onLeader(long newTerm) {}

            @Override
            public void onFollower(long newTerm, int leaderId) {}
        };
        RaftNode<CommandOutcome> node = RaftNode.open(
                        config,
                        directory,
                        NodeWorld.alone(SystemClocks.nano(), new SeededEntropy(3), halts),
                        new SpeculativeFsm(appendedViews, views, HistorySink.NONE),
                        roles)
                .start(ThreadLayout.INVOKED, IdleChoice.BACK_OFF);
        for (int round = 0;
                node.status().role() != RaftStatus.Role.LEADER
                        || published.get().index() == 0;
                round++) {
            node.doWork();
            assertTrue(round < 10_000_000, "no leader");
        }
        return node;
    }

    private void write(Command command) {
        boolean[] applied = new boolean[1];
        proposals.propose(command, new Proposals.OutcomeHandler() {
            @Override
            public void applied(CommandOutcome outcome) {
                applied[0] = true;
            }

            @Override
            public void lost(Proposals.Loss loss, String reason) {
                throw new AssertionError(reason);
            }
        });
        until(() -> {
            raft.doWork();
            inbox.drain(message -> message.deliver(leader), 1);
            return applied[0];
        });
    }

    private static void until(BooleanSupplier reached) {
        for (int round = 0; !reached.getAsBoolean(); round++) {
            assertTrue(round < 10_000_000, "not reached");
        }
    }

    private void lead(long ofTerm) {
        views.drain(view -> {}, 1_024); // Earlier views are covered by the one passed to it.
        assertTrue(applier.changeTerm(ofTerm));
        tasks.lead(ofTerm, published.get(), raft.logTimeMs());
    }

    private int deliverToLeader() {
        return inbox.drain(message -> message.deliver(leader), 64)
                + tasks.dispatcher().drainPlanners(message -> message.deliver(leader), 64);
    }

    private void round() {
        round(raft.logTimeMs());
    }

    private void round(long nowMs) {
        raft.doWork();
        deliverToLeader();
        views.drain(tasks::onView, 64);
        tasks.doWork(nowMs);
        proposals.doWork();
        planner.doWork();
        applier.doWork();
    }

    private long live(JobKey key) {
        return published.get().allocationsOfJob(key).stream()
                .filter(allocation -> !allocation.isTerminal())
                .count();
    }

    private boolean isAnswered(JobKey key) {
        return published.get().evaluationsOfJob(key).stream()
                .allMatch(evaluation -> evaluation.status() != Evaluation.Status.PENDING);
    }

    /** The planner places both jobs in turn: it was neither lost nor counted twice. */
    private void bothJobsArePlacedOnce() {
        write(new Command.Submit(ServerFixture.job(SECOND, 4), Command.ANY_INDEX, 0));
        until(() -> {
            round();
            return isAnswered(FIRST) && isAnswered(SECOND);
        });
        for (int i = 0; i < 1_000; i++) {
            round();
        }
        assertEquals(3, live(FIRST));
        assertEquals(4, live(SECOND));
        assertEquals(
                7,
                published.get().allocationsOfJob(FIRST).size()
                        + published.get().allocationsOfJob(SECOND).size());
    }

    /** Throws once on demand, and otherwise returns a neutral score. */
    private final class MoodyScorer implements Scorer {
        @Override
        public String name() {
            return "moody";
        }

        @Override
        public int score(Wish request, NodeRow node, ProposedState proposal) {
            if (isMoody) {
                isMoody = false;
                throw new IllegalStateException("not today");
            }
            return ABSENT;
        }
    }

    /** The log reports the lost leadership before it has applied all committed entries. */
    @Test
    void resignsWithinItsTermWhileAnEntryIsUnderWay() {
        lead(term);
        tasks.doWork(raft.logTimeMs());
        planner.doWork();
        applier.doWork();
        assertTrue(applier.changeTerm(term)); // Roles.onFollower(term, -1)
        until(() -> {
            raft.doWork();
            applier.doWork();
            return live(FIRST) == 3;
        });
        applier.doWork();
    }

    /** Case V39. */
    @Test
    void continuesAfterItsPlannerThrew() {
        isMoody = true;
        lead(term);
        bothJobsArePlacedOnce();
        assertFalse(isMoody, "it was asked");
    }

    /** A server of release 45d43702 would stop at the entry. */
    @Test
    void keepsAPlanThatCannotBeVerifiedFromOlderServers() {
        write(new Command.RaiseLevel(1));
        verifier = PlanningTermTest::overflow;
        lead(term);
        long nowMs = raft.logTimeMs();
        for (int i = 0; i < 10_000_000 && !isAnswered(FIRST); i++) {
            round(nowMs + Math.min(i, 20_000)); // Until the second delivery, and within its lease.
        }
        assertEquals(0, live(FIRST));
        assertEquals(
                Map.of("planning threw java.lang.ArithmeticException: integer overflow", 2),
                published.get().evaluationsOfJob(FIRST).get(0).failures().get(0).filteredBy());
    }

    @Test
    void leavesVerificationToApplyAtTheNewestLevel() {
        write(new Command.RaiseLevel(ApplyRule.NEWEST_LEVEL));
        verifier = PlanningTermTest::overflow;
        lead(term);
        bothJobsArePlacedOnce();
    }

    private static PlanVerdict overflow(Plan plan, VerifyView view, long nowMs) {
        throw new ArithmeticException("integer overflow");
    }

    @Test
    void plansForTheNextJobBeforeTheLastPlanIsCommitted() {
        write(new Command.Submit(ServerFixture.job(SECOND, 4), Command.ANY_INDEX, 0));
        lead(term);
        tasks.doWork(raft.logTimeMs());
        planner.doWork();
        planner.doWork();
        applier.doWork(); // Both plans go into one entry.
        until(() -> {
            raft.doWork();
            applier.doWork();
            return live(FIRST) == 3;
        });
        assertEquals(4, live(SECOND));
    }

    /** One plan was refused, and can only be repeated once the other one's use of capacity is known. */
    @Test
    void submitsAPlanThatWaitsForTheApplierBeforeAnythingElse() {
        Plan old = planOf(FIRST);
        write(new Command.Submit(ServerFixture.job(SECOND, 4), Command.ANY_INDEX, 0));
        lead(term);
        tasks.doWork(raft.logTimeMs());
        planner.doWork();
        write(new Command.Submit(ServerFixture.job(FIRST, 20), Command.ANY_INDEX, 0)); // Only 16 fit.
        int plansLeft = 10_000;
        while (planner.submit(old, term - 1, new StageTimer(() -> 0))) {
            assertTrue(--plansLeft > 0, "never full");
        }
        planner.doWork();
        for (int i = 0; i < 10_000 && live(SECOND) == 0; i++) {
            round();
        }
        assertEquals(4, live(SECOND));
        until(() -> {
            round();
            return live(FIRST) == 12;
        });
    }

    /** The lease lasts for 60 s, and its second plan comes after 50 s. */
    @Test
    void extendsTheLeaseOfAPlannerThatIsStillWorking() {
        lead(term);
        long leasedAtMs = raft.logTimeMs();
        tasks.doWork(leasedAtMs);
        planner.doWork();
        Resources more = new Resources(5_000, 8_192, 100_000);
        write(new Command.RegisterNodes(List.of(Node.of("n1", "dc1", more), Node.of("n2", "dc1", more))));
        int[] roundsLeft = {100};
        until(
                () -> { // Only the deployment of its plan is accepted: the nodes have changed.
                    raft.doWork();
                    applier.doWork();
                    boolean isThere = !published.get().deploymentsOfJob(FIRST).isEmpty();
                    return isThere && --roundsLeft[0] == 0;
                });
        planner.doWork(); // Plans again.
        tasks.doWork(leasedAtMs + 50_000);
        deliverToLeader();
        for (int i = 0; i < 10_000 && !isAnswered(FIRST); i++) {
            round(leasedAtMs + 100_000);
        }
        assertTrue(isAnswered(FIRST), "somebody else was to do it again");
        assertEquals(3, live(FIRST));
    }

    /** Leases last for 60 s, and the planner finishes the first one after 50 s. */
    @Test
    void extendsTheLeasesThatWaitForABusyPlanner() {
        write(new Command.Submit(ServerFixture.job(SECOND, 4), Command.ANY_INDEX, 0));
        lead(term);
        long leasedAtMs = raft.logTimeMs();
        tasks.doWork(leasedAtMs);
        planner.doWork();
        int[] roundsLeft = {100};
        until(() -> {
            raft.doWork();
            applier.doWork();
            return live(FIRST) == 3 && --roundsLeft[0] == 0;
        });
        planner.doWork(); // Concludes.
        tasks.doWork(leasedAtMs + 50_000);
        deliverToLeader();
        for (int i = 0; i < 10_000 && !isAnswered(SECOND); i++) {
            round(leasedAtMs + 100_000);
        }
        assertTrue(isAnswered(SECOND), "somebody else was to do it again");
    }

    @Test
    void leasesToThePlannerWithTheFewestLeases() {
        PlannerAgent busy = planner;
        planner = addPlanner();
        lead(term);
        tasks.doWork(raft.logTimeMs()); // The busy planner has the first job, but does not start it.
        for (JobKey key : List.of(SECOND, THIRD)) {
            write(new Command.Submit(ServerFixture.job(key, 4), Command.ANY_INDEX, 0));
            for (int i = 0; i < 10_000 && !isAnswered(key); i++) {
                round();
            }
            assertTrue(isAnswered(key), () -> key + " waits for a planner that is busy");
        }
        assertEquals(0, live(FIRST));
        planner = busy;
        until(() -> {
            round();
            return live(FIRST) == 3;
        });
    }

    /** All four are leased before any planner runs, and one planner never does. */
    @Test
    void takesBackALeaseThatWaitsForABusyPlanner() {
        planner = addPlanner();
        JobKey fourth = JobKey.of("fourth");
        List.of(SECOND, THIRD, fourth)
                .forEach(key -> write(new Command.Submit(ServerFixture.job(key, 1), Command.ANY_INDEX, 0)));
        lead(term);
        tasks.doWork(raft.logTimeMs());
        for (int i = 0; i < 20_000; i++) {
            round();
        }
        List.of(SECOND, THIRD, fourth).forEach(key -> assertTrue(isAnswered(key), () -> key + " waits"));
        assertEquals(0, live(FIRST), "the busy one is at it");
    }

    @Test
    void plansForTheMostImportantJobFirst() {
        write(new Command.Submit(ServerFixture.job(SECOND, 4), Command.ANY_INDEX, 0));
        lead(term);
        tasks.doWork(raft.logTimeMs());
        write(new Command.Submit(urgent(ServerFixture.job(THIRD, 5)), Command.ANY_INDEX, 0));
        views.drain(tasks::onView, 64);
        tasks.doWork(raft.logTimeMs());
        planner.doWork();
        until(() -> {
            raft.doWork();
            applier.doWork();
            return live(FIRST) + live(SECOND) + live(THIRD) > 0;
        });
        assertEquals(5, live(THIRD));
    }

    @Test
    void beginsWithNothingWhilePlanningIsPaused() {
        lead(term);
        tasks.doWork(raft.logTimeMs());
        pausePlanning(true);
        for (int i = 0; i < 1_000; i++) {
            round();
        }
        assertEquals(0, live(FIRST));
        pausePlanning(false);
        bothJobsArePlacedOnce();
    }

    private void pausePlanning(boolean isPaused) {
        SchedulerConfig defaults = SchedulerConfig.DEFAULT;
        write(new Command.SetSchedulerConfig(
                new SchedulerConfig(defaults.algorithm(), defaults.preemption(), false, false, isPaused)));
    }

    private static Job urgent(Job job) {
        return Job.of(job.name())
                .withKey(job.key())
                .withPriority(90)
                .withAllAtOnce(job.allAtOnce())
                .withDatacenters(job.datacenters())
                .withConstraints(job.constraints())
                .withMeta(job.meta())
                .withGroups(job.groups())
                .withOpaque(job.opaque());
    }

    @Test
    void placesOnceThoughItsPlanWasSubmittedInAnEarlierTerm() {
        lead(term - 1);
        tasks.doWork(raft.logTimeMs());
        planner.doWork(); // Planned and submitted; the applier has not run yet.
        tasks.follow();
        lead(term);
        tasks.doWork(raft.logTimeMs());
        bothJobsArePlacedOnce();
    }

    @Test
    void placesOnceThoughItsPlanWasInFlightInAnEarlierTerm() {
        lead(term - 1);
        tasks.doWork(raft.logTimeMs());
        planner.doWork();
        applier.doWork(); // Proposed; applying it will refuse it, as its term is over.
        tasks.follow();
        lead(term);
        bothJobsArePlacedOnce();
    }

    @Test
    void placesOnceThoughItsConclusionBelongsToAnEarlierTerm() {
        lead(term - 1);
        tasks.doWork(raft.logTimeMs());
        planner.doWork();
        applier.doWork();
        until(
                () -> { // Refused, planned again, refused … until the planner gives up and its conclusion is in flight.
                    raft.doWork();
                    applier.doWork();
                    planner.doWork();
                    return planner.toLeader().waitingCount() > 0;
                });
        tasks.follow();
        lead(term);
        bothJobsArePlacedOnce();
    }

    @Test
    void placesOnceThoughItsConclusionArrivesAfterTheTerm() {
        lead(term - 1);
        tasks.doWork(raft.logTimeMs());
        planner.doWork();
        applier.doWork();
        tasks.follow();
        until(() -> {
            raft.doWork();
            applier.doWork();
            planner.doWork();
            return deliverToLeader() > 0;
        });
        lead(term);
        bothJobsArePlacedOnce();
    }

    @Test
    void keepsOutcomesInOrderThoughTheLogRefusesOneAtOnce() {
        Node large = new Node(
                "n3", "n3", "dc1", "", new TreeMap<>(), new TreeMap<>(), new Resources(900_000, 900_000, 900_000));
        write(new Command.RegisterNodes(List.of(large)));
        write(new Command.Submit(ServerFixture.job(SECOND, 400), Command.ANY_INDEX, 0));
        lead(term);
        assertTrue(planner.submit(planOf(FIRST), term, new StageTimer(() -> 0)));
        applier.doWork(); // In flight: proposed, without an outcome.
        assertTrue(planner.submit(planOf(SECOND), term, new StageTimer(() -> 0)));
        applier.doWork(); // Too long, which the log refuses at once.
        applier.doWork();
        until(() -> {
            raft.doWork();
            applier.doWork();
            return live(FIRST) == 3;
        });
        assertEquals(0, live(SECOND));
    }

    @Test
    void closesANodeOnWhichPlansFail() {
        ApplierConfig.Closing atOnce = new ApplierConfig.Closing(1, 60_000);
        applier = new ApplierAgent(raft, published, ApplierConfig.DEFAULT.with(atOnce), environment);
        assertTrue(applier.changeTerm(term));
        Plan plan = planOf(FIRST);
        write(new Command.SetNodeStatus(List.of("n1"), NodeStatus.INITIALIZING));
        assertTrue(addPlanner().submit(plan, term, new StageTimer(() -> 0)));
        until(() -> {
            raft.doWork();
            applier.doWork();
            return published.get().node("n1").eligibility() == NodeRow.Eligibility.INELIGIBLE;
        });
        assertEquals(NodeRow.Eligibility.ELIGIBLE, published.get().node("n2").eligibility());
    }

    private Plan planOf(JobKey key) {
        Evaluation evaluation = published.get().evaluationsOfJob(key).get(0);
        Plan plan = new Planner(PlannerConfig.DEFAULT)
                .attempt(evaluation, published.get())
                .plan();
        assertNotNull(plan);
        return plan;
    }
}
