package dev.steppe.load;

import dev.steppe.command.Command;
import dev.steppe.model.job.Job;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.workload.NodeEvent;
import dev.steppe.workload.Workload;
import dev.steppe.workload.Workload.Feature;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.agrona.concurrent.NanoClock;

/**
 * The jobs of the profile {@code mixed}, and the updates and node events between them. These follow the number of jobs
 * and not the time, so a faster region does the same work for each job. Thread-safe.
 */
final class MixedLoad {
    private static final int JOBS_PER_UPDATE = 10;
    private static final int JOBS_PER_NODE_EVENT = 100;

    private final Workload workload;
    private final Set<Feature> features;
    private final int nodeCount;
    private final SubmittedJobs jobs;
    private final Region region;
    private final NanoClock clock;
    private final PriorityQueue<Recovery> recoveries = new PriorityQueue<>(Comparator.comparingLong(Recovery::atNs));
    private final AtomicInteger unansweredCount = new AtomicInteger();
    private volatile String problem = "";
    private long jobCount;
    /** No job below this ordinal is still to be updated. */
    private long updatedOrdinal;

    private long updateCount;
    private long nodeEventCount;
    private int joinedCount;

    /** The region under load. No method waits for the servers. */
    interface Region {
        /** The job as the region gets it. */
        Job own(Job job);

        /** The node as the region gets it. */
        Node own(Node node);

        SubmissionChannel channel();

        SimulatedNodes machines();

        /** Sends the command of an operator; {@code onResponse} is that of a {@link SubmissionChannel}. */
        void operate(Command command, Consumer<String> onResponse);
    }

    /** The end of a drain or of a failure. */
    private record Recovery(long atNs, Runnable action) {}

    MixedLoad(LoadOptions options, Set<Feature> features, SubmittedJobs jobs, Region region, NanoClock clock) {
        this.workload = Workload.of(options.seed(), features);
        this.features = features;
        this.nodeCount = options.nodes();
        this.jobs = jobs;
        this.region = region;
        this.clock = clock;
    }

    Workload workload() {
        return workload;
    }

    /** Returns the next job, and sends the updates and node events that are due before it. */
    synchronized Submission next() {
        updateServices();
        if (nodeCount > 0 && jobCount % JOBS_PER_NODE_EVENT == JOBS_PER_NODE_EVENT - 1) {
            begin(workload.nodeEvent(nodeEventCount++, nodeCount));
        }
        while (!recoveries.isEmpty() && clock.nanoTime() - recoveries.peek().atNs() >= 0) {
            recoveries.remove().action().run();
        }
        return new Submission.OfJob(region.own(workload.job(jobCount++)));
    }

    /** Oldest first. An update waits until its service is planned, as it could overtake the first version. */
    private void updateServices() {
        for (; updateCount < jobCount / JOBS_PER_UPDATE && updatedOrdinal < jobCount; updatedOrdinal++) {
            if (workload.kind(updatedOrdinal) == Workload.Kind.SERVICE) {
                Job update = region.own(workload.update(workload.job(updatedOrdinal), 1));
                if (jobs.isPending(update.key())) {
                    return;
                }
                updateCount++;
                region.channel()
                        .send(
                                new Submission.OfJob(update),
                                expect("the update of " + update.key().id()));
            }
        }
    }

    private void begin(NodeEvent event) {
        boolean isNew = event.kind() == NodeEvent.Kind.JOIN;
        Node node = region.own(workload.node(event.nodeOrdinal() + (isNew ? joinedCount++ : 0)));
        long endNs = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(event.durationMs());
        List<String> ids = List.of(node.id());
        String drain = "the drain of " + node.name();
        switch (event.kind()) {
            case JOIN -> region.machines().join(node);
            case DRAIN -> {
                DrainSpec spec = new DrainSpec(event.durationMs(), false, new TreeMap<>());
                region.operate(new Command.DrainNodes(ids, spec), expect(drain));
                Command end = new Command.SetEligibility(ids, NodeRow.Eligibility.ELIGIBLE);
                recoveries.add(new Recovery(endNs, () -> region.operate(end, expect("the end of " + drain))));
            }
            case FAIL -> {
                region.machines().fail(node, event.nodeOrdinal());
                recoveries.add(new Recovery(endNs, () -> region.machines().recover(node, event.nodeOrdinal())));
            }
        }
    }

    private Consumer<String> expect(String request) {
        unansweredCount.incrementAndGet();
        return refusal -> {
            if (!refusal.isEmpty()) {
                problem = request + " was not accepted: " + refusal;
            }
            unansweredCount.decrementAndGet();
        };
    }

    /** Whether every update and drain has its response. */
    boolean isAnswered() {
        return unansweredCount.get() == 0;
    }

    /** Why an update or a drain was refused; empty if none was. */
    String problem() {
        return problem;
    }

    synchronized MixedOutcome outcome() {
        return new MixedOutcome(
                jobs.count(SubmittedJobs.Result.PLACED),
                jobs.count(SubmittedJobs.Result.WAITS_FOR_QUOTA),
                jobs.count(SubmittedJobs.Result.WAITS_FOR_NODES),
                jobs.count(SubmittedJobs.Result.IS_PARENT),
                updateCount,
                nodeEventCount,
                Feature.mixed().stream()
                        .filter(feature -> !features.contains(feature))
                        .map(feature -> feature.name().toLowerCase(Locale.ROOT))
                        .toList());
    }
}
