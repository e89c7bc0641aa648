/**
 * Which patterns from users may be compiled?
 *
 * <p>Patterns are RE2, and their size is checked before the compiler expands them. Stateless. Not here: the cost of
 * matching ({@code budget}).
 */
@NullMarked
package dev.steppe.pattern;

import org.jspecify.annotations.NullMarked;
