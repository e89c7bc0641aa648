package dev.steppe.agent.remote;

import static java.net.HttpURLConnection.HTTP_CONFLICT;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;

import dev.steppe.base.OperatingFault;

/** An agent answered a request with an error. The message is the agent's, without control characters. */
public final class RefusedByAgent extends OperatingFault {
    private static final long serialVersionUID = 1L;

    private final int status;

    RefusedByAgent(int status, String sentence, String request) {
        super(sentence.isBlank() ? "the agent answered status " + status + " to " + request : printable(sentence));
        this.status = status;
    }

    private static String printable(String text) {
        StringBuilder shown = new StringBuilder();
        text.strip()
                .codePoints()
                .forEach(one -> shown.appendCodePoint(Character.isISOControl(one) && one != '\n' ? '?' : one));
        return shown.toString();
    }

    /** Whether what was asked for does not exist. */
    public boolean isMissing() {
        return status == HTTP_NOT_FOUND;
    }

    /** Whether something else was there than the request expected. */
    public boolean isConflict() {
        return status == HTTP_CONFLICT;
    }
}
