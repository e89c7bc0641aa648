package dev.steppe.metrics;

/**
 * How much of its budget the state of a region takes ({@code engine/docs/operate/memory.md}).
 *
 * @param sizeBytes the estimated heap of the state
 * @param budgetBytes the smallest budget among the servers
 * @param memberId a server that has this budget
 */
public record StateUsage(long sizeBytes, long budgetBytes, int memberId) {
    /** The size above which ended rows are collected early. */
    public static long collectionMarkOf(long budgetBytes) {
        return budgetBytes - budgetBytes / 3;
    }

    /** The size up to which new work is admitted. The rest of the budget is left to the work that is running. */
    public static long admissionMarkOf(long budgetBytes) {
        return budgetBytes - budgetBytes / 8;
    }

    /** By how much the state may grow before new work is refused. */
    public long headroomBytes() {
        return Math.max(0, admissionMarkOf(budgetBytes) - sizeBytes);
    }
}
