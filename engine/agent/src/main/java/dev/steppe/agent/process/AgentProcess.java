package dev.steppe.agent.process;

import dev.steppe.agent.audit.AuditLog;
import dev.steppe.agent.config.AgentConfig;
import dev.steppe.agent.config.ConsulAdvertisement;
import dev.steppe.agent.config.IdentityConfig;
import dev.steppe.agent.metrics.WarmUpMeter;
import dev.steppe.agent.routes.ApiOptions;
import dev.steppe.agent.serving.ApiServer;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.tls.CertificateWatch;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.consul.AgentRegistrar;
import dev.steppe.model.job.StrategyFields;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerWorld;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A server, a client, or both, behind the HTTP API. Started and closed by one thread. */
public final class AgentProcess implements AutoCloseable {
    private @Nullable ServerRole server;
    private @Nullable ClientRole client;
    private @Nullable ApiServer api;
    private @Nullable AuditLog audit;
    private @Nullable AgentRegistrar inConsul;
    private CertificateWatch certificates = CertificateWatch.NONE;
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
        AgentCertificates shared = AgentCertificates.open(started, world.wallClock());
        certificates = shared.watch();
        AgentDirectory.prepare(started.directory(), started.directory().resolve("server"));
        audit = started.audit() == null ? null : AuditLog.open(started.audit(), world.wallClock()::time);
        ServerWorld.AclEnforcement acls = switch (started.acl().mode()) {
            case ON -> ServerWorld.AclEnforcement.ALWAYS;
            case OFF -> ServerWorld.AclEnforcement.NEVER;
            case AS_REGION -> ServerWorld.AclEnforcement.AS_REGION;
        };
        ServerRole ownServer =
                started.server() == null ? null : ServerRole.open(started, started.server(), shared, world.with(acls));
        server = ownServer;
        if (ownServer != null && audit != null) {
            ownServer.audit(audit);
        }
        AgentConfig.Client clientConfig = started.client();
        ClientRole ownClient = clientConfig == null ? null : ClientRole.open(started, clientConfig, shared, world);
        client = ownClient;
        List<MachineClient> machines = ownClient == null ? List.of() : List.of(ownClient.machine());
        RegionAccess access = ownServer != null
                ? ownServer.access(machines)
                : Objects.requireNonNull(ownClient).access(started);
        AgentConfig.Server own = started.server();
        ApiOptions options = new ApiOptions(
                shared.ofAgent(),
                certificates,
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

    /**
     * Reads the certificates again, for links, the API and the forwarder. Tasks and open requests go on. What cannot be
     * read stays as it was, and the fault names it.
     */
    public void renewCertificates() throws OperatingFault {
        certificates.reload(certificates.revocations());
    }

    /** The same with the {@code tls.crl_file} of {@code fresh}. */
    public void renewCertificates(AgentConfig fresh) throws OperatingFault {
        certificates.reload(
                fresh.tls() == null ? certificates.revocations() : fresh.tls().revocations());
    }

    /**
     * Whether {@code fresh} differs in more than {@code log_level} and {@code tls.crl_file}, which a reload changes.
     */
    public boolean needsRestart(AgentConfig fresh) {
        return config != null && !fresh.withReloadableOf(config).equals(config);
    }

    /** The address of the API. */
    public String address() {
        return address;
    }

    /** Null if this agent is only a client. */
    public @Nullable RegionServer server() {
        return server == null ? null : server.server();
    }

    /** What the metrics show about the warm-up of this process. */
    public WarmUpMeter warmUp() {
        return Objects.requireNonNull(api).warmUp();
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
        if (client != null) {
            client.close();
        }
        if (server != null) {
            server.close();
        }
        if (audit != null) {
            audit.close();
        }
    }
}
