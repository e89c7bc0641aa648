package dev.steppe.doctor;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a directory is stored on. A text is empty if the system does not tell.
 *
 * @param fileSystem its type and options, such as {@code ext4 with discard}
 * @param device such as {@code nvme0n1, Model 980, 931 GiB, write back cache}
 */
record Disk(String fileSystem, String device) {
    // The columns of a mount; its type follows a dash.
    private static final int DEVICE_NUMBER = 2;
    private static final int MOUNT_POINT = 4;
    private static final int OPTIONS = 5;
    private static final int SECTORS_PER_GIB = 2 << 20;

    /** {@code directory} is absolute, and without symbolic links. */
    static Disk of(MachineFiles files, Path directory) {
        List<String> found = List.of();
        int foundLength = -1;
        for (String line : files.text("proc/self/mountinfo").lines().toList()) {
            List<String> mount = List.of(line.split(" ", -1));
            boolean isWhole = mount.indexOf("-") > OPTIONS && mount.indexOf("-") + 1 < mount.size();
            String point = isWhole ? mount.get(MOUNT_POINT).replace("\\040", " ") : "";
            // A later mount hides an earlier one at the same point.
            if (isWhole && point.length() >= foundLength && directory.startsWith(point)) {
                found = mount;
                foundLength = point.length();
            }
        }
        if (found.isEmpty()) {
            return new Disk("", "");
        }
        return new Disk(fileSystem(found), device(files, "sys/dev/block/" + found.get(DEVICE_NUMBER)));
    }

    /** Only the options that change what a write or a force costs: others may hold paths. */
    private static String fileSystem(List<String> mount) {
        String options = Stream.of((mount.get(OPTIONS) + "," + mount.get(mount.size() - 1)).split(",", -1))
                .filter(option -> option.startsWith("data=")
                        || option.contains("barrier")
                        || List.of("sync", "dirsync", "discard", "volatile").contains(option))
                .distinct()
                .collect(Collectors.joining(","));
        return mount.get(mount.indexOf("-") + 1) + (options.isEmpty() ? "" : " with " + options);
    }

    private static String device(MachineFiles files, String path) {
        String disk = files.text(path + "/partition").isEmpty() ? path : path + "/..";
        String model = files.text(disk + "/device/model");
        long sectorCount = MachineFiles.number(files.text(disk + "/size"));
        String cache = files.text(disk + "/queue/write_cache");
        return Stream.of(
                        files.value(disk + "/uevent", "DEVNAME"),
                        model.isEmpty() ? files.value(disk + "/device/uevent", "DRIVER") : model,
                        sectorCount < 0 ? "" : sectorCount / SECTORS_PER_GIB + " GiB",
                        cache.isEmpty() ? "" : cache + " cache")
                .filter(fact -> !fact.isEmpty())
                .collect(Collectors.joining(", "));
    }
}
