package dev.steppe.agent.http;

/** The statuses with which an agent responds. */
public final class HttpStatus {
    public static final int SWITCHING_PROTOCOLS = 101;
    public static final int OK = 200;
    public static final int NO_CONTENT = 204;
    public static final int MULTI_STATUS = 207;
    public static final int NOT_MODIFIED = 304;
    public static final int TEMPORARY_REDIRECT = 307;
    public static final int BAD_REQUEST = 400;
    public static final int FORBIDDEN = 403;
    public static final int NOT_FOUND = 404;
    public static final int METHOD_NOT_ALLOWED = 405;
    public static final int CONFLICT = 409;
    public static final int GONE = 410;
    public static final int TOO_LARGE = 413;
    public static final int FAILED_DEPENDENCY = 424;
    public static final int TOO_MANY_REQUESTS = 429;
    public static final int ERROR = 500;
    public static final int NOT_IMPLEMENTED = 501;
    public static final int BAD_GATEWAY = 502;
    public static final int UNAVAILABLE = 503;
    public static final int INSUFFICIENT_STORAGE = 507;
    public static final int GATEWAY_TIMEOUT = 504;

    private HttpStatus() {}
}
