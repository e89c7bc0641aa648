/**
 * How are commands, rows and values written to the log, to snapshots and to other servers, and read again? The fields
 * of each type are listed once, and every format uses that list.
 *
 * <p>Holds no state. A reader trusts no length or count before the bytes are there.
 */
@NullMarked
package dev.steppe.codec;

import org.jspecify.annotations.NullMarked;
