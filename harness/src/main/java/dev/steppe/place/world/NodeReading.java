package dev.steppe.place.world;

import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.node.NodeStatus;

/**
 * A node as a document describes it.
 *
 * @param isDriverless whether the document lists no drivers, neither in their own field nor among the attributes
 */
public record NodeReading(Node node, NodeStatus status, Eligibility eligibility, boolean isDriverless) {}
