package dev.steppe.agent.config;

import dev.steppe.agent.config.SettingTable.Entry;
import dev.steppe.agent.config.SettingTable.Topic;
import java.util.List;

/** The part of the {@link SettingTable} with the settings for Consul and Vault. */
final class ProviderSettingTopics {
    private static final Topic CONSUL = new Topic(
            "Consul",
            "The files of certificates are read again after a failed request.",
            List.of(
                    new Entry(
                            "consul.address",
                            "`CONSUL_HTTP_ADDR`, or `127.0.0.1:8500`",
                            "`HOST:PORT`, `https://HOST:PORT`, or `off` for no Consul."),
                    new Entry(
                            "consul.token",
                            "from `CONSUL_HTTP_TOKEN_FILE`, or `CONSUL_HTTP_TOKEN`",
                            "The token for Consul's ACLs. The services and templates of all jobs use it."),
                    new Entry("consul.auth", "`CONSUL_HTTP_AUTH`", "`USER:PASSWORD` for basic authentication."),
                    new Entry("consul.ssl", "`CONSUL_HTTP_SSL`, or `false`", "Whether to use HTTPS."),
                    new Entry(
                            "consul.verify_ssl",
                            "`CONSUL_HTTP_SSL_VERIFY`, or `true`",
                            "Whether to verify Consul's certificate."),
                    new Entry("consul.ca_file", "`CONSUL_CACERT`", "The authority of Consul's certificate, in PEM."),
                    new Entry("consul.cert_file", "`CONSUL_CLIENT_CERT`", "The agent's certificate for Consul."),
                    new Entry("consul.key_file", "`CONSUL_CLIENT_KEY`", "The key of that certificate."),
                    new Entry("consul.timeout", "The timeout of a request that does not block."),
                    new Entry(
                            "consul.namespace",
                            "With another value, the agent warns and uses no Consul: Steppe does not support"
                                    + " Consul Enterprise."),
                    new Entry(
                            "consul.auto_advertise",
                            "Whether the agent registers itself in Consul. `agent --dev` never does."),
                    new Entry("consul.tags", "Tags that are added to each of the agent's own services."),
                    new Entry(
                            "consul.checks_use_advertise",
                            "Whether Consul probes the agent's advertised address, instead of the listening"
                                    + " address."),
                    new Entry(
                            "consul.server_service_name",
                            "The service of a server, with the tags `http`, `rpc` and `serf`. Beside Nomad,"
                                    + " choose another name: a server does not register while another program has an"
                                    + " instance of this service."),
                    new Entry(
                            "consul.server_http_check_name",
                            "The name of the check of `/v1/agent/health?type=server`."),
                    new Entry("consul.server_rpc_check_name", "The name of the TCP check of the `rpc` port."),
                    new Entry("consul.server_serf_check_name", "The name of the TCP check of the `serf` port."),
                    new Entry(
                            "consul.server_failures_before_critical",
                            "The failures after which Consul marks a server's check critical."),
                    new Entry(
                            "consul.server_failures_before_warning",
                            "The failures after which Consul marks a server's check with a warning."),
                    new Entry("consul.client_service_name", "The service of a client, with the tag `http`."),
                    new Entry(
                            "consul.client_http_check_name",
                            "The name of the check of `/v1/agent/health?type=client`."),
                    new Entry(
                            "consul.client_failures_before_critical",
                            "The failures after which Consul marks a client's check critical."),
                    new Entry(
                            "consul.client_failures_before_warning",
                            "The failures after which Consul marks a client's check with a warning.")));

    private static final Topic VAULT = new Topic(
            "Vault",
            "The files of certificates are read again after a failed connection.",
            List.of(
                    new Entry("vault.enabled", "Whether the client uses Vault."),
                    new Entry(
                            "vault.address",
                            "Vault's URL. A standby's redirection is followed; the environment's variables for"
                                    + " HTTP proxies are not used."),
                    new Entry("vault.jwt_auth_backend_path", "The mount of the JWT auth method."),
                    new Entry("vault.namespace", "The Vault namespace of tasks that name none."),
                    new Entry(
                            "vault.poll_interval",
                            "The time between two reads of a secret without a lease; at least `1s`."),
                    new Entry("vault.ca_file", "the JDK's authorities", "A file with the trusted certificates."),
                    new Entry("vault.ca_path", "A directory of such files, used without `ca_file`."),
                    new Entry(
                            "vault.cert_file",
                            "The client's certificate for Vault. With it, templates may not write to a `login`"
                                    + " path."),
                    new Entry("vault.key_file", "The key of that certificate."),
                    new Entry(
                            "vault.tls_server_name",
                            "the address's host",
                            "The name that Vault's certificate must have."),
                    new Entry("vault.tls_skip_verify", "Accepts any certificate.")));

    static final List<Topic> ALL = List.of(CONSUL, VAULT);

    private ProviderSettingTopics() {}
}
