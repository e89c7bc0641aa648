package dev.steppe.agent.http;

import java.util.List;

/** Ends the handling of a request with an error. The message is the whole response. */
public final class RequestRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;

    public RequestRefused(int status, String message) {
        super(message, null, false, false);
        this.status = status;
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

    public String message() {
        return String.valueOf(getMessage());
    }
}
