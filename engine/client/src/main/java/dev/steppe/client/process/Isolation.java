package dev.steppe.client.process;

import java.util.ArrayList;
import java.util.List;

/**
 * What a task has for itself, and what it may do beyond the rights of its user.
 *
 * @param hasOwnRoot whether it has a {@link TaskRoot}; false implies that it has no other namespace either
 * @param capabilities in lower case, without {@code cap_}
 */
record Isolation(boolean hasOwnRoot, boolean hasOwnPids, boolean hasOwnIpc, List<String> capabilities) {
    /** A process like any other of the machine. */
    static final Isolation NONE = new Isolation(false, false, false, List.of());

    Isolation {
        capabilities = List.copyOf(capabilities);
    }

    /** The namespaces beside that of its mounts, as {@code unshare} and {@code nsenter} name them. */
    List<String> namespaces() {
        List<String> names = new ArrayList<>();
        if (hasOwnPids) {
            names.add("pid");
        }
        if (hasOwnIpc) {
            names.add("ipc");
        }
        return names;
    }
}
