package dev.steppe.agent.http;

import java.util.List;

/** Ends the handling of a request with an error. The message is the whole response. */
public final class RequestRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final Kind kind;

    /** The refusals that the agent itself acts on. */
    public enum Kind {
        /** No leader has answered, and the agent knows no more. */
        NO_LEADER,
        /** The leader has refused a command because its job does not exist. */
        JOB_NOT_FOUND,
        /** The leader has refused a stop because its job is a task that has succeeded or failed. */
        TASK_FINISHED,
        OTHER
    }

    public RequestRefused(int status, String message) {
        this(status, message, Kind.OTHER);
    }

    public RequestRefused(int status, String message, Kind kind) {
        super(message, null, false, false);
        this.status = status;
        this.kind = kind;
    }

    /** Names several reasons, in the form that clients know. */
    public static RequestRefused of(int status, List<String> reasons) {
        StringBuilder text = new StringBuilder();
        text.append(reasons.size()).append(reasons.size() == 1 ? " error occurred:\n" : " errors occurred:\n");
        reasons.forEach(reason -> text.append("\t* ").append(reason).append('\n'));
        return new RequestRefused(status, text.append('\n').toString());
    }

    public int status() {
        return status;
    }

    public Kind kind() {
        return kind;
    }

    public String message() {
        return String.valueOf(getMessage());
    }
}
