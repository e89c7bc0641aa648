package dev.steppe.place.world;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The jobs and nodes of a document, looked up by rows that refer to them. */
final class DocumentRows {
    private static final Comparator<JobVersion> OLDEST_FIRST = Comparator.comparingLong(
                    (JobVersion row) -> row.indexes().createIndex())
            .thenComparingLong(JobVersion::version);

    // Looked up, never iterated.
    private final Map<JobKey, List<JobVersion>> versions = new HashMap<>();
    private final Map<String, JobKey> keysById = new HashMap<>();
    private final Map<String, Node> nodes = new HashMap<>();

    void add(JobVersion row) {
        List<JobVersion> all = versions.computeIfAbsent(row.key(), _ -> new ArrayList<>());
        all.add(row);
        all.sort(OLDEST_FIRST);
        keysById.putIfAbsent(row.key().id(), row.key());
    }

    /** Adds the node; false if its id is taken. */
    boolean add(Node node) {
        return nodes.putIfAbsent(node.id(), node) == null;
    }

    /**
     * The key of job {@code id}. Without a namespace it is the job in the default namespace, else one in any namespace.
     */
    JobKey key(String namespace, String id) {
        String known = id.isEmpty() ? "?" : id;
        if (!namespace.isEmpty()) {
            return new JobKey(namespace, known);
        }
        JobKey defaultJob = JobKey.of(known);
        return versions.containsKey(defaultJob) ? defaultJob : keysById.getOrDefault(known, defaultJob);
    }

    /** The current version; null if the document does not contain the job. */
    @Nullable
    JobVersion current(JobKey key) {
        List<JobVersion> all = versions.getOrDefault(key, List.of());
        return all.isEmpty() ? null : all.get(all.size() - 1);
    }

    /** Version {@code version} of the newest incarnation, or of the one with {@code createIndex} if that is not 0. */
    @Nullable
    JobVersion version(JobKey key, long createIndex, long version) {
        JobVersion found = null;
        for (JobVersion row : versions.getOrDefault(key, List.of())) {
            boolean isMeant = createIndex == 0 || row.indexes().createIndex() == createIndex;
            found = isMeant && row.version() == version ? row : found;
        }
        return found;
    }

    @Nullable
    Node node(String id) {
        return nodes.get(id);
    }

    static @Nullable TaskGroup group(@Nullable JobVersion row, String name) {
        return row == null ? null : row.spec().group(name).orElse(null);
    }
}
