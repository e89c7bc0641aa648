package dev.steppe.model.job;

import dev.steppe.base.Internal;
import dev.steppe.base.Required;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What a batch job awaits of other jobs of its namespace ({@code engine/docs/jobs/dependencies.md}). */
public enum Dependency {
    /** The other job has succeeded. If it fails, is stopped or is purged, the waiting job is canceled. */
    SUCCESS("steppe_after_success"),
    /** The other job has ended in any way. */
    END("steppe_after_end");

    private final String metaKey;

    Dependency(String metaKey) {
        this.metaKey = metaKey;
    }

    /** The key in the meta of a job whose value lists the ids, separated by commas. */
    public String metaKey() {
        return metaKey;
    }

    /** The ids that {@code job} awaits in this way, each once. */
    public List<String> of(Job job) {
        String text = job.meta().get(metaKey);
        return text == null
                ? List.of()
                : Arrays.stream(text.split(",", -1))
                        .map(String::strip)
                        .filter(id -> !id.isEmpty())
                        .distinct()
                        .toList();
    }

    /** The ids that {@code job} awaits in any way, each once. Allocates nothing if there are none. */
    @Internal
    public static List<String> allOf(Job job) {
        return job.meta().containsKey(SUCCESS.metaKey) || job.meta().containsKey(END.metaKey)
                ? Stream.concat(SUCCESS.of(job).stream(), END.of(job).stream())
                        .distinct()
                        .toList()
                : List.of();
    }

    Job addTo(Job job, String... ids) {
        List<String> all = new ArrayList<>(of(job));
        for (String id : Required.list("ids", Arrays.asList(ids))) {
            if (id.isBlank() || id.contains(",")) {
                throw new IllegalArgumentException(
                        "job " + job.key() + " cannot await \"" + id + "\": name an id without commas");
            }
            all.add(id);
        }
        SortedMap<String, String> meta = new TreeMap<>(job.meta());
        meta.put(metaKey, String.join(",", all));
        return all.isEmpty() ? job : job.toBuilder().meta(meta).build();
    }
}
