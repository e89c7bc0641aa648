package dev.steppe.client.driver;

import java.util.List;

/**
 * How much of the machine a task may use.
 *
 * @param cpuMhz its share of the processors where they are short
 * @param cpuThousandths the same in thousandths of one core
 * @param cores ids of the cores that it runs on, alone; empty = any
 * @param memoryBytes what it requested
 * @param memoryMaxBytes at which it is killed; 0 = never
 */
public record TaskLimits(int cpuMhz, int cpuThousandths, List<Integer> cores, long memoryBytes, long memoryMaxBytes) {
    /** Takes a copy. */
    public TaskLimits {
        cores = List.copyOf(cores);
    }
}
