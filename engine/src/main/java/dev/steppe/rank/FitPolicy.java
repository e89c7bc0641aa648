package dev.steppe.rank;

import dev.steppe.model.config.SchedulerConfig.Algorithm;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.node.NodeRow;
import dev.steppe.rank.score.FitScore;
import dev.steppe.state.proposal.ProposedState;

/**
 * The policies {@code binpack} and {@code spread} as scorers; see {@code engine/docs/reference/scoring.md}, Algorithms.
 * They add up the live allocations of the node; the search computes the same scores from its columns. Stateless, any
 * thread.
 */
public final class FitPolicy implements Scorer {
    /** Prefers full nodes. */
    public static final FitPolicy BINPACK = new FitPolicy(Algorithm.BINPACK);

    /** Prefers empty nodes. */
    public static final FitPolicy SPREAD = new FitPolicy(Algorithm.SPREAD);

    private final Algorithm algorithm;

    private FitPolicy(Algorithm algorithm) {
        this.algorithm = algorithm;
    }

    @Override
    public String name() {
        return POLICY;
    }

    @Override
    public int score(Wish request, NodeRow node, ProposedState proposal) {
        Resources capacity = node.node().capacity();
        Resources requested = request.group().resources();
        int coreCount = request.group().tasks().stream()
                .map(Task::needs)
                .mapToInt(needs -> needs.coreCount())
                .sum();
        int coreMhz = node.node().equipment().cores().coreMhz();
        Resources used = proposal.usedOn(node.ordinal());
        int leftCpuMhz = capacity.cpuMhz() - used.cpuMhz() - requested.cpuMhz() - coreCount * coreMhz;
        int leftMemoryMb = capacity.memoryMb() - used.memoryMb() - requested.memoryMb();
        return of(algorithm, FitScore.of(leftCpuMhz, capacity.cpuMhz(), leftMemoryMb, capacity.memoryMb()));
    }

    /**
     * The term of a node by {@code algorithm}, given its {@link FitScore}. Not for FGD, which also depends on devices.
     */
    static int of(Algorithm algorithm, int fullness) {
        return algorithm == Algorithm.SPREAD ? FitScore.MAX - fullness : fullness;
    }
}
