package dev.steppe.leader.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateStore;
import dev.steppe.worker.WorkerSessions;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.junit.jupiter.api.Test;

final class HeartbeatMonitorTest {
    private static final long TTL_MS = 10_000;
    private static final long SILENCE_MS = 2 * TTL_MS;
    private static final long FAILOVER_MS = 300_000;
    private static final long LOST_AFTER_MS = 60_000;

    private final StateStore store = new StateStore();
    private final HeartbeatMonitor monitor = new HeartbeatMonitor(HeartbeatConfig.every(TTL_MS));
    private final List<Command> proposals = new ArrayList<>();
    private long index;

    /** A node that registers under this leader. */
    private void join(String id, long nowMs) {
        put(id, NodeStatus.READY);
        monitor.published(store.view(), nowMs);
    }

    private void becomes(String id, NodeStatus status, long nowMs) {
        put(id, status);
        monitor.published(store.view(), nowMs);
    }

    @Test
    void marksANodeAsDownAfterTimeToLiveAndGrace() {
        monitor.start(store.view(), 0);
        assertEquals(Long.MAX_VALUE, monitor.nextDeadlineMs());
        join("a", 1_000);
        assertEquals(1_000 + SILENCE_MS, monitor.nextDeadlineMs());
        monitor.onTime(999 + SILENCE_MS, proposals::add);
        assertEquals(List.of(), taken());
        monitor.onTime(1_000 + SILENCE_MS, proposals::add);
        assertEquals(List.of(status(NodeStatus.DOWN, "a")), taken());
    }

    @Test
    void followsItsOwnRateGraceAndFailoverTime() {
        HeartbeatMonitor tuned = new HeartbeatMonitor(new HeartbeatConfig(1_000, 2_000_000_000, 300, 9_000));
        put("a", NodeStatus.READY);
        tuned.start(store.view(), 0);
        assertEquals(9_000, tuned.nextDeadlineMs());
        tuned.onHeartbeats(List.of("a"), 0, proposals::add);
        assertEquals(2_300, tuned.nextDeadlineMs());
    }

    @Test
    void keepsANodeReadyThatSendsHeartbeats() {
        monitor.start(store.view(), 0);
        join("a", 0);
        monitor.onHeartbeats(List.of("a"), 9_000, proposals::add);
        monitor.onTime(SILENCE_MS, proposals::add);
        assertEquals(List.of(), taken());
        assertEquals(9_000 + SILENCE_MS, monitor.nextDeadlineMs());
    }

    @Test
    void theRegistrationOfAWorkerStartsALeaseUnlessTheNodeIsBeingLost() {
        monitor.start(store.view(), 0);
        join("a", 0);
        monitor.onWorkerRegistration("a", SILENCE_MS - 1);
        monitor.onTime(2 * SILENCE_MS - 2, proposals::add);
        assertEquals(List.of(), taken());
        monitor.onTime(2 * SILENCE_MS - 1, proposals::add);
        assertEquals(List.of(status(NodeStatus.DOWN, "a")), taken());

        monitor.onWorkerRegistration("a", 2 * SILENCE_MS);
        monitor.onTime(2 * SILENCE_MS + 5_000, proposals::add);
        assertEquals(List.of(status(NodeStatus.DOWN, "a")), taken(), "the lost proposal is repeated");
    }

    @Test
    void waitsLongUnderANewLeaderForTheFirstHeartbeatOnly() {
        put("a", NodeStatus.READY);
        put("b", NodeStatus.READY);
        put("c", NodeStatus.DISCONNECTED);
        monitor.start(store.view(), 1_000);
        monitor.onHeartbeats(List.of("b"), 2_000, proposals::add);
        monitor.onTime(2_000 + SILENCE_MS, proposals::add);
        assertEquals(List.of(status(NodeStatus.DOWN, "b")), taken(), "it was heard of under this leader");
        becomes("b", NodeStatus.DOWN, 2_000 + SILENCE_MS);
        monitor.onTime(999 + FAILOVER_MS, proposals::add);
        assertEquals(List.of(), taken());
        monitor.onTime(1_000 + FAILOVER_MS, proposals::add);
        assertEquals(List.of(status(NodeStatus.DOWN, "a", "c")), taken());
    }

