/**
 * How are variables kept secret?
 *
 * <p>{@link dev.steppe.agent.variable.VariableKeys} is the file with the keys of a region, and
 * {@link dev.steppe.agent.variable.VariableCipher} encrypts the items of a variable before they reach the log. Not
 * here: the table that stores them (the engine), and their routes ({@code agent.routes}).
 */
@NullMarked
package dev.steppe.agent.variable;

import org.jspecify.annotations.NullMarked;
