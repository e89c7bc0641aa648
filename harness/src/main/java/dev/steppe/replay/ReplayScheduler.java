package dev.steppe.replay;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.base.OperatingFault;
import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.runtime.HeapRoom;
import dev.steppe.server.SteppedRegion;
import dev.steppe.server.planning.ServerWatch;
import dev.steppe.state.StateView;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;

/** Passes the nodes and jobs of a trace to a region, and times the decisions of its planners. Owned by one thread. */
final class ReplayScheduler implements ServerWatch, AutoCloseable {
    private static final int NODES_AT_ONCE = 1_000;

    private final SteppedRegion region;
    private final Histogram decisionsNs = new Histogram(3);
    private long sightedNs;
    private long planningNs;
    private long conflictCount;
    private long startNs;
    private long startCpuNs;

    ReplayScheduler(SteppedRegion.Builder builder) throws OperatingFault {
        region = builder.watch(this).open();
    }

    SteppedRegion region() {
        return region;
    }

    /** Registers the fleet, and begins the time of {@link #speed}. */
    void start(List<Node> nodes, ReservationConfig reservation) throws OperatingFault {
        write(List.of(new Command.WriteKeyValues(List.of(
                QueueSettings.OF_REGION.put("", reservation, Command.ANY_INDEX),
                QueueSettings.POLICY.put("", QueuePolicy.NONE, Command.ANY_INDEX)))));
        for (int from = 0; from < nodes.size(); from += NODES_AT_ONCE) {
            write(List.of(
                    new Command.RegisterNodes(nodes.subList(from, Math.min(nodes.size(), from + NODES_AT_ONCE)))));
        }
        startNs = System.nanoTime();
        startCpuNs = cpuNs();
    }

    /** Writes commands that the region must accept, and lets it schedule. */
    StateView write(List<? extends Command> commands) throws OperatingFault {
        HeapRoom.require(0);
        for (CommandOutcome outcome : region.write(commands)) {
            if (outcome instanceof CommandOutcome.Refused refused) {
                throw new OperatingFault("the region refuses a part of the trace: " + refused.sentence());
            }
        }
        return region.settle();
    }

    /** Submits jobs in order, and lets the region schedule. */
    StateView submit(List<Job> jobs) throws OperatingFault {
        return write(jobs.stream()
                .map(job -> new Command.Submit(job, Command.ANY_INDEX, 0))
                .toList());
    }

    /** Gives up the allocations that have found no node. */
    void cancelWaiting() throws OperatingFault {
        StateView view = region.view();
        List<Command> waiting = new ArrayList<>();
        view.forEachOpenEvaluation(open -> waiting.add(new Command.ConcludeEvaluations(
                region.term(),
                List.of(new Conclusion(open.id(), Evaluation.Status.CANCELED, view.index(), List.of())))));
        write(waiting);
    }

    @Override
    public void reached(Station station, JobKey job) {
        if (station == Station.SIGHTED) {
            sightedNs = System.nanoTime();
        } else if (station == Station.PLANNED) {
            long tookNs = System.nanoTime() - sightedNs;
            decisionsNs.recordValue(tookNs);
            planningNs += tookNs;
        }
    }

    @Override
    public void answered(JobKey job, PlanAnswer response) {
        conflictCount += response instanceof PlanAnswer.Committed ? 0 : 1;
    }

    /** Plans rejected wholly or in part because of a conflict, and planned again. */
    long conflictCount() {
        return conflictCount;
    }

    /** Reading the thread's CPU clock is too slow for each decision, so the planners' wall-clock time is scaled. */
    ReplayReport.Speed speed() {
        long usedNs = cpuNs() - startCpuNs;
        double cpuShare = (double) usedNs / (System.nanoTime() - startNs);
        return new ReplayReport.Speed(
                decisionsNs.getTotalCount(),
                usedNs,
                (long) (cpuShare * planningNs),
                decisionsNs.getValueAtPercentile(50),
                decisionsNs.getValueAtPercentile(99));
    }

    private static long cpuNs() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    @Override
    public void close() {
        region.close();
    }
}
