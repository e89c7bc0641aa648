/**
 * What tasks get from systems outside the node: a place where their services are registered, and data for their
 * templates. Only the interfaces and their values are here; each provider has a package of its own, and owns its state.
 */
@NullMarked
package dev.steppe.client.provider;

import org.jspecify.annotations.NullMarked;
