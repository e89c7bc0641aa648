package dev.steppe.raft.core;

/** The quarantine that a member's disk is told to store, followed over the steps of its core. */
final class StoredQuarantine {
    private Quarantine stored;
    private boolean hasJustEnded;

    StoredQuarantine(Quarantine recovered) {
        stored = recovered;
    }

    void follow(RaftOutput output) {
        Quarantine before = stored;
        if (output.hardSequence() != 0) {
            stored = output.hardQuarantine();
        }
        hasJustEnded = before != Quarantine.NONE && stored == Quarantine.NONE;
    }

    /** Whether the last step ended the quarantine. */
    boolean hasJustEnded() {
        return hasJustEnded;
    }
}
