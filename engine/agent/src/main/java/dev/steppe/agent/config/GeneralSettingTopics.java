package dev.steppe.agent.config;

import dev.steppe.agent.config.SettingTable.Entry;
import dev.steppe.agent.config.SettingTable.Topic;
import java.util.List;

/** The part of the {@link SettingTable} with the settings that servers and clients have in common. */
final class GeneralSettingTopics {
    private static final Topic AGENT = new Topic(
            "Every agent",
            "An agent reads its settings from files, from the environment and from options; the later source wins."
                    + " `--config` names a file in HCL or JSON, or a directory whose `.hcl` and `.json` files are"
                    + " read alphabetically. Later files win, but `client.meta`, `client.amounts`, `client.options`"
                    + " and a plugin's `config` merge their keys."
                    + " HCL may be of version 1, as for Nomad: keys with dots need no"
                    + " quotes, and `${…}` stays as written unless it is a constant expression. The variable"
                    + " `STEPPE_PORTS_HTTP` and the option `--set ports.http=4700` both set `ports.http`; write"
                    + " lists and maps as in a file. An unknown name is refused.",
            List.of(
                    new Entry("region", "The agent's region: 1 to 64 small letters, digits and `-`."),
                    new Entry("datacenter", "The agent's datacenter."),
                    new Entry("name", "the host name", "The name of the server or node."),
                    new Entry("data_dir", "required", "The directory of all the agent's data. It must be on a disk."),
                    new Entry(
                            "log_level",
                            "`trace`, `debug`, `info`, `warn` or `error`. The agent logs to standard error."),
                    new Entry(
                            "bind_addr", "The listening address. Without certificates, it must be a loopback address."),
                    new Entry("addresses.http", "`bind_addr`", "The listening address of the HTTP API."),
                    new Entry("addresses.rpc", "`bind_addr`", "The listening address of a server's `rpc` port."),
                    new Entry("addresses.serf", "`bind_addr`", "The listening address of a server's `serf` port."),
                    new Entry(
                            "advertise.http",
                            "the listening address",
                            "Where others reach the HTTP API. For `0.0.0.0`, the default is the agent's address"
                                    + " in `server.members`, or a private address."),
                    new Entry(
                            "advertise.rpc",
                            "the listening address",
                            "Where others reach a server that has no `server.members`.")));

    private static final Topic PORTS = new Topic(
            "Ports",
            "An address in `members` or `servers` is `HOST` or `HOST:PORT`. It names the `rpc` port, and"
                    + " implies the next port too.",
            List.of(
                    new Entry(
                            "ports.http",
                            "Serves the HTTP API. It is a client's only port, to which servers forward requests"
                                    + " about tasks."),
                    new Entry(
                            "ports.rpc",
                            "that in `server.members`, or 4647",
                            "Carries the log among the servers of a region."),
                    new Entry(
                            "ports.serf",
                            "the port after `ports.rpc`",
                            "Receives the requests of clients, other servers and other regions.")));

    private static final Topic TLS = new Topic(
            "TLS",
            "With certificates, every connection uses TLS. Without them, only loopback addresses are accepted.",
            List.of(
                    new Entry("tls.ca_file", "The trusted authorities, in PEM."),
                    new Entry("tls.cert_file", "The agent's certificate, in PEM."),
                    new Entry("tls.key_file", "The key of the agent's certificate, in PEM."),
                    new Entry("tls.crl_file", "Optional lists of revoked certificates, in PEM."),
                    new Entry(
                            "tls.http",
                            "whether the files are set",
                            "Accepted for Nomad's files. `true` needs the files, and `false` does not turn TLS"
                                    + " off."),
                    new Entry("tls.rpc", "whether the files are set", "The same as `tls.http`."),
                    new Entry(
                            "tls.verify_https_client",
                            "not set",
                            "With `acl.enabled`, `true` demands a certificate of the cluster from every caller of"
                                    + " the API, and `false` from none. If it is not set, a caller needs a"
                                    + " certificate or a token. Without ACLs, every caller needs an operator's"
                                    + " certificate.")));

