package dev.steppe.applier;

import dev.steppe.cases.CaseLine;
import dev.steppe.command.Command;
import dev.steppe.leader.node.HeartbeatConfig;
import dev.steppe.leader.node.HeartbeatMonitor;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * The clients of many nodes, which send heartbeats when the leader wants them, and the leader of their region: its
 * monitor, broker, planners, applier and state machine. Time passes in steps of one second.
 */
final class BeatingFleet {
    private static final int STEP_MS = 1_000;
    /** A client whose heartbeat was not answered tries again within this time. */
    private static final int RETRY_MS = 3_000;

    private final LoadRegion region = new LoadRegion(ApplierConfig.DEFAULT);
    private final HeartbeatMonitor monitor;
    private final CaseStorm planners = new CaseStorm(region, 1);
    private final Random random;
    private final long[] nextBeatMs;
    private final int jobCount;
    private IntPredicate isReachable = node -> true;
    private int lossCount;

    /** Nodes in three datacenters, half of them in the first, with 200 jobs, and one allocation for each node. */
    BeatingFleet(HeartbeatConfig config, int nodeCount, long seed) {
        monitor = new HeartbeatMonitor(config);
        random = new Random(seed);
        nextBeatMs = new long[nodeCount];
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < nodeCount; i++) {
            String zone = "dc" + (i % 2 == 0 ? 0 : 1 + i / 2 % 2);
            nodes.add(new Node(
                    "n" + i, "n" + i, zone, "", new TreeMap<>(), new TreeMap<>(), new Resources(4_000, 4_000, 9_000)));
            nextBeatMs[i] = random.nextInt((int) (2 * config.ttlMs(nodeCount)));
        }
        region.write(new Command.RegisterNodes(nodes));
        jobCount = 200;
        for (int i = 0; i < jobCount; i++) {
            CaseLine job = CaseLine.of("job j cpu=500 count=" + nodeCount / jobCount);
            region.write(new Command.Submit(CaseRows.job(job, "j" + i), Command.ANY_INDEX, 0));
        }
        settle();
        monitor.start(region.view(), 0);
    }

    /** Another server leads: it knows no heartbeat. */
    void elect() {
        monitor.stop();
        region.changeTerm(false);
        monitor.start(region.view(), region.nowMs());
    }

    void pass(long ms, IntPredicate reachable) {
        isReachable = reachable;
        for (long endMs = region.nowMs() + ms; region.nowMs() < endMs; ) {
            region.pass(STEP_MS);
            step(region.nowMs());
        }
    }

    private void step(long nowMs) {
        for (int node = 0; node < nextBeatMs.length; node++) {
            if (nextBeatMs[node] <= nowMs) {
                nextBeatMs[node] = nowMs
                        + (isReachable.test(node)
                                ? monitor.onRenewal(List.of("n" + node), nowMs, this::write)
                                : 1 + random.nextInt(RETRY_MS));
            }
        }
        monitor.onCycle(nowMs);
        monitor.onTime(nowMs, this::write);
        if (!region.isLogEmpty() || region.broker().readyCount() > 0) {
            settle();
            monitor.published(region.view(), nowMs);
        }
    }

    private void write(Command command) {
        Command.SetNodeStatus change = (Command.SetNodeStatus) command;
        if (change.status() == NodeStatus.DOWN || change.status() == NodeStatus.DISCONNECTED) {
            lossCount += change.nodeIds().size();
        }
        region.write(command);
    }

    private void settle() {
        region.applyUpToPlans();
        planners.settle();
    }

    /** How often nodes went down or were disconnected. */
    int lossCount() {
        return lossCount;
    }

    long nowMs() {
        return region.nowMs();
    }

    int jobCount() {
        return jobCount;
    }

    long placedCount() {
        return region.counters().placedCount();
    }

    int entryCount() {
        return region.history().size();
    }

    int evaluationCount() {
        int count = 0;
        for (int i = 0; i < jobCount; i++) {
            count += region.view().evaluationsOfJob(JobKey.of("j" + i)).size();
        }
        return count;
    }

    /** Allocations that should run and do, on nodes that are ready. */
    int runningCount() {
        int count = 0;
        for (int i = 0; i < jobCount; i++) {
            for (Allocation row : region.view().allocationsOfJob(JobKey.of("j" + i))) {
                count += !row.isTerminal() && region.view().node(row.nodeId()).isReady() ? 1 : 0;
            }
        }
        return count;
    }
}
