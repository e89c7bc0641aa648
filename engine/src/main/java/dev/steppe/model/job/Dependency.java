package dev.steppe.model.job;

import dev.steppe.base.Internal;
import dev.steppe.base.Required;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;

/** What a batch job awaits of other jobs of its namespace ({@code engine/docs/jobs/dependencies.md}). */
public enum Dependency {
    /** The other job has succeeded. If it fails, is stopped or is purged, the waiting job is canceled. */
    SUCCESS(SpecSettings.AFTER_SUCCESS.key()),
    /** The other job has ended in any way. */
    END(SpecSettings.AFTER_END.key());

    private final String metaKey;

    Dependency(String metaKey) {
        this.metaKey = metaKey;
    }

    /** The key in the meta of a job that spells the ids, separated by commas. */
    public String metaKey() {
        return metaKey;
    }

    /** The ids that {@code job} awaits in this way, each once. */
    public List<String> of(Job job) {
        return this == SUCCESS
                ? job.coordination().afterSuccess()
                : job.coordination().afterEnd();
    }

    /** The ids that {@code job} awaits in any way, each once. Allocates nothing. */
    @Internal
    public static List<String> allOf(Job job) {
        return job.coordination().awaited();
    }

    /** Whether a job can await a job with this id. */
    @Internal
    public static boolean isId(String id) {
        return !id.isBlank() && !id.contains(",");
    }

    Job addTo(Job job, String... ids) {
        List<String> all = new ArrayList<>(of(job));
        for (String id : Required.list("ids", Arrays.asList(ids))) {
            if (!isId(id)) {
                throw new IllegalArgumentException(
                        "job " + job.key() + " cannot await \"" + id + "\": name an id without commas");
            }
            all.add(id);
        }
        SortedMap<String, String> meta = OrderedCopy.with(job.meta(), metaKey, String.join(",", all));
        return all.isEmpty() ? job : job.withMeta(meta);
    }
}