    /** The log accepts a registration before the monitor starts, and nobody answers heartbeats until then. */
    @Test
    void waitsLongForANodeThatRegisteredBeforeItStarted() {
        monitor.start(store.view(), 1_000);
        store.tx().putNode(node("early"), NodeStatus.READY, 1);
        monitor.published(store.commit(1, 999), 1_000);
        store.tx().putNode(node("late"), NodeStatus.READY, 2);
        monitor.published(store.commit(2, 1_000), 1_000);

        monitor.onTime(1_000 + SILENCE_MS, proposals::add);

        assertEquals(List.of(status(NodeStatus.DOWN, "late")), taken());
    }

    /** The leader before may have told a client of 10,000 nodes to send its next heartbeat after almost 400 s. */
    @Test
    void waitsUnderANewLeaderForTheLongestIntervalOfTheOneBefore() {
        HeartbeatConfig config = HeartbeatConfig.every(TTL_MS);
        assertEquals(FAILOVER_MS, config.failoverMs(5_000));
        assertEquals(410_000, config.failoverMs(10_000));
    }

    @Test
    void asksForFewerHeartbeatsOfEachNodeTheMoreThereAre() {
        monitor.start(store.view(), 0);
        for (int i = 0; i < 1_000; i++) {
            put("n" + i, NodeStatus.READY);
        }
        monitor.published(store.view(), 0);
        TreeSet<Long> granted = new TreeSet<>();
        for (int i = 0; i < 1_000; i++) {
            granted.add(monitor.onRenewal(List.of("n" + i), 0, proposals::add));
        }
        assertTrue(granted.first() >= 20_000 && granted.first() < 20_100, granted::toString);
        assertTrue(granted.last() >= 39_900 && granted.last() < 40_000, granted::toString);
        assertTrue(granted.size() > 950, "spread: " + granted.size());
        monitor.onTime(20_000 + TTL_MS - 1, proposals::add);
        assertEquals(List.of(), taken());
    }

    /**
     * The client was told an interval for few nodes, and an embedder may ask for it later than at its last heartbeat.
     */
    @Test
    void waitsLongerOnceThereAreMoreNodes() {
        monitor.start(store.view(), 0);
        join("a", 0);
        monitor.onHeartbeats(List.of("a"), 0, proposals::add);
        for (int i = 0; i < 2_000; i++) {
            put("n" + i, NodeStatus.READY);
        }
        monitor.published(store.view(), 5_000);
        monitor.onHeartbeats(IntStream.range(0, 2_000).mapToObj(i -> "n" + i).toList(), 40_000, proposals::add);
        monitor.onTime(40_000 + TTL_MS - 1, proposals::add);
        assertEquals(List.of(), taken());
        monitor.onTime(40_020 + TTL_MS, proposals::add);
        assertEquals(List.of(status(NodeStatus.DOWN, "a")), taken());
    }

    @Test
    void doesNotHoldAPauseOfTheLeaderAgainstTheNodes() {
        monitor.start(store.view(), 0);
        join("a", 0);
        for (long nowMs = 0; nowMs <= 9_000; nowMs += 500) {
            monitor.onCycle(nowMs);
        }
        monitor.onCycle(69_000);
        monitor.onTime(69_000, proposals::add);
        assertEquals(List.of(), taken());
        // Half of the grace, 5 s, is not given back: an agent that always works with long pauses misses nodes too.
        assertEquals(SILENCE_MS + 55_000, monitor.nextDeadlineMs());
    }

