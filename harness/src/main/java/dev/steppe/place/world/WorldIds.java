package dev.steppe.place.world;

import dev.steppe.model.placement.AllocationId;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Maps the names of allocations, deployments and evaluations in a document to the engine's ids. Ids are assigned in
 * ascending order when a name is first seen. Owned by the thread that reads; immutable afterwards.
 */
public final class WorldIds {
    private static final long TERM = 1;

    // Looked up, never iterated.
    private final Map<String, AllocationId> allocationIds = new HashMap<>();
    private final Map<AllocationId, String> allocationTexts = new HashMap<>();
    private final Map<AllocationId, String> allocationNames = new HashMap<>();
    private final Map<String, Long> deploymentIds = new HashMap<>();
    private final Map<Long, String> deploymentTexts = new HashMap<>();
    private final Map<String, Long> evaluationIds = new HashMap<>();

    WorldIds() {}

    /** The id of the allocation called {@code text}; null if that is empty. */
    @Nullable
    AllocationId allocation(String text) {
        return text.isEmpty() ? null : known(text);
    }

    /** The id of the allocation called {@code text}, which is not empty. */
    AllocationId known(String text) {
        AllocationId id = allocationIds.computeIfAbsent(text, _ -> AllocationId.of(TERM, allocationIds.size() + 1L, 0));
        allocationTexts.put(id, text);
        return id;
    }

    /** Records the name that the document gives an allocation. */
    void name(AllocationId id, String name) {
        allocationNames.put(id, name);
    }

    /** The id of the deployment called {@code text}; 0 if that is empty. */
    long deployment(String text) {
        if (text.isEmpty()) {
            return 0;
        }
        long id = deploymentIds.computeIfAbsent(text, _ -> deploymentIds.size() + 1L);
        deploymentTexts.put(id, text);
        return id;
    }

    /** The id of the evaluation called {@code text}; 0 if that is empty. */
    long evaluation(String text) {
        return text.isEmpty() ? 0 : evaluationIds.computeIfAbsent(text, _ -> evaluationIds.size() + 1L);
    }

    /** The document's id of the allocation; the engine's id if the document does not contain it. */
    public String text(AllocationId id) {
        return allocationTexts.getOrDefault(id, id.toString());
    }

    /** The document's name of the allocation, such as {@code job.group[0]}; {@code otherwise} if it has none. */
    public String nameOf(AllocationId id, String otherwise) {
        return allocationNames.getOrDefault(id, otherwise);
    }

    /** The document's id of the deployment; empty if the document does not contain it. */
    public String deploymentText(long id) {
        return deploymentTexts.getOrDefault(id, "");
    }
}
