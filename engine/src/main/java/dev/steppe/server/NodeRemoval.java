package dev.steppe.server;

import static dev.steppe.server.EngineSender.refused;

import dev.steppe.api.EngineAnswer;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * One call of {@link dev.steppe.api.Engine#removeNode}: marks the node as down, awaits the plans that take its work
 * away, and purges it. The steps follow each other, on any thread.
 */
record NodeRemoval(String nodeId, RegionServer server, LeaderClient leader) {
    /** Removes the node if the sender has the right to. */
    CompletableFuture<EngineAnswer> run(EngineSender sender) {
        return sender.onceCurrentIf(rights -> rights.allows(Capability.NODE_WRITE), this::remove);
    }

    private CompletableFuture<EngineAnswer> remove(StateView view) {
        for (Volume volume : view.volumes()) {
            if (volume.kind() == Volume.Kind.HOST && volume.where().equals(nodeId)) {
                return refused(RefusalCode.NODE_HAS_VOLUME, nodeId, volume.id());
            }
        }
        CompletableFuture<EngineAnswer> down = propose(new Command.SetNodeStatus(List.of(nodeId), NodeStatus.DOWN));
        return down.thenCompose(answer -> answer instanceof EngineAnswer.Accepted ? purge() : down);
    }

    private CompletableFuture<EngineAnswer> purge() {
        return emptied()
                .thenCompose(_ -> propose(new Command.PurgeNode(nodeId)))
                .exceptionally(this::notRemoved);
    }

    /** Completes when the planners have seen that the node is down. */
    private CompletableFuture<StateView> emptied() {
        List<JobKey> jobs = new EngineViewOf(server.view())
                .allocationsOn(nodeId).stream()
                        .map(row -> row.slot().job())
                        .distinct()
                        .toList();
        CompletableFuture<StateView> all = CompletableFuture.completedFuture(server.view());
        for (JobKey job : jobs) {
            all = all.thenCompose(_ -> leader.settled(job, view -> view));
        }
        return all;
    }

    private EngineAnswer notRemoved(Throwable fault) {
        Throwable cause = Objects.requireNonNullElse(fault.getCause(), fault);
        return new EngineAnswer.Unknown("node " + nodeId + " is down, but not removed yet: " + cause.getMessage());
    }

    /** Proposes a command without the token, which itself may not propose it. */
    private CompletableFuture<EngineAnswer> propose(Command command) {
        return leader.send(requestId -> new GatewayMessage.Propose(requestId, command));
    }
}
