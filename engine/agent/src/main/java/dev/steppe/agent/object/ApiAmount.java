package dev.steppe.agent.object;

/** An amount that jobs may name, and the number of nodes that have it. */
@Schema("KnownAmount")
public record ApiAmount(String name, int nodes) {}
