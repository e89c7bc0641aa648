/**
 * How do people write numbers and durations, and how do their editors mark an encoding?
 *
 * <p>Stateless conversions that every reader of text shares. Not here: tables ({@code text.table}).
 */
@NullMarked
package dev.steppe.text;

import org.jspecify.annotations.NullMarked;
