package dev.steppe.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.doctor.Check.Verdict;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Machines that consist of the files in which Linux describes them. */
final class DoctorTest {
    private static final String CPU = "sys/devices/system/cpu/cpu";
    private static final String CLOCK = "sys/devices/system/clocksource/clocksource0/current_clocksource";
    private static final String HUGE_PAGES = "sys/kernel/mm/transparent_hugepage/enabled";

    @TempDir
    private Path root;

    private void write(String file, String text) throws Exception {
        Path path = root.resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text);
    }

    private Map<String, Check> examined(int coreCount) {
        return new Doctor(new MachineFiles(root), System::nanoTime, AgentJvm.own())
                .machine(coreCount).stream().collect(Collectors.toMap(Check::name, Function.identity()));
    }

    private static void assertAdvice(Verdict verdict, String figure, Check check) {
        assertEquals(verdict, check.verdict(), check::toString);
        assertTrue(check.advice().contains(figure), check::advice);
    }

    @Test
    void aGoodServerNeedsNoAdvice() throws Exception {
        write(CPU + "0/cpufreq/scaling_governor", "performance\n");
        write(CLOCK, "tsc\n");
        write(HUGE_PAGES, "always [madvise] never\n");
        write("proc/loadavg", "0.52 0.60 0.70 1/123 4567\n");
        write("sys/fs/cgroup/cgroup.controllers", "cpu memory\n");
        for (Check check : examined(16).values()) {
            assertEquals(Verdict.OK, check.verdict(), check::toString);
            assertEquals("", check.advice());
        }
    }

    @Test
    void anEmptyWorldIsUnknownButNotAtFault() {
        Map<String, Check> checks = examined(8);
        checks.remove("cores");
        for (Check check : checks.values()) {
            assertEquals(Verdict.UNKNOWN, check.verdict(), check::toString);
        }
        assertTrue(Doctor.isFit(List.copyOf(checks.values())));
    }

    @Test
    void adviceNamesTheFigureThatItWasMadeFrom() throws Exception {
        write(CPU + "0/cpufreq/scaling_governor", "performance\n");
        write(CPU + "1/cpufreq/scaling_governor", "powersave\n");
        write(CLOCK, "hpet\n");
        write(HUGE_PAGES, "[always] madvise never\n");
        write("proc/loadavg", "7.25 0.60 0.70 1/123 4567\n");
        Map<String, Check> checks = examined(2);
        assertAdvice(Verdict.ADVICE, "with 2,", checks.get("cores"));
        assertAdvice(Verdict.ADVICE, "powersave", checks.get("governor"));
        assertAdvice(Verdict.UNFIT, "hpet", checks.get("clockSource"));
        assertAdvice(Verdict.ADVICE, "with always", checks.get("hugePages"));
        assertAdvice(Verdict.ADVICE, "7.25 threads", checks.get("load"));
        assertFalse(Doctor.isFit(List.copyOf(checks.values())));
    }

    @Test
    void theTightestGroupLimitsAContainer() throws Exception {
        write("sys/fs/cgroup/cgroup.controllers", "cpu memory\n");
        write("proc/self/cgroup", "0::/machine/one\n");
        write("sys/fs/cgroup/machine/cpu.max", "150000 100000\n");
        write("sys/fs/cgroup/machine/one/cpu.max", "max 100000\n");
        write("sys/fs/cgroup/machine/one/cpu.stat", "usage_usec 5\nnr_throttled 12\n");
        write("sys/fs/cgroup/machine/one/memory.max", "67108864\n");
        Map<String, Check> checks = examined(4);
        assertEquals(
                "1.50 cores, stopped 12 times", checks.get("containerCores").value());
        assertAdvice(Verdict.ADVICE, "1.50 cores", checks.get("containerCores"));
        assertAdvice(Verdict.UNFIT, "-Xmx to 48m", checks.get("containerMemory"));
    }

    @Test
    void readsTheFirstVersionOfControlGroups() throws Exception {
        write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "50000\n");
        write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000\n");
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n");
        assertAdvice(Verdict.UNFIT, "0.50 cores", examined(4).get("containerCores"));
        assertEquals("no limit", examined(4).get("containerMemory").value());
        write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1\n");
        assertEquals("no limit", examined(4).get("containerCores").value());
    }

    @Test
    void stealTimeCountsFromTheFirstReading() throws Exception {
        write("proc/stat", "cpu  100 0 100 800 0 0 0 0 0 0\ncpu0 1 2\n");
        ProcessorTimes before = ProcessorTimes.of(new MachineFiles(root));
        assertEquals(0, before.stolenPctSince(new ProcessorTimes(0, 0, 0, 0)));
        write("proc/stat", "cpu  150 0 130 900 0 0 0 20 0 0\n");
        assertEquals(10, ProcessorTimes.of(new MachineFiles(root)).stolenPctSince(before));
    }

    @Test
    void loadOfOthersExcludesThisProcessAndItsChildren() throws Exception {
        MachineFiles files = new MachineFiles(root);
        assertTrue(ProcessorTimes.of(files)
                .othersPctSince(ProcessorTimes.of(files))
                .isEmpty());
        write("proc/stat", "cpu  100 0 100 800 0 0 0 0 0 0\n");
        write("proc/self/stat", "7 (a) b) S 1 7 7 0 -1 4 9 9 9 9 10 10 0 0 20 0\n");
        ProcessorTimes before = ProcessorTimes.of(files);
        write("proc/stat", "cpu  200 0 130 840 10 0 0 20 0 0\n");
        write("proc/self/stat", "7 (a) b) S 1 7 7 0 -1 4 99 99 99 99 15 15 70 20 20 0\n");
        assertEquals(25, ProcessorTimes.of(files).othersPctSince(before).orElseThrow());
    }

    @Test
    void namesTheDiskBelowTheNearestMount() throws Exception {
        write("proc/self/mountinfo", """
                32 2 254:0 / / rw,relatime - ext4 /dev/vda rw,discard
                40 32 259:1 / /srv/my\\040data rw,noatime shared:1 - xfs /dev/nvme0n1p1 rw,nobarrier,logdev=/dev/x
                41 32 0:30 / /srv/my rw - tmpfs tmpfs rw
                """);
        write("sys/nvme0n1/p1/partition", "1\n");
        write("sys/nvme0n1/uevent", "MAJOR=259\nDEVNAME=nvme0n1\n");
        write("sys/nvme0n1/device/model", "Fast 9  \n");
        write("sys/nvme0n1/size", "4194304\n");
        write("sys/nvme0n1/queue/write_cache", "write back\n");
        Path devices = Files.createDirectories(root.resolve("sys/dev/block"));
        Files.createSymbolicLink(devices.resolve("259:1"), root.resolve("sys/nvme0n1/p1"));
        MachineFiles files = new MachineFiles(root);
        assertEquals(
                new Disk("xfs with nobarrier", "nvme0n1, Fast 9, 2 GiB, write back cache"),
                Disk.of(files, Path.of("/srv/my data/steppe")));
        assertEquals(new Disk("ext4 with discard", ""), Disk.of(files, Path.of("/srv/mystery")));
    }

    @Test
    void readsTheJvmOfARunningAgent() throws Exception {
        write("proc/7/cmdline", "java\0-Xmx3g\0-Dpassword=x\0-jar\0steppe.jar\0agent\0-Xnot\0");
        write("proc/7/environ", "JDK_JAVA_OPTIONS=-Xmx1g -XX:+UseSerialGC\0SECRET=-Xint\0");
        write("jdk/bin/java", "");
        write("jdk/release", "JAVA_VERSION=\"21.0.4\"\n");
        Files.createSymbolicLink(root.resolve("proc/7/exe"), root.resolve("jdk/bin/java"));
        write("proc/8/cmdline", "java\0-jar\0steppe.jar\0load\0");
        MachineFiles files = new MachineFiles(root);
        assertEquals(
                new AgentJvm("7", "Java", "21.0.4", List.of("-Xmx1g", "-XX:+UseSerialGC", "-Xmx3g"), "Serial", 3_072),
                AgentJvm.of(files, 7));
        assertAdvice(Verdict.ADVICE, "UseG1GC", JvmChecks.collector("Serial", 2));
        assertThrows(OperatingFault.class, () -> AgentJvm.of(files, 8));
        assertThrows(OperatingFault.class, () -> AgentJvm.of(files, 9));
    }

    @Test
    void judgesTheFlagsOfTheJvm() {
        assertEquals(
                Verdict.OK,
                JvmChecks.flags(List.of("-XX:TieredStopAtLevel=1", "-XX:TieredStopAtLevel=4"))
                        .verdict());
        assertEquals(Verdict.OK, JvmChecks.flags(List.of("-Xmx4g")).verdict());
        assertAdvice(Verdict.UNFIT, "-Xint", JvmChecks.flags(List.of("-Xmx4g", "-Xint")));
        assertAdvice(Verdict.UNFIT, "TieredStopAtLevel=1", JvmChecks.flags(List.of("-XX:TieredStopAtLevel=1")));
        assertEquals(Verdict.UNFIT, JvmChecks.jdk("21.0.1-fastdebug", "OpenJDK").verdict());
        assertAdvice(Verdict.ADVICE, "Java 17", JvmChecks.jdk("17.0.1+3", "OpenJDK"));
        assertEquals(Verdict.OK, JvmChecks.jdk("25", "OpenJDK").verdict());
    }

    @Test
    void environmentHasNoSystemPropertiesWhichMayBeSecret() {
        Map<String, String> facts = Machine.environment(new MachineFiles(root));
        assertTrue(Machine.flags().stream().allMatch(flag -> flag.startsWith("-X")), facts::toString);
        assertEquals(8, facts.get("fingerprint").length());
    }
}
