package dev.steppe.agent.http;

/** Ends the handling of a request that another agent must serve: the whole request is forwarded. */
public final class ServedElsewhere extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Destination destination;

    public ServedElsewhere(Destination destination) {
        super("served by " + destination.name(), null, false, false);
        this.destination = destination;
    }

    public Destination destination() {
        return destination;
    }
}
