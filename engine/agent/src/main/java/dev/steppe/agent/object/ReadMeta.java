package dev.steppe.agent.object;

/** What a few responses to reads repeat of their headers. Only the header has the time of the last contact. */
@ConstantFields("'LastContact': 0, 'NextToken': ''")
public record ReadMeta(long index, boolean knownLeader) {}
