package dev.steppe.sim.engine;

import dev.steppe.fault.SeededRandom;

/** Gives the servers a budget that the state nearly fills, or exceeds. It is lifted when the faults end. */
record BudgetOperator(EngineWorld world) {
    /** How often the budget changes whenever it may, in a thousand cases. */
    static final int RATE = 60;

    private static final int SEED_SHARE = 11;

    /** Whether the run has a budget. Most have none, since refused jobs would hide other faults. */
    static boolean actsIn(Setup setup) {
        return Math.floorMod(setup.seed(), SEED_SHARE) == SEED_SHARE - 1;
    }

    void act(SeededRandom random) {
        limit(world.view().sizeBytes() * random.between(80, 160) / 100);
    }

    void limit(long budgetBytes) {
        world.tell("operator", "gives the state a budget of " + budgetBytes + " bytes");
        world.limitState(budgetBytes);
    }
}
