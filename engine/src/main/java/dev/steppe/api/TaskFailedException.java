package dev.steppe.api;

/** A task has ended without a result. The exception that its handler threw is not rebuilt; the message describes it. */
public final class TaskFailedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient TaskStatus<?> status;

    TaskFailedException(TaskStatus<?> status) {
        super(status.toString());
        this.status = status;
    }

    /** {@code FAILED} or {@code CANCELED}, with the reason. Java's serialization keeps only the message. */
    public TaskStatus<?> status() {
        return status;
    }
}