    @Test
    void proposesAgainWhatIsNotSeen() {
        monitor.start(store.view(), 0);
        join("a", 0);
        monitor.onTime(SILENCE_MS, proposals::add);
        taken();
        assertEquals(SILENCE_MS + 5_000, monitor.nextDeadlineMs());
        monitor.onTime(SILENCE_MS + 5_000, proposals::add);
        assertEquals(List.of(status(NodeStatus.DOWN, "a")), taken());
        becomes("a", NodeStatus.DOWN, SILENCE_MS + 6_000);
        monitor.onTime(Long.MAX_VALUE - 1, proposals::add);
        assertEquals(List.of(), taken());
    }

    @Test
    void marksANodeAsReadyOnceWhenItsHeartbeatsReturn() {
        put("a", NodeStatus.DOWN);
        monitor.start(store.view(), 0);
        monitor.onHeartbeats(List.of("a"), 100, proposals::add);
        monitor.onHeartbeats(List.of("a"), 200, proposals::add);
        assertEquals(List.of(status(NodeStatus.READY, "a")), taken());
        becomes("a", NodeStatus.READY, 300);
        monitor.onTime(299 + SILENCE_MS, proposals::add);
        assertEquals(List.of(), taken());
        assertEquals(300 + SILENCE_MS, monitor.nextDeadlineMs());
        becomes("a", NodeStatus.DOWN, 400);
        monitor.onHeartbeats(List.of("a"), 500, proposals::add);
        assertEquals(List.of(status(NodeStatus.READY, "a")), taken(), "an operator had set it down");
    }

    @Test
    void bringsANodeBackWhoseHeartbeatCameWhileItWasDeclaredDown() {
        monitor.start(store.view(), 0);
        join("a", 0);
        monitor.onTime(SILENCE_MS, proposals::add);
        monitor.onHeartbeats(List.of("a"), SILENCE_MS + 1, proposals::add);
        assertEquals(List.of(status(NodeStatus.DOWN, "a")), taken());
        becomes("a", NodeStatus.DOWN, SILENCE_MS + 2);
        monitor.onTime(SILENCE_MS + 2, proposals::add);
        assertEquals(List.of(status(NodeStatus.READY, "a")), taken());
    }

    /** The second time after a minute, then twice as long each time, up to an hour. */
    @Test
    void wantsANodeSteadyForLongerTheMoreOftenItWasLost() {
        monitor.start(store.view(), 0);
        join("a", 0);
        long nowMs = 0;
        for (long steadyMs : new long[] {0, 60_000, 120_000, 240_000, 480_000, 960_000, 1_920_000, 3_600_000}) {
            nowMs = lose("a", nowMs);
            assertEquals(steadyMs, returnTime("a", nowMs));
            nowMs += steadyMs;
        }
        nowMs += 9 * 3_600_000L;
        monitor.onHeartbeats(List.of("a"), nowMs, proposals::add);
        assertEquals(0, returnTime("a", lose("a", nowMs)), "forgiven by now");
    }

    @Test
    void startsTheSteadyTimeAnewWhenTheNodeFallsSilent() {
        monitor.start(store.view(), 0);
        join("a", 0);
        long nowMs = lose("a", 0);
        returnTime("a", nowMs);
        nowMs = lose("a", nowMs);
        monitor.onHeartbeats(List.of("a"), nowMs, proposals::add);
        monitor.onTime(nowMs + 60_000, proposals::add);
        assertEquals(List.of(), taken());
        assertEquals(60_000, returnTime("a", nowMs + 60_000));
    }

    /** The node falls silent and goes down; returns when. */
    private long lose(String id, long nowMs) {
        long downMs = nowMs + SILENCE_MS;
        monitor.onTime(downMs, proposals::add);
        assertEquals(List.of(status(NodeStatus.DOWN, id)), taken());
        becomes(id, NodeStatus.DOWN, downMs);
        return downMs;
    }

    /** Sends heartbeats every second; returns how long it takes until the node is ready. */
    private long returnTime(String id, long fromMs) {
        for (long nowMs = fromMs; ; nowMs += 1_000) {
            monitor.onHeartbeats(List.of(id), nowMs, proposals::add);
            monitor.onTime(nowMs, proposals::add);
            if (!proposals.isEmpty()) {
                assertEquals(List.of(status(NodeStatus.READY, id)), taken());
                becomes(id, NodeStatus.READY, nowMs);
                return nowMs - fromMs;
            }
        }
    }

