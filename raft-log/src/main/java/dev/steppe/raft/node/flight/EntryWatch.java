package dev.steppe.raft.node.flight;

/**
 * Follows the progress of entries on each member, and is called by the agents that write, force and commit them.
 * Implementations that measure durations use a clock of their own. Several members may call a method at once; it must
 * return quickly, and its exceptions are logged.
 */
public interface EntryWatch {
    /** Ignores everything; costs an empty call for each batch. */
    EntryWatch NONE = new EntryWatch() {};

    /** Entries up to {@code lastIndex} are written, not forced yet; {@code byteCount} includes all headers. */
    default void written(int memberId, long lastIndex, int byteCount) {}

    /** Everything written before was forced, which took {@code tookNs}. */
    default void forced(int memberId, long tookNs) {}

    /** This member leads, and a majority has the entries up to {@code index}. */
    default void committed(int memberId, long index) {}
}
