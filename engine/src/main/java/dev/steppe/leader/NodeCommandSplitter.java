package dev.steppe.leader;

import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.leader.node.HeartbeatMonitor;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Splits a command for many nodes by their live allocations, which apply reads, and whose jobs it evaluates. The nodes
 * of such a command do not depend on each other, and repeating a part does no harm. An instance collects the responses
 * to the parts of one request, and is owned by the leader agent.
 */
final class NodeCommandSplitter implements Consumer<Answer> {
    private final Consumer<Answer> onResponse;
    private int openCount;
    private @Nullable Answer failure;
    private boolean mayHaveEffect;

    private NodeCommandSplitter(int partCount, Consumer<Answer> onResponse) {
        this.onResponse = onResponse;
        openCount = partCount;
    }

    /** Whether the command changes a list of nodes, so that it may have parts. */
    static boolean isForNodes(Command command) {
        return command instanceof Command.RegisterNodes
                || command instanceof Command.SetNodeStatus
                || command instanceof Command.SetEligibility
                || command instanceof Command.DrainNodes
                || command instanceof Command.CancelDrain;
    }

    /** The parts of a command {@linkplain #isForNodes for nodes}, in their order. A node is never split. */
    static List<Command> of(Command command, StateView view) {
        if (command instanceof Command.RegisterNodes register) {
            return split(
                    register.nodes(), Node::id, nodes -> new Command.RegisterNodes(nodes, register.options()), view);
        } else if (command instanceof Command.SetNodeStatus set) {
            return split(set.nodeIds(), id -> id, ids -> new Command.SetNodeStatus(ids, set.status()), view);
        } else if (command instanceof Command.SetEligibility set) {
            return split(set.nodeIds(), id -> id, ids -> new Command.SetEligibility(ids, set.eligibility()), view);
        } else if (command instanceof Command.DrainNodes drain) {
            return split(drain.nodeIds(), id -> id, ids -> new Command.DrainNodes(ids, drain.spec()), view);
        }
        Command.CancelDrain cancel = (Command.CancelDrain) command;
        return of(cancel.eligibility(), view).stream()
                .<Command>map(part -> new Command.CancelDrain((Command.SetEligibility) part, cancel.meta()))
                .toList();
    }

    private static <N> List<Command> split(
            List<N> nodes, Function<N, String> idOf, Function<List<N>, Command> commandOf, StateView view) {
        List<Command> parts = new ArrayList<>();
        int start = 0;
        int liveCount = 0;
        for (int i = 0; i < nodes.size(); i++) {
            NodeRow row = view.node(idOf.apply(nodes.get(i)));
            int addedCount = row == null ? 0 : view.liveCountOn(row.ordinal());
            if (liveCount > 0 && liveCount + addedCount > HeartbeatMonitor.LIVE_MAX_COUNT) {
                parts.add(commandOf.apply(nodes.subList(start, i)));
                start = i;
                liveCount = 0;
            }
            liveCount += addedCount;
        }
        parts.add(commandOf.apply(nodes.subList(start, nodes.size())));
        return parts;
    }

    /**
     * A receiver for the responses to {@code partCount} parts. It passes on the last response, or the first failure. A
     * refusal promises that nothing has changed, so it becomes unknown if another part may have been applied.
     */
    static Consumer<Answer> joining(int partCount, Consumer<Answer> onResponse) {
        return partCount == 1 ? onResponse : Responses.like(onResponse, new NodeCommandSplitter(partCount, onResponse));
    }

    @Override
    public void accept(Answer response) {
        boolean isAccepted = response instanceof GatewayMessage.Accepted || response instanceof GatewayMessage.Applied;
        failure = failure == null && !isAccepted ? response : failure;
        mayHaveEffect |= isAccepted || response instanceof GatewayMessage.Unknown;
        if (--openCount > 0) {
            return;
        } else if (failure == null) {
            onResponse.accept(response);
        } else if (!mayHaveEffect || failure instanceof GatewayMessage.Unknown) {
            onResponse.accept(failure);
        } else {
            String cause = failure instanceof GatewayMessage.Refused refused
                    ? refused.refusal().message()
                    : "the leader has changed";
            onResponse.accept(new GatewayMessage.Unknown(
                    failure.requestId(),
                    "only some of the nodes may have changed: " + cause + "; send the request again"));
        }
    }
}
