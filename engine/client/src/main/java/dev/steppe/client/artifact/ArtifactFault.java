package dev.steppe.client.artifact;

import dev.steppe.base.OperatingFault;

/** An artifact could not be fetched. */
public final class ArtifactFault extends OperatingFault {
    private static final long serialVersionUID = 1L;

    private final boolean isPermanent;
    private final String value;

    private ArtifactFault(String message, boolean isPermanent, String value) {
        super(message);
        this.isPermanent = isPermanent;
        this.value = value;
    }

    /** Another attempt would fail as well. */
    static ArtifactFault permanentFault(String message) {
        return new ArtifactFault(message, true, "");
    }

    /** The description of the artifact is refused because of {@code value}. */
    static ArtifactFault badValue(String value, String message) {
        return new ArtifactFault(message, true, value);
    }

    /** The text in the description that was refused, which may hold a secret; empty if the fetch has failed. */
    public String value() {
        return value;
    }

    /** Another attempt may succeed. */
    static ArtifactFault transientFault(String message) {
        return new ArtifactFault(message, false, "");
    }

    /** Whether another attempt would fail as well. */
    public boolean isPermanent() {
        return isPermanent;
    }
}
