/**
 * How long unused rows are kept ({@link dev.steppe.model.retention.Retention}), and the log times from which their age
 * is computed ({@link dev.steppe.model.retention.Past}).
 *
 * <p>Rows store the index of the entry that last changed them, not a time; marks record the time of a few entries. Not
 * here: which rows may be collected ({@code fsm}).
 */
@Api
@NullMarked
package dev.steppe.model.retention;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
