/**
 * Who has changed what, and who was refused? See {@code engine/docs/operate/audit.md}.
 *
 * <p>{@link dev.steppe.agent.audit.AuditTrail} selects and describes requests on the threads of the API, and
 * {@link dev.steppe.agent.audit.RolloutTrail} those of rollouts on the leader agent. The thread of
 * {@link dev.steppe.agent.audit.AuditLog} owns the file. Not here: whether a request is allowed
 * ({@code agent.serving}).
 */
@NullMarked
package dev.steppe.agent.audit;

import org.jspecify.annotations.NullMarked;
