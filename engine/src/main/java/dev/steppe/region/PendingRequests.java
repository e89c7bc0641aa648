package dev.steppe.region;

import dev.steppe.deadline.DeadlineQueue;
import dev.steppe.region.FederationOutput.Effect;
import dev.steppe.region.RegionMessage.NotLeader;
import dev.steppe.region.RegionMessage.Request;
import dev.steppe.region.RegionMessage.RequestId;
import dev.steppe.region.RegionMessage.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Requests that wait for a response. An unanswered request is sent again, with the same id, to the next server of its
 * region, until it times out; then its outcome is unknown. Owned by {@link FederationState}.
 */
final class PendingRequests {
    /** How often a request may be redirected between servers before it waits until it is sent again. */
    private static final int REDIRECTS_MAX_COUNT = 3;

    /** One request. */
    static final class Pending {
        final String region;
        final Request request;
        /** The intent that caused the request. */
        final long intentId;
        /** Whether it belongs to a registration, whose request and response pairs are counted. */
        final boolean isRegistration;

        private final long deadlineMs;
        private int memberId;
        private int redirectCount;

        private Pending(String region, Request request, long intentId, boolean isRegistration, long deadlineMs) {
            this.region = region;
            this.request = request;
            this.intentId = intentId;
            this.isRegistration = isRegistration;
            this.deadlineMs = deadlineMs;
        }
    }

    private final FederationState.Timing timing;
    private final RegionDirectory directory;
    private final TreeMap<Long, Pending> pending = new TreeMap<>();
    /** When each request is sent again, or times out. */
    private final DeadlineQueue<Long> deadlines = new DeadlineQueue<>();

    private long term;
    private long lastSequence;

    PendingRequests(FederationState.Timing timing, RegionDirectory directory) {
        this.timing = timing;
        this.directory = directory;
    }

    /** Forgets every request; sequence numbers of the new term start at 1. */
    void start(long newTerm) {
        forget();
        term = newTerm;
        lastSequence = 0;
    }

    /** Forgets every request; their responses are ignored. */
    void forget() {
        pending.clear();
        deadlines.clear();
    }

    int pendingCount() {
        return pending.size();
    }

    /** Records a request and, unless it is for the own region, sends it. */
    Pending open(
            String region,
            long intentId,
            boolean isRegistration,
            Function<RequestId, Request> message,
            long nowMs,
            FederationOutput output) {
        RequestId id = new RequestId(term, RequestId.READS_LEVELS + ++lastSequence);
        Pending request = new Pending(region, message.apply(id), intentId, isRegistration, nowMs + timing.requestMs());
        deadlines.set(id.sequence(), request.deadlineMs);
        pending.put(id.sequence(), request);
        if (!directory.isOwn(region)) {
            send(request, directory.leader(region), nowMs, output);
        }
        return request;
    }

    private void send(Pending request, int memberId, long nowMs, FederationOutput output) {
        request.memberId = memberId;
        deadlines.set(request.request.id().sequence(), Math.min(request.deadlineMs, nowMs + timing.resendMs()));
        output.addEffect(new Effect.Send(request.region, memberId, request.request));
    }

    /** Removes and returns the request that {@code response} completes; null if it completes none. */
    @Nullable
    Pending complete(String region, int memberId, Response response, long nowMs, FederationOutput output) {
        Pending request =
                response.id().term() == term ? pending.get(response.id().sequence()) : null;
        if (request == null || !request.region.equals(region)) {
            return null;
        }
        if (response instanceof NotLeader elsewhere) {
            redirect(request, memberId, elsewhere.leaderId(), nowMs, output);
            return null;
        }
        if (!directory.isOwn(region)) {
            directory.setLeader(region, memberId);
        }
        pending.remove(response.id().sequence());
        deadlines.remove(response.id().sequence());
        return request;
    }

    /**
     * Sends the request to the leader that the response names, but not in circles; otherwise the next repetition tries
     * another server.
     */
    private void redirect(Pending request, int memberId, int leaderId, long nowMs, FederationOutput output) {
        if (request.memberId != memberId) {
            return;
        }
        if (leaderId != memberId
                && directory.setLeader(request.region, leaderId)
                && request.redirectCount++ < REDIRECTS_MAX_COUNT) {
            send(request, leaderId, nowMs, output);
        }
    }

    /** Sends due requests again; removes and returns those that timed out. */
    List<Pending> expire(long nowMs, FederationOutput output) {
        List<Pending> expired = new ArrayList<>();
        for (long sequence : deadlines.takeDue(nowMs)) {
            Pending due = Objects.requireNonNull(pending.get(sequence));
            if (nowMs >= due.deadlineMs) {
                expired.add(due);
                pending.remove(sequence);
            } else {
                directory.suspect(due.region, due.memberId);
                due.redirectCount = 0;
                send(due, directory.leader(due.region), nowMs, output);
            }
        }
        return expired;
    }

    long nextDeadlineMs() {
        return deadlines.nextMs();
    }
}
