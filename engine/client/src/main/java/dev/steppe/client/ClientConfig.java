package dev.steppe.client;

import dev.steppe.base.Api;
import dev.steppe.model.job.Resources;
import dev.steppe.runtime.SystemClocks;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/**
 * What an operator sets for a client.
 *
 * @param directory everything that the client keeps: its state, and the files of its allocations
 * @param region for {@code NOMAD_REGION}
 * @param drivers options of each driver, by its name
 * @param volumes directories and files of the machine that jobs may use, by the names that jobs know
 * @param reserved what of the machine is kept for other programs
 * @param nanoClock for timers
 * @param epochClock for times that people read
 */
@Api
public record ClientConfig(
        Path directory,
        String region,
        Map<String, Map<String, String>> drivers,
        SortedMap<String, Volume> volumes,
        Resources reserved,
        NanoClock nanoClock,
        EpochClock epochClock,
        ClientSettings settings) {
    /** Takes a copy. */
    public ClientConfig {
        directory = directory.toAbsolutePath().normalize();
        drivers = Collections.unmodifiableMap(new TreeMap<>(drivers));
        volumes = Collections.unmodifiableSortedMap(new TreeMap<>(volumes));
    }

    /**
     * A directory or file of the machine.
     *
     * @param isReadOnly whether no job may write it
     */
    public record Volume(Path path, boolean isReadOnly) {}

    /** A client with the default settings. */
    public ClientConfig(
            Path directory,
            String region,
            Map<String, Map<String, String>> drivers,
            SortedMap<String, Volume> volumes,
            Resources reserved,
            NanoClock nanoClock,
            EpochClock epochClock) {
        this(directory, region, drivers, volumes, reserved, nanoClock, epochClock, ClientSettings.DEFAULT);
    }

    /** A client without volumes. */
    public ClientConfig(
            Path directory,
            String region,
            Map<String, Map<String, String>> drivers,
            Resources reserved,
            NanoClock nanoClock,
            EpochClock epochClock) {
        this(directory, region, drivers, Collections.emptySortedMap(), reserved, nanoClock, epochClock);
    }

    /** A client in the region {@code global} with the clocks of the platform and all drivers as they are. */
    public static ClientConfig in(Path directory) {
        return new ClientConfig(
                directory, "global", Map.of(), new Resources(0, 0, 0), SystemClocks.nano(), SystemClocks.epoch());
    }

    /** The same with options for one driver. */
    public ClientConfig withDriver(String driver, Map<String, String> options) {
        Map<String, Map<String, String>> others = new TreeMap<>(drivers);
        others.put(driver, Map.copyOf(options));
        return new ClientConfig(directory, region, others, volumes, reserved, nanoClock, epochClock, settings);
    }

    /** The same with these volumes and no others. */
    public ClientConfig withVolumes(Map<String, Volume> newVolumes) {
        return new ClientConfig(
                directory, region, drivers, new TreeMap<>(newVolumes), reserved, nanoClock, epochClock, settings);
    }

    /** The same in another region. */
    public ClientConfig withRegion(String newRegion) {
        return new ClientConfig(directory, newRegion, drivers, volumes, reserved, nanoClock, epochClock, settings);
    }

    /** The same with some of the machine kept for other programs. */
    public ClientConfig withReserved(Resources newReserved) {
        return new ClientConfig(directory, region, drivers, volumes, newReserved, nanoClock, epochClock, settings);
    }

    /** The same with other settings. */
    public ClientConfig withSettings(ClientSettings newSettings) {
        return new ClientConfig(directory, region, drivers, volumes, reserved, nanoClock, epochClock, newSettings);
    }

    /** The same with other clocks. */
    public ClientConfig withClocks(NanoClock newNanoClock, EpochClock newEpochClock) {
        return new ClientConfig(directory, region, drivers, volumes, reserved, newNanoClock, newEpochClock, settings);
    }
}