    private static final Topic ACL = new Topic(
            "ACL",
            "",
            List.of(
                    new Entry(
                            "acl.enabled",
                            "on once the region has ACLs",
                            "Whether the agent checks tokens. Because of the default, an agent with a forgotten"
                                    + " block is no way around the ACLs."),
                    new Entry("acl.token_min_expiration_ttl", "The shortest lifetime of a token that expires."),
                    new Entry("acl.token_max_expiration_ttl", "The longest lifetime of a token that expires.")));

    private static final Topic AUDIT = new Topic(
            "Audit",
            "The block `sink \"NAME\"` is optional, and there is at most one.",
            List.of(
                    new Entry("audit.enabled", "Whether the agent writes an audit log."),
                    new Entry("audit.sink.NAME.type", "Only `file` is accepted."),
                    new Entry("audit.sink.NAME.format", "Only `json` is accepted."),
                    new Entry("audit.sink.NAME.path", "`audit/audit.log` in `data_dir`", "The file of the audit log."),
                    new Entry(
                            "audit.sink.NAME.delivery_guarantee",
                            "With `enforced`, a request is refused if its line cannot be written. With"
                                    + " `best-effort`, it is served."),
                    new Entry("audit.sink.NAME.rotate_bytes", "The size at which the file is rotated; 0 means never."),
                    new Entry(
                            "audit.sink.NAME.rotate_max_files",
                            "How many rotated files are kept, up to 10,000; 0 keeps all. `audit.log.1` is the"
                                    + " newest.")));

    private static final Topic UI = new Topic(
            "UI",
            "",
            List.of(
                    new Entry("ui.enabled", "Whether the agent serves the web page."),
                    new Entry(
                            "ui.show_cli_hints",
                            "Whether the `nomad` command prints the page's address after its output."),
                    new Entry("ui.label.text", "A label in the page's header, such as `production`.")));

    private static final Topic LIMITS = new Topic(
            "Limits",
            "The defaults suit 10,000 machines, even behind one address. Further connections are refused at"
                    + " once; the first refusal after a quiet minute is logged.",
            List.of(
                    new Entry("limits.rpc_max_conns", "The most connections of agents to a server."),
                    new Entry(
                            "limits.rpc_max_conns_per_client",
                            "The most connections of agents from one address; 0 turns this limit off."),
                    new Entry("limits.http_max_conns", "The most connections to the HTTP API."),
                    new Entry(
                            "limits.http_max_conns_per_client",
                            "The most connections to the HTTP API from one address; 0 turns this limit off.")));

    private static final Topic TEMPLATES = new Topic(
            "Templates for addresses",
            "An address, an interface or a `cidr` may be a go-sockaddr template, such as `{{ GetInterfaceIP"
                    + " \"eth1\" }}`. It is rendered at startup, and is refused if it selects nothing."
                    + " `GetPrivateIP`, `GetPublicIP` and `GetInterfaceIP` are complete templates; with a final `s`"
                    + " they return all such addresses.\nA pipeline, such as `{{ GetPrivateInterfaces | include"
                    + " \"network\" \"10.0.0.0/8\" | attr \"address\" }}`, begins with `GetAllInterfaces`,"
                    + " `GetDefaultInterfaces`, `GetPrivateInterfaces` or `GetPublicInterfaces`. It may `include`"
                    + " or `exclude` by `name`, `address`, `network`, `type`, `flags` or `rfc`, and may `sort`,"
                    + " `limit` and `offset`. It ends with `attr` or `join` of `address`, `name` or `string`.",
            List.of());

    static final List<Topic> ALL = List.of(AGENT, PORTS, TLS, ACL, AUDIT, UI, LIMITS, TEMPLATES);

    private GeneralSettingTopics() {}
}
