package dev.steppe.raft.message;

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
import dev.steppe.raft.message.RaftMessage.VoteReply;
import dev.steppe.raft.message.RaftMessage.VoteRequest;
import dev.steppe.raft.message.sbe.AppendReplyEncoder;
import dev.steppe.raft.message.sbe.AppendRequestEncoder;
import dev.steppe.raft.message.sbe.ApplyLagEncoder;
import dev.steppe.raft.message.sbe.BootstrapReplyEncoder;
import dev.steppe.raft.message.sbe.BootstrapRequestEncoder;
import dev.steppe.raft.message.sbe.ElectionTimeoutReportEncoder;
import dev.steppe.raft.message.sbe.HashMismatchEncoder;
import dev.steppe.raft.message.sbe.HashReportEncoder;
import dev.steppe.raft.message.sbe.InstallSnapshotReplyEncoder;
import dev.steppe.raft.message.sbe.InstallSnapshotRequestEncoder;
import dev.steppe.raft.message.sbe.KindHashReportEncoder;
import dev.steppe.raft.message.sbe.MessageHeaderEncoder;
import dev.steppe.raft.message.sbe.RemovalEncoder;
import dev.steppe.raft.message.sbe.SenderEncoder;
import dev.steppe.raft.message.sbe.TimeoutNowEncoder;
import dev.steppe.raft.message.sbe.VoteReplyEncoder;
import dev.steppe.raft.message.sbe.VoteRequestEncoder;
import dev.steppe.raft.message.sbe.YesNo;
import org.agrona.MutableDirectBuffer;

/** Encodes messages of one group. Has flyweights, so it belongs to one owner; allocates nothing. */
public final class RaftMessageEncoder {
    /** Longest message in bytes, without the entries of an append or the chunk of a snapshot. */
    public static final int HEAD_MAX_BYTES =
            MessageHeaderEncoder.ENCODED_LENGTH + AppendReplyEncoder.BLOCK_LENGTH + AppendRequestEncoder.BLOCK_LENGTH;

    private final long clusterId;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final VoteRequestEncoder voteRequest = new VoteRequestEncoder();
    private final VoteReplyEncoder voteReply = new VoteReplyEncoder();
    private final AppendRequestEncoder appendRequest = new AppendRequestEncoder();
    private final AppendReplyEncoder appendReply = new AppendReplyEncoder();
    private final TimeoutNowEncoder timeoutNow = new TimeoutNowEncoder();
    private final InstallSnapshotRequestEncoder installSnapshotRequest = new InstallSnapshotRequestEncoder();
    private final InstallSnapshotReplyEncoder installSnapshotReply = new InstallSnapshotReplyEncoder();
    private final HashReportEncoder hashReport = new HashReportEncoder();
    private final KindHashReportEncoder kindHashReport = new KindHashReportEncoder();
    private final HashMismatchEncoder hashMismatch = new HashMismatchEncoder();
    private final ElectionTimeoutReportEncoder electionTimeoutReport = new ElectionTimeoutReportEncoder();
    private final BootstrapRequestEncoder bootstrapRequest = new BootstrapRequestEncoder();
    private final BootstrapReplyEncoder bootstrapReply = new BootstrapReplyEncoder();
    private final ApplyLagEncoder applyLag = new ApplyLagEncoder();
    private final RemovalEncoder removal = new RemovalEncoder();

    /** Creates an encoder for the group {@code clusterId}. */
    public RaftMessageEncoder(long clusterId) {
        this.clusterId = clusterId;
    }

