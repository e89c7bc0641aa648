package dev.steppe.search.fleet;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.MoveObstacle;
import dev.steppe.move.FailedSuccessors;
import dev.steppe.state.StateView;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The nodes that take no moves, or none of some jobs, because of their {@link FailedSuccessors}. Immutable. */
final class FailingNodes {
    private static final int NAMED_MAX = 3;
    private static final BitSet NO_NODES = new BitSet();

    private final StateView view;
    private final BitSet closed = new BitSet();
    private final BitSet closedToSome = new BitSet();
    private final Map<JobKey, BitSet> byJob = new HashMap<>(); // look-up only

    /** Reads the nodes that {@code isConcerned} accepts. */
    FailingNodes(StateView view, IntPredicate isConcerned) {
        this.view = view;
        for (int node = 0; node < view.nodeCount(); node++) {
            FailedSuccessors row =
                    isConcerned.test(node) ? FailedSuccessors.on(view, idOf(node)) : FailedSuccessors.NONE;
            if (row.closesNode()) {
                closed.set(node);
                continue;
            }
            for (FailedSuccessors.Failure failure : row.failures()) {
                closedToSome.set(node);
                byJob.computeIfAbsent(failure.job(), _ -> new BitSet()).set(node);
            }
        }
    }

    private String idOf(int node) {
        return view.nodeAt(node).node().id();
    }

    boolean isClosed(int node) {
        return closed.get(node);
    }

    /** The nodes that take no moves of this job, apart from the nodes that are closed to all jobs. Read-only. */
    BitSet closedTo(JobKey job) {
        return byJob.getOrDefault(job, NO_NODES);
    }

    List<MoveObstacle> obstacles() {
        return Stream.concat(
                        obstacle(closed, "no move goes to %s, where successors of several jobs have failed"),
                        obstacle(closedToSome, "a job whose successor has failed on %s does not move there"))
                .toList();
    }

    private Stream<MoveObstacle> obstacle(BitSet nodes, String wording) {
        int count = nodes.cardinality();
        String named = (count == 1 ? "node " : "the nodes ")
                + nodes.stream().limit(NAMED_MAX).mapToObj(this::idOf).collect(Collectors.joining(", "))
                + (count > NAMED_MAX ? " and " + (count - NAMED_MAX) + " more" : "");
        return count == 0
                ? Stream.empty()
                : Stream.of(new MoveObstacle(MoveObstacle.Kind.RULE, wording.replace("%s", named), 0, List.of()));
    }
}
