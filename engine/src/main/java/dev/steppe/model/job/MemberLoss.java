package dev.steppe.model.job;

/**
 * What happens to the other allocations of a {@linkplain Job#isGang() gang} if one fails, is lost or must leave its
 * node ({@code engine/docs/jobs/all-at-once.md#losing-a-member}).
 */
public enum MemberLoss {
    /** The other allocations keep running, and only the member is replaced. The default. */
    REPLACE("replace"),
    /** The other allocations are stopped, and the gang starts again as a whole. */
    RESTART("restart");

    /** The key that spells this setting in the meta of a job. */
    public static final String META_KEY = "steppe_on_member_loss";

    private final String text;

    MemberLoss(String text) {
        this.text = text;
    }

    /** The value in the meta. */
    public String text() {
        return text;
    }

    /** The reaction that applies to the job; {@link #REPLACE} unless the job is a gang. */
    public static MemberLoss of(Job job) {
        return job.isGang() ? job.coordination().onMemberLoss() : REPLACE;
    }
}
