/**
 * Which bytes encode a value of a certificate or a key?
 *
 * <p>No state. Not here: reading DER, which the JDK does.
 */
@NullMarked
package dev.steppe.der;

import org.jspecify.annotations.NullMarked;
