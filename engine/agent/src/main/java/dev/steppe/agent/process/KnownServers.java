package dev.steppe.agent.process;

import dev.steppe.agent.config.HostAddress;
import dev.steppe.gateway.GatewayMessage.ServerPlace;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A file with the addresses at which a client last knew the servers of its region, so that it finds them after a
 * restart when those of its configuration are gone. The client does without it where it cannot be written.
 */
final class KnownServers {
    private static final int LINES_MAX = 100;

    private final Path file;

    KnownServers(Path file) {
        this.file = file;
    }

    /** The addresses for requests of the configured servers, and then those of the file. */
    List<String> with(List<HostAddress> configured) {
        Set<String> all = new LinkedHashSet<>();
        configured.forEach(address -> all.add(address.next().toString()));
        try {
            Files.readAllLines(file).stream()
                    .limit(LINES_MAX)
                    .filter(line -> line.indexOf(':') > 0)
                    .forEach(all::add);
        } catch (NoSuchFileException | CharacterCodingException none) {
            return List.copyOf(all);
        } catch (IOException fault) {
            warn(fault);
        }
        return List.copyOf(all);
    }

    /** Replaces the content of the file. */
    void keep(List<ServerPlace> servers) {
        List<String> lines = new ArrayList<>();
        servers.forEach(server -> lines.addAll(server.addresses()));
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        try {
            Files.write(fresh, lines);
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException fault) {
            warn(fault);
        }
    }

    private void warn(IOException fault) {
        System.getLogger("dev.steppe")
                .log(System.Logger.Level.WARNING, "the addresses of the servers are not kept in " + file, fault);
    }
}
