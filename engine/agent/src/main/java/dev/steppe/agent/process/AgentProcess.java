package dev.steppe.agent.process;

import dev.steppe.agent.audit.AuditLog;
import dev.steppe.agent.config.AgentConfig;
import dev.steppe.agent.config.ConsulAdvertisement;
import dev.steppe.agent.config.IdentityConfig;
import dev.steppe.agent.routes.ApiOptions;
import dev.steppe.agent.routes.ApiServer;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.tls.CertificateWatch;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.consul.AgentRegistrar;
import dev.steppe.model.job.StrategyFields;
import dev.steppe.server.ServerWorld;
import dev.steppe.transport.tls.TlsConfig;
import dev.steppe.transport.tls.TlsCredentials;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A server, a client, or both, behind the HTTP API. Started and closed by one thread. */
public final class AgentProcess implements AutoCloseable {
    private @Nullable ServerRole server;
    private @Nullable ClientRole client;
    private @Nullable ApiServer api;
    private @Nullable AuditLog audit;
    private @Nullable AgentRegistrar inConsul;
    private final List<TlsCredentials> credentials = new ArrayList<>();
    private @Nullable AgentConfig config;
    private String address = "";

    private AgentProcess() {}

    /** Starts the roles that {@code config} enables. Returns before the agent has found the other servers. */
    public static AgentProcess start(AgentConfig config, ServerWorld world) throws OperatingFault {
        AgentProcess agent = new AgentProcess();
        try {
            agent.open(config, world);
            return agent;
        } catch (OperatingFault | RuntimeException fault) {
            agent.close();
            throw fault;
        }
    }

    private void open(AgentConfig started, ServerWorld world) throws OperatingFault {
        config = started;
        AgentDirectory.prepare(started.directory(), started.directory().resolve("server"));
        audit = started.audit() == null ? null : AuditLog.open(started.audit(), world.wallClock()::time);
        TlsCredentials shared = credentials(started.tls(), world);
        ServerWorld.AclEnforcement acls = switch (started.acl().mode()) {
            case ON -> ServerWorld.AclEnforcement.ALWAYS;
            case OFF -> ServerWorld.AclEnforcement.NEVER;
            case AS_REGION -> ServerWorld.AclEnforcement.AS_REGION;
        };
        ServerRole ownServer =
                started.server() == null ? null : ServerRole.open(started, started.server(), shared, world.with(acls));
        server = ownServer;
        AgentConfig.Client clientConfig = started.client();
        ClientRole ownClient = null;
        if (clientConfig != null) {
            TlsCredentials own = credentials(clientConfig.tls(), world);
            ownClient = ClientRole.open(started, clientConfig, own == null ? shared : own, world);
        }
        client = ownClient;
        List<MachineClient> machines = ownClient == null ? List.of() : List.of(ownClient.machine());
        RegionAccess access = ownServer != null
                ? ownServer.access(machines)
                : Objects.requireNonNull(ownClient).access(started);
        AgentConfig.Server own = started.server();
        ApiOptions options = new ApiOptions(
                started.tls(),
                CertificateWatch.of(certificates(started), world.wallClock()::time),
                started.limits().httpMax(),
                started.limits().httpPerAddressMax(),
                started.acl(),
                started.clientCertificates(),
                audit,
                started.ui(),
                own == null
                        ? StrategyFields.NONE
                        : StrategyFields.defaultsIn(own.watcher().settings()),
                own == null ? IdentityConfig.DEFAULT : own.identities());
        ApiServer opened = new ApiServer(List.of(access), world.wallClock()::time, options);
        api = opened;
        machines.forEach(
                machine -> machine.session().disks().connect(source -> opened.snapshot(started.region(), source)));
        machines.forEach(machine -> machine.serveTasks(opened.taskApi(started.region())));
        address = opened.listen(
                started.region(), started.http().host(), started.http().port());
        ConsulAdvertisement advertisement = started.advertisement();
        if (advertisement != null) {
            String identity = started.name() + " " + started.directory().toAbsolutePath();
            inConsul = AgentRegistrar.start(advertisement.consul(), identity, advertisement.services(started));
        }
    }

    /** Files whose certificates end one day. */
    private static List<Path> certificates(AgentConfig config) {
        Set<Path> files = new LinkedHashSet<>();
        TlsConfig.Pem ofClient =
                config.client() == null ? null : config.client().tls();
        for (TlsConfig.Pem pem : Arrays.asList(config.tls(), ofClient)) {
            if (pem != null) {
                files.add(pem.authorities());
                files.add(pem.chain());
            }
        }
        return List.copyOf(files);
    }

    private @Nullable TlsCredentials credentials(TlsConfig.@Nullable Pem files, ServerWorld world)
            throws OperatingFault {
        if (files == null) {
            return null;
        }
        TlsCredentials opened = TlsCredentials.open(files, world.wallClock());
        credentials.add(opened);
        return opened;
    }

    /**
     * Reads the certificates again. Connections and tasks go on; new connections use the new certificates. What cannot
     * be read stays as it was, and the fault names it.
     */
    public void renewCertificates() throws OperatingFault {
        for (TlsCredentials identity : credentials) {
            identity.reload();
        }
        if (api != null) {
            api.renewCertificates();
        }
    }

    /** Whether {@code fresh} differs in more than the log level, which is all that can change while the agent runs. */
    public boolean needsRestart(AgentConfig fresh) {
        return config != null && !fresh.with(config.logLevel()).equals(config);
    }

    /** The address of the API. */
    public String address() {
        return address;
    }

    /** Whether requests are taken: the server is current, and the servers know this machine. */
    public boolean isReady() {
        return api != null && api.isCurrent() && (client == null || client.isReady());
    }

    /** Fails once the client has given up on its servers. For whoever waits until the agent {@link #isReady}. */
    public void checkJoin() throws OperatingFault {
        if (client != null && client.isJoinOverdue()) {
            throw new OperatingFault("the client has reached no server within retry_max times retry_interval: check"
                    + " client.server_join, or remove retry_max to try without end");
        }
    }

    /** Ends the API, the client and the server, in this order. Tasks go on; a leader hands its leadership over. */
    @Override
    public void close() {
        if (inConsul != null) {
            inConsul.close();
        }
        if (api != null) {
            api.close();
        }
        if (audit != null) {
            audit.close();
        }
        if (client != null) {
            client.close();
        }
        if (server != null) {
            server.close();
        }
    }
}
