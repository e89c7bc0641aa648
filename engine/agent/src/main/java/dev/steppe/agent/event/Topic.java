package dev.steppe.agent.event;

/** The kinds of rows that have events. */
public enum Topic {
    JOB("Job"),
    EVALUATION("Evaluation"),
    ALLOCATION("Allocation"),
    DEPLOYMENT("Deployment"),
    NODE("Node"),
    SERVICE("Service");

    private static final Topic[] BY_CODE = values();
    static final int COUNT = BY_CODE.length;

    private final String text;

    Topic(String text) {
        this.text = text;
    }

    /** The name in requests and events. */
    public String text() {
        return text;
    }

    /** From 0 and below {@link #COUNT}. */
    @SuppressWarnings("EnumOrdinal") // It never leaves the process.
    int code() {
        return ordinal();
    }

    static Topic ofCode(int code) {
        return BY_CODE[code];
    }

    /** Its bit in a set of topics. */
    int bit() {
        return 1 << code();
    }
}