    @Test
    void marksADisconnectedNodeAsDownOnceNoAllocationMayReconnect() {
        monitor.start(store.view(), 0);
        join("a", 0);
        run("a", ClientStatus.RUNNING);
        monitor.published(store.view(), 0);
        monitor.onTime(SILENCE_MS, proposals::add);
        assertEquals(List.of(status(NodeStatus.DISCONNECTED, "a")), taken());
        put("a", NodeStatus.DISCONNECTED);
        run("a", ClientStatus.UNKNOWN);
        monitor.published(store.view(), SILENCE_MS);
        monitor.onTime(LOST_AFTER_MS - 1, proposals::add);
        assertEquals(List.of(), taken());
        monitor.onTime(LOST_AFTER_MS - 1 + SILENCE_MS, proposals::add);
        assertEquals(List.of(status(NodeStatus.DOWN, "a")), taken());
        becomes("a", NodeStatus.DOWN, 2 * LOST_AFTER_MS);
        monitor.onTime(Long.MAX_VALUE - 1, proposals::add);
        assertEquals(List.of(), taken());
        assertEquals(Long.MAX_VALUE, monitor.nextDeadlineMs());
    }

    /** The reconciler leaves such an allocation of a system job as it is, until the node is down. */
    @Test
    void doesNotWaitForAnAllocationThatHasNotStarted() {
        put("a", NodeStatus.DISCONNECTED);
        run("a", ClientStatus.PENDING);
        monitor.start(store.view(), 0);
        monitor.onTime(monitor.nextDeadlineMs(), proposals::add);
        assertEquals(List.of(status(NodeStatus.DOWN, "a")), taken());
    }

    @Test
    void keepsAReconnectedNodeUp() {
        monitor.start(store.view(), 0);
        join("a", 0);
        becomes("a", NodeStatus.DISCONNECTED, 0);
        monitor.onHeartbeats(List.of("a"), SILENCE_MS - 1, proposals::add);
        assertEquals(List.of(status(NodeStatus.READY, "a")), taken());
        monitor.onTime(SILENCE_MS, proposals::add);
        assertEquals(List.of(), taken());
        becomes("a", NodeStatus.READY, SILENCE_MS + 1);
        monitor.onTime(2 * SILENCE_MS, proposals::add);
        assertEquals(List.of(), taken());
        assertEquals(2 * SILENCE_MS + 1, monitor.nextDeadlineMs());
    }

    @Test
    void letsANodeThatComesBackReportBeforeItIsReady() {
        put("a", NodeStatus.DOWN);
        run("a", ClientStatus.RUNNING);
        monitor.start(store.view(), 0);
        monitor.onHeartbeats(List.of("a"), 100, proposals::add);
        assertEquals(List.of(status(NodeStatus.INITIALIZING, "a")), taken());
        becomes("a", NodeStatus.INITIALIZING, 200);
        monitor.onHeartbeats(List.of("a"), 300, proposals::add);
        assertEquals(List.of(), taken());
        monitor.afterReport("a", 400, proposals::add);
        assertEquals(List.of(status(NodeStatus.READY, "a")), taken());
    }

    /** Otherwise the report would be taken for that of a node that is still disconnected. */
    @Test
    void takesAReportOfRunningAllocationsForAHeartbeatOfADisconnectedNode() {
        for (ClientStatus client : List.of(ClientStatus.FAILED, ClientStatus.RUNNING)) {
            put("a", NodeStatus.DISCONNECTED);
            run("a", ClientStatus.UNKNOWN);
            monitor.start(store.view(), 0);
            AllocationId id = AllocationId.of(1, 1, 0);
            NodeReport report = new NodeReport("a", List.of(new ReportItem(id, client, Allocation.Health.UNKNOWN)));
            monitor.beforeReport(report, 100, proposals::add);
            boolean isRunning = client == ClientStatus.RUNNING;
            assertEquals(isRunning ? List.of(status(NodeStatus.INITIALIZING, "a")) : List.of(), taken());
            monitor.afterReport("a", 100, proposals::add);
            assertEquals(isRunning ? List.of(status(NodeStatus.READY, "a")) : List.of(), taken());
        }
    }

