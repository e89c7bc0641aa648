package dev.steppe.metrics;

/**
 * How much of its budget the state of a region takes ({@code engine/docs/operate/memory.md}).
 *
 * @param sizeBytes the estimated heap of the state
 * @param budgetBytes the smallest budget among the servers
 * @param memberId a server that has this budget
 */
public record StateUsage(long sizeBytes, long budgetBytes, int memberId) {
    /** The least room between two marks above the budget, so that a tiny budget keeps running work going too. */
    private static final long STEP_MIN_BYTES = 1 << 20;

    /** The size above which ended rows are collected early. */
    public static long collectionMarkOf(long budgetBytes) {
        return budgetBytes - budgetBytes / 3;
    }

    /** The size up to which new work is admitted. The rest of the budget is left to the work that is running. */
    public static long admissionMarkOf(long budgetBytes) {
        return budgetBytes - budgetBytes / 8;
    }

    /** The size up to which the upkeep of running work is admitted, such as a new node or a revert. */
    public static long upkeepMarkOf(long budgetBytes) {
        return stepAbove(budgetBytes, 1);
    }

    /** The size above which nothing is admitted that adds rows, and batch jobs are not planned. */
    public static long lastMarkOf(long budgetBytes) {
        return stepAbove(budgetBytes, 2);
    }

    private static long stepAbove(long budgetBytes, int stepCount) {
        long aboveBytes = stepCount * Math.max(budgetBytes / 4, STEP_MIN_BYTES);
        return budgetBytes + Math.min(aboveBytes, Long.MAX_VALUE - budgetBytes);
    }

    /** By how much the state may grow before new work is refused. */
    public long headroomBytes() {
        return Math.max(0, admissionMarkOf(budgetBytes) - sizeBytes);
    }
}
