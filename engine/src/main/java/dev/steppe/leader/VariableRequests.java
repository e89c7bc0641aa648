package dev.steppe.leader;

import dev.steppe.access.TemplateRightsCache;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.ReadVariables;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.VariablesMark;
import dev.steppe.gateway.VariableReader;
import dev.steppe.model.acl.TemplateRights;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.runtime.Mailbox;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * Lets clients read the variables that their tasks may read, and no others, and learn when these or the rights to them
 * change. Owned by the leader agent.
 */
final class VariableRequests {
    private final VariableReader reader;
    private final Mailbox<LeaderMessage.Internal> inbox;
    private final TemplateRightsCache rights;
    private final VariableWatches watches = new VariableWatches(this::keys);
    private TemplateRights watchedRights = TemplateRights.OPEN;

    VariableRequests(VariableReader reader, Mailbox<LeaderMessage.Internal> inbox, TemplateRightsCache rights) {
        this.reader = reader;
        this.inbox = inbox;
        this.rights = rights;
    }

    VariableWatches watches() {
        return watches;
    }

    /** Called for every view while this server leads. */
    @SuppressWarnings("ReferenceEquality") // The cache keeps the instance while the rights are equal.
    void onRights(TemplateRights current) {
        if (current != watchedRights) {
            watchedRights = current;
            watches.onViewAfterGap();
        }
    }

    /**
     * Reads variables for a task. {@code task} is empty for a client that reads for all tasks of the allocation at
     * once.
     */
    void handle(ReadVariables read, String task, Consumer<Answer> onResponse, StateView view) {
        TemplateReader found = TemplateReader.of(view.allocation(read.allocation()), view);
        if (found == null || !(task.isEmpty() || found.hasTask(task))) {
            onResponse.accept(new Refused(
                    read.requestId(), Refusal.of(RefusalCode.ALLOCATION_OF_OTHER_CLIENT, read.allocation())));
            return;
        }
        reader.read(
                new VariableReader.Asked(
                        read.requestId(),
                        found.job(),
                        found.group(),
                        view::keyValue,
                        read.paths(),
                        task,
                        rights.in(view)),
                response -> inbox.offer(new LeaderMessage.GroupResponse(onResponse, response)));
    }

    /** The keys that decide what an allocation on this node reads; empty if it does not run there. */
    private List<String> keys(String nodeId, VariablesMark known, StateView view) {
        Allocation row = view.allocation(known.allocation());
        TemplateReader found = row == null || !row.nodeId().equals(nodeId) ? null : TemplateReader.of(row, view);
        if (found == null) {
            return List.of();
        }
        List<String> keys = new ArrayList<>(reader.keys(found.job(), found.group(), known.paths()));
        if (!keys.isEmpty()) {
            keys.addAll(found.keysOfRights(rights.in(view)));
        }
        return Collections.unmodifiableList(keys);
    }
}
