package dev.steppe.raft.node;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.core.RaftOutput.Outgoing;
import dev.steppe.raft.log.EntryCursor;
import dev.steppe.raft.message.RaftMessage;
import dev.steppe.raft.message.RaftMessage.AppendReply;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import dev.steppe.raft.message.RaftMessage.InstallSnapshotRequest;
import dev.steppe.raft.message.RaftMessageEncoder;
import dev.steppe.transport.Link;
import dev.steppe.transport.OfferVerdict;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Holds each message until everything that it depends on is durable, or in the case of entries readable, and then sends
 * it: the encoded header, followed by records copied straight from the mapped log. A message that a link does not
 * accept is lost, as on any network; the core repeats it. Holds at most {@value #HELD_MAX_COUNT} messages. Owned by the
 * consensus agent.
 */
final class MessageOutbox {
    private static final int HELD_MAX_COUNT = 1 << 11;
    private static final int SENDS_MAX_COUNT = 32;

    private static final long NOTHING_COPIED = -1;
    /** How often an entry too long for any frame is tried: a new leader learns only after a while what is committed. */
    private static final int TOO_LONG_MAX_COUNT = 10;

    private final NodeMailboxes mailboxes;
    private final TimingMonitor monitor;
    private final EntryCursor cursor;
    private final EntryValidator runs;
    private final RaftMessageEncoder encoder;
    /** Grows with the longest message. */
    private final UnsafeBuffer frame;

    private final List<Held> held = new ArrayList<>();
    private final List<Held> free = new ArrayList<>();
    private final BitSet unflushed = new BitSet(NodeMailboxes.MEMBER_ID_MAX + 1);
    /** The entries whose validated records are in the frame. */
    private long copiedPrevIndex;

    private long copiedLastIndex = NOTHING_COPIED;
    private int copiedBytes;
    private int copiedCount;
    /** The entry too long for any frame, the term in which it was to be sent, and how often that was tried. */
    private long tooLongIndex;

    private long tooLongTerm;
    private int tooLongCount;
    private @Nullable RaftMessage companion;
    private int companionTo;
    private long hardStateForced;
    private long readableIndex;
    private boolean isSilent;

    /** A copy of a message that must wait. */
    private static final class Held {
        private final AppendRequest request = new AppendRequest();
        private final AppendReply reply = new AppendReply();
        private RaftMessage message = request;
        private int toMember;
        private long afterHardState;
        private long afterForced;

        void set(Outgoing outgoing) {
            toMember = outgoing.toMember();
            afterHardState = outgoing.afterHardState();
            afterForced = outgoing.afterForced();
            RaftMessage other = outgoing.message();
            if (other instanceof AppendRequest otherRequest) {
                message = request.set(otherRequest);
            } else if (other instanceof AppendReply otherReply) {
                message = reply.set(otherReply);
            } else {
                message = other;
            }
        }
    }

    /** Reads the log: a cursor, and a validator that moves the same cursor. */
    record Source(EntryCursor cursor, EntryValidator runs) {}

    MessageOutbox(
            NodeMailboxes mailboxes, TimingMonitor watch, Source source, RaftMessageEncoder encoder, int frameBytes) {
        this.mailboxes = mailboxes;
        this.monitor = watch;
        cursor = source.cursor();
        runs = source.runs();
        this.encoder = encoder;
        frame = new UnsafeBuffer(ByteBuffer.allocateDirect(frameBytes));
    }

    /** Entries up to {@code index} are readable; decreases when entries are truncated. */
    void readable(long index) {
        if (index < readableIndex) {
            copiedLastIndex = NOTHING_COPIED;
        }
        readableIndex = index;
    }

    long readableIndex() {
        return readableIndex;
    }

    void hardStateForced(long sequence) {
        hardStateForced = sequence;
    }

    long hardStateForced() {
        return hardStateForced;
    }

    /** Sends a message of the core's output now, or keeps a copy until its conditions are met. */
    void put(Outgoing outgoing, RaftCore core) {
        if (mayLeave(outgoing.message(), outgoing.afterHardState(), outgoing.afterForced(), core)) {
            send(outgoing.message(), outgoing.toMember());
            return;
        }
        if (held.size() == HELD_MAX_COUNT) {
            // The disk hangs. Peers repeat their requests; a later reply is more recent than one held here.
            mailboxes.unsentMessageCount.incrementAndGet();
            return;
        }
        Held entry = free.isEmpty() ? new Held() : free.remove(free.size() - 1);
        entry.set(outgoing);
        held.add(entry);
    }

    /** As {@link #send}, over the given link; lost if the link does not accept it now. */
    void sendOver(Link link, RaftMessage message) {
        if (!isSilent && !mailboxes.failStop.isStopped()) {
            copiedLastIndex = NOTHING_COPIED;
            link.offer(frame, 0, encoder.encode(message, frame, 0));
        }
    }

    /**
     * As {@link #send}, but together with the next message to that member, at the latest a heartbeat: sent alone, a few
     * bytes would cost a TLS record. At most one message is held; adding another sends both at once.
     */
    void sendAlong(RaftMessage message, int toMember) {
        RaftMessage earlier = companion;
        int earlierTo = companionTo;
        companion = message;
        companionTo = toMember;
        if (earlier != null) {
            send(earlier, earlierTo);
        }
    }

    /** Highest message version that the link to that member supports; -1 if there is no link. */
    int peerVersion(int memberId) {
        Link link = memberId > 0 ? mailboxes.links.get(memberId) : null;
        return link == null ? -1 : link.peerVersion();
    }

    /** Sends the messages whose conditions are met, in their order; returns how many left the outbox. */
    int release(RaftCore core) {
        int keptCount = 0;
        int heldCount = held.size();
        for (int i = 0; i < heldCount; i++) {
            Held entry = held.get(i);
            boolean isVoid = entry.message instanceof AppendRequest request && !isOfThisLeadership(request, core);
            if (!isVoid && !mayLeave(entry.message, entry.afterHardState, entry.afterForced, core)) {
                held.set(keptCount++, entry);
                continue;
            }
            if (!isVoid) {
                send(entry.message, entry.toMember);
            }
            free.add(entry);
        }
        for (int i = heldCount - 1; i >= keptCount; i--) {
            held.remove(i);
        }
        return heldCount - keptCount;
    }

    /** Flushes everything sent in this duty cycle. */
    void flush() {
        for (int id = unflushed.nextSetBit(0); id >= 0; id = unflushed.nextSetBit(id + 1)) {
            Link link = mailboxes.links.get(id);
            if (link != null && !mailboxes.failStop.isStopped()) {
                link.flush();
            }
        }
        unflushed.clear();
    }

    /** Discards everything: this member sends nothing more. */
    void silence() {
        held.clear();
        isSilent = true;
    }

    void close() {
        cursor.close();
    }

    private boolean mayLeave(RaftMessage message, long afterHardState, long afterForced, RaftCore core) {
        boolean isReadable = !(message instanceof AppendRequest request)
                || request.entryCount() == 0
                || (request.lastIndex() <= readableIndex && isOfThisLeadership(request, core));
        return isReadable && hardStateForced >= afterHardState && core.forcedIndex() >= afterForced;
    }

    /**
     * Whether this member still leads the term of {@code request}. An append of an earlier leadership may name entries
     * that have been truncated since.
     */
    private static boolean isOfThisLeadership(AppendRequest request, RaftCore core) {
        return core.role() == Role.LEADER && core.term() == request.term();
    }

    /**
     * Sends a message now. Its term must be on the disk, and it must depend on nothing else that has yet to become
     * durable.
     */
    void send(RaftMessage message, int toMember) {
        Link link = mailboxes.links.get(toMember);
        if (link == null || isSilent || mailboxes.failStop.isStopped()) {
            mailboxes.unsentMessageCount.incrementAndGet();
            return;
        }
        if (message instanceof InstallSnapshotRequest request) {
            // The snapshot agent attaches the bytes and sends the chunk. Some capacity is kept for the request to
            // restore the state, which must not be lost.
            if (mailboxes.snapshotRequests.waitingCount() >= SENDS_MAX_COUNT
                    || !mailboxes.snapshotRequests.offer(new SnapshotRequest.Send(request, toMember))) {
                mailboxes.unsentMessageCount.incrementAndGet();
            }
            return;
        }
        if (message instanceof AppendRequest request && request.entryCount() > 0) {
            if (!sendRun(request, link, toMember)) {
                return;
            }
        } else {
            copiedLastIndex = NOTHING_COPIED;
            offer(message, encoder.encode(message, frame, 0), link, toMember);
        }
        RaftMessage along = companion;
        if (along != null && companionTo == toMember) {
            companion = null;
            send(along, toMember);
        }
    }

    /** Sends entries, in several frames if one is too small; false if the first frame cannot be built. */
    private boolean sendRun(AppendRequest request, Link link, int toMember) {
        long lastIndex = request.lastIndex();
        int length = encodeWithEntries(request, link.frameMaxBytes());
        if (length < 0) {
            mailboxes.unsentMessageCount.incrementAndGet();
            return false;
        }
        while (offer(request, length, link, toMember) && request.lastIndex() < lastIndex) {
            int restCount = (int) (lastIndex - request.lastIndex());
            request.after(request.lastIndex(), request.entryTerm(), request.commitIndex())
                    .entries(request.entryTerm(), restCount, 0);
            length = encodeWithEntries(request, link.frameMaxBytes());
            if (length < 0) {
                mailboxes.unsentMessageCount.incrementAndGet();
                break; // The follower's reply states where to continue.
            }
        }
        return true;
    }

    private boolean offer(RaftMessage message, int length, Link link, int toMember) {
        unflushed.set(toMember);
        if (link.offer(frame, 0, length) != OfferVerdict.SENT) {
            mailboxes.unsentMessageCount.incrementAndGet();
            return false;
        }
        if (message instanceof AppendRequest request) {
            monitor.requestSent(toMember, request.roundId());
        }
        return true;
    }

    /**
     * Returns the length of the frame; if the entries together are too long, it holds the first of them. Returns -1 if
     * some of the entries are no longer in the log, which the core does not know yet, or if the first does not fit into
     * any frame; also -1, and this member stops, if the log no longer contains what was written. Entries that the
     * previous frame carried to another follower are copied and validated only once.
     */
    private int encodeWithEntries(AppendRequest request, int frameMaxBytes) {
        // The header of an append has a fixed length; it is written twice because it states the size of the entries.
        int headBytes = encoder.encode(request, frame, 0);
        boolean isCopied = request.prevIndex() == copiedPrevIndex
                && request.lastIndex() == copiedLastIndex
                && headBytes + copiedBytes <= frameMaxBytes;
        if (!isCopied) {
            copiedLastIndex = NOTHING_COPIED;
            long wantedLastIndex = request.lastIndex();
            if (!runs.begins(request, readableIndex) || !copiesEntries(request, headBytes, frameMaxBytes)) {
                return -1;
            }
            request.entries(request.entryTerm(), copiedCount, copiedBytes);
            if (!runs.isValid(request, frame, headBytes)) {
                mailboxes.faults.offer(
                        new OperatingFault("entries " + (request.prevIndex() + 1) + " to " + request.lastIndex()
                                + " of this log are not what was written; check the disk."
                                + " The group continues without this server"));
                return -1;
            }
            if (headBytes + copiedBytes > frameMaxBytes) {
                tooLong(request, headBytes + copiedBytes, frameMaxBytes);
                return -1;
            }
            copiedPrevIndex = request.prevIndex();
            copiedLastIndex = wantedLastIndex;
        }
        request.entries(request.entryTerm(), copiedCount, copiedBytes);
        encoder.encode(request, frame, 0);
        return headBytes + copiedBytes;
    }

    /** Copies the first entry and as many more as fit into the frame; false if one of them is no longer in the log. */
    private boolean copiesEntries(AppendRequest request, int startOffset, int frameMaxBytes) {
        int offset = startOffset;
        copiedCount = 0;
        for (long index = request.prevIndex() + 1; index <= request.lastIndex(); index++) {
            if (!cursor.moveTo(index, readableIndex)) {
                return false;
            }
            // A damaged length may reach beyond the segment; validating the copy detects it.
            int segmentRestBytes = cursor.buffer().capacity() - cursor.recordOffset();
            int recordBytes = Math.min(cursor.recordBytes(), segmentRestBytes);
            if (copiedCount > 0 && recordBytes > frameMaxBytes - offset) {
                break;
            }
            if (recordBytes > frame.capacity() - offset) {
                growFrame(offset, offset + recordBytes);
            }
            frame.putBytes(offset, cursor.buffer(), cursor.recordOffset(), recordBytes);
            offset += recordBytes;
            copiedCount++;
        }
        copiedBytes = offset - startOffset;
        return true;
    }

    private void growFrame(int keptBytes, int neededBytes) {
        ByteBuffer larger = ByteBuffer.allocateDirect(BitUtil.findNextPositivePowerOfTwo(neededBytes));
        new UnsafeBuffer(larger).putBytes(0, frame, 0, keptBytes);
        frame.wrap(larger);
    }

    /**
     * Handles an entry that is too long for any frame. The entry dates from a time when this transport carried longer
     * frames, or when no other member needed it. If it is committed, only a follower that lacks it must wait for a
     * snapshot. If it is not, nothing after it can be committed while this member leads.
     */
    private void tooLong(AppendRequest request, int neededBytes, int frameMaxBytes) {
        long index = request.prevIndex() + 1;
        boolean isNew = index != tooLongIndex || request.term() != tooLongTerm;
        tooLongIndex = index;
        tooLongTerm = request.term();
        tooLongCount = isNew ? 1 : tooLongCount + 1;
        String message = "entry " + index + " needs a frame of " + neededBytes + " bytes, and this transport carries "
                + frameMaxBytes + "; raise its frameMaxBytes on every member";
        if (index > request.commitIndex() && tooLongCount == TOO_LONG_MAX_COUNT) {
            mailboxes.faults.offer(
                    new OperatingFault(message + ". The group continues without this server and the entry"));
        } else if (isNew) {
            System.getLogger("dev.steppe")
                    .log(System.Logger.Level.WARNING, message + ", or take a snapshot that includes the entry");
        }
    }
}