    @Test
    void keepsTheTimeAfterAFailoverForANodeThatOnlyReports() {
        put("a", NodeStatus.DISCONNECTED);
        run("a", ClientStatus.UNKNOWN);
        monitor.start(store.view(), 0);
        ReportItem running = new ReportItem(AllocationId.of(1, 1, 0), ClientStatus.RUNNING, Allocation.Health.UNKNOWN);
        monitor.beforeReport(new NodeReport("a", List.of(running)), 100, proposals::add);
        becomes("a", NodeStatus.READY, 100);
        taken();
        monitor.onTime(FAILOVER_MS - 1, proposals::add);
        assertEquals(List.of(), taken());
        monitor.onTime(FAILOVER_MS, proposals::add);
        assertEquals(List.of(status(NodeStatus.DOWN, "a")), taken());
    }

    /** The allocation on it may go on, but no new one comes. */
    @Test
    void keepsANodeInitializingThatWasLostOften() {
        monitor.start(store.view(), 0);
        join("a", 0);
        long nowMs = lose("a", 0);
        returnTime("a", nowMs);
        nowMs = lose("a", nowMs);
        run("a", ClientStatus.RUNNING);
        monitor.published(store.view(), nowMs);
        monitor.onHeartbeats(List.of("a"), nowMs, proposals::add);
        assertEquals(List.of(status(NodeStatus.INITIALIZING, "a")), taken());
        becomes("a", NodeStatus.INITIALIZING, nowMs);
        monitor.afterReport("a", nowMs, proposals::add);
        assertEquals(List.of(), taken());
        assertEquals(60_000, returnTime("a", nowMs));
    }

    /** A client of release 0.1.0 reports changes only. */
    @Test
    void waitsAMinuteForTheReportOfANodeThatComesBack() {
        put("a", NodeStatus.DOWN);
        run("a", ClientStatus.RUNNING);
        monitor.start(store.view(), 0);
        monitor.onHeartbeats(List.of("a"), 0, proposals::add);
        becomes("a", NodeStatus.INITIALIZING, 0);
        taken();
        assertEquals(60_000, returnTime("a", 0));
    }

    @Test
    void marksAnInitializingNodeAsDownThatFallsSilent() {
        monitor.start(store.view(), 0);
        becomes("a", NodeStatus.INITIALIZING, 0);
        monitor.onTime(SILENCE_MS, proposals::add);
        assertEquals(List.of(status(NodeStatus.DOWN, "a")), taken());
    }

    @Test
    void proposesNothingForNodesThatAreNotRegistered() {
        monitor.start(store.view(), 0);
        join("a", 0);
        monitor.onHeartbeats(List.of("a", "b"), 100, proposals::add);
        assertEquals(List.of(), taken());
    }

    /** Another node takes the place of a removed one. */
    @Test
    void keepsTheLeaseOfANodeThatMoves() {
        put("a", NodeStatus.DOWN);
        put("b", NodeStatus.READY);
        put("c", NodeStatus.READY);
        monitor.start(store.view(), 0);
        monitor.onHeartbeats(List.of("b"), 0, proposals::add);
        store.tx().removeNode(store.view().node("a"));
        index++;
        store.commit(index, index);
        monitor.published(store.view(), 1_000);
        join("d", 1_000);
        monitor.onTime(SILENCE_MS, proposals::add);
        assertEquals(List.of(status(NodeStatus.DOWN, "b")), taken());
        becomes("b", NodeStatus.DOWN, SILENCE_MS);
        monitor.onTime(1_000 + SILENCE_MS, proposals::add);
        assertEquals(List.of(status(NodeStatus.DOWN, "d")), taken());
        becomes("d", NodeStatus.DOWN, 1_000 + SILENCE_MS);
        monitor.onTime(FAILOVER_MS - 1, proposals::add);
        assertEquals(List.of(), taken());
        monitor.onTime(FAILOVER_MS, proposals::add);
        assertEquals(List.of(status(NodeStatus.DOWN, "c")), taken());
    }

