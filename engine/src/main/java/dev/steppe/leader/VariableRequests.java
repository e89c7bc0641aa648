package dev.steppe.leader;

import dev.steppe.gateway.GatewayMessage.ReadVariables;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.VariablesMark;
import dev.steppe.gateway.VariableReader;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.runtime.Mailbox;
import dev.steppe.state.StateView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets clients read the variables of the tasks that they run, and no others, and learn when these change. Owned by the
 * leader agent.
 */
final class VariableRequests {
    private final VariableReader reader;
    private final Mailbox<LeaderMessage.Internal> inbox;
    private final VariableWatches watches = new VariableWatches(this::keys);

    /** Whose variables an allocation may read. */
    private record Reading(JobKey job, TaskGroup group) {}

    VariableRequests(VariableReader reader, Mailbox<LeaderMessage.Internal> inbox) {
        this.reader = reader;
        this.inbox = inbox;
    }

    VariableWatches watches() {
        return watches;
    }

    void handle(ReadVariables read, LeaderMessage.Request request, StateView view) {
        Allocation row = view.allocation(read.allocation());
        Reading reading = row == null ? null : reading(row, view);
        if (reading == null) {
            request.onResponse()
                    .accept(new Refused(
                            read.requestId(), Refusal.of(RefusalCode.ALLOCATION_OF_OTHER_CLIENT, read.allocation())));
            return;
        }
        reader.read(
                new VariableReader.Asked(
                        read.requestId(), reading.job(), reading.group(), view::keyValue, read.paths()),
                response -> inbox.offer(new LeaderMessage.GroupResponse(request.onResponse(), response)));
    }

    /** The keys of the variables that an allocation on this node may read; empty if it does not run there. */
    private List<String> keys(String nodeId, VariablesMark known, StateView view) {
        Allocation row = view.allocation(known.allocation());
        Reading reading = row == null || !row.nodeId().equals(nodeId) ? null : reading(row, view);
        return reading == null ? List.of() : reader.keys(reading.job(), reading.group(), known.paths());
    }

    /** Null if the allocation has ended. Children of a job read the variables of their parent. */
    private static @Nullable Reading reading(Allocation row, StateView view) {
        JobVersion version = view.jobVersion(
                row.slot().job(), row.origin().jobCreateIndex(), row.origin().jobVersion());
        if (version == null || row.status().client().isTerminal()) {
            return null;
        }
        Job job = version.spec();
        String parent = job.lineage().parentId();
        JobKey key = parent.isEmpty() ? job.key() : new JobKey(job.key().namespace(), parent);
        return job.group(row.slot().group())
                .map(group -> new Reading(key, group))
                .orElse(null);
    }
}