    /**
     * Writes {@code message} at {@code offset} and returns the number of bytes written. For an append or an
     * {@link InstallSnapshotRequest}, only the head is written, with the total length: the caller must append exactly
     * {@link AppendRequest#entryBytes()} bytes of entry records, or {@link InstallSnapshotRequest#chunkBytes()} bytes
     * of the file.
     */
    public int encode(RaftMessage message, MutableDirectBuffer buffer, int offset) {
        if (message instanceof AppendRequest request) {
            return encodeAppendRequest(request, buffer, offset);
        }
        if (message instanceof AppendReply reply) {
            return encodeAppendReply(reply, buffer, offset);
        }
        if (message instanceof VoteRequest request) {
            return encodeVoteRequest(request, buffer, offset);
        }
        if (message instanceof VoteReply reply) {
            return encodeVoteReply(reply, buffer, offset);
        }
        if (message instanceof InstallSnapshotRequest request) {
            return encodeInstallSnapshotRequest(request, buffer, offset);
        }
        if (message instanceof InstallSnapshotReply reply) {
            return encodeInstallSnapshotReply(reply, buffer, offset);
        }
        if (message instanceof HashReport report) {
            return encodeHashReport(report, buffer, offset);
        }
        if (message instanceof HashMismatch verdict) {
            return encodeHashMismatch(verdict, buffer, offset);
        }
        if (message instanceof ElectionTimeoutReport timing) {
            return encodeElectionTimeoutReport(timing, buffer, offset);
        }
        if (message instanceof BootstrapRequest request) {
            return encodeBootstrapRequest(request, buffer, offset);
        }
        if (message instanceof BootstrapReply reply) {
            return encodeBootstrapReply(reply, buffer, offset);
        }
        if (message instanceof ApplyLag lag) {
            return encodeApplyLag(lag, buffer, offset);
        }
        if (message instanceof Removal notice) {
            return encodeRemoval(notice, buffer, offset);
        }
        // Only TimeoutNow is left, which has no fields but the sender.
        stamp(timeoutNow.wrapAndApplyHeader(buffer, offset, header).sender(), message);
        return timeoutNow.limit() - offset;
    }

    private int encodeAppendRequest(AppendRequest request, MutableDirectBuffer buffer, int offset) {
        appendRequest
                .wrapAndApplyHeader(buffer, offset, header)
                .prevIndex(request.prevIndex())
                .prevTerm(request.prevTerm())
                .entryTerm(request.entryTerm())
                .commitIndex(request.commitIndex())
                .roundId(request.roundId())
                .toIncarnation(request.toIncarnation())
                .entryCount(request.entryCount())
                .settled(yesNo(request.isSettled()));
        stamp(appendRequest.sender(), request);
        int lengthOffset = appendRequest.limit();
        buffer.putInt(lengthOffset, request.entryBytes(), AppendRequestEncoder.BYTE_ORDER);
        return lengthOffset + AppendRequestEncoder.entriesHeaderLength() - offset;
    }

    private int encodeAppendReply(AppendReply reply, MutableDirectBuffer buffer, int offset) {
        appendReply
                .wrapAndApplyHeader(buffer, offset, header)
                .requesterIncarnation(reply.requesterIncarnation())
                .roundId(reply.roundId())
                .matchIndex(reply.matchIndex())
                .storedIndex(reply.storedIndex())
                .refusedPrevIndex(reply.refusedPrevIndex())
                .conflictIndex(reply.conflictIndex())
                .conflictTerm(reply.conflictTerm())
                .accepted(yesNo(reply.accepted()))
                .counts(yesNo(reply.counts()));
        stamp(appendReply.sender(), reply);
        return appendReply.limit() - offset;
    }

    private int encodeVoteRequest(VoteRequest request, MutableDirectBuffer buffer, int offset) {
        voteRequest
                .wrapAndApplyHeader(buffer, offset, header)
                .preVote(yesNo(request.preVote()))
                .transfer(yesNo(request.transfer()))
                .ballotId(request.ballotId())
                .lastIndex(request.lastIndex())
                .lastTerm(request.lastTerm());
        stamp(voteRequest.sender(), request);
        return voteRequest.limit() - offset;
    }

    private int encodeVoteReply(VoteReply reply, MutableDirectBuffer buffer, int offset) {
        voteReply
                .wrapAndApplyHeader(buffer, offset, header)
                .requesterIncarnation(reply.requesterIncarnation())
                .ballotId(reply.ballotId())
                .granted(yesNo(reply.granted()))
                .quarantined(yesNo(reply.quarantined()));
        stamp(voteReply.sender(), reply);
        return voteReply.limit() - offset;
    }

