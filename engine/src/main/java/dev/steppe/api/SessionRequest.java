package dev.steppe.api;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Internal;
import dev.steppe.base.Required;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * All that a worker knows, for {@link Engine#exchange} ({@code engine/docs/embed/protocol.md#the-call}). It may be sent
 * again, and may arrive late. Immutable.
 */
public final class SessionRequest {
    private static final int SESSION_MAX_CHARS = 128;

    private final String nodeId;
    private final String session;
    private final long index;
    private final @Nullable Node node;
    private final List<WorkReport> reports;
    private final int startsMax;
    private final long waitMs;
    private final boolean isLeaving;

    private SessionRequest(Builder builder) {
        nodeId = builder.nodeId;
        session = builder.session;
        index = builder.index;
        node = builder.node;
        reports = builder.reports;
        startsMax = builder.startsMax;
        waitMs = builder.waitMs;
        isLeaving = builder.isLeaving;
        requireValid(nodeId, session, node);
        if (index < 0 || startsMax < 0 || waitMs < 0) {
            throw new IllegalArgumentException("index, startsMax and waitMs of node " + nodeId + " are " + index + ", "
                    + startsMax + " and " + waitMs + "; none may be negative");
        }
    }

    /** Begins a request of that session. */
    public static Builder builder(String nodeId, String session) {
        return new Builder(nodeId, session);
    }

    static void requireValid(String nodeId, String session, @Nullable Node node) {
        if (session.isEmpty() || session.length() > SESSION_MAX_CHARS) {
            throw new IllegalArgumentException("the session of node " + nodeId + " has " + session.length()
                    + " characters; give it 1 to " + SESSION_MAX_CHARS);
        } else if (node != null && !node.id().equals(nodeId)) {
            throw new IllegalArgumentException("the worker of node " + nodeId + " cannot register node " + node.id());
        }
    }

    /** The node that the worker serves. */
    public String nodeId() {
        return nodeId;
    }

    /** Identifies this life of the worker: 1 to 128 characters that no other session has had, such as a UUID. */
    public String session() {
        return session;
    }

    /** The index of the last response that the worker has used; 0 before the first. */
    public long index() {
        return index;
    }

    /** The node to register, until a response has accepted the session; then null. */
    public @Nullable Node node() {
        return node;
    }

    /** One report for all work that runs, and for each end that is not stored yet. */
    public List<WorkReport> reports() {
        return reports;
    }

    /** The id of that report. Unlike {@link #reports}, it allocates nothing for a request of {@link Engine#sync}. */
    @Internal
    public AllocationId idAt(int position) {
        return reports instanceof ReleasedCalls.Reports released
                ? released.idAt(position)
                : reports.get(position).id();
    }

    /**
     * The health in that report if it otherwise reports only that the work runs; null if it reports more. Like
     * {@link #idAt}, it allocates nothing.
     */
    @Internal
    public @Nullable Health plainHealthAt(int position) {
        if (reports instanceof ReleasedCalls.Reports released) {
            return released.plainHealthAt(position);
        }
        WorkReport report = reports.get(position);
        return report.isPlain() ? report.health() : null;
    }

    /** How many starts this response may have. Other work waits on the node for a later call. */
    public int startsMax() {
        return startsMax;
    }

    /** How long the response may wait for something to start or stop; 0 = not at all. */
    public long waitMs() {
        return waitMs;
    }

    /**
     * Whether the worker closes its session. The node then gets no work until another session opens, and work that the
     * worker has not claimed goes elsewhere. A closed session still reports, and renews its lease.
     */
    public boolean isLeaving() {
        return isLeaving;
    }

    /** A builder that starts with these values. */
    public Builder toBuilder() {
        return new Builder(nodeId, session)
                .index(index)
                .node(node)
                .reports(reports)
                .startsMax(startsMax)
                .waitMs(waitMs)
                .leaving(isLeaving);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SessionRequest that
                && nodeId.equals(that.nodeId)
                && session.equals(that.session)
                && index == that.index
                && Objects.equals(node, that.node)
                && reports.equals(that.reports)
                && startsMax == that.startsMax
                && waitMs == that.waitMs
                && isLeaving == that.isLeaving;
    }

    @Override
    public int hashCode() {
        return Objects.hash(nodeId, session, index);
    }

    @Override
    public String toString() {
        return "session " + session + " of node " + nodeId + " at " + index + (isLeaving ? ", leaving: " : ": ")
                + reports;
    }

    record Json(
            String nodeId,
            String session,
            long index,
            @Nullable Node node,
            List<WorkReport> reports,
            int startsMax,
            long waitMs,
            boolean isLeaving) {}

    @JsonValue
    Json toJson() {
        return new Json(nodeId, session, index, node, reports, startsMax, waitMs, isLeaving);
    }

    @JsonCreator
    static SessionRequest fromJson(Json json) {
        return builder(json.nodeId(), json.session())
                .index(json.index())
                .node(json.node())
                .reports(json.reports())
                .startsMax(json.startsMax())
                .waitMs(json.waitMs())
                .leaving(json.isLeaving())
                .build();
    }

    /** Each method sets what the method of {@link SessionRequest} with that name returns. Used by one thread. */
    public static final class Builder {
        private final String nodeId;
        private final String session;
        private long index;
        private @Nullable Node node;
        private List<WorkReport> reports = List.of();
        private int startsMax = Integer.MAX_VALUE;
        private long waitMs;
        private boolean isLeaving;

        private Builder(String nodeId, String session) {
            this.nodeId = Required.value("SessionRequest.nodeId", nodeId);
            this.session = Required.value("SessionRequest.session", session);
        }

        public Builder index(long value) {
            index = value;
            return this;
        }

        public Builder node(@Nullable Node value) {
            node = value;
            return this;
        }

        public Builder reports(List<WorkReport> value) {
            reports = value instanceof ReleasedCalls.Reports ? value : Required.list("SessionRequest.reports", value);
            return this;
        }

        public Builder startsMax(int value) {
            startsMax = value;
            return this;
        }

        public Builder waitMs(long value) {
            waitMs = value;
            return this;
        }

        public Builder leaving(boolean value) {
            isLeaving = value;
            return this;
        }

        /** Refuses values outside their ranges, and the node of another id. */
        public SessionRequest build() {
            return new SessionRequest(this);
        }
    }
}
