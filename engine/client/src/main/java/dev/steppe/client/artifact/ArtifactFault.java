package dev.steppe.client.artifact;

import dev.steppe.base.OperatingFault;

/** An artifact could not be fetched. */
public final class ArtifactFault extends OperatingFault {
    private static final long serialVersionUID = 1L;

    private final boolean isLasting;

    private ArtifactFault(String message, boolean isLasting) {
        super(message);
        this.isLasting = isLasting;
    }

    /** Another attempt would fail as well. */
    static ArtifactFault lasting(String message) {
        return new ArtifactFault(message, true);
    }

    /** Another attempt may succeed. */
    static ArtifactFault passing(String message) {
        return new ArtifactFault(message, false);
    }

    /** Whether another attempt would fail as well. */
    public boolean isLasting() {
        return isLasting;
    }
}
