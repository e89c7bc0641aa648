package dev.steppe.bench.place;

/**
 * Best fit as a plain loop over arrays: checks every node for feasibility and capacity, and picks the fullest, or the
 * first of several. One variant computes the score {@code 20 - (10^left/capacity of cpu + 10^left/capacity of memory)},
 * the other looks up the powers in a table. Allocates nothing; owned by one thread.
 */
public final class BestFitLoop {
    private static final int TABLE_STEPS = 4_096;

    private final Columns nodes;
    private final double[] powers = new double[TABLE_STEPS + 1];

    public BestFitLoop(Columns nodes) {
        this.nodes = nodes;
        for (int i = 0; i <= TABLE_STEPS; i++) {
            powers[i] = Math.pow(10, (double) i / TABLE_STEPS);
        }
    }

    /** Properties of the nodes, one array each; the caller fills them. Capacities are above 0. */
    public static final class Columns {
        public final int[] freeCpu;
        public final int[] freeMemory;
        public final int[] freeDisk;
        public final int[] capacityCpu;
        public final int[] capacityMemory;
        public final int[] nodeClass;

        public Columns(int nodeCount) {
            freeCpu = new int[nodeCount];
            freeMemory = new int[nodeCount];
            freeDisk = new int[nodeCount];
            capacityCpu = new int[nodeCount];
            capacityMemory = new int[nodeCount];
            nodeClass = new int[nodeCount];
        }
    }

    /** The best node by the formula, or -1; {@code isClassUsable} is indexed by node class. */
    public int bestByPower(int requestedCpu, int requestedMemory, int requestedDisk, boolean[] isClassUsable) {
        int best = -1;
        double bestScore = -1;
        for (int i = 0; i < nodes.freeCpu.length; i++) {
            if (!isClassUsable[nodes.nodeClass[i]] || !fits(i, requestedCpu, requestedMemory, requestedDisk)) {
                continue;
            }
            double score = scoreByPower(i, requestedCpu, requestedMemory);
            if (score > bestScore) {
                bestScore = score;
                best = i;
            }
        }
        return best;
    }

    /** The best node by the table, or -1; {@code isClassUsable} is indexed by node class. */
    public int bestByTable(int requestedCpu, int requestedMemory, int requestedDisk, boolean[] isClassUsable) {
        int best = -1;
        double bestScore = -1;
        for (int i = 0; i < nodes.freeCpu.length; i++) {
            if (!isClassUsable[nodes.nodeClass[i]] || !fits(i, requestedCpu, requestedMemory, requestedDisk)) {
                continue;
            }
            double score = 20
                    - powers[step(nodes.freeCpu[i] - requestedCpu, nodes.capacityCpu[i])]
                    - powers[step(nodes.freeMemory[i] - requestedMemory, nodes.capacityMemory[i])];
            if (score > bestScore) {
                bestScore = score;
                best = i;
            }
        }
        return best;
    }

    /** The score of node {@code i} by the formula, 0..18. */
    public double scoreByPower(int i, int requestedCpu, int requestedMemory) {
        double leftCpu = (double) (nodes.freeCpu[i] - requestedCpu) / nodes.capacityCpu[i];
        double leftMemory = (double) (nodes.freeMemory[i] - requestedMemory) / nodes.capacityMemory[i];
        return 20 - (Math.pow(10, leftCpu) + Math.pow(10, leftMemory));
    }

    private boolean fits(int i, int requestedCpu, int requestedMemory, int requestedDisk) {
        return requestedCpu <= nodes.freeCpu[i]
                && requestedMemory <= nodes.freeMemory[i]
                && requestedDisk <= nodes.freeDisk[i];
    }

    private static int step(int left, int capacity) {
        return (int) ((long) left * TABLE_STEPS / capacity);
    }
}
