/**
 * How do policies, roles, global tokens, quotas, namespaces and node pools get from the authoritative region to the
 * others? Its leader runs a {@link dev.steppe.replication.Publisher}, every other leader a
 * {@link dev.steppe.replication.Follower}; both last for one term, and belong to the leader agent.
 * {@link dev.steppe.replication.Authority} tells any thread where an object is written. The rows are defined in
 * {@code keyvalue}, the messages in {@code region}, and the reasons in {@code engine/docs/internals/replication.md}.
 */
@NullMarked
package dev.steppe.replication;

import org.jspecify.annotations.NullMarked;
