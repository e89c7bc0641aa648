package dev.steppe.hcl;

import java.util.function.Supplier;

/** Thrown when a text is not HCL, or an expression has no value. */
public final class HclFault extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Place place;
    private final transient Supplier<String> message;

    /** @param message what is wrong and what to do, without the position */
    public HclFault(Place place, String message) {
        this(place, () -> message);
    }

    /** For a message that is costly to write: {@code try} and {@code can} drop most faults unread. */
    public HclFault(Place place, Supplier<String> message) {
        super(null, null, false, false);
        this.place = place;
        this.message = message;
    }

    @Override
    public String getMessage() {
        return message.get();
    }

    /** Where it is wrong. */
    public Place place() {
        return place;
    }

    /** What is wrong and what to do, without the position. */
    public String message() {
        return getMessage();
    }

    /**
     * The former name of {@link #message}.
     *
     * @deprecated use {@link #message}
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // Its annotation is no dependency.
    public String sentence() {
        return message();
    }
}
