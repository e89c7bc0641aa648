package dev.steppe.raft.message;

import dev.steppe.base.Invariant;
import dev.steppe.raft.message.RaftMessage.AppendReply;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import dev.steppe.raft.message.RaftMessage.ApplyLag;
import dev.steppe.raft.message.RaftMessage.BootstrapReply;
import dev.steppe.raft.message.RaftMessage.BootstrapRequest;
import dev.steppe.raft.message.RaftMessage.ElectionTimeoutReport;
import dev.steppe.raft.message.RaftMessage.HashMismatch;
import dev.steppe.raft.message.RaftMessage.HashReport;
import dev.steppe.raft.message.RaftMessage.InstallSnapshotReply;
import dev.steppe.raft.message.RaftMessage.InstallSnapshotRequest;
import dev.steppe.raft.message.RaftMessage.Removal;
import dev.steppe.raft.message.RaftMessage.Sender;
import dev.steppe.raft.message.RaftMessage.TimeoutNow;
import dev.steppe.raft.message.RaftMessage.VoteReply;
import dev.steppe.raft.message.RaftMessage.VoteRequest;
import dev.steppe.raft.message.sbe.AppendReplyDecoder;
import dev.steppe.raft.message.sbe.AppendRequestDecoder;
import dev.steppe.raft.message.sbe.ApplyLagDecoder;
import dev.steppe.raft.message.sbe.BootstrapReplyDecoder;
import dev.steppe.raft.message.sbe.BootstrapRequestDecoder;
import dev.steppe.raft.message.sbe.ElectionTimeoutReportDecoder;
import dev.steppe.raft.message.sbe.HashMismatchDecoder;
import dev.steppe.raft.message.sbe.HashReportDecoder;
import dev.steppe.raft.message.sbe.InstallSnapshotReplyDecoder;
import dev.steppe.raft.message.sbe.InstallSnapshotRequestDecoder;
import dev.steppe.raft.message.sbe.KindHashReportDecoder;
import dev.steppe.raft.message.sbe.MessageHeaderDecoder;
import dev.steppe.raft.message.sbe.RemovalDecoder;
import dev.steppe.raft.message.sbe.SenderDecoder;
import dev.steppe.raft.message.sbe.TimeoutNowDecoder;
import dev.steppe.raft.message.sbe.VoteReplyDecoder;
import dev.steppe.raft.message.sbe.VoteRequestDecoder;
import dev.steppe.raft.message.sbe.YesNo;
import dev.steppe.raft.quorum.Membership;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes messages of one group and checks everything that can be checked without the log. Appends and their replies
 * are decoded into objects that the next frame overwrites. Belongs to one owner; decoding those two allocates nothing.
 */
public final class RaftMessageDecoder {
    /** Result of decoding a frame. */
    public enum Verdict {
        /** Valid; see {@link #message()}. */
        DECODED,
        /** Unknown schema or block length, a wrong total length, or an impossible value. */
        MALFORMED,
        /** From a later build: an unknown template or schema version. */
        UNSUPPORTED,
        /** Valid, but of another group. */
        OTHER_CLUSTER
    }

    /**
     * Greatest accepted term. Elections can never reach it one by one, and a term near the maximum would leave none for
     * later elections.
     */
    static final long TERM_MAX = 1L << 62;

    private final long clusterId;
    private final int entryHeaderBytes;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final VoteRequestDecoder voteRequest = new VoteRequestDecoder();
    private final VoteReplyDecoder voteReply = new VoteReplyDecoder();
    private final AppendRequestDecoder appendRequest = new AppendRequestDecoder();
    private final AppendReplyDecoder appendReply = new AppendReplyDecoder();
    private final TimeoutNowDecoder timeoutNow = new TimeoutNowDecoder();
    private final InstallSnapshotRequestDecoder installSnapshotRequest = new InstallSnapshotRequestDecoder();
    private final InstallSnapshotReplyDecoder installSnapshotReply = new InstallSnapshotReplyDecoder();
    private final HashReportDecoder hashReport = new HashReportDecoder();
    private final KindHashReportDecoder kindHashReport = new KindHashReportDecoder();
    private final HashMismatchDecoder hashMismatch = new HashMismatchDecoder();
    private final ElectionTimeoutReportDecoder electionTimeoutReport = new ElectionTimeoutReportDecoder();
    private final BootstrapRequestDecoder bootstrapRequest = new BootstrapRequestDecoder();
    private final BootstrapReplyDecoder bootstrapReply = new BootstrapReplyDecoder();
    private final ApplyLagDecoder applyLag = new ApplyLagDecoder();
    private final RemovalDecoder removal = new RemovalDecoder();
    private final AppendRequest requestCell = new AppendRequest();
    private final AppendReply replyCell = new AppendReply();
    private int bytesOffset;
    private @Nullable RaftMessage message;

