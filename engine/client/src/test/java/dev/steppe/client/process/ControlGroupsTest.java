package dev.steppe.client.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.client.driver.TaskLimits;
import dev.steppe.client.driver.TaskStats;
import dev.steppe.processes.StartsProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is written into the files of control groups, in a copy of the kernel's tree. */
@StartsProcesses
final class ControlGroupsTest {
    private static final TaskLimits LIMITS = new TaskLimits(500, 250, List.of(2, 3), 64 << 20, 128 << 20);

    @TempDir
    private Path root;

    private static String text(Path group, String file) throws IOException {
        return Files.readString(group.resolve(file));
    }

    private ControlGroups groups(String owner) {
        return new ControlGroups(GroupHierarchy.under(root, "user.slice/session-1.scope"), owner);
    }

    @Test
    void versionTwoHasOneTree() throws IOException {
        Files.writeString(root.resolve("cgroup.controllers"), "cpuset cpu io memory pids\n");
        ControlGroups groups = groups("exec");
        assertEquals("", groups.problem());
        assertEquals("+cpu\n+cpuset\n+memory\n+pids\n", text(root, "cgroup.subtree_control"));
        Path group = root.resolve("steppe/exec.run");
        assertEquals(List.of(group), groups.create("run", LIMITS, true, 50));
        assertEquals("134217728", text(group, "memory.max"));
        assertEquals("67108864", text(group, "memory.low"));
        assertEquals("0", text(group, "memory.swap.max"));
        assertEquals("50", text(group, "pids.max"));
        assertEquals("19", text(group, "cpu.weight"));
        assertEquals("25000 100000", text(group, "cpu.max"));
        assertEquals("2,3", text(group, "cpuset.cpus"));
        assertFalse(groups.isOomKilled("run"));
        Files.writeString(group.resolve("memory.events"), "oom 1\noom_kill 1\n");
        assertTrue(groups.isOomKilled("run"));
        Files.writeString(group.resolve("memory.current"), "4096\n");
        Files.writeString(group.resolve("cpu.stat"), "usage_usec 7\nuser_usec 3\n");
        assertEquals(new TaskStats(4_096, 7_000, TaskStats.UNKNOWN), groups.stats("run"));
        Files.writeString(group.resolve("memory.stat"), "anon 1000\nfile 3000\nfile_mapped 24\n");
        assertEquals(new TaskStats(4_096, 7_000, 1_024), groups.stats("run"));
    }

    @Test
    void versionOneCountsResidentMemoryWithoutTheCache() throws IOException {
        for (String controller : List.of("memory", "cpu", "cpuacct")) {
            Files.createDirectory(root.resolve(controller));
        }
        ControlGroups groups = groups("exec");
        groups.create("run", null, false, 0);
        Path memory = root.resolve("memory/steppe/exec.run");
        Files.writeString(memory.resolve("memory.usage_in_bytes"), "4096\n");
        Files.writeString(memory.resolve("memory.stat"), "total_cache 3000\ntotal_rss 1000\ntotal_mapped_file 24\n");
        Files.writeString(root.resolve("cpuacct/steppe/exec.run/cpuacct.usage"), "7\n");
        assertEquals(new TaskStats(4_096, 7, 1_024), groups.stats("run"));
    }

    @Test
    void versionOneHasATreeForEachController() throws IOException {
        for (String controller : List.of("memory", "cpu", "cpuset", "pids")) {
            Files.createDirectory(root.resolve(controller));
        }
        Files.createDirectory(root.resolve("cpuset/steppe"));
        Files.writeString(root.resolve("cpuset/cpuset.cpus"), "0-7\n");
        Files.writeString(root.resolve("cpuset/cpuset.mems"), "0\n");
        ControlGroups groups = groups("exec");
        assertEquals(4, groups.create("run", LIMITS, false, 50).size());
        assertEquals("134217728", text(root.resolve("memory/steppe/exec.run"), "memory.limit_in_bytes"));
        assertEquals("134217728", text(root.resolve("memory/steppe/exec.run"), "memory.memsw.limit_in_bytes"));
        assertEquals("50", text(root.resolve("pids/steppe/exec.run"), "pids.max"));
        assertEquals("500", text(root.resolve("cpu/steppe/exec.run"), "cpu.shares"));
        assertFalse(Files.exists(root.resolve("cpu/steppe/exec.run/cpu.cfs_quota_us")), "idle processors may be used");
        assertEquals("2,3", text(root.resolve("cpuset/steppe/exec.run"), "cpuset.cpus"));
        assertEquals("0", text(root.resolve("cpuset/steppe/exec.run"), "cpuset.mems"));
        assertEquals(List.of(), groups("raw_exec").of("run"), "another driver has its own");
    }

    @Test
    void versionTwoUsesTheDelegatedGroupAndFindsOlderGroups() throws IOException {
        Files.writeString(root.resolve("cgroup.controllers"), "cpuset cpu memory pids\n");
        Path unit = Files.createDirectories(root.resolve("system.slice/steppe.service"));
        Files.writeString(unit.resolve("cgroup.controllers"), "memory\n");
        Files.writeString(unit.resolve("cgroup.type"), "domain\n");
        Files.writeString(unit.resolve("cgroup.procs"), "77\n");
        Path older = Files.createDirectories(root.resolve("steppe/exec.old"));
        ControlGroups groups =
                new ControlGroups(GroupHierarchy.under(root, "system.slice/steppe.service/agent"), "exec");
        assertEquals(List.of(unit.resolve("steppe/exec.run")), groups.create("run", LIMITS, false, 50));
        assertEquals("+memory\n", text(unit, "cgroup.subtree_control"));
        assertTrue(text(unit, "agent/cgroup.procs").startsWith("77\n"), "other processes leave the unit's group");
        assertFalse(Files.exists(root.resolve("cgroup.subtree_control")), "the top is systemd's");
        assertEquals(List.of(older), groups.of("old"));
    }

    @Test
    void aMissingControllerLeavesTheOthersOn() throws IOException {
        Files.writeString(root.resolve("cgroup.controllers"), "memory pids\n");
        ControlGroups groups = groups("exec");
        assertTrue(groups.problem().startsWith("tasks lack the limits of the controllers cpu, cpuset:"));
        Path group = groups.create("run", LIMITS, true, 50).get(0);
        assertEquals("134217728", text(group, "memory.max"));
        assertFalse(Files.exists(group.resolve("cpu.weight")));
    }

    @Test
    void versionOneWorksWithoutTheControllerOfMemory() throws IOException {
        Files.createDirectory(root.resolve("cpu"));
        Path group = groups("exec").create("run", LIMITS, false, 50).get(0);
        assertEquals("500", text(group, "cpu.shares"));
    }

    @Test
    void withoutThemTasksHaveNoLimits() throws IOException {
        ControlGroups groups = groups("exec");
        assertTrue(groups.problem().startsWith("tasks have no limits"), groups.problem());
        assertEquals(List.of(), groups.create("run", LIMITS, true, 50));
    }
}
