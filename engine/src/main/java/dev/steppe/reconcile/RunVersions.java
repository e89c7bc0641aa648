package dev.steppe.reconcile;

/** The versions of a batch or sysbatch job whose finished work counts for its current run. */
@FunctionalInterface
public interface RunVersions {
    /** The oldest such version for this group; negative for every group if the job's run is not recorded. */
    long firstVersionOf(String group);
}
