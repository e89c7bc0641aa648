package dev.steppe.agent.remote;

import static java.net.HttpURLConnection.HTTP_BAD_REQUEST;
import static java.net.HttpURLConnection.HTTP_CONFLICT;
import static java.net.HttpURLConnection.HTTP_FORBIDDEN;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;
import static java.net.HttpURLConnection.HTTP_NOT_IMPLEMENTED;
import static java.net.HttpURLConnection.HTTP_UNAVAILABLE;

import dev.steppe.base.OperatingFault;

/** An agent answered a request with an error. The message is the agent's, without control characters. */
public final class RefusedByAgent extends OperatingFault {
    private static final long serialVersionUID = 1L;
    private static final int TOO_MANY_REQUESTS = 429;

    private final int status;

    RefusedByAgent(int status, String message, String request) {
        super(message.isBlank() ? "the agent answered status " + status + " to " + request : printable(message));
        this.status = status;
    }

    private static String printable(String text) {
        StringBuilder shown = new StringBuilder();
        text.strip()
                .codePoints()
                .forEach(codePoint -> shown.appendCodePoint(
                        Character.isISOControl(codePoint) && codePoint != '\n' ? '?' : codePoint));
        return shown.toString();
    }

    /** Whether what was requested does not exist. */
    public boolean isMissing() {
        return status == HTTP_NOT_FOUND;
    }

    /** Whether the request is malformed, or has a field that the agent does not know. */
    boolean isMalformed() {
        return status == HTTP_BAD_REQUEST;
    }

    /** Whether the agent lacks the feature, as Nomad lacks those of its enterprise edition. */
    public boolean isUnsupported() {
        return status == HTTP_NOT_IMPLEMENTED;
    }

    /** Whether the token lacks the right. */
    public boolean isForbidden() {
        return status == HTTP_FORBIDDEN;
    }

    /** Whether the agent has too much to do, so that the request may be repeated. */
    public boolean isBusy() {
        return status == TOO_MANY_REQUESTS || status == HTTP_UNAVAILABLE;
    }

    /** Whether something else was there than the request expected. */
    public boolean isConflict() {
        return status == HTTP_CONFLICT;
    }
}
