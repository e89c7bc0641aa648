package dev.steppe.agent.api;

import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Writes those fields of jobs that a filter names, as {@link JobWriter#job} does. Used by one thread. */
public final class JobFields implements Function<JobVersion, ObjectNode> {
    private static final Set<String> OF_STATE = ApiJson.fieldsOf(ApiJob.class);

    /** The fields of a specification that need no document of it. Look-up only. */
    private static final Map<String, Function<Job, Object>> PLAIN = Map.ofEntries(
            Map.entry("ID", job -> job.key().id()),
            Map.entry("Name", Job::name),
            Map.entry("Namespace", job -> job.key().namespace()),
            Map.entry("Type", job -> job.type().text()),
            Map.entry("Priority", job -> IntNode.valueOf(job.priority())),
            Map.entry("AllAtOnce", job -> BooleanNode.valueOf(job.allAtOnce())),
            Map.entry("Datacenters", Job::datacenters),
            Map.entry("NodePool", Job::nodePool),
            Map.entry("Meta", job -> job.settings().spelledOut()),
            Map.entry("ParentID", job -> job.lineage().parentId()),
            Map.entry("Dispatched", job -> BooleanNode.valueOf(job.lineage().dispatched())));

    private final JobWriter writer;
    private final Set<String> names;
    private final boolean needsDocument;
    private final boolean needsState;

    /** Other fields than {@code names} may be missing. */
    public JobFields(JobWriter writer, Set<String> names) {
        this.writer = writer;
        this.names = names;
        needsDocument = !names.stream().allMatch(name -> PLAIN.containsKey(name) || OF_STATE.contains(name));
        needsState = names.stream().anyMatch(OF_STATE::contains);
    }

    @Override
    public ObjectNode apply(JobVersion row) {
        if (needsDocument) {
            return writer.job(row);
        }
        ObjectNode fields = needsState
                ? (ObjectNode) ApiJson.tree(writer.state(row), names)
                : JsonNodeFactory.instance.objectNode();
        for (String name : names) {
            Function<Job, Object> field = PLAIN.get(name);
            if (field != null) {
                fields.set(name, ApiJson.tree(field.apply(row.spec())));
            }
        }
        return fields;
    }
}
