package dev.steppe.client.template;

import dev.steppe.base.OperatingFault;

/** A template that cannot be read or rendered. The message goes on after "the template of FILE". */
public final class TemplateFault extends OperatingFault {
    private static final long serialVersionUID = 1L;

    private final boolean isTransient;
    /** Whether the message contains a value that the template has computed. */
    private boolean quotesValue;

    TemplateFault(String message) {
        super(message);
        isTransient = false;
    }

    /** The template needs something that does not exist yet. */
    private TemplateFault(String message, boolean isTransient) {
        super(message);
        this.isTransient = isTransient;
    }

    /** The variables that a template reads are not available, as {@code cause} says. */
    public TemplateFault(OperatingFault cause) {
        super(String.valueOf(cause.getMessage()), cause);
        isTransient = true;
    }

    static TemplateFault transientFault(String message) {
        return new TemplateFault(message, true);
    }

    /** A fault whose message contains a value, which may be secret. */
    static TemplateFault quoting(String message) {
        TemplateFault fault = new TemplateFault(message);
        fault.quotesValue = true;
        return fault;
    }

    boolean quotesValue() {
        return quotesValue;
    }

    /** Whether the same template may be rendered later. */
    public boolean isTransient() {
        return isTransient;
    }
}
