package dev.steppe.client.qemu;

import dev.steppe.client.driver.DriverFault;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks the {@code args} of a task. By default they may shape the guest, and name its own files; none opens another
 * file, socket or device of the machine, runs a program, or reaches the monitor.
 */
final class GuestArguments {
    private static final Set<String> WITHOUT_VALUE =
            words("-enable-kvm -no-acpi -no-hpet -no-reboot -no-user-config -nodefaults -nographic -snapshot -usb");
    private static final Set<String> WITH_TEXT = words("-append -cpu -k -rtc -smp -uuid -vga");
    private static final Set<String> WITH_FILE = words("-bios -cdrom -dtb -hda -hdb -hdc -hdd -initrd -kernel");
    private static final Set<String> NETWORK_KEYS =
            words("dhcpstart dns dnssearch hostname id ipv4 ipv6 mac model net restrict");
    /** The keys that each option of the form {@code KEY=VALUE,…} may have. */
    private static final Map<String, Set<String>> WITH_KEYS = Map.of(
            "-boot", words("menu once order strict"),
            "-device", words("addr bootindex bus drive id mac netdev serial"),
            "-drive", words("cache discard file format id if index media readonly snapshot unit"),
            "-netdev", NETWORK_KEYS,
            "-nic", NETWORK_KEYS,
            "-smbios", words("asset family manufacturer product serial sku type uuid value version"));

    /** What the first element of such an option may be, if it has no key; a device is known by its beginning. */
    private static final Map<String, Set<String>> KINDS = Map.of(
            "-boot", words("c d n"),
            "-device",
                    words("ahci e1000 ide- nvme qemu-xhci rtl8139 scsi-cd scsi-hd usb-kbd usb-tablet virtio-balloon"
                            + " virtio-blk virtio-net virtio-rng virtio-scsi virtio-serial"),
            "-netdev", words("user"),
            "-nic", words("none user"));

    private GuestArguments() {}

    private static Set<String> words(String text) {
        return Set.of(text.split(" ", -1));
    }

    /** The arguments with the paths of their files as the emulator needs them. */
    static List<String> byDefault(List<String> args, GuestFiles files) throws DriverFault {
        List<String> checked = new ArrayList<>();
        for (Iterator<String> words = args.iterator(); words.hasNext(); ) {
            String option = optionName(words.next());
            checked.add(option);
            if (WITHOUT_VALUE.contains(option)) {
                continue;
            } else if (!WITH_TEXT.contains(option) && !WITH_FILE.contains(option) && !WITH_KEYS.containsKey(option)) {
                throw refusal(option);
            } else if (!words.hasNext()) {
                throw DriverFault.lasting("\"args\" in the task's config ends with " + option + "; add its value");
            }
            String value = words.next();
            checked.add(
                    WITH_TEXT.contains(option)
                            ? value
                            : WITH_FILE.contains(option) ? files.resolve(value) : elements(option, value, files));
        }
        return checked;
    }

    private static String elements(String option, String list, GuestFiles files) throws DriverFault {
        List<String> checked = new ArrayList<>();
        for (String element : list.split(",", -1)) {
            int equals = element.indexOf('=');
            String key = equals < 0 ? element : element.substring(0, equals);
            // An empty element is an escaped comma, which would join the next element to a file's name.
            boolean isAllowed = equals < 0
                    ? checked.isEmpty() && isKind(option, key)
                    : WITH_KEYS.getOrDefault(option, Set.of()).contains(key);
            if (!isAllowed) {
                throw refusal(option + " with \"" + key + "\"");
            }
            checked.add(key.equals("file") ? "file=" + files.resolve(element.substring(equals + 1)) : element);
        }
        return String.join(",", checked);
    }

    private static boolean isKind(String option, String kind) {
        Set<String> kinds = KINDS.getOrDefault(option, Set.of());
        return option.equals("-device") ? kinds.stream().anyMatch(kind::startsWith) : kinds.contains(kind);
    }

    /** Accepts exactly the options that the operator has listed, with any value. */
    static List<String> byAllowlist(List<String> args, List<String> allowlist) throws DriverFault {
        boolean isValueDue = false;
        for (String word : args) {
            boolean isOption = word.startsWith("-");
            // QEMU takes a word that belongs to no option for a disk.
            if (isOption ? !allowlist.contains(optionName(word)) : !isValueDue) {
                throw refusal(word);
            }
            isValueDue = isOption && !WITHOUT_VALUE.contains(optionName(word));
        }
        return args;
    }

    private static String optionName(String word) {
        return word.startsWith("--") ? word.substring(1) : word;
    }

    private static DriverFault refusal(String argument) {
        return DriverFault.lasting("\"args\" in the task's config has " + argument
                + ", which is off on this node; its operator can list the option in args_allowlist");
    }
}
