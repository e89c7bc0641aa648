package dev.steppe.leader;

import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Ask;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Validates and encodes a submitted job on the thread that posts it, so that the leader agent need not. Only a success
 * is passed on. The leader agent validates every submission that arrives without one, and so words all refusals. Any
 * thread; a thread has a validator to itself while it uses it, and never waits for one.
 */
final class SubmissionChecks {
    /** Each has caches of some megabytes, and together they are faster than apply. */
    private static final int VALIDATOR_COUNT = 2;

    /** Null while a thread uses it. */
    private final AtomicReferenceArray<@Nullable RequestValidator> idle = new AtomicReferenceArray<>(VALIDATOR_COUNT);

    /** {@code maxEntryBytes}: the longest command that the log accepts. */
    SubmissionChecks(int maxEntryBytes) {
        for (int i = 0; i < VALIDATOR_COUNT; i++) {
            idle.set(i, new RequestValidator(new CommandCodec(), maxEntryBytes));
        }
    }

    /** The message as a {@link LeaderMessage.Validated} if it submits a job that is valid in any state; else itself. */
    LeaderMessage.External validated(LeaderMessage.External message, int level) {
        GatewayMessage.Submit submit = submissionOf(message);
        for (int i = 0; submit != null && i < VALIDATOR_COUNT; i++) {
            RequestValidator validator = idle.getAndSet(i, null);
            if (validator != null) {
                try {
                    var command = new Command.Submit(submit.job(), submit.checkIndex(), submit.submitTimeMs());
                    validator.useLevel(level);
                    byte[] body = validator.bodyIfValid(command);
                    return body == null
                            ? message
                            : new LeaderMessage.Validated(message, submit, body, validator.checkedBytes(), level);
                } finally {
                    idle.set(i, validator);
                }
            }
        }
        return message;
    }

    /** Null unless the message submits a job of one region. */
    private static GatewayMessage.@Nullable Submit submissionOf(LeaderMessage.External message) {
        Ask request = null;
        if (message instanceof LeaderMessage.Request direct) {
            request = direct.message();
        } else if (message instanceof LeaderMessage.ToLeader routed) {
            request = routed.message();
        }
        if (request instanceof GatewayMessage.Envelope envelope) {
            request = envelope.request();
        }
        return request instanceof GatewayMessage.Submit submit && submit.job().multiregion() == null ? submit : null;
    }
}
