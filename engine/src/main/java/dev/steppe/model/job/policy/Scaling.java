package dev.steppe.model.job.policy;

/** Bounds within which scaling may change a group's count ({@code engine/docs/jobs/jobs.md#scaling}). */
public record Scaling(int min, int max, boolean enabled) {}
