package dev.steppe.agent.config;

/**
 * A value of the configuration and where it comes from.
 *
 * @param path such as {@code ports.http}
 * @param value as text
 * @param source {@code FILE:LINE}, an option, a variable of the environment, or {@code default}
 */
public record Setting(String path, String value, String source) {}
