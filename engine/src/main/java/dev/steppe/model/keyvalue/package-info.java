/**
 * Values that operators and agents keep in the state of a region, as bytes under keys. Not here: what the bytes mean
 * ({@code keyvalue}).
 */
@NullMarked
package dev.steppe.model.keyvalue;

import org.jspecify.annotations.NullMarked;
