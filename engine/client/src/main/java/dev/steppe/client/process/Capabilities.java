package dev.steppe.client.process;

import dev.steppe.client.driver.DriverFault;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;

/** The names of Linux's capabilities, as jobs and operators write them. */
final class Capabilities {
    static final String ALL = "all";

    /** In the order of their numbers. */
    private static final List<String> NAMES = List.of(("chown dac_override dac_read_search fowner fsetid kill setgid"
                    + " setuid setpcap linux_immutable net_bind_service net_broadcast net_admin net_raw ipc_lock"
                    + " ipc_owner sys_module sys_rawio sys_chroot sys_ptrace sys_pacct sys_admin sys_boot sys_nice"
                    + " sys_resource sys_time sys_tty_config mknod lease audit_write audit_control setfcap mac_override"
                    + " mac_admin syslog wake_alarm block_suspend audit_read perfmon bpf checkpoint_restore")
            .split(" ", -1));

    private Capabilities() {}

    /** Whether a text names a capability, in either case and with or without {@code CAP_}, or is {@link #ALL}. */
    static boolean isName(String text) {
        return plain(text).equals(ALL) || NAMES.contains(plain(text));
    }

    /** The plain names of the texts in a task's {@code option}; {@link #ALL} stays. */
    static SortedSet<String> of(String option, List<String> texts) throws DriverFault {
        SortedSet<String> names = new TreeSet<>();
        for (String text : texts) {
            if (!isName(text) && !text.contains("${")) {
                throw DriverFault.lasting("\"" + option + "\" in the task's config has \"" + text
                        + "\", which is no capability of Linux; write a name such as net_bind_service");
            }
            names.add(plain(text));
        }
        return names;
    }

    /** The capabilities of a mask, such as {@code CapBnd} in a process's status. */
    static List<String> inMask(long mask) {
        return NAMES.stream()
                .filter(name -> (mask >>> NAMES.indexOf(name) & 1) != 0)
                .toList();
    }

    private static String plain(String text) {
        String name = text.strip().toLowerCase(Locale.ROOT);
        return name.startsWith("cap_") ? name.substring("cap_".length()) : name;
    }
}
