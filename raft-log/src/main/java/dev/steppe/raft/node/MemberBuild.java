package dev.steppe.raft.node;

/**
 * What a member announces about its program.
 *
 * @param name empty if it announces none
 * @param level the highest state level to which it agrees
 */
public record MemberBuild(String name, int level) {}
