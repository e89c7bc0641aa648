package dev.steppe.leader;

import dev.steppe.base.Invariant;
import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.raft.api.ProposalListener;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftServer;
import dev.steppe.runtime.Mailbox;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Proposes the commands of one agent, and returns their outcomes to it. At most {@code openMax} proposals are in
 * flight; further ones wait here in order, and {@link #isFull()} is back-pressure for the agent. Owned by that agent;
 * outcomes arrive through its mailbox.
 */
final class Proposals {
    /**
     * Ignores the outcome: the journal of the next view shows the effect. A lost proposal is not repeated here: leases
     * expire, the watchers propose again, and a new leader starts from the view.
     */
    static final OutcomeHandler UNANSWERED = new OutcomeHandler() {
        @Override
        public void applied(CommandOutcome outcome) {}

        @Override
        public void lost(Loss loss, String reason) {}
    };

    private static final String NOT_LEADING = "this server does not lead";
    private static final long REPEAT_MS = 250;
    /** The repetitions end well before a lease does, so that a conclusion never meets the next lease. */
    private static final int REPETITIONS_MAX = 120;

    private final RaftServer<CommandOutcome> raft;
    private final Mailbox<? super ProposalOutcome> ownerMailbox;
    private final int openMax;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private final CommandCodec codec = new CommandCodec();
    private final ExpandableArrayBuffer scratch = new ExpandableArrayBuffer(64 << 10);
    private final ArrayDeque<Repetition> declined = new ArrayDeque<>();
    /** The awaited commands that the log has accepted, beginning with the oldest that has no outcome. */
    private final ArrayDeque<Awaited> awaited = new ArrayDeque<>();

    private final WorkInFlight work = new WorkInFlight();
    private final AtomicInteger backlogCount = new AtomicInteger();
    private int level = ApplyRule.NEWEST_LEVEL;
    private @Nullable JobAdmission admission;
    private int openCount;
    private long acceptedCount;
    private long repeatMs;
    private int endedLeadershipCount;
    private int repetitionCount;

    /** Receives the outcome of a proposal: exactly one method is called once, on the owner. */
    interface OutcomeHandler {
        /** Committed and applied. */
        void applied(CommandOutcome outcome);

        /** Not applied here; {@code reason} is written for people. */
        void lost(Loss loss, String reason);
    }

    /** Why a proposal was not applied. */
    enum Loss {
        /** Certainly not committed; the leader may accept it. */
        NOT_LED,
        /** Certainly not committed; no server will accept it. */
        REFUSED,
        /** Possibly committed. */
        UNKNOWN
    }

    private record Waiting(Command command, int level, OutcomeHandler handler) {}

    /** {@code ownerMailbox} needs capacity for {@code openMax} messages besides all others of its owner. */
    Proposals(RaftServer<CommandOutcome> raft, Mailbox<? super ProposalOutcome> ownerMailbox, int openMax) {
        this.raft = raft;
        this.ownerMailbox = ownerMailbox;
        this.openMax = openMax;
    }

    /**
     * Whether as many proposals wait as may be in flight: the owner should then not propose more if it can avoid it.
     */
    boolean isFull() {
        return waiting.size() >= openMax;
    }

    /** The commands that are proposed from now on are written for a region of {@code regionLevel}. */
    void useLevel(int regionLevel) {
        level = regionLevel;
    }

    /** Lets every command pass {@code jobs} when it is next for the log. Call it before the owner runs. */
    void admitBy(JobAdmission jobs) {
        admission = jobs;
    }

    /** Encodes the commands; the owner may use it too. */
    CommandCodec codec() {
        return codec;
    }

    /** Whether a command waits for the log to accept it. */
    boolean isWaiting() {
        return !waiting.isEmpty();
    }

    /** The commands that the log has accepted, as far as they may give jobs something to place. */
    WorkInFlight workInFlight() {
        return work;
    }

    /** How many commands the log has accepted. */
    long acceptedCount() {
        return acceptedCount;
    }

    /** Proposes the command at once, or as soon as a proposal in flight ends. */
    void propose(Command command, OutcomeHandler handler) {
        waiting.add(new Waiting(command, level, isOwn(handler) ? handler : new Awaited(handler)));
        offerAll();
    }

    /**
     * Proposes a command of the owner's tasks once. {@code onEnd} gets the outcome, or null if there is none, unless
     * the leadership ends first.
     */
    void proposeOnce(Command command, Consumer<@Nullable CommandOutcome> onEnd) {
        propose(command, new OneShotHandler(onEnd));
    }

    /** Whether the command comes from the owner's tasks, so that no request waits for its outcome. */
    private static boolean isOwn(OutcomeHandler handler) {
        return handler == UNANSWERED || handler instanceof Repetition || handler instanceof OneShotHandler;
    }

    /**
     * Ends the awaited commands that the log has not accepted as {@link Loss#NOT_LED}. The commands of the owner's
     * tasks stay queued, so that the tasks continue when the log does.
     */
    void returnWaiting(String reason) {
        List<Waiting> returned =
                waiting.stream().filter(waiter -> !isOwn(waiter.handler())).toList();
        waiting.removeIf(waiter -> !isOwn(waiter.handler()));
        dropSearch();
        returned.forEach(waiter -> waiter.handler().lost(Loss.NOT_LED, reason));
    }

    /**
     * Ends the awaited commands that the log has accepted as {@link Loss#UNKNOWN}, and ignores their later outcomes.
     */
    void abandonOpen(String reason) {
        List.copyOf(awaited).forEach(open -> open.lost(Loss.UNKNOWN, reason));
    }

    /**
     * Proposes a command that stays valid, and retries for half a minute while the log declines it. A leader declines
     * proposals while its disk is full or it offers its leadership to another server, and may remain the leader
     * afterwards.
     */
    void proposeRepeatedly(Command command) {
        proposeRepeatedly(command, outcome -> {});
    }

    /**
     * Proposes a command {@linkplain #proposeRepeatedly(Command) repeatedly}. {@code onEnd} gets the outcome, or null
     * if there is none, unless the leadership ends first.
     */
    void proposeRepeatedly(Command command, Consumer<@Nullable CommandOutcome> onEnd) {
        repetitionCount++;
        propose(command, new Repetition(command, onEnd, List::of));
    }

    /**
     * Proposes the command of these rows {@linkplain #proposeRepeatedly(Command) repeatedly}. If it is too long for an
     * entry, each half of the rows takes its place, and so on. Only the log knows that length: it also depends on the
     * transport.
     */
    <T> void proposeInParts(List<T> rows, Function<List<T>, Command> commandOf) {
        Repetition all = repetitionOf(List.copyOf(rows), commandOf);
        repetitionCount++;
        propose(all.command, all);
    }

    private <T> Repetition repetitionOf(List<T> rows, Function<List<T>, Command> commandOf) {
        int middle = rows.size() / 2;
        Supplier<List<Repetition>> halves = () -> middle == 0
                ? List.of()
                : List.of(
                        repetitionOf(rows.subList(0, middle), commandOf),
                        repetitionOf(rows.subList(middle, rows.size()), commandOf));
        return new Repetition(commandOf.apply(rows), outcome -> {}, halves);
    }

    /** Whether a command of {@link #proposeRepeatedly} is neither applied nor given up. */
    boolean hasRepetitions() {
        return repetitionCount > 0;
    }

    /** Passes a refusal to {@code handler} without an entry; by mailbox, like every outcome. */
    void refuse(CommandOutcome.Refused outcome, OutcomeHandler handler) {
        openCount++;
        new OutcomeListener(handler).post(new ProposalOutcome.Applied(this, handler, outcome));
    }

    /** Proposes the declined commands again, if it is time. Call it only while this server leads. */
    void repeat(long nowMs) {
        if (declined.isEmpty() || nowMs < repeatMs) {
            return;
        }
        repeatMs = nowMs + REPEAT_MS;
        declined.forEach(repetition -> waiting.add(new Waiting(repetition.command, level, repetition)));
        declined.clear();
    }

    /**
     * Drops the waiting commands of the owner's tasks when the leadership ends. They may be obsolete even if this
     * server leads again at once.
     */
    void dropOwn() {
        waiting.removeIf(waiter -> isOwn(waiter.handler()));
        dropSearch();
        declined.clear();
        repeatMs = 0;
        repetitionCount = 0;
        endedLeadershipCount++;
    }

    private void dropSearch() {
        if (admission != null) {
            admission.dropSearch();
        }
    }

    /** Proposes waiting commands, in order, once in each duty cycle; returns the amount of work. */
    int doWork() {
        return (admission != null && admission.beginCycle() ? 1 : 0) + offerAll();
    }

    /** Offers the waiting commands to the log, and returns how many need no further attempt. */
    private int offerAll() {
        int takenCount = 0;
        while (openCount < openMax && !waiting.isEmpty() && offerFirst()) {
            takenCount++;
        }
        backlogCount.setOpaque(openCount + waiting.size());
        return takenCount;
    }

    /** The proposals that waited or were in flight after the last {@link #doWork}. Any thread. */
    int backlogCount() {
        return backlogCount.getOpaque();
    }

    /** Whether the first proposal needs no further attempt: it was accepted, halved, or refused for good. */
    private boolean offerFirst() {
        if (!declined.isEmpty() && declined.getFirst().raisesLevel()) {
            Repetition raise = declined.removeFirst();
            waiting.addFirst(new Waiting(raise.command, level, raise));
        }
        Waiting next = waiting.getFirst();
        if (admission == null || !admission.decides(next.command(), next.level())) {
            return offer(next, next.command(), next.handler());
        } else if (!admission.isLeading()) {
            admission.dropSearch();
            waiting.removeFirst();
            openCount++;
            new OutcomeListener(next.handler()).onLost(NOT_LEADING);
            return true;
        }
        JobAdmission.Admitted admitted = admission.admit(next.command(), next.handler());
        return admitted != null && offer(next, admitted.command(), admitted.handler());
    }

    /** Offers {@code command} in place of the first proposal, {@code next}. */
    private boolean offer(Waiting next, Command command, OutcomeHandler handler) {
        int lengthBytes = codec.encode(command, next.level(), scratch, 0);
        openCount++;
        OutcomeHandler tracked =
                admission == null ? handler : admission.inFlight().track(command, handler);
        OutcomeHandler counted = work.track(command, tracked);
        OutcomeListener listener = new OutcomeListener(counted);
        ProposeVerdict verdict = raft.propose(scratch, 0, lengthBytes, listener);
        if (verdict != ProposeVerdict.ACCEPTED) {
            work.forget(counted);
            if (admission != null) {
                admission.inFlight().forget(tracked);
            }
            listener = new OutcomeListener(handler);
        }
        if (verdict == ProposeVerdict.BACK_PRESSURED) {
            openCount--;
            return false;
        }
        waiting.removeFirst();
        if (verdict == ProposeVerdict.ACCEPTED) {
            acceptedCount++;
            if (next.handler() instanceof Awaited open) {
                awaited.addLast(open);
            }
            return true;
        }
        if (verdict == ProposeVerdict.TOO_LARGE && next.handler() instanceof Repetition whole && whole.halve()) {
            openCount--;
            return true;
        }
        // The outcome goes by mailbox like all others: the owner may be in the middle of another action.
        if (verdict == ProposeVerdict.TOO_LARGE) {
            listener.lost(
                    Loss.REFUSED,
                    "the command takes " + lengthBytes + " bytes, more than one entry of the log may have");
        } else {
            listener.onLost(verdict == ProposeVerdict.NOT_LEADER ? NOT_LEADING : "the server is closing");
        }
        return true;
    }

    void onApplied(ProposalOutcome.Applied applied) {
        openCount--;
        applied.handler().applied(applied.outcome());
    }

    void onLost(ProposalOutcome.Lost lost) {
        openCount--;
        lost.handler().lost(lost.loss(), lost.reason());
    }

    /** Passes on only the first outcome of a command that a request waits for. */
    private final class Awaited implements OutcomeHandler {
        private final OutcomeHandler handler;
        private boolean hasEnded;

        private Awaited(OutcomeHandler handler) {
            this.handler = handler;
        }

        @Override
        public void applied(CommandOutcome outcome) {
            if (end()) {
                handler.applied(outcome);
            }
        }

        @Override
        public void lost(Loss loss, String reason) {
            if (end()) {
                handler.lost(loss, reason);
            }
        }

        /** Marks the command as ended; returns false if it had ended before. */
        private boolean end() {
            boolean isFirst = !hasEnded;
            hasEnded = true;
            while (!awaited.isEmpty() && awaited.getFirst().hasEnded) {
                awaited.removeFirst();
            }
            return isFirst;
        }
    }

    /** See {@link #proposeOnce}. */
    private final class OneShotHandler implements OutcomeHandler {
        private final Consumer<@Nullable CommandOutcome> onEnd;
        private final int leadership = endedLeadershipCount;

        private OneShotHandler(Consumer<@Nullable CommandOutcome> onEnd) {
            this.onEnd = onEnd;
        }

        @Override
        public void applied(CommandOutcome outcome) {
            end(outcome);
        }

        @Override
        public void lost(Loss loss, String reason) {
            end(null);
        }

        private void end(@Nullable CommandOutcome outcome) {
            if (leadership == endedLeadershipCount) {
                onEnd.accept(outcome);
            }
        }
    }

    /** Notes a command for {@link #repeat} if the log has certainly not accepted it. */
    private final class Repetition implements OutcomeHandler {
        private final Command command;
        private final Consumer<@Nullable CommandOutcome> onEnd;
        private final Supplier<List<Repetition>> halves; // none if the command cannot be divided
        private final int leadership = endedLeadershipCount;
        private int count;

        private Repetition(
                Command command, Consumer<@Nullable CommandOutcome> onEnd, Supplier<List<Repetition>> halves) {
            this.command = command;
            this.onEnd = onEnd;
            this.halves = halves;
        }

        /** Later commands are written and decided for the new level, so a raise stays ahead and is never given up. */
        private boolean raisesLevel() {
            return command instanceof Command.RaiseLevel;
        }

        /** Queues the halves of the command ahead of all waiting commands; returns false if it cannot be divided. */
        private boolean halve() {
            List<Repetition> parts = halves.get();
            if (parts.isEmpty()) {
                return false;
            }
            waiting.addFirst(new Waiting(parts.get(1).command, level, parts.get(1)));
            waiting.addFirst(new Waiting(parts.get(0).command, level, parts.get(0)));
            repetitionCount++;
            return true;
        }

        @Override
        public void applied(CommandOutcome outcome) {
            end(outcome);
        }

        @Override
        public void lost(Loss loss, String reason) {
            boolean isDeclined = loss == Loss.NOT_LED && leadership == endedLeadershipCount;
            if (isDeclined && raisesLevel()) {
                declined.addFirst(this);
            } else if (isDeclined && ++count <= REPETITIONS_MAX) {
                declined.add(this);
            } else {
                end(null);
            }
        }

        private void end(@Nullable CommandOutcome outcome) {
            if (leadership == endedLeadershipCount) {
                repetitionCount--;
                onEnd.accept(outcome);
            }
        }
    }

    /** Passes an outcome from the apply agent to the owner. */
    private final class OutcomeListener implements ProposalListener<CommandOutcome> {
        private final OutcomeHandler handler;

        private OutcomeListener(OutcomeHandler handler) {
            this.handler = handler;
        }

        @Override
        public void onApplied(long index, long term, CommandOutcome result) {
            post(new ProposalOutcome.Applied(Proposals.this, handler, result));
        }

        @Override
        public void onLost(String reason) {
            lost(Loss.NOT_LED, reason);
        }

        @Override
        public void onUnknown(String reason) {
            lost(Loss.UNKNOWN, reason);
        }

        private void lost(Loss loss, String reason) {
            post(new ProposalOutcome.Lost(Proposals.this, handler, loss, reason));
        }

        private void post(ProposalOutcome outcome) {
            if (!ownerMailbox.offer(outcome)) {
                throw Invariant.broken(
                        "the mailbox is full, an outcome is lost: messages, capacity",
                        ownerMailbox.waitingCount(),
                        ownerMailbox.capacityCount());
            }
        }
    }
}