    private int encodeInstallSnapshotRequest(InstallSnapshotRequest request, MutableDirectBuffer buffer, int offset) {
        installSnapshotRequest
                .wrapAndApplyHeader(buffer, offset, header)
                .snapshotIndex(request.snapshotIndex())
                .snapshotTerm(request.snapshotTerm())
                .totalBytes(request.totalBytes())
                .offsetBytes(request.offsetBytes());
        stamp(installSnapshotRequest.sender(), request);
        int lengthOffset = installSnapshotRequest.limit();
        buffer.putInt(lengthOffset, request.chunkBytes(), InstallSnapshotRequestEncoder.BYTE_ORDER);
        return lengthOffset + InstallSnapshotRequestEncoder.pieceHeaderLength() - offset;
    }

    private int encodeInstallSnapshotReply(InstallSnapshotReply reply, MutableDirectBuffer buffer, int offset) {
        installSnapshotReply
                .wrapAndApplyHeader(buffer, offset, header)
                .requesterIncarnation(reply.requesterIncarnation())
                .snapshotIndex(reply.snapshotIndex())
                .nextOffsetBytes(reply.nextOffsetBytes())
                .done(yesNo(reply.done()));
        stamp(installSnapshotReply.sender(), reply);
        return installSnapshotReply.limit() - offset;
    }

    private int encodeHashReport(HashReport report, MutableDirectBuffer buffer, int offset) {
        if (report.hashKind() != 0) {
            kindHashReport
                    .wrapAndApplyHeader(buffer, offset, header)
                    .index(report.index())
                    .stateHash(report.stateHash())
                    .hashKind(report.hashKind());
            stamp(kindHashReport.sender(), report);
            return kindHashReport.limit() - offset;
        }
        hashReport
                .wrapAndApplyHeader(buffer, offset, header)
                .index(report.index())
                .stateHash(report.stateHash());
        stamp(hashReport.sender(), report);
        return hashReport.limit() - offset;
    }

    private int encodeHashMismatch(HashMismatch verdict, MutableDirectBuffer buffer, int offset) {
        hashMismatch
                .wrapAndApplyHeader(buffer, offset, header)
                .requesterIncarnation(verdict.requesterIncarnation())
                .index(verdict.index())
                .majorityHash(verdict.majorityHash())
                .reportedHash(verdict.reportedHash());
        stamp(hashMismatch.sender(), verdict);
        return hashMismatch.limit() - offset;
    }

    private int encodeElectionTimeoutReport(ElectionTimeoutReport timing, MutableDirectBuffer buffer, int offset) {
        electionTimeoutReport.wrapAndApplyHeader(buffer, offset, header).electionMinNs(timing.electionMinNs());
        stamp(electionTimeoutReport.sender(), timing);
        return electionTimeoutReport.limit() - offset;
    }

    private int encodeBootstrapRequest(BootstrapRequest request, MutableDirectBuffer buffer, int offset) {
        bootstrapRequest.wrapAndApplyHeader(buffer, offset, header).requestId(request.requestId());
        stamp(bootstrapRequest.sender(), request);
        return bootstrapRequest.limit() - offset;
    }

    private int encodeBootstrapReply(BootstrapReply reply, MutableDirectBuffer buffer, int offset) {
        bootstrapReply
                .wrapAndApplyHeader(buffer, offset, header)
                .requesterDirectoryId(reply.requesterDirectoryId())
                .requesterIncarnation(reply.requesterIncarnation())
                .requestId(reply.requestId())
                .empty(yesNo(reply.isEmpty()));
        stamp(bootstrapReply.sender(), reply);
        return bootstrapReply.limit() - offset;
    }

    private int encodeApplyLag(ApplyLag lag, MutableDirectBuffer buffer, int offset) {
        applyLag.wrapAndApplyHeader(buffer, offset, header).appliedIndex(lag.appliedIndex());
        stamp(applyLag.sender(), lag);
        return applyLag.limit() - offset;
    }

    private int encodeRemoval(Removal notice, MutableDirectBuffer buffer, int offset) {
        removal.wrapAndApplyHeader(buffer, offset, header).membershipIndex(notice.membershipIndex());
        stamp(removal.sender(), notice);
        return removal.limit() - offset;
    }

    private static YesNo yesNo(boolean yes) {
        return yes ? YesNo.YES : YesNo.NO;
    }

    private void stamp(SenderEncoder sender, RaftMessage message) {
        sender.clusterId(clusterId)
                .directoryId(message.directoryId())
                .incarnation(message.incarnation())
                .term(message.term())
                .memberId(message.fromMember());
    }
}
