package dev.steppe.agent.http;

/** Ends the handling of a request that another agent must answer: it is passed on as a whole. */
public final class ServedElsewhere extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String address;

    /** {@code address} is that of the other agent, {@code HOST:PORT}. */
    public ServedElsewhere(String address) {
        super("ask the agent at " + address, null, false, false);
        this.address = address;
    }

    public String address() {
        return address;
    }
}
