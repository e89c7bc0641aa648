package dev.steppe.client.fingerprint;

import java.util.ArrayList;
import java.util.List;

/**
 * The cores that this process may use.
 *
 * @param ids ascending
 * @param frequencyMhz speed of one core
 */
record Processors(List<Integer> ids, int frequencyMhz) {
    private static final int UNKNOWN_MHZ = 1_000;
    private static final String FREQUENCY = "sys/devices/system/cpu/cpu0/cpufreq/";

    static Processors of(MachineFiles files) {
        List<Integer> ids = numbers(files.value("proc/self/status", "Cpus_allowed_list", ':'));
        if (ids.isEmpty()) {
            for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
                ids.add(i);
            }
        }
        int kilohertz = Math.max(number(files.line(FREQUENCY + "base_frequency")), 0);
        kilohertz = kilohertz > 0 ? kilohertz : number(files.line(FREQUENCY + "cpuinfo_max_freq"));
        int mhz = kilohertz > 0 ? kilohertz / 1_000 : number(files.value("proc/cpuinfo", "cpu MHz", ':'));
        mhz = mhz > 0 ? mhz : UNKNOWN_MHZ;
        return new Processors(ids, mhz);
    }

    /** A list such as {@code 0-3,8}. */
    static List<Integer> numbers(String list) {
        List<Integer> numbers = new ArrayList<>();
        for (String range : list.split(",", -1)) {
            String[] ends = range.strip().split("-", 2);
            int first = number(ends[0]);
            int last = number(ends[ends.length - 1]);
            for (int i = first; i >= 0 && i <= last; i++) {
                numbers.add(i);
            }
        }
        return numbers;
    }

    /** The whole part of a number; -1 if it is none. */
    private static int number(String text) {
        try {
            return (int) Double.parseDouble(text);
        } catch (NumberFormatException e) {
            return -1;
        }
    }
}
