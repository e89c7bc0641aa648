package dev.steppe.leader;

import dev.steppe.command.CommandOutcome;
import dev.steppe.command.EntryEffect;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.ConditionFailed;
import dev.steppe.gateway.GatewayMessage.NotLeader;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.Unknown;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.VerbOutcome;
import java.util.function.Consumer;

/** Converts the outcomes of commands to responses for clients. */
final class Responses {
    private static final long NO_VERSION = -1;
    private static final int NOBODY = -1;

    private Responses() {}

    /** Receives the response to a {@link GatewayMessage.WithEffect}. Wrap it only with {@link #like}. */
    record EffectReceiver(Consumer<Answer> onResponse) implements Consumer<Answer> {
        @Override
        public void accept(Answer response) {
            onResponse.accept(response);
        }
    }

    /** Responds to a request whose command has an outcome of its own. */
    static void respond(long requestId, CommandOutcome outcome, Consumer<Answer> onResponse) {
        Answer response = applied(requestId, outcome);
        onResponse.accept(
                onResponse instanceof EffectReceiver && response instanceof Accepted accepted
                        ? new GatewayMessage.Applied(accepted, EntryEffect.of(outcome))
                        : response);
    }

    /** A receiver of the same kind that runs {@code action} first. */
    static Consumer<Answer> after(Runnable action, Consumer<Answer> onResponse) {
        return like(onResponse, response -> {
            action.run();
            onResponse.accept(response);
        });
    }

    /** {@code wrapper} as a receiver of the same kind as {@code onResponse}. */
    static Consumer<Answer> like(Consumer<Answer> onResponse, Consumer<Answer> wrapper) {
        return onResponse instanceof EffectReceiver ? new EffectReceiver(wrapper) : wrapper;
    }

    /** The response to {@code requestId} if its command was applied. */
    static Answer applied(long requestId, CommandOutcome outcome) {
        if (outcome instanceof CommandOutcome.JobRegistered registered) {
            return new Accepted(requestId, registered.index(), registered.version());
        }
        if (outcome instanceof CommandOutcome.JobStaged staged) {
            return new Accepted(requestId, staged.index(), staged.version());
        }
        if (outcome instanceof CommandOutcome.Refused refused) {
            return new Refused(requestId, refused.refusal());
        }
        if (outcome instanceof CommandOutcome.ConditionFailed failed) {
            return new ConditionFailed(requestId, failed.index(), failed.key(), failed.modifyIndex());
        }
        if (outcome instanceof CommandOutcome.RolloutMoved moved) {
            return moved(requestId, moved);
        }
        if (outcome instanceof CommandOutcome.Done done) {
            return new Accepted(requestId, done.index(), NO_VERSION);
        }
        if (outcome instanceof CommandOutcome.JobsRegistered registered) {
            return new Accepted(requestId, registered.index(), NO_VERSION);
        }
        if (outcome instanceof CommandOutcome.NodesReported reported) {
            return new Accepted(requestId, reported.index(), NO_VERSION);
        }
        return new Accepted(requestId, ((CommandOutcome.PlansJudged) outcome).index(), NO_VERSION);
    }

    private static Answer moved(long requestId, CommandOutcome.RolloutMoved moved) {
        if (moved.outcome() == VerbOutcome.APPLIED || moved.outcome() == VerbOutcome.ALREADY) {
            return new Accepted(requestId, moved.index(), NO_VERSION);
        }
        String reason = moved.deployment() == null
                ? "there is no such deployment here"
                : "the deployment is " + moved.deployment().status().text();
        return new Refused(requestId, Refusal.of(RefusalCode.ROLLOUT_NOT_MOVED, reason));
    }

    /** The response if its command was not applied. */
    static Answer lost(long requestId, Proposals.Loss loss, String reason) {
        return switch (loss) {
            case NOT_LED -> new NotLeader(requestId, NOBODY);
            case REFUSED -> new Refused(requestId, Refusal.of(RefusalCode.REFUSED_BY_LOG, reason));
            case UNKNOWN -> new Unknown(requestId, reason);
        };
    }
}
