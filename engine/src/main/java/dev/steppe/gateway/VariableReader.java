package dev.steppe.gateway;

import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.model.acl.TemplateRights;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.keyvalue.KeyValue;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads variables for tasks. They are encrypted, and the program in which the server runs has the keys. */
@FunctionalInterface
public interface VariableReader {
    /** The reader for programs without variables: refuses every request. */
    VariableReader NONE = (request, onResponse) ->
            onResponse.accept(new Refused(request.requestId(), "this server has no variables"));

    /**
     * A request for the variables of an allocation.
     *
     * @param job the job of the allocation, or the parent of that job
     * @param group of the allocation
     * @param table finds the value of a key in the newest state; any thread may call it
     * @param paths of further variables in the job's namespace that the client wants
     * @param task that wants the variables at {@code paths}, and no others; empty if the client reads for the whole
     *     group, as the clients of earlier releases do
     * @param rights of the region's templates
     */
    record Asked(
            long requestId,
            JobKey job,
            TaskGroup group,
            Function<String, @Nullable KeyValue> table,
            List<String> paths,
            String task,
            TemplateRights rights) {
        /** A request for the whole group, in a region without ACLs. */
        public Asked(
                long requestId,
                JobKey job,
                TaskGroup group,
                Function<String, @Nullable KeyValue> table,
                List<String> paths) {
            this(requestId, job, group, table, paths, "", TemplateRights.OPEN);
        }

        /** A request for the variables of the job, the group and its tasks. */
        public Asked(long requestId, JobKey job, TaskGroup group, Function<String, @Nullable KeyValue> table) {
            this(requestId, job, group, table, List.of());
        }
    }

    /**
     * Finds the variables. Called on the leader agent, so it must not wait; {@code onResponse} is called once, by any
     * thread, with {@link GatewayMessage.Variables} or {@link Refused}.
     */
    void read(Asked request, Consumer<Answer> onResponse);

    /**
     * The keys of the table whose values {@link #read} looks for: clients learn of their changes. By default none.
     * Called on the leader agent.
     *
     * @param job as in {@link Asked}
     */
    default List<String> keys(JobKey job, TaskGroup group) {
        return List.of();
    }

    /** The keys for a request with further paths, as in {@link Asked}. By default they add no key. */
    default List<String> keys(JobKey job, TaskGroup group, List<String> paths) {
        return keys(job, group);
    }
}
