package dev.steppe.sim.engine;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.StateContent;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A copy of what the reads of a view return: its tables, and the same rows by job and by node. */
record ViewRecords(
        List<Allocation> allocations,
        List<Evaluation> evaluations,
        List<Deployment> deployments,
        List<OfJob> jobs,
        List<OfNode> nodes) {
    record OfJob(
            JobKey key,
            List<JobVersion> versions,
            List<Allocation> allocations,
            List<Evaluation> evaluations,
            List<Deployment> deployments,
            boolean isUnderWay) {}

    record OfNode(NodeRow row, List<Allocation> live, List<Allocation> shuttingDown, List<Integer> free) {}

    static ViewRecords of(StateView view) {
        StateContent content = view.content();
        List<OfJob> jobs = table(content::jobFrom, content::jobKeyAt).stream()
                .sorted()
                .map(key -> new OfJob(
                        key,
                        List.copyOf(view.jobVersions(key)),
                        List.copyOf(view.allocationsOfJob(key)),
                        List.copyOf(view.evaluationsOfJob(key)),
                        List.copyOf(view.deploymentsOfJob(key)),
                        view.isUnderWay(key)))
                .toList();
        List<OfNode> nodes = IntStream.range(0, view.nodeCount())
                .mapToObj(ordinal -> new OfNode(
                        view.nodeAt(ordinal),
                        List.copyOf(view.liveAllocationsOn(ordinal)),
                        List.copyOf(view.shuttingDownOn(ordinal)),
                        List.of(view.freeCpuMhz(ordinal), view.freeMemoryMb(ordinal), view.freeDiskMb(ordinal))))
                .toList();
        return new ViewRecords(
                table(content::allocationFrom, content::allocationAt),
                table(content::evaluationFrom, content::evaluationAt),
                table(content::deploymentFrom, content::deploymentAt),
                jobs,
                nodes);
    }

    private static <T> List<T> table(IntUnaryOperator firstFrom, IntFunction<T> rowAt) {
        List<T> rows = new ArrayList<>();
        for (int i = firstFrom.applyAsInt(0); i != StateContent.NONE; i = firstFrom.applyAsInt(i + 1)) {
            rows.add(rowAt.apply(i));
        }
        return rows;
    }

    /** The first record that {@code actual} has differently; empty if there is none. */
    String differenceTo(ViewRecords actual) {
        return Stream.of(
                        difference(allocations, actual.allocations),
                        difference(evaluations, actual.evaluations),
                        difference(deployments, actual.deployments),
                        difference(jobs, actual.jobs),
                        difference(nodes, actual.nodes))
                .filter(difference -> !difference.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** The first difference of two lists; empty if there is none. */
    static String difference(List<?> expected, List<?> actual) {
        for (int i = 0; i < Math.max(expected.size(), actual.size()); i++) {
            Object left = i < expected.size() ? expected.get(i) : "nothing";
            Object right = i < actual.size() ? actual.get(i) : "nothing";
            if (!left.equals(right)) {
                String wanted = Descriptions.describe(left);
                String found = Descriptions.describe(right);
                // Only the full text shows a difference in another field.
                return wanted.equals(found)
                        ? "expected " + left + ", found " + right
                        : "expected " + wanted + ", found " + found;
            }
        }
        return "";
    }
}
