package dev.steppe.sim;

import dev.steppe.check.ClientChecker;
import dev.steppe.check.InvariantViolated;
import dev.steppe.fault.Coverage;
import dev.steppe.fault.CoverageMark;
import dev.steppe.raft.api.ProposalListener;
import dev.steppe.raft.api.ReadListener;
import dev.steppe.raft.api.SessionListener;
import dev.steppe.raft.api.SessionOpening;

/**
 * A request from a client to a member; passes the response to the checkers. It is answered at most once: never if the
 * member dies, and possibly long after the client has given up.
 */
abstract sealed class ClientRequest {
    private final Requester requester;
    private final SimMember target;
    private final long floor;
    private boolean isAnswered;
    private boolean isOver;

    /** The client that sent the request. */
    interface Requester {
        ClientChecker checker();

        Coverage coverage();

        /** The client may continue; called at most once per request. */
        void goOn(ClientRequest clientRequest);
    }

    private ClientRequest(Requester requester, SimMember target, long floor) {
        this.requester = requester;
        this.target = target;
        this.floor = floor;
    }

    /** The client stops waiting; returns whether it was still waiting. */
    boolean giveUp() {
        boolean wasWaiting = !isOver;
        isOver = true;
        return wasWaiting;
    }

    SimMember target() {
        return target;
    }

    ClientChecker checker() {
        return requester.checker();
    }

    long floor() {
        return floor;
    }

    void answered(CoverageMark mark) {
        if (mark != CoverageMark.COMMAND_ACKNOWLEDGED && mark != CoverageMark.READ_ANSWERED) {
            requester.coverage().met(mark); // The checker counts these two.
        }
        if (isAnswered) {
            throw new InvariantViolated("C3", "a client was answered twice: " + this);
        }
        isAnswered = true;
    }

    void noteTransfer() {
        if (target.isUp() && target.node().inspection().core().transferTargetId() != 0) {
            requester.coverage().met(CoverageMark.TRANSFER_HELD_OFF);
        }
    }

    void goOn() {
        if (target.wasFull && isAnswered) {
            target.wasFull = false;
            requester.coverage().met(CoverageMark.DISK_FULL_RESUMED);
        }
        if (giveUp()) {
            requester.goOn(this);
        }
    }

    /** A command outside a session; never repeated. */
    static final class Command extends ClientRequest implements ProposalListener<Long> {
        private final long id;

        Command(Requester requester, SimMember target, long id) {
            super(requester, target, requester.checker().floor());
            this.id = id;
        }

        @Override
        public void onApplied(long index, long term, Long result) {
            answered(CoverageMark.COMMAND_ACKNOWLEDGED);
            checker().acknowledged(id, index, result, floor());
            goOn();
        }

        @Override
        public void onLost(String reason) {
            answered(CoverageMark.COMMAND_LOST);
            noteTransfer();
            checker().lost(id);
            goOn();
        }

        @Override
        public void onUnknown(String reason) {
            answered(CoverageMark.COMMAND_UNKNOWN);
            goOn();
        }

        @Override
        public String toString() {
            return "command " + id;
        }
    }

    /** The first or a repeated attempt of a command in a session. */
    static final class Attempt extends ClientRequest implements SessionListener<Long> {
        private final Session session;
        private final long id;

        Attempt(Requester requester, SimMember target, Session session) {
            super(requester, target, session.floor);
            this.session = session;
            id = session.commandId;
        }

        @Override
        public void onApplied(long index, long term, Long result) {
            answered(CoverageMark.COMMAND_ACKNOWLEDGED);
            checker().acknowledged(id, index, result, floor());
            session.decided(id);
            goOn();
        }

        @Override
        public void onDuplicate(long originalIndex) {
            answered(CoverageMark.COMMAND_DUPLICATE);
            if (session.commandId == id) {
                // The original's index is known exactly as long as it is the session's last command.
                checker().repeated(id, originalIndex, floor());
            }
            session.decided(id);
            goOn();
        }

        @Override
        public void onExpired() {
            answered(CoverageMark.SESSION_EXPIRED);
            session.expired();
            goOn();
        }

        @Override
        public void onLost(String reason) {
            answered(CoverageMark.COMMAND_LOST);
            goOn();
        }

        @Override
        public void onUnknown(String reason) {
            answered(CoverageMark.COMMAND_UNKNOWN);
            goOn();
        }

        @Override
        public String toString() {
            return "command " + id + " of a session";
        }
    }

    /** A request to open a session. */
    static final class Opening extends ClientRequest implements SessionOpening {
        private final Session session;

        Opening(Requester requester, SimMember target, Session session) {
            super(requester, target, 0);
            this.session = session;
        }

        @Override
        public void onOpened(long sessionId) {
            answered(CoverageMark.SESSION_OPENED);
            session.opened(sessionId);
            goOn();
        }

        @Override
        public void onLost(String reason) {
            answered(CoverageMark.COMMAND_LOST);
            goOn();
        }

        @Override
        public void onUnknown(String reason) {
            answered(CoverageMark.COMMAND_UNKNOWN);
            goOn();
        }
    }

    /** A linearizable read. */
    static final class Read extends ClientRequest implements ReadListener {
        Read(Requester requester, SimMember target) {
            super(requester, target, requester.checker().floor());
        }

        @Override
        public void onReadable(long appliedIndex) {
            answered(CoverageMark.READ_ANSWERED);
            AppendListMachine machine = target().machine();
            checker().read(target().id, machine.lastIndex(), machine.stateHash(), floor());
            goOn();
        }

        @Override
        public void onRefused(String reason) {
            answered(CoverageMark.READ_REFUSED);
            goOn();
        }

        @Override
        public String toString() {
            return "read at member " + target().id;
        }
    }

    /**
     * A client's session. It has one command in flight, which is repeated under the same number until its outcome is
     * known.
     */
    static final class Session {
        private long id;
        private long sequence;
        private long commandId;
        private long floor;

        /** 0 if no session is open. */
        long id() {
            return id;
        }

        long sequence() {
            return sequence;
        }

        long commandId() {
            return commandId;
        }

        boolean isUndecided() {
            return commandId != 0;
        }

        /** Starts the next command. */
        void begin(long newCommandId, long newFloor) {
            sequence++;
            commandId = newCommandId;
            floor = newFloor;
        }

        private void opened(long newId) {
            if (id == 0) {
                id = newId;
                sequence = 0;
                commandId = 0;
            }
        }

        private void decided(long decidedId) {
            if (commandId == decidedId) {
                commandId = 0;
            }
        }

        private void expired() {
            id = 0;
            commandId = 0;
        }
    }
}
