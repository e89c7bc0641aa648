package dev.steppe.remote;

import dev.steppe.remote.WorkerProtocol.Reply;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The request line and headers of a call, in HTTP/1.0 or 1.1. Only a body with one {@code Content-Length} is accepted,
 * so that no proxy can disagree about its end.
 *
 * @param secret of the token; empty if there is none
 * @param awaitsContinue whether the client sends its body only after the status 100
 */
record RequestHead(int bodyBytes, String secret, boolean keepsAlive, boolean awaitsContinue) {
    static final int MAX_BYTES = 8 << 10;

    private static final int NOT_FOUND = 404;
    private static final int METHOD_NOT_ALLOWED = 405;
    private static final int LENGTH_REQUIRED = 411;
    private static final int LENGTH_MAX_DIGITS = 18;
    private static final String BEARER = "Bearer ";
    private static final List<String> READ_HEADERS = List.of(
            "content-length", "transfer-encoding", "authorization", "x-nomad-token", "origin", "connection", "expect");

    /** A request that is no call. */
    static final class Rejected extends Exception {
        private static final long serialVersionUID = 1L;

        private final int httpStatus;

        Rejected(int httpStatus, String message) {
            super(message, null, false, false);
            this.httpStatus = httpStatus;
        }

        Reply reply() {
            return Reply.refused(httpStatus, String.valueOf(getMessage()));
        }
    }

    /** Parses the lines before the empty one. */
    static RequestHead parse(String text) throws Rejected {
        List<String> lines = text.lines().toList();
        String[] words = lines.isEmpty() ? new String[0] : lines.get(0).split(" ", -1);
        if (words.length != 3 || !words[2].startsWith("HTTP/1.")) {
            throw new Rejected(WorkerProtocol.BAD_REQUEST, "the request is not in HTTP/1.1");
        } else if (!words[1].equals(WorkerProtocol.PATH)) {
            throw new Rejected(NOT_FOUND, "this address serves only POST " + WorkerProtocol.PATH);
        } else if (!words[0].equals("POST") && !words[0].equals("PUT")) {
            throw new Rejected(METHOD_NOT_ALLOWED, "this address serves only POST " + WorkerProtocol.PATH);
        }
        Map<String, String> headers = headers(lines.subList(1, lines.size()));
        if (headers.containsKey("origin")) { // A browser on this machine would carry the requests of any page.
            throw new Rejected(WorkerProtocol.FORBIDDEN, "web pages may not use this address");
        }
        return new RequestHead(
                bodyBytes(headers),
                secret(headers),
                words[2].equals("HTTP/1.1")
                        && !headers.getOrDefault("connection", "").equalsIgnoreCase("close"),
                headers.getOrDefault("expect", "").equalsIgnoreCase("100-continue"));
    }

    private static Map<String, String> headers(List<String> lines) throws Rejected {
        Map<String, String> headers = new HashMap<>(); // look-up only
        for (String line : lines) {
            String name = line.substring(0, Math.max(0, line.indexOf(':'))).toLowerCase(Locale.ROOT);
            if (name.isEmpty() || name.chars().anyMatch(c -> c <= ' ')) {
                throw new Rejected(WorkerProtocol.BAD_REQUEST, "a header is not written as Name: value");
            } else if (READ_HEADERS.contains(name)
                    && headers.put(name, line.substring(name.length() + 1).strip()) != null) {
                throw new Rejected(WorkerProtocol.BAD_REQUEST, "the header " + name + " occurs twice");
            }
        }
        return headers;
    }

    private static int bodyBytes(Map<String, String> headers) throws Rejected {
        String digits = headers.get("content-length");
        if (digits == null || headers.containsKey("transfer-encoding")) {
            throw new Rejected(LENGTH_REQUIRED, "send the body with a Content-Length, and without Transfer-Encoding");
        } else if (digits.isEmpty()
                || digits.length() > LENGTH_MAX_DIGITS
                || !digits.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw new Rejected(WorkerProtocol.BAD_REQUEST, "Content-Length is no number of bytes");
        }
        long bytes = Long.parseLong(digits);
        if (bytes > WorkerProtocol.REQUEST_MAX_BYTES) {
            throw new Rejected(
                    WorkerProtocol.TOO_LARGE,
                    WorkerProtocol.tooLarge(bytes).response().message());
        }
        return (int) bytes;
    }

    private static String secret(Map<String, String> headers) throws Rejected {
        String authorization = headers.get("authorization");
        if (authorization == null) {
            return headers.getOrDefault("x-nomad-token", "");
        } else if (!authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            throw new Rejected(WorkerProtocol.BAD_REQUEST, "write the header as Authorization: Bearer TOKEN");
        }
        return authorization.substring(BEARER.length()).strip();
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "a call of " + bodyBytes + " bytes";
    }
}
