package dev.steppe.client.artifact;

import dev.steppe.base.OperatingFault;

/** An artifact could not be fetched. */
public final class ArtifactFault extends OperatingFault {
    private static final long serialVersionUID = 1L;

    private final boolean isPermanent;

    private ArtifactFault(String message, boolean isPermanent) {
        super(message);
        this.isPermanent = isPermanent;
    }

    /** Another attempt would fail as well. */
    static ArtifactFault permanentFault(String message) {
        return new ArtifactFault(message, true);
    }

    /** Another attempt may succeed. */
    static ArtifactFault transientFault(String message) {
        return new ArtifactFault(message, false);
    }

    /** Whether another attempt would fail as well. */
    public boolean isPermanent() {
        return isPermanent;
    }
}
