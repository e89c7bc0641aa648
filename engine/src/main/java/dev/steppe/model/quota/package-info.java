/**
 * How much the namespaces of a quota may use together ({@code engine/docs/operate/quotas.md}).
 *
 * <p>Not here: the stored rows ({@code keyvalue}) and the running sums ({@code state}).
 */
@NullMarked
package dev.steppe.model.quota;

import org.jspecify.annotations.NullMarked;