    /** Nine of a hundred go down at once; of ten none, until at least two and at most ten minutes have passed. */
    @Test
    void holdsNodesThatFellSilentTogether() {
        for (int lostCount = 9; lostCount <= 10; lostCount++) {
            monitor.start(new StateStore().view(), 0);
            for (int i = 0; i < 100; i++) {
                put("n" + i, NodeStatus.READY);
            }
            monitor.published(store.view(), 0);
            List<String> heard = new ArrayList<>();
            for (int i = lostCount; i < 100; i++) {
                heard.add("n" + i);
            }
            List<Long> downMs = new ArrayList<>();
            for (long nowMs = 0; nowMs <= SILENCE_MS + 600_000; nowMs += 1_000) {
                monitor.onHeartbeats(heard, nowMs, proposals::add);
                monitor.onTime(nowMs, proposals::add);
                for (Command command : taken()) {
                    for (String id : ((Command.SetNodeStatus) command).nodeIds()) {
                        downMs.add(nowMs);
                        becomes(id, NodeStatus.DOWN, nowMs);
                    }
                }
            }
            assertEquals(lostCount, downMs.size());
            if (lostCount == 9) {
                assertEquals(SILENCE_MS, downMs.get(8));
            } else {
                assertTrue(downMs.get(0) >= SILENCE_MS + 120_000, downMs::toString);
                assertTrue(new TreeSet<>(downMs).size() >= 9, "spread: " + downMs);
            }
        }
    }

    @Test
    void putsManyNodesInOneProposal() {
        for (int i = 0; i < 300; i++) {
            put("n" + i, NodeStatus.DOWN);
        }
        monitor.start(store.view(), 0);
        monitor.onHeartbeats(IntStream.range(0, 300).mapToObj(i -> "n" + i).toList(), 0, proposals::add);
        assertEquals(
                List.of(256, 44),
                taken().stream()
                        .map(command ->
                                ((Command.SetNodeStatus) command).nodeIds().size())
                        .toList());
    }

    /** Apply refuses an entry that evaluates more than 65,536 jobs. */
    @Test
    void putsFewerFullNodesInOneProposal() {
        Job job = StateSamples.job("web", 20_000, 10);
        monitor.start(store.view(), 0);
        Resources large = new Resources(100_000_000, 100_000_000, 100_000_000);
        index++;
        for (String id : List.of("a", "b")) {
            Node node = new Node(id, id, "dc1", "", new TreeMap<>(), new TreeMap<>(), large);
            store.tx().putNode(node, NodeStatus.READY, index);
        }
        for (int i = 0; i < 40_000; i++) {
            store.tx()
                    .putAllocation(
                            StateSamples.allocation(AllocationId.of(1, 1, i), job, i, i < 20_000 ? "a" : "b", 1));
        }
        store.commit(index, index);
        monitor.published(store.view(), 0);
        monitor.onTime(SILENCE_MS, proposals::add);
        assertEquals(List.of(status(NodeStatus.DOWN, "a"), status(NodeStatus.DOWN, "b")), taken());
    }