    /**
     * Creates a decoder for the group {@code clusterId}, whose entry records have at least {@code entryHeaderBytes}
     * bytes.
     */
    public RaftMessageDecoder(long clusterId, int entryHeaderBytes) {
        this.clusterId = clusterId;
        this.entryHeaderBytes = entryHeaderBytes;
    }

    /** Decodes exactly one message from {@code length} bytes at {@code offset}. */
    public Verdict decode(DirectBuffer buffer, int offset, int length) {
        message = null;
        if (length < MessageHeaderDecoder.ENCODED_LENGTH) {
            return Verdict.MALFORMED;
        }
        header.wrap(buffer, offset);
        if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID) {
            return Verdict.MALFORMED;
        }
        if (header.version() != MessageHeaderDecoder.SCHEMA_VERSION) {
            return Verdict.UNSUPPORTED;
        }
        int bodyOffset = offset + MessageHeaderDecoder.ENCODED_LENGTH;
        int bodyBytes = length - MessageHeaderDecoder.ENCODED_LENGTH;
        return switch (header.templateId()) {
            case AppendRequestDecoder.TEMPLATE_ID -> decodeAppendRequest(buffer, bodyOffset, bodyBytes);
            case AppendReplyDecoder.TEMPLATE_ID -> decodeAppendReply(buffer, bodyOffset, bodyBytes);
            case VoteRequestDecoder.TEMPLATE_ID -> decodeVoteRequest(buffer, bodyOffset, bodyBytes);
            case VoteReplyDecoder.TEMPLATE_ID -> decodeVoteReply(buffer, bodyOffset, bodyBytes);
            case TimeoutNowDecoder.TEMPLATE_ID -> decodeTimeoutNow(buffer, bodyOffset, bodyBytes);
            case InstallSnapshotRequestDecoder.TEMPLATE_ID ->
                decodeInstallSnapshotRequest(buffer, bodyOffset, bodyBytes);
            case InstallSnapshotReplyDecoder.TEMPLATE_ID -> decodeInstallSnapshotReply(buffer, bodyOffset, bodyBytes);
            case HashReportDecoder.TEMPLATE_ID -> decodeHashReport(buffer, bodyOffset, bodyBytes);
            case KindHashReportDecoder.TEMPLATE_ID -> decodeKindHashReport(buffer, bodyOffset, bodyBytes);
            case HashMismatchDecoder.TEMPLATE_ID -> decodeHashMismatch(buffer, bodyOffset, bodyBytes);
            case ElectionTimeoutReportDecoder.TEMPLATE_ID -> decodeElectionTimeoutReport(buffer, bodyOffset, bodyBytes);
            case BootstrapRequestDecoder.TEMPLATE_ID -> decodeBootstrapRequest(buffer, bodyOffset, bodyBytes);
            case BootstrapReplyDecoder.TEMPLATE_ID -> decodeBootstrapReply(buffer, bodyOffset, bodyBytes);
            case ApplyLagDecoder.TEMPLATE_ID -> decodeApplyLag(buffer, bodyOffset, bodyBytes);
            case RemovalDecoder.TEMPLATE_ID -> decodeRemoval(buffer, bodyOffset, bodyBytes);
            default -> Verdict.UNSUPPORTED;
        };
    }

    /** The message of the last frame; only after DECODED. Appends and replies are valid until the next frame. */
    public RaftMessage message() {
        if (message == null) {
            throw Invariant.broken("no message was decoded: template", header.templateId());
        }
        return message;
    }

    /**
     * Offset in the buffer of the entry records of the last append, or of the chunk of the last
     * {@link InstallSnapshotRequest}.
     */
    public int bytesOffset() {
        return bytesOffset;
    }

    private boolean hasExactly(int blockLength, int bodyBytes) {
        return header.blockLength() == blockLength && bodyBytes == blockLength;
    }

    private Verdict decodeAppendRequest(DirectBuffer buffer, int bodyOffset, int bodyBytes) {
        int fixedBytes = AppendRequestDecoder.BLOCK_LENGTH + AppendRequestDecoder.entriesHeaderLength();
        if (header.blockLength() != AppendRequestDecoder.BLOCK_LENGTH || bodyBytes < fixedBytes) {
            return Verdict.MALFORMED;
        }
        appendRequest.wrap(buffer, bodyOffset, AppendRequestDecoder.BLOCK_LENGTH, AppendRequestDecoder.SCHEMA_VERSION);
        int entryBytes = buffer.getInt(appendRequest.limit(), AppendRequestDecoder.BYTE_ORDER);
        if (entryBytes != bodyBytes - fixedBytes) {
            return Verdict.MALFORMED;
        }
        bytesOffset = bodyOffset + fixedBytes;
        SenderDecoder sender = appendRequest.sender();
        requestCell
                .from(sender.memberId(), sender.directoryId(), sender.incarnation(), sender.term())
                .after(appendRequest.prevIndex(), appendRequest.prevTerm(), appendRequest.commitIndex())
                .entries(appendRequest.entryTerm(), appendRequest.entryCount(), entryBytes)
                .to(appendRequest.toIncarnation(), appendRequest.settledRaw() == YesNo.YES.value())
                .round(appendRequest.roundId());
        return checked(sender, requestCell, isYesNo(appendRequest.settledRaw()) && isPossible(requestCell));
    }

    private boolean isPossible(AppendRequest request) {
        long prevIndex = request.prevIndex();
        boolean prevPossible = prevIndex >= 0
                && prevIndex < Long.MAX_VALUE - Integer.MAX_VALUE
                && request.prevTerm() >= 0
                && (prevIndex == 0) == (request.prevTerm() == 0)
                && request.prevTerm() <= request.term();
        boolean noEntries = request.entryCount() == 0 && request.entryTerm() == 0 && request.entryBytes() == 0;
        boolean someEntries = request.entryCount() > 0
                && request.entryTerm() > 0
                && request.entryTerm() >= request.prevTerm()
                && request.entryTerm() <= request.term()
                && request.entryBytes() >= (long) request.entryCount() * entryHeaderBytes;
        boolean numbersPossible = request.commitIndex() >= 0 && request.roundId() >= 0 && request.toIncarnation() >= 0;
        return prevPossible && (noEntries || someEntries) && numbersPossible;
    }

    private Verdict decodeAppendReply(DirectBuffer buffer, int bodyOffset, int bodyBytes) {
        if (!hasExactly(AppendReplyDecoder.BLOCK_LENGTH, bodyBytes)) {
            return Verdict.MALFORMED;
        }
        appendReply.wrap(buffer, bodyOffset, AppendReplyDecoder.BLOCK_LENGTH, AppendReplyDecoder.SCHEMA_VERSION);
        SenderDecoder sender = appendReply.sender();
        replyCell
                .from(
                        sender.memberId(),
                        sender.directoryId(),
                        sender.incarnation(),
                        sender.term(),
                        appendReply.requesterIncarnation())
                .counting(appendReply.countsRaw() == YesNo.YES.value())
                .round(appendReply.roundId());
        if (appendReply.acceptedRaw() == YesNo.YES.value()) {
            replyCell.accepting(appendReply.matchIndex(), appendReply.storedIndex());
        } else {
            replyCell.refusing(appendReply.refusedPrevIndex(), appendReply.conflictIndex(), appendReply.conflictTerm());
        }
        return checked(sender, replyCell, isPossibleReply());
    }

    private boolean isPossibleReply() {
        long matchIndex = appendReply.matchIndex();
        long storedIndex = appendReply.storedIndex();
        long refusedPrevIndex = appendReply.refusedPrevIndex();
        long conflictIndex = appendReply.conflictIndex();
        long conflictTerm = appendReply.conflictTerm();
        if (appendReply.roundId() < 0 || !isYesNo(appendReply.countsRaw())) {
            return false;
        }
        if (appendReply.acceptedRaw() == YesNo.YES.value()) {
            boolean hintAbsent = refusedPrevIndex == 0 && conflictIndex == 0 && conflictTerm == 0;
            return hintAbsent && matchIndex >= 0 && storedIndex >= matchIndex;
        }
        return appendReply.acceptedRaw() == YesNo.NO.value()
                && matchIndex == 0
                && storedIndex == 0
                && conflictTerm >= 0
                && conflictIndex >= 1
                && refusedPrevIndex >= conflictIndex;
    }

    private Verdict decodeVoteRequest(DirectBuffer buffer, int bodyOffset, int bodyBytes) {
        if (!hasExactly(VoteRequestDecoder.BLOCK_LENGTH, bodyBytes)) {
            return Verdict.MALFORMED;
        }
        voteRequest.wrap(buffer, bodyOffset, VoteRequestDecoder.BLOCK_LENGTH, VoteRequestDecoder.SCHEMA_VERSION);
        long lastIndex = voteRequest.lastIndex();
        long lastTerm = voteRequest.lastTerm();
        boolean preVote = voteRequest.preVoteRaw() == YesNo.YES.value();
        boolean transfer = voteRequest.transferRaw() == YesNo.YES.value();
        boolean possible = isYesNo(voteRequest.preVoteRaw())
                && isYesNo(voteRequest.transferRaw())
                && !(preVote && transfer)
                && voteRequest.ballotId() > 0
                && lastIndex >= 0
                && lastTerm >= 0
                && (lastIndex == 0) == (lastTerm == 0);
        SenderDecoder sender = voteRequest.sender();
        RaftMessage request =
                new VoteRequest(senderOf(sender), preVote, transfer, voteRequest.ballotId(), lastIndex, lastTerm);
        return checked(sender, request, possible && lastTerm <= sender.term());
    }

    private Verdict decodeVoteReply(DirectBuffer buffer, int bodyOffset, int bodyBytes) {
        if (!hasExactly(VoteReplyDecoder.BLOCK_LENGTH, bodyBytes)) {
            return Verdict.MALFORMED;
        }
        voteReply.wrap(buffer, bodyOffset, VoteReplyDecoder.BLOCK_LENGTH, VoteReplyDecoder.SCHEMA_VERSION);
        SenderDecoder sender = voteReply.sender();
        RaftMessage reply = new VoteReply(
                senderOf(sender),
                voteReply.requesterIncarnation(),
                voteReply.ballotId(),
                voteReply.grantedRaw() == YesNo.YES.value(),
                voteReply.quarantinedRaw() == YesNo.YES.value());
        boolean possible = isYesNo(voteReply.grantedRaw())
                && isYesNo(voteReply.quarantinedRaw())
                && !(voteReply.grantedRaw() == YesNo.YES.value() && voteReply.quarantinedRaw() == YesNo.YES.value());
        return checked(sender, reply, possible && voteReply.ballotId() > 0);
    }

    private Verdict decodeTimeoutNow(DirectBuffer buffer, int bodyOffset, int bodyBytes) {
        if (!hasExactly(TimeoutNowDecoder.BLOCK_LENGTH, bodyBytes)) {
            return Verdict.MALFORMED;
        }
        timeoutNow.wrap(buffer, bodyOffset, TimeoutNowDecoder.BLOCK_LENGTH, TimeoutNowDecoder.SCHEMA_VERSION);
        SenderDecoder sender = timeoutNow.sender();
        return checked(sender, new TimeoutNow(senderOf(sender)), true);
    }

    private Verdict decodeInstallSnapshotRequest(DirectBuffer buffer, int bodyOffset, int bodyBytes) {
        int fixedBytes = InstallSnapshotRequestDecoder.BLOCK_LENGTH + InstallSnapshotRequestDecoder.pieceHeaderLength();
        if (header.blockLength() != InstallSnapshotRequestDecoder.BLOCK_LENGTH || bodyBytes < fixedBytes) {
            return Verdict.MALFORMED;
        }
        installSnapshotRequest.wrap(
                buffer,
                bodyOffset,
                InstallSnapshotRequestDecoder.BLOCK_LENGTH,
                InstallSnapshotRequestDecoder.SCHEMA_VERSION);
        int chunkBytes = buffer.getInt(installSnapshotRequest.limit(), InstallSnapshotRequestDecoder.BYTE_ORDER);
        if (chunkBytes != bodyBytes - fixedBytes) {
            return Verdict.MALFORMED;
        }
        bytesOffset = bodyOffset + fixedBytes;
        SenderDecoder sender = installSnapshotRequest.sender();
        InstallSnapshotRequest request = new InstallSnapshotRequest(
                senderOf(sender),
                installSnapshotRequest.snapshotIndex(),
                installSnapshotRequest.snapshotTerm(),
                installSnapshotRequest.totalBytes(),
                installSnapshotRequest.offsetBytes(),
                chunkBytes);
        return checked(sender, request, isPossible(request));
    }

    private static boolean isPossible(InstallSnapshotRequest request) {
        boolean placePossible = request.snapshotIndex() >= 1
                && request.snapshotIndex() < Long.MAX_VALUE - Integer.MAX_VALUE
                && request.snapshotTerm() >= 1
                && request.snapshotTerm() <= request.term();
        // Subtraction, because the sum of two large invalid values could overflow and pass.
        return placePossible
                && request.chunkBytes() >= 1
                && request.offsetBytes() >= 0
                && request.offsetBytes() <= request.totalBytes() - request.chunkBytes();
    }

    private Verdict decodeInstallSnapshotReply(DirectBuffer buffer, int bodyOffset, int bodyBytes) {
        if (!hasExactly(InstallSnapshotReplyDecoder.BLOCK_LENGTH, bodyBytes)) {
            return Verdict.MALFORMED;
        }
        installSnapshotReply.wrap(
                buffer,
                bodyOffset,
                InstallSnapshotReplyDecoder.BLOCK_LENGTH,
                InstallSnapshotReplyDecoder.SCHEMA_VERSION);
        SenderDecoder sender = installSnapshotReply.sender();
        InstallSnapshotReply reply = new InstallSnapshotReply(
                senderOf(sender),
                installSnapshotReply.requesterIncarnation(),
                installSnapshotReply.snapshotIndex(),
                installSnapshotReply.nextOffsetBytes(),
                installSnapshotReply.doneRaw() == YesNo.YES.value());
        boolean possible =
                isYesNo(installSnapshotReply.doneRaw()) && reply.snapshotIndex() >= 1 && reply.nextOffsetBytes() >= 0;
        return checked(sender, reply, possible);
    }

    private Verdict decodeHashReport(DirectBuffer buffer, int bodyOffset, int bodyBytes) {
        if (!hasExactly(HashReportDecoder.BLOCK_LENGTH, bodyBytes)) {
            return Verdict.MALFORMED;
        }
        hashReport.wrap(buffer, bodyOffset, HashReportDecoder.BLOCK_LENGTH, HashReportDecoder.SCHEMA_VERSION);
        SenderDecoder sender = hashReport.sender();
        RaftMessage report = new HashReport(senderOf(sender), hashReport.index(), hashReport.stateHash());
        return checked(sender, report, hashReport.index() >= 1);
    }

    private Verdict decodeKindHashReport(DirectBuffer buffer, int bodyOffset, int bodyBytes) {
        if (!hasExactly(KindHashReportDecoder.BLOCK_LENGTH, bodyBytes)) {
            return Verdict.MALFORMED;
        }
        kindHashReport.wrap(
                buffer, bodyOffset, KindHashReportDecoder.BLOCK_LENGTH, KindHashReportDecoder.SCHEMA_VERSION);
        SenderDecoder sender = kindHashReport.sender();
        HashReport report = new HashReport(
                senderOf(sender), kindHashReport.index(), kindHashReport.stateHash(), kindHashReport.hashKind());
        return checked(sender, report, report.index() >= 1 && report.hashKind() != 0);
    }

    private Verdict decodeHashMismatch(DirectBuffer buffer, int bodyOffset, int bodyBytes) {
        if (!hasExactly(HashMismatchDecoder.BLOCK_LENGTH, bodyBytes)) {
            return Verdict.MALFORMED;
        }
        hashMismatch.wrap(buffer, bodyOffset, HashMismatchDecoder.BLOCK_LENGTH, HashMismatchDecoder.SCHEMA_VERSION);
        SenderDecoder sender = hashMismatch.sender();
        RaftMessage verdict = new HashMismatch(
                senderOf(sender),
                hashMismatch.requesterIncarnation(),
                hashMismatch.index(),
                hashMismatch.majorityHash(),
                hashMismatch.reportedHash());
        boolean possible = hashMismatch.index() >= 1 && hashMismatch.majorityHash() != hashMismatch.reportedHash();
        return checked(sender, verdict, possible);
    }

    private Verdict decodeElectionTimeoutReport(DirectBuffer buffer, int bodyOffset, int bodyBytes) {
        if (!hasExactly(ElectionTimeoutReportDecoder.BLOCK_LENGTH, bodyBytes)) {
            return Verdict.MALFORMED;
        }
        electionTimeoutReport.wrap(
                buffer,
                bodyOffset,
                ElectionTimeoutReportDecoder.BLOCK_LENGTH,
                ElectionTimeoutReportDecoder.SCHEMA_VERSION);
        SenderDecoder sender = electionTimeoutReport.sender();
        RaftMessage timing = new ElectionTimeoutReport(senderOf(sender), electionTimeoutReport.electionMinNs());
        return checked(sender, timing, electionTimeoutReport.electionMinNs() >= 1);
    }

    private Verdict decodeBootstrapRequest(DirectBuffer buffer, int bodyOffset, int bodyBytes) {
        if (!hasExactly(BootstrapRequestDecoder.BLOCK_LENGTH, bodyBytes)) {
            return Verdict.MALFORMED;
        }
        bootstrapRequest.wrap(
                buffer, bodyOffset, BootstrapRequestDecoder.BLOCK_LENGTH, BootstrapRequestDecoder.SCHEMA_VERSION);
        SenderDecoder sender = bootstrapRequest.sender();
        RaftMessage request = new BootstrapRequest(senderOf(sender), bootstrapRequest.requestId());
        return checked(sender, request, bootstrapRequest.requestId() >= 1);
    }

    private Verdict decodeBootstrapReply(DirectBuffer buffer, int bodyOffset, int bodyBytes) {
        if (!hasExactly(BootstrapReplyDecoder.BLOCK_LENGTH, bodyBytes)) {
            return Verdict.MALFORMED;
        }
        bootstrapReply.wrap(
                buffer, bodyOffset, BootstrapReplyDecoder.BLOCK_LENGTH, BootstrapReplyDecoder.SCHEMA_VERSION);
        SenderDecoder sender = bootstrapReply.sender();
        RaftMessage reply = new BootstrapReply(
                senderOf(sender),
                bootstrapReply.requesterDirectoryId(),
                bootstrapReply.requesterIncarnation(),
                bootstrapReply.requestId(),
                bootstrapReply.emptyRaw() == YesNo.YES.value());
        return checked(sender, reply, isYesNo(bootstrapReply.emptyRaw()) && bootstrapReply.requestId() >= 1);
    }

    private Verdict decodeApplyLag(DirectBuffer buffer, int bodyOffset, int bodyBytes) {
        if (!hasExactly(ApplyLagDecoder.BLOCK_LENGTH, bodyBytes)) {
            return Verdict.MALFORMED;
        }
        applyLag.wrap(buffer, bodyOffset, ApplyLagDecoder.BLOCK_LENGTH, ApplyLagDecoder.SCHEMA_VERSION);
        SenderDecoder sender = applyLag.sender();
        RaftMessage lag = new ApplyLag(senderOf(sender), applyLag.appliedIndex());
        return checked(sender, lag, applyLag.appliedIndex() >= 0);
    }

    private Verdict decodeRemoval(DirectBuffer buffer, int bodyOffset, int bodyBytes) {
        if (!hasExactly(RemovalDecoder.BLOCK_LENGTH, bodyBytes)) {
            return Verdict.MALFORMED;
        }
        removal.wrap(buffer, bodyOffset, RemovalDecoder.BLOCK_LENGTH, RemovalDecoder.SCHEMA_VERSION);
        SenderDecoder sender = removal.sender();
        RaftMessage notice = new Removal(senderOf(sender), removal.membershipIndex());
        return checked(sender, notice, removal.membershipIndex() >= 1);
    }

    private static Sender senderOf(SenderDecoder sender) {
        return new Sender(sender.memberId(), sender.directoryId(), sender.incarnation(), sender.term());
    }

    private static boolean isYesNo(short raw) {
        return raw == YesNo.YES.value() || raw == YesNo.NO.value();
    }

    private Verdict checked(SenderDecoder sender, RaftMessage decoded, boolean possible) {
        boolean senderPossible = sender.term() >= 0
                && sender.term() <= TERM_MAX
                && sender.memberId() >= 1
                && sender.memberId() <= Membership.MEMBER_ID_MAX
                && sender.incarnation() >= 0;
        if (!possible || !senderPossible) {
            return Verdict.MALFORMED;
        }
        if (sender.clusterId() != clusterId) {
            return Verdict.OTHER_CLUSTER;
        }
        message = decoded;
        return Verdict.DECODED;
    }
}
