/**
 * Why was a request not carried out? A refusal has a code for programs, and arguments from which a message for people
 * is made.
 *
 * <p>Holds no state. Not here: the rules that refuse, and the status with which an API answers.
 */
@Api
@NullMarked
package dev.steppe.model.refusal;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