    /** Compares the monitor with a list of the last heartbeats. */
    @Property(tries = 100, shrinking = ShrinkingMode.OFF)
    void agreesWithAModel(@ForAll long seed) {
        Random random = new Random(seed);
        StateStore states = new StateStore();
        HeartbeatMonitor tested = new HeartbeatMonitor(HeartbeatConfig.every(TTL_MS));
        TreeMap<String, Long> lastHeardMs = new TreeMap<>();
        long nowMs = 0;
        tested.start(states.view(), nowMs);
        for (int i = 0; i < 9; i++) {
            states.tx().putNode(node("n" + i), NodeStatus.READY, 1);
            lastHeardMs.put("n" + i, nowMs);
        }
        tested.published(states.commit(1, 1), nowMs);
        for (int step = 2; step < 60; step++) {
            nowMs += random.nextInt(3_000);
            String heard = "n" + random.nextInt(9);
            if (lastHeardMs.containsKey(heard)) {
                tested.onHeartbeats(List.of(heard), nowMs, command -> {
                    throw new AssertionError(command);
                });
                lastHeardMs.put(heard, nowMs);
            }
            TreeSet<String> expected = new TreeSet<>();
            for (String id : lastHeardMs.keySet()) {
                if (nowMs - lastHeardMs.get(id) >= SILENCE_MS) {
                    expected.add(id);
                }
            }
            TreeSet<String> down = new TreeSet<>();
            tested.onTime(nowMs, command -> down.addAll(((Command.SetNodeStatus) command).nodeIds()));
            assertEquals(expected, down);
            for (String id : down) {
                states.tx().putNode(node(id), NodeStatus.DOWN, step);
                lastHeardMs.remove(id);
            }
            tested.published(states.commit(step, step), nowMs);
        }
    }

    private void putWorkers(int count) {
        index++;
        store.tx().putLevel(ApplyRule.NEWEST_LEVEL);
        for (int i = 0; i < count; i++) {
            store.tx().putNode(node("w" + i), NodeStatus.READY, index);
            store.tx().putKeyValue(WorkerSessions.TABLE.storedKey("w" + i), Opaque.of("session"), index);
        }
        store.commit(index, index);
    }

    /** So many nodes would get a longer interval, and would be held if they fell silent together. */
    @Test
    void aNewLeaderGivesSessionsTheIntervalAndTheGraceHoweverManyThereAre() {
        putWorkers(1_000);
        put("client", NodeStatus.READY);
        monitor.start(store.view(), 0);
        monitor.onHeartbeats(List.of("w0"), 1, proposals::add);
        monitor.onTime(SILENCE_MS - 1, proposals::add);
        assertEquals(List.of(), taken());

        monitor.onTime(SILENCE_MS + 1, proposals::add);
        assertEquals(
                1_000,
                taken().stream()
                        .mapToInt(
                                down -> ((Command.SetNodeStatus) down).nodeIds().size())
                        .sum());
    }

    private void put(String id, NodeStatus status) {
        index++;
        store.tx().putNode(node(id), status, index);
        store.commit(index, index);
    }

    /** Adds an allocation that may reconnect, disconnected since 0 if its status is unknown. */
    private void run(String nodeId, ClientStatus client) {
        Job plain = StateSamples.job("web", 1, 10);
        TaskGroup group = plain.groups().get(0);
        Disconnect policy = new Disconnect(LOST_AFTER_MS, 0, false, Disconnect.Keep.BEST_SCORE);
        Job job = plain.withGroups(
                List.of(group.with(group.preferences(), group.policies().withDisconnect(policy), group.needs())));
        index++;
        Allocation row = StateSamples.allocation(AllocationId.of(1, 1, 0), job, 0, nodeId, 1);
        Allocation.Status status = new Allocation.Status(DesiredStatus.RUN, client, Allocation.Health.UNKNOWN, "");
        store.tx().putJob(StateSamples.version(job, 0, 1));
        store.tx().putAllocation(row.with(row.origin(), status, History.NONE, index));
        store.commit(index, index);
    }

    private List<Command> taken() {
        List<Command> taken = List.copyOf(proposals);
        proposals.clear();
        return taken;
    }

    private static Command status(NodeStatus status, String... ids) {
        return new Command.SetNodeStatus(List.of(ids), status);
    }

    private static Node node(String id) {
        return new Node(id, id, "dc1", "", new TreeMap<>(), new TreeMap<>(), new Resources(1_000, 1_000, 1_000));
    }
}
