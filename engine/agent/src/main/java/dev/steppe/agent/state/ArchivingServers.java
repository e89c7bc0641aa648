package dev.steppe.agent.state;

import dev.steppe.agent.http.Destination;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.job.Opaque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/** Which servers of a region keep an archive. Each states it for itself, so that the others know whom to query. */
public final class ArchivingServers {
    private final Region region;
    private final AtomicBoolean isWriting = new AtomicBoolean();

    public ArchivingServers(Region region) {
        this.region = region;
    }

    /** All but this server. */
    public static List<Destination> others(Region region) {
        List<Destination> servers = new ArrayList<>();
        for (int memberId : Tables.ARCHIVING_SERVERS.keys(region.access().view())) {
            Destination server = region.server(memberId);
            if (server != null && memberId != region.access().status().memberId()) {
                servers.add(server);
            }
        }
        return servers;
    }

    /** Writes or deletes the row of this server if it is outdated. Called periodically; returns at once. */
    public void publish() {
        RegionAccess access = region.access();
        int memberId = access.status().memberId();
        boolean isArchiving = access.archive() != null;
        boolean isListed = Tables.ARCHIVING_SERVERS.stored(access.view(), memberId) != null;
        if (isArchiving != isListed && region.barrier().isCurrent() && isWriting.compareAndSet(false, true)) {
            Write write = isArchiving
                    ? Tables.ARCHIVING_SERVERS.put(memberId, Opaque.NONE, Command.ANY_INDEX)
                    : Tables.ARCHIVING_SERVERS.delete(memberId, Command.ANY_INDEX);
            CompletionStage<?> _ = region.write(write).whenComplete((written, fault) -> isWriting.set(false));
        }
    }
}
