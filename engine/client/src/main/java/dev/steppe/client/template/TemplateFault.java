package dev.steppe.client.template;

import dev.steppe.base.OperatingFault;
import dev.steppe.client.provider.ByteText;

/** A template that cannot be read or rendered. The message goes on after "the template of FILE". */
public final class TemplateFault extends OperatingFault {
    private static final long serialVersionUID = 1L;

    private final boolean isTransient;
    private boolean isLack;
    /** Whether the message contains a value that the template has computed. */
    private boolean quotesValue;

    TemplateFault(String message) {
        this(message, false);
    }

    private TemplateFault(String message, boolean isTransient) {
        super(ByteText.readable(message));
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

    /** The template needs data that do not exist or have not arrived yet. The rendering looks for further queries. */
    public static TemplateFault lacking(String message) {
        TemplateFault fault = transientFault(message);
        fault.isLack = true;
        return fault;
    }

    boolean isLack() {
        return isLack;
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
