/**
 * How much the namespaces of a quota may use together ({@code engine/docs/operate/quotas.md}).
 *
 * <p>Not here: the stored rows ({@code keyvalue}) and the running sums ({@code state}).
 */
@Api
@NullMarked
package dev.steppe.model.quota;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
