package dev.steppe.agent.remote;

import static java.net.HttpURLConnection.HTTP_BAD_REQUEST;
import static java.net.HttpURLConnection.HTTP_CONFLICT;
import static java.net.HttpURLConnection.HTTP_FORBIDDEN;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;
import static java.net.HttpURLConnection.HTTP_NOT_IMPLEMENTED;
import static java.net.HttpURLConnection.HTTP_UNAVAILABLE;

import dev.steppe.base.OperatingFault;
import java.util.stream.Stream;

/** An agent answered a request with an error. The message is the agent's, without control characters. */
public final class RefusedByAgent extends OperatingFault {
    private static final long serialVersionUID = 1L;
    private static final int TOO_MANY_REQUESTS = 429;

    private final int status;
    private final Kind kind;

    /** The errors that Nomad's protocol tells apart only by fixed words. They are read here, and nowhere else. */
    public enum Kind {
        UNKNOWN_REGION("No path to region"),
        UNKNOWN_NODE("node not found"),
        ACLS_DISABLED("ACL support disabled"),
        OTHER("");

        private final String words;

        Kind(String words) {
            this.words = words;
        }

        /** Longer messages may quote the words for a region, so these count only alone. */
        static Kind of(String body) {
            return Stream.of(values())
                    .filter(kind -> kind == UNKNOWN_REGION ? body.equals(kind.words) : body.contains(kind.words))
                    .findFirst()
                    .orElseThrow();
        }
    }

    RefusedByAgent(int status, Kind kind, String message, String request) {
        super(message.isBlank() ? "the agent answered status " + status + " to " + request : printable(message));
        this.status = status;
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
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
