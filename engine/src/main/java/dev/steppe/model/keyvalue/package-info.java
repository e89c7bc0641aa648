/**
 * Values that operators and agents keep in the state of a region, as bytes under keys. Not here: what the bytes mean
 * ({@code keyvalue}).
 */
@Api
@NullMarked
package dev.steppe.model.keyvalue;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
