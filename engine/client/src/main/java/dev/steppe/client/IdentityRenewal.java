package dev.steppe.client;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.machine.EventLoop;
import dev.steppe.client.setup.Prerequisite;
import dev.steppe.client.setup.Prerequisite.Supply;
import dev.steppe.jobspec.GroupSettings.Change;
import dev.steppe.jobspec.TaskIdentity;
import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Obtains the token of one {@code identity} block, and a new one after half of its life. Times are by the client's
 * monotonic clock, which need not agree with the servers'. Owned by the client's thread.
 */
final class IdentityRenewal implements Prerequisite {
    private static final System.Logger LOG = System.getLogger(IdentityRenewal.class.getName());
    private static final long RETRY_MIN_MS = 250;
    private static final long RETRY_MAX_MS = 8_000;

    /** Readable by whichever user a container runs as. */
    private static final int FILE_MODE = 0644;

    private final ClientParts parts;
    private final TaskRunner task;
    private final TaskIdentity identity;

    private boolean isClosed;
    private EventLoop.@Nullable Timer renewal;
    private EventLoop.@Nullable Timer expiry;
    private long retryMs = RETRY_MIN_MS;
    private boolean hasValidToken;

    /** From when a new token is a change of which the task must learn. */
    private long notifyFromMs = Long.MAX_VALUE;

    IdentityRenewal(ClientParts parts, TaskRunner task, TaskIdentity identity) {
        this.parts = parts;
        this.task = task;
        this.identity = identity;
    }

    /** How long a token is valid at least: its times are rounded down to seconds. */
    private long lifeMs() {
        return identity.ttlMs() / 1_000 * 1_000 - 1_000;
    }

    @Override
    public void open(Receiver receiver) {
        if (identity.ttlMs() > 0 && task.running().isPresent()) {
            // An earlier client has started the task, with a token that had at least half of its life left. Starting a
            // client must not restart all of its tasks at once.
            long graceMs = identity.changeMode().equals("restart") ? lifeMs() / 4 - task.sinceStartMs() : 0;
            notifyFromMs = parts.loop().nowMs() + graceMs;
        }
        request(receiver);
    }

    private void request(Receiver receiver) {
        parts.identities()
                .sign(task.workload(), identity.name())
                .whenComplete((token, fault) -> parts.loop().execute(() -> {
                    if (!isClosed && fault == null) {
                        onToken(receiver, token.jwt());
                    } else if (!isClosed) {
                        onFault(
                                receiver,
                                fault instanceof CompletionException
                                        ? Objects.requireNonNull(fault.getCause())
                                        : fault);
                    }
                }));
    }

    private void onToken(Receiver receiver, String jwt) {
        EventLoop loop = parts.loop();
        long nowMs = loop.nowMs();
        Supply supply = new Supply(
                identity.variable().isEmpty() ? Map.of() : Map.of(identity.variable(), jwt),
                identity.file().isEmpty() ? List.of() : List.of(new File(identity.file(), FILE_MODE, jwt)));
        long dueMs = nowMs + lifeMs() / 2;
        if (nowMs >= notifyFromMs) {
            Change change = new Change(identity.changeMode(), identity.changeSignal(), List.of(), 0, false, 0);
            receiver.replace(supply, change, "Identity \"" + identity.name() + "\" renewed");
        } else {
            receiver.supply(supply);
            dueMs = Math.min(dueMs, notifyFromMs);
        }
        notifyFromMs = Long.MIN_VALUE;
        hasValidToken = true;
        retryMs = RETRY_MIN_MS;
        if (identity.ttlMs() > 0) {
            renewal = loop.after(Math.max(0, dueMs - nowMs), () -> request(receiver));
            loop.cancel(expiry);
            expiry = loop.after(lifeMs(), () -> {
                hasValidToken = false;
                receiver.missing(subject() + "its token has expired, and no server has signed another");
            });
        }
    }

    private void onFault(Receiver receiver, Throwable fault) {
        if (fault instanceof DriverFault refusal && refusal.isLasting()) {
            receiver.fail(refusal);
            return;
        } else if (hasValidToken) {
            LOG.log(System.Logger.Level.DEBUG, "{0}not renewed: {1}", subject(), fault.getMessage());
        } else {
            receiver.missing(subject() + fault.getMessage());
        }
        renewal = parts.loop().after(retryMs, () -> request(receiver));
        retryMs = Math.min(2 * retryMs, RETRY_MAX_MS);
    }

    private String subject() {
        return "identity \"" + identity.name() + "\": ";
    }

    @Override
    public void close() {
        isClosed = true;
        parts.loop().cancel(renewal);
        parts.loop().cancel(expiry);
    }
}
