/**
 * Nodes as their clients registered them, and the stored row of a node.
 *
 * <p>Not here: free capacity ({@code capacity}, {@code state}) and heartbeats ({@code leader.node}).
 */
@Api
@NullMarked
package dev.steppe.model.node;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
