/** How does the result of a gate look to people, CI servers and other tools? Owned by the calling thread. */
@NullMarked
package dev.steppe.gate.report;

import org.jspecify.annotations.NullMarked;
