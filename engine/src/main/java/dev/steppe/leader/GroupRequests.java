package dev.steppe.leader;

import dev.steppe.base.Invariant;
import dev.steppe.command.CommandOutcome;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Busy;
import dev.steppe.gateway.GatewayMessage.ChangeMembers;
import dev.steppe.gateway.GatewayMessage.MemberChange;
import dev.steppe.gateway.GatewayMessage.MemberState;
import dev.steppe.gateway.GatewayMessage.Members;
import dev.steppe.gateway.GatewayMessage.NotLeader;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.Unknown;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.raft.api.ChangeListener;
import dev.steppe.raft.api.MembershipChange;
import dev.steppe.raft.api.ProgressStatus.FollowerProgress;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftServer;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.api.ReadListener;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.runtime.Mailbox;
import dev.steppe.runtime.Published;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers requests about the Raft group: linearizable reads, the members, and their changes. A change that is refused
 * for now is requested again until {@link #TIMEOUT_MS} has passed. Owned by the leader agent; only used while this
 * server leads.
 */
final class GroupRequests {
    private static final long TIMEOUT_MS = 10_000;
    private static final long RETRY_MS = 50;
    private static final int OPEN_MAX = 4_096;
    private static final int NOBODY = -1;

    private final RaftServer<CommandOutcome> raft;
    private final Mailbox<? super LeaderMessage.GroupResponse> inbox;
    private final Published<StateView> published;
    private final ArrayDeque<Change> delayed = new ArrayDeque<>();
    /** The changes that have no response yet, in their order. */
    private final Set<Change> openChanges = new LinkedHashSet<>();

    private int openCount;

    /** {@code inbox} of the owner needs capacity for 4,096 responses besides all others. */
    GroupRequests(
            RaftServer<CommandOutcome> raft,
            Mailbox<? super LeaderMessage.GroupResponse> inbox,
            Published<StateView> published) {
        this.published = published;
        this.raft = raft;
        this.inbox = inbox;
    }

    /** Answers with the index of a view that has everything that is committed now. */
    void read(long requestId, Consumer<Answer> onResponse) {
        Consumer<Answer> open = opened(onResponse);
        ProposeVerdict verdict = openCount > OPEN_MAX
                ? ProposeVerdict.BACK_PRESSURED
                : raft.read(new ReadListener() {
                    @Override
                    public void onReadable(long appliedIndex) {
                        post(open, new Accepted(requestId, appliedIndex, -1));
                    }

                    @Override
                    public void onRefused(String reason) {
                        post(open, new NotLeader(requestId, NOBODY));
                    }
                });
        if (verdict != ProposeVerdict.ACCEPTED) {
            open.accept(
                    verdict == ProposeVerdict.BACK_PRESSURED ? new Busy(requestId) : new NotLeader(requestId, NOBODY));
        }
    }

    /** Responds like {@link #read}, but at once if this server holds a lease and its view has all committed entries. */
    void readUnderLease(long requestId, Consumer<Answer> onResponse) {
        long leaseIndex = raft.leaseIndex();
        StateView view = published.get();
        if (leaseIndex >= 0 && view.index() - view.shift().index() >= leaseIndex) {
            onResponse.accept(new Accepted(requestId, view.index(), -1));
        } else {
            read(requestId, onResponse);
        }
    }

    private Consumer<Answer> opened(Consumer<Answer> onResponse) {
        openCount++;
        return response -> {
            openCount--;
            onResponse.accept(response);
        };
    }

    /** Posts the response to the owner, on whose thread all responses are delivered. */
    private void post(Consumer<Answer> onResponse, Answer response) {
        if (!inbox.offer(new LeaderMessage.GroupResponse(onResponse, response))) {
            throw Invariant.broken(
                    "the mailbox is full, a response is lost: messages, capacity",
                    inbox.waitingCount(),
                    inbox.capacityCount());
        }
    }

    /** The members of the group, ascending by id. */
    Members members(long requestId) {
        RaftStatus status = raft.status();
        Membership membership = status.group().membership();
        long lastIndex = status.indexes().lastIndex();
        List<MemberState> members = new ArrayList<>();
        for (Membership.Server server : membership.servers()) {
            int id = server.memberId();
            boolean isLeader = id == status.memberId();
            FollowerProgress progress = status.progress().followers().stream()
                    .filter(follower -> follower.memberId() == id)
                    .findFirst()
                    .orElse(null);
            long matchIndex = isLeader ? lastIndex : progress == null ? 0 : progress.matchIndex();
            long silentMs = isLeader ? 0 : progress == null ? -1 : progress.silentMs();
            members.add(new MemberState(
                    id,
                    server.address(),
                    membership.isVoter(id),
                    isLeader,
                    Math.max(0, lastIndex - matchIndex),
                    silentMs));
        }
        members.sort(Comparator.comparingInt(MemberState::memberId));
        return new Members(requestId, members);
    }

    /** Changes the group by one server, or transfers the leadership. */
    void change(ChangeMembers request, Consumer<Answer> onResponse) {
        RaftStatus status = raft.status();
        Refusal refusal = refusal(request, status.group().membership());
        if (refusal != null) {
            onResponse.accept(new Refused(request.requestId(), refusal));
        } else if (isDone(request, status)) {
            onResponse.accept(new Accepted(request.requestId(), 0, -1));
        } else if (openCount >= OPEN_MAX) {
            onResponse.accept(new Busy(request.requestId()));
        } else {
            new Change(request, opened(onResponse), raft.entryTimeMs() + TIMEOUT_MS).request();
        }
    }

    /** Why the change is not possible now; null if it is. */
    @Nullable
    Refusal refusal(ChangeMembers request) {
        return refusal(request, raft.status().group().membership());
    }

    private static @Nullable Refusal refusal(ChangeMembers request, Membership membership) {
        int id = request.memberId();
        Membership.Server present = membership.find(id);
        if (request.change() == MemberChange.ADD || request.change() == MemberChange.ADD_NON_VOTING) {
            Refusal invalid = checkAddress(request);
            return present == null || invalid != null || isAt(request, present)
                    ? invalid
                    : Refusal.of(RefusalCode.MEMBER_EXISTS, id, present.address());
        }
        if (request.change() == MemberChange.LEAD) {
            return id == 0 || membership.isVoter(id)
                    ? null
                    : Refusal.of(RefusalCode.MEMBER_IS_NO_VOTER, id, membership);
        }
        if (present == null) {
            return Refusal.of(RefusalCode.MEMBER_NOT_FOUND, id, membership);
        }
        boolean isLastVoter = membership.isVoter(id) && membership.voterCount() == 1;
        return isLastVoter && request.change() != MemberChange.PROMOTE
                ? Refusal.of(RefusalCode.MEMBER_IS_ONLY_VOTER, id)
                : null;
    }

    private static boolean isAt(ChangeMembers request, Membership.Server present) {
        return present.host().equals(request.host()) && present.port() == request.port();
    }

    /** What is wrong with the address of a new server; null if nothing is. */
    private static @Nullable Refusal checkAddress(ChangeMembers request) {
        try {
            return new Membership.Server(request.memberId(), 0, request.host(), request.port()).port() == 0
                    ? Refusal.of(RefusalCode.MEMBER_WITHOUT_PORT, request.memberId())
                    : null;
        } catch (IllegalArgumentException e) {
            return Refusal.of(RefusalCode.MEMBER_INVALID, request.memberId(), String.valueOf(e.getMessage()));
        }
    }

    /** Whether the group is already as requested, such as after an attempt whose outcome was unknown. */
    private static boolean isDone(ChangeMembers request, RaftStatus status) {
        Membership membership = status.group().membership();
        int id = request.memberId();
        return switch (request.change()) {
            case ADD, ADD_NON_VOTING -> membership.find(id) != null;
            case PROMOTE -> membership.isVoter(id);
            case DEMOTE -> !membership.isVoter(id);
            case REMOVE -> false;
            case LEAD -> id == status.memberId();
        };
    }

    /** Requests delayed changes again; returns their number. */
    int doWork() {
        int againCount = 0;
        while (!delayed.isEmpty() && delayed.getFirst().notBeforeMs <= raft.entryTimeMs()) {
            delayed.removeFirst().request();
            againCount++;
        }
        return againCount;
    }

    /** Ends the changes that await their commit with {@code Unknown}, and ignores their later outcomes. */
    void abandonChanges(String reason) {
        for (Change change : List.copyOf(openChanges)) {
            if (!delayed.contains(change)) {
                change.onResponse.accept(new Unknown(change.request.requestId(), reason));
            }
        }
    }

    /** Responds {@code NotLeader} to the delayed changes, since this server no longer leads. */
    void follow() {
        while (!delayed.isEmpty()) {
            Change change = delayed.removeFirst();
            change.onResponse.accept(new NotLeader(change.request.requestId(), NOBODY));
        }
    }

    /** A change in progress. */
    private final class Change implements ChangeListener {
        private final ChangeMembers request;
        private final Consumer<Answer> onResponse;
        private final long deadlineMs;
        private long notBeforeMs;

        private Change(ChangeMembers request, Consumer<Answer> onResponse, long deadlineMs) {
            this.request = request;
            this.onResponse = response -> {
                if (openChanges.remove(this)) {
                    onResponse.accept(response);
                }
            };
            this.deadlineMs = deadlineMs;
            openChanges.add(this);
        }

        private void request() {
            int id = request.memberId();
            // Checked with each attempt: the server may have declared itself while the promotion waited for it.
            if (request.change() == MemberChange.PROMOTE && Tables.NON_VOTERS.stored(published.get(), id) != null) {
                onResponse.accept(new Refused(request.requestId(), Refusal.of(RefusalCode.MEMBER_IS_NON_VOTING, id)));
                return;
            }
            ProposeVerdict verdict = switch (request.change()) {
                case ADD, ADD_NON_VOTING ->
                    raft.changeMembership(
                            new MembershipChange.AddLearner(
                                    new Membership.Server(id, 0, request.host(), request.port())),
                            this);
                case PROMOTE -> raft.changeMembership(new MembershipChange.Promote(id), this);
                case DEMOTE -> raft.changeMembership(new MembershipChange.Demote(id), this);
                case REMOVE -> raft.changeMembership(new MembershipChange.Remove(id), this);
                case LEAD -> raft.transferLeadership(id, this);
            };
            if (verdict != ProposeVerdict.ACCEPTED) {
                onResponse.accept(new Busy(request.requestId()));
            }
        }

        @Override
        public void onDone() {
            post(onResponse, new Accepted(request.requestId(), 0, -1));
        }

        @Override
        public void onRefused(String reason) {
            post(onResponse, new Refused(request.requestId(), Refusal.of(RefusalCode.REFUSED_BY_LOG, reason)));
        }

        @Override
        public void onRefusedForNow(String reason) {
            post(this::delay, new Refused(request.requestId(), Refusal.of(RefusalCode.REFUSED_BY_LOG, reason)));
        }

        @Override
        public void onUnknown(String reason) {
            post(onResponse, new Unknown(request.requestId(), reason));
        }

        private void delay(Answer refusal) {
            long nowMs = raft.entryTimeMs();
            if (nowMs >= deadlineMs || !openChanges.contains(this)) {
                onResponse.accept(refusal);
            } else {
                notBeforeMs = nowMs + RETRY_MS;
                delayed.addLast(this);
            }
        }
    }
}
