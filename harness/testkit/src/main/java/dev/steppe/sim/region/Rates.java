package dev.steppe.sim.region;

import dev.steppe.fault.SeededRandom;
import dev.steppe.sim.Course;

/**
 * How often something deviates, in a thousand cases. Some runs have hardly any faults, so that rollouts get far.
 *
 * @param message messages between regions
 * @param entry entries of a log
 * @param health allocations
 * @param fault faults and actions of operators, whenever one may happen
 * @param node faults of nodes, whenever one may happen
 * @param machine workers, starts and writes of a client
 */
record Rates(int message, int entry, int health, int fault, int node, int machine) {
    /** For a course whose steps are given. */
    static final Rates NONE = new Rates(0, 0, 0, 0, 0, 0);

    /** The rates of a course. */
    static Rates of(Course course) {
        if (!course.isDrawn()) {
            return NONE;
        }
        SeededRandom random = new SeededRandom(course.seed()).split();
        return new Rates(
                (int) random.skewed(150),
                (int) random.skewed(12),
                (int) random.skewed(80),
                random.below(500),
                random.below(400),
                (int) random.skewed(200));
    }
}
