package dev.steppe.remote;

import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.WorkerResponse.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** What every HTTP server of the call shares: the path, the bounds, and the reply to a body. Any thread. */
public final class WorkerProtocol {
    /** The path of the call. */
    public static final String PATH = "/v1/worker/exchange";

    /** The type of both bodies. */
    public static final String CONTENT_TYPE = "application/json";

    /** No response waits longer for work. */
    public static final long WAIT_MAX_MS = 60_000;

    static final int VERSION = 1;
    static final int REQUEST_MAX_BYTES = 8 << 20;
    static final int RESPONSE_MAX_BYTES = 64 << 20;

    static final int OK = 200;
    static final int BAD_REQUEST = 400;
    static final int FORBIDDEN = 403;
    static final int TOO_LARGE = 413;
    static final int UNAVAILABLE = 503;

    private static final System.Logger LOG = System.getLogger("dev.steppe");

    /** A response with its HTTP status. */
    public record Reply(int httpStatus, SessionResponse response) {
        static Reply of(SessionResponse response) {
            return new Reply(
                    switch (response.status()) {
                        case ACCEPTED, NO_SESSION, SUPERSEDED -> OK;
                        case BUSY -> UNAVAILABLE;
                        case REFUSED -> BAD_REQUEST;
                    },
                    response);
        }

        static Reply refused(int httpStatus, String message) {
            return new Reply(
                    httpStatus,
                    SessionResponse.builder(Status.REFUSED).message(message).build());
        }

        static Reply busy(String message) {
            return of(SessionResponse.builder(Status.BUSY).message(message).build());
        }

        /** The reply to a call that has failed: a {@link SecurityException} denies it. */
        static Reply ofFault(Throwable fault) {
            Throwable cause =
                    fault instanceof CompletionException && fault.getCause() != null ? fault.getCause() : fault;
            if (cause instanceof SecurityException denial) {
                return refused(FORBIDDEN, String.valueOf(denial.getMessage()));
            }
            LOG.log(System.Logger.Level.WARNING, "the call of a worker has failed", cause);
            return busy("the call has failed at this member: see its log");
        }

        /** The JSON of the response. */
        public byte[] body() {
            return ResponseCodec.encode(response);
        }
    }

    private WorkerProtocol() {}

    /**
     * Reads a request, and passes it on if it is valid. The future never fails.
     *
     * @param engine fails with a {@link SecurityException} if the caller may not speak for the node
     */
    public static CompletableFuture<Reply> serve(
            byte[] body, Function<SessionRequest, CompletableFuture<SessionResponse>> engine) {
        if (body.length > REQUEST_MAX_BYTES) {
            return CompletableFuture.completedFuture(tooLarge(body.length));
        }
        SessionRequest request;
        try {
            request = RequestCodec.decode(body);
        } catch (JsonInput.Malformed fault) {
            return CompletableFuture.completedFuture(Reply.refused(BAD_REQUEST, String.valueOf(fault.getMessage())));
        }
        return CompletableFuture.completedFuture(request)
                .thenCompose(engine)
                .handle((response, fault) -> fault == null ? Reply.of(response) : Reply.ofFault(fault));
    }

    static Reply tooLarge(long bytes) {
        return Reply.refused(
                TOO_LARGE,
                "the request has " + bytes + " bytes, and may have " + REQUEST_MAX_BYTES
                        + ": report some ends in a later call");
    }

    /** Comes before every other check, since another version may have other fields. */
    static void requireVersion(JsonInput message) {
        JsonInput field = message.field("version");
        long version = field.whole(1, Integer.MAX_VALUE);
        if (version != VERSION) {
            throw field.malformed("is " + version + ", and this release speaks only version " + VERSION);
        }
    }
}
