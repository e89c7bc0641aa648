package dev.steppe.agent.config;

import dev.steppe.agent.tls.ClientCertificates;
import dev.steppe.client.consul.AgentService;
import dev.steppe.client.consul.ConsulConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * How an agent registers itself in Consul. The defaults are Nomad's.
 *
 * @param tags are added to every service
 * @param checksUseAdvertise whether Consul probes the advertised addresses, and not those at which the agent listens
 */
public record ConsulAdvertisement(
        ConsulConfig consul,
        List<String> tags,
        boolean checksUseAdvertise,
        Role server,
        Role client,
        LinkChecks linkChecks) {
    private static final int FAILURES_MAX = 1_000_000;

    /** The settings that begin with {@code server_}, or with {@code client_}. */
    public record Role(
            String serviceName, String httpCheckName, int failuresBeforeCritical, int failuresBeforeWarning) {
        static Role read(ConfigSection section, String role, String serviceName, String httpCheckName) {
            return new Role(
                    name(section, role + "_service_name", serviceName),
                    name(section, role + "_http_check_name", httpCheckName),
                    section.whole(role + "_failures_before_critical", 0, FAILURES_MAX, 0),
                    section.whole(role + "_failures_before_warning", 0, FAILURES_MAX, 0));
        }

        private AgentService.Check check(String name, String target) {
            return new AgentService.Check(name, target, failuresBeforeCritical, failuresBeforeWarning);
        }
    }

    /** The names of the checks of a server's other two ports. */
    public record LinkChecks(String rpc, String serf) {}

    static ConsulAdvertisement read(ConfigSection section, ConsulConfig consul) {
        return new ConsulAdvertisement(
                consul,
                section.texts("tags"),
                section.flag("checks_use_advertise", false),
                Role.read(section, "server", "nomad", "Nomad Server HTTP Check"),
                Role.read(section, "client", "nomad-client", "Nomad Client HTTP Check"),
                new LinkChecks(
                        name(section, "server_rpc_check_name", "Nomad Server RPC Check"),
                        name(section, "server_serf_check_name", "Nomad Server Serf Check")));
    }

    private static String name(ConfigSection section, String setting, String whenAbsent) {
        String name = section.text(setting, whenAbsent);
        return name.isEmpty() ? whenAbsent : name;
    }

    /** The services of an agent. Those of a server are exclusive, since Nomad's agents would try to join them. */
    public List<AgentService> services(AgentConfig agent) {
        List<AgentService> services = new ArrayList<>();
        AgentConfig.Server own = agent.server();
        HostAddress log = own == null ? null : own.members().get(own.id());
        if (own != null && log != null) {
            AgentService.Check http = httpCheck(agent, server, "server");
            services.add(ofServer("http", agent.advertisedHttp(), http));
            // Under TLS, the other two ports report each connection without a handshake as a refused peer.
            boolean isPlain = agent.tls() == null;
            String logTarget = isPlain ? probed(own.listening().log(), log) : http.target();
            services.add(ofServer("rpc", log, server.check(linkChecks.rpc(), logTarget)));
            String requestsTarget = isPlain ? probed(own.listening().requests(), log.next()) : http.target();
            services.add(ofServer("serf", log.next(), server.check(linkChecks.serf(), requestsTarget)));
        }
        if (agent.client() != null) {
            HostAddress http = agent.advertisedHttp();
            AgentService.Check check = httpCheck(agent, client, "client");
            services.add(new AgentService(
                    "client-http", client.serviceName(), tagsWith("http"), host(http), http.port(), check, false));
        }
        return services;
    }

    private AgentService ofServer(String tag, HostAddress address, AgentService.Check check) {
        return new AgentService(
                "server-" + tag, server.serviceName(), tagsWith(tag), host(address), address.port(), check, true);
    }

    private static String host(HostAddress address) {
        return address.host().replace("[", "").replace("]", "");
    }

    private List<String> tagsWith(String first) {
        return Stream.concat(Stream.of(first), tags.stream()).distinct().toList();
    }

    /** Consul has no certificate of the cluster: where the API needs one, Consul can only connect. */
    private AgentService.Check httpCheck(AgentConfig agent, Role role, String type) {
        String target = probed(agent.http(), agent.advertisedHttp());
        boolean isOpen = agent.tls() == null || agent.clientCertificates() == ClientCertificates.OPTIONAL;
        String url = (agent.tls() == null ? "http://" : "https://") + target + "/v1/agent/health?type=" + type;
        return role.check(role.httpCheckName(), isOpen ? url : target);
    }

    private String probed(HostAddress bound, HostAddress advertised) {
        HostAddress local = bound.isWildcard() ? new HostAddress("127.0.0.1", bound.port()) : bound;
        return (checksUseAdvertise ? advertised : local).toString();
    }
}
