package dev.steppe.sim.engine;

import dev.steppe.fault.SeededRandom;

/**
 * How often the generators draw something whenever they may, in a thousand cases. Many runs lack a kind of fault, since
 * faults hide each other.
 *
 * @param isCalm whether servers and network are healthy throughout
 * @param job a request that concerns jobs
 * @param node a fault of nodes, or a request that concerns them
 * @param server a fault of a server or of the network
 * @param step a fault of the leader right after a {@link Step}
 * @param budget a new budget of the state; most runs have none, since refused jobs would hide other faults
 */
record Rates(boolean isCalm, int job, int node, int server, int step, int budget) {
    private static final int BUDGET_SEED_SHARE = 11;

    static Rates of(long seed) {
        SeededRandom random = new SeededRandom(seed).split();
        boolean isCalm = random.hits(200);
        return new Rates(
                isCalm,
                (int) random.between(100, 600),
                random.hits(800) ? (int) random.skewed(400) : 0,
                isCalm || random.hits(300) ? 0 : (int) random.skewed(150),
                isCalm || random.hits(300) ? 0 : (int) random.between(1, 4),
                Math.floorMod(seed, BUDGET_SEED_SHARE) == BUDGET_SEED_SHARE - 1 ? 60 : 0);
    }
}
