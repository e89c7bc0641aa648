package dev.steppe.model.job;

/**
 * What happens to the other allocations of a {@linkplain Job#isGang() gang} if one fails, is lost or must leave its
 * node ({@code engine/docs/jobs/all-at-once.md#losing-a-member}). The job's meta holds the choice, so that any Nomad
 * client can submit it.
 */
public enum MemberLoss {
    /** They keep running, and only the member is replaced. The default. */
    REPLACE("replace"),
    /** They are stopped, and the gang starts again as a whole. */
    RESTART("restart");

    /** The key in the meta of a job. */
    public static final String META_KEY = "steppe_on_member_loss";

    private final String text;

    MemberLoss(String text) {
        this.text = text;
    }

    /** The value in the meta. */
    public String text() {
        return text;
    }

    /** What the job asks for. */
    public static MemberLoss of(Job job) {
        return job.isGang() && RESTART.text.equals(job.meta().get(META_KEY)) ? RESTART : REPLACE;
    }
}
