package dev.steppe.agent.event;

/** The kinds of rows that have events. */
public enum Topic {
    JOB("Job"),
    EVALUATION("Evaluation"),
    ALLOCATION("Allocation"),
    DEPLOYMENT("Deployment"),
    NODE("Node"),
    SERVICE("Service");

    private final String text;

    Topic(String text) {
        this.text = text;
    }

    /** The name in requests and events. */
    public String text() {
        return text;
    }
}
