package dev.steppe.raft.explore.member;

/** The result of an event for one member. Immutable. */
public final class StepResult {
    static final long NO_READ = -2;

    private final int next;
    private final int[] sent;
    private final long leaderTerm;
    private final int committed;
    private final boolean isAccepted;
    private final int readId;
    private final long readIndex;
    private final long marks;
    private final String broken;

    private StepResult(int next, MemberDraft.Responses responses, int committed, String broken) {
        this.next = next;
        sent = responses.sent.toIntArray();
        leaderTerm = responses.leaderTerm;
        this.committed = committed;
        isAccepted = responses.isAccepted;
        readId = responses.readId;
        readIndex = responses.readIndex;
        marks = responses.marks;
        this.broken = broken;
    }

    /** The number of the next member; {@code committed} is -1 if the commit index has not changed. */
    static StepResult of(int next, MemberDraft draft, int committed) {
        return new StepResult(next, draft.responses, committed, null);
    }

    /** A rule was violated; the member is unchanged. */
    static StepResult broken(int member, MemberDraft draft, String what) {
        draft.responses.clear();
        return new StepResult(member, draft.responses, -1, what);
    }

    /** Number of the next member. */
    public int next() {
        return next;
    }

    /** Number of sent packets. */
    public int sentCount() {
        return sent.length;
    }

    /** The {@code i}-th sent packet. */
    public int sent(int i) {
        return sent[i];
    }

    /** Term in which it became leader, 0 if it did not. */
    public long leaderTerm() {
        return leaderTerm;
    }

    /** The log up to the new commit index, -1 if that has not changed. */
    public int committed() {
        return committed;
    }

    /** Whether it accepted a proposal. */
    public boolean isAccepted() {
        return isAccepted;
    }

    /** Whether no read was answered. */
    public boolean hasNoRead() {
        return readIndex == NO_READ;
    }

    /** The read that was answered. */
    public int readId() {
        return readId;
    }

    /** The response to that read: an index, or -1 if it was refused. */
    public long readIndex() {
        return readIndex;
    }

    /** Rare situations in this event, as bits. */
    public long marks() {
        return marks;
    }

    /** The violated rule, or null. */
    public String broken() {
        return broken;
    }

    /** Whether the event had no effect. */
    public boolean isSilent(int before) {
        return next == before && sent.length == 0 && hasNoRead() && broken == null;
    }
}
