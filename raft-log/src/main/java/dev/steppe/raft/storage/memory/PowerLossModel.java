package dev.steppe.raft.storage.memory;

/** Decides which unforced writes, and which changes of names in unsynced folders, survive a power loss. */
@FunctionalInterface
public interface PowerLossModel {
    /** Nothing unforced survives. */
    PowerLossModel LOSE_ALL = (name, page) -> 0;

    /** Everything written survives, forced or not, and so does every name. */
    PowerLossModel KEEP_ALL = new PowerLossModel() {
        @Override
        public int survivingSectors(String name, int page) {
            return 0xFF;
        }

        @Override
        public boolean isNameKept(String name) {
            return true;
        }
    };

    /**
     * Which sectors of dirty page {@code page} (4 KiB, from 0) of file {@code name} survive.
     *
     * @return bit i set: sector i (512 bytes) contains what was written last; clear: what was durable before
     */
    int survivingSectors(String name, int page);

    /** Whether the unsynced creation or deletion of {@code name} is kept; false, the default, if it is undone. */
    default boolean isNameKept(String name) {
        return false;
    }
}
