package dev.steppe.agent.http;

/** The paths that the transport treats specially, before a request has found its route. */
public final class ApiPaths {
    /** The prefix of the routes that only the client of a node can serve. */
    public static final String CLIENT = "/v1/client/";

    public static final String ALLOCATION = CLIENT + "allocation/";
    public static final String EVENTS = "/v1/event/stream";
    public static final String MONITOR = "/v1/agent/monitor";
    /** Its body is streamed, since it may be larger than the heap. */
    public static final String REGION_SNAPSHOT = "/v1/operator/snapshot";

    private static final String SNAPSHOT = "/snapshot";

    private ApiPaths() {}

    public static String snapshotPath(String allocation) {
        return ALLOCATION + allocation + SNAPSHOT;
    }

    /** Whether this is the one request that the certificate of a client may send. The route checks which client. */
    static boolean isSnapshotRequest(String method, String uri) {
        if (!method.equals("GET") || !uri.startsWith(ALLOCATION)) {
            return false;
        }
        String rest = uri.substring(ALLOCATION.length());
        return rest.endsWith(SNAPSHOT)
                && rest.chars()
                        .limit(rest.length() - SNAPSHOT.length())
                        .allMatch(c -> c == '-' || Character.digit(c, 16) >= 0);
    }
}
