/**
 * Policies, roles and tokens, and the {@link dev.steppe.model.acl.Rights} that follow from them; see
 * {@code engine/docs/operate/access.md}. All types are immutable values.
 *
 * <p>Not here: their tables ({@code keyvalue}), and which request needs which capability ({@code access}).
 */
@NullMarked
package dev.steppe.model.acl;

import org.jspecify.annotations.NullMarked;
