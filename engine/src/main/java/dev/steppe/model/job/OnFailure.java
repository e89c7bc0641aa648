package dev.steppe.model.job;

/** Which other regions fail if one fails ({@code engine/docs/jobs/rollouts.md#failure-policies}). */
public enum OnFailure {
    /** The regions after the failed region in the list. */
    DEFAULT(""),
    /** All regions. */
    FAIL_ALL("fail_all"),
    /** No other region. */
    FAIL_LOCAL("fail_local");

    private final String text;

    OnFailure(String text) {
        this.text = text;
    }

    /** As written in a job file; empty for the default. */
    public String text() {
        return text;
    }
}
