package dev.steppe.leader;

import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Ask;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Validates and encodes a submitted job, or the call of a worker, on the thread that posts it, so that the leader agent
 * need not. Only a success is passed on. The leader agent validates every submission that arrives without one, and so
 * words all refusals. Any thread; a thread has a validator to itself while it uses it, and never waits for one.
 */
final class SubmissionChecks {
    /** Each validator has caches of some megabytes, and two together are faster than apply. */
    private static final int VALIDATOR_COUNT = 2;

    private static final byte[] NO_BODY = {};

    /** The idle validators; a slot is null while a thread uses its validator. */
    private final AtomicReferenceArray<@Nullable RequestValidator> idle = new AtomicReferenceArray<>(VALIDATOR_COUNT);

    /** {@code maxEntryBytes}: the longest command that the log accepts. */
    SubmissionChecks(int maxEntryBytes) {
        for (int i = 0; i < VALIDATOR_COUNT; i++) {
            idle.set(i, new RequestValidator(new CommandCodec(), maxEntryBytes));
        }
    }

    /**
     * The message as a {@link LeaderMessage.Validated} if it submits a job that is valid in any state, or proposes a
     * call that can be decoded; else itself.
     */
    LeaderMessage.External validated(LeaderMessage.External message, int level) {
        Ask request = checkedRequestOf(message);
        for (int i = 0; request != null && i < VALIDATOR_COUNT; i++) {
            RequestValidator validator = idle.getAndSet(i, null);
            if (validator != null) {
                try {
                    validator.useLevel(level);
                    byte[] body = bodyIfValid(request, validator);
                    return body == null
                            ? message
                            : new LeaderMessage.Validated(message, request, body, validator.checkedBytes(), level);
                } finally {
                    idle.set(i, validator);
                }
            }
        }
        return message;
    }

    private static byte @Nullable [] bodyIfValid(Ask request, RequestValidator validator) {
        if (request instanceof GatewayMessage.Submit submit) {
            return validator.bodyIfValid(new Command.Submit(submit.job(), submit.checkIndex(), submit.submitTimeMs()));
        }
        Command.SyncSession call = callOf(request);
        return call != null && validator.isDecodable(call) ? NO_BODY : null;
    }

    /**
     * The request in the message, if it submits a job of one region or proposes the call of a worker; otherwise null.
     */
    private static @Nullable Ask checkedRequestOf(LeaderMessage.External message) {
        Ask request = null;
        if (message instanceof LeaderMessage.Request direct) {
            request = direct.message();
        } else if (message instanceof LeaderMessage.ToLeader routed) {
            request = routed.message();
        }
        if (request instanceof GatewayMessage.Envelope envelope) {
            request = envelope.request();
        }
        boolean isLocalJob =
                request instanceof GatewayMessage.Submit submit && submit.job().multiregion() == null;
        return isLocalJob || callOf(request) != null ? request : null;
    }

    private static Command.@Nullable SyncSession callOf(@Nullable Ask request) {
        return request instanceof GatewayMessage.Propose propose
                        && propose.command() instanceof Command.SyncSession call
                ? call
                : null;
    }
}
