package dev.steppe.model.placement;

import dev.steppe.model.job.OrderedCopy;
import dev.steppe.model.job.Resources;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Which changes could unblock an evaluation ({@code engine/docs/internals/queue.md#blocked-evaluations}).
 *
 * @param classes for each computed node class, whether its nodes are feasible; classes not listed were not seen
 * @param escaped whether feasibility differs within a class, so that a change of any node may help
 * @param missing missing resources, such as {@code csi-volume:default:data}; ordered
 * @param least minimum free resources in each dimension that could help; zero = any amount
 * @param since when the job began to wait; set by apply
 */
public record Blockage(
        SortedMap<String, Boolean> classes, boolean escaped, List<String> missing, Resources least, Since since) {
    /** The key of a job's gate among the {@code missing} resources. It is stored, and never changes. */
    public static final String GATE = "job-gate";

    /** Any change may help. */
    public static final Blockage NONE = new Blockage(new TreeMap<>(), false, List.of());

    /**
     * The age of a waiting job, which each of its blocked evaluations passes on to the next.
     *
     * @param evalId the first evaluation that found no node
     * @param logTimeMs when that was recorded
     */
    public record Since(long evalId, long logTimeMs) {
        /** Not recorded: the job is as old as its blocked evaluation. */
        public static final Since UNKNOWN = new Since(0, 0);
    }

    /** A blockage of unknown age. */
    public Blockage(SortedMap<String, Boolean> classes, boolean escaped, List<String> missing, Resources least) {
        this(classes, escaped, missing, least, Since.UNKNOWN);
    }

    /** Whether the job is held or awaits other jobs, and competes for nothing. */
    public boolean awaitsGate() {
        return missing.contains(GATE);
    }

    /** A copy with another age. */
    public Blockage withSince(Since newSince) {
        return newSince.equals(since) ? this : new Blockage(classes, escaped, missing, least, newSince);
    }

    /** Any amount of free resources may help. */
    public Blockage(SortedMap<String, Boolean> classes, boolean escaped, List<String> missing) {
        this(classes, escaped, missing, Resources.NONE);
    }

    /**
     * A blockage of unknown age.
     *
     * @param quota ignored, as a blockage has no such field
     * @deprecated use the constructor without a quota
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // Its annotation would be a dependency of embedders.
    public Blockage(
            SortedMap<String, Boolean> classes, boolean escaped, List<String> missing, String quota, Resources least) {
        this(classes, escaped, missing, least);
    }

    /** Takes ordered copies. */
    public Blockage {
        classes = OrderedCopy.of(classes);
        missing = List.copyOf(missing);
    }

    /**
     * Always empty.
     *
     * @deprecated a blockage has no such field; {@link GroupFailure#quotaShortage()} names the exhausted quota
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // Its annotation would be a dependency of embedders.
    public String quota() {
        return "";
    }
}
