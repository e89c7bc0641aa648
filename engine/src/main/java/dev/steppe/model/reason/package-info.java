/**
 * Why does work wait, or why was it stopped? A reason has a stable code for programs and for storage, and arguments
 * from which a text for people is made.
 *
 * <p>Holds no state. Not here: the decisions that give a reason, and refusals of requests ({@code model.refusal}).
 */
@Api
@NullMarked
package dev.steppe.model.reason;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
