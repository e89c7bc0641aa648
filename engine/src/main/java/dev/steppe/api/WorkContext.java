package dev.steppe.api;

import dev.steppe.model.job.Opaque;

/**
 * One run of a {@link Worker.Handler}: its work, and what it can tell the worker. The methods may be called from any
 * thread, and never block. Calls after the handler has ended have no effect. It is not for implementing.
 */
public interface WorkContext {
    /** What is to run. */
    Work work();

    /**
     * Signals that a service is ready to serve. It is healthy once it has been ready for {@link Work#minHealthyTimeMs}.
     * A service that never calls this becomes unhealthy at its deadline. Other work need not call it.
     */
    void ready();

    /** Reports a short text for people. The newest one is sent within a second. */
    void progress(String text);

    /** Sets the result, which is reported if the handler returns. */
    void result(Opaque bytes);

    /** Marks the exception that the handler is about to throw as permanent, so that the work is not tried again. */
    void failForGood();
}
