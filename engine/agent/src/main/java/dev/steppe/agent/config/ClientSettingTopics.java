package dev.steppe.agent.config;

import dev.steppe.agent.config.SettingTable.Entry;
import dev.steppe.agent.config.SettingTable.Topic;
import java.util.List;

/** The part of the {@link SettingTable} with the settings of clients. */
final class ClientSettingTopics {
    private static final Topic CLIENT = new Topic(
            "The client block",
            "",
            List.of(
                    new Entry("client.enabled", "Whether the agent is a client, which runs tasks."),
                    new Entry("client.servers", "`server.members`", "At least one server of the region."),
                    new Entry("client.server_join.retry_join", "More servers, as in `client.servers`."),
                    new Entry(
                            "client.server_join.retry_max",
                            "A starting agent exits if it reaches no server of `retry_join` within this many"
                                    + " times `retry_interval`; 0 means no limit."),
                    new Entry(
                            "client.server_join.retry_interval",
                            "`30s`",
                            "Counts only with `retry_max`. A client dials its servers at least every 2 seconds."),
                    new Entry("client.node_pool", "The node's pool; not `all`."),
                    new Entry("client.node_class", "The node's class, for constraints."),
                    new Entry("client.meta", "The node's metadata."),
                    new Entry("client.amounts", "The node's named amounts, such as `{ mbit = 1000 }`."),
                    new Entry("client.tls.cert_file", "The client's own certificate, if the agent is also a server."),
                    new Entry("client.tls.key_file", "The key of that certificate."),
                    new Entry("client.max_kill_timeout", "Caps the `kill_timeout` of tasks."),
                    new Entry("client.disable_remote_exec", "Refuses `alloc exec` and job actions."),
                    new Entry(
                            "client.chroot_env",
                            "Maps paths of the machine to paths in isolated tasks, which then see only these,"
                                    + " `/dev`, `/proc` and `/sys`. It must include `/bin/sh` and its libraries."
                                    + " Missing paths are skipped."),
                    new Entry(
                            "client.host_volume.NAME.path",
                            "required",
                            "The directory that the node offers as the volume NAME."),
                    new Entry("client.host_volume.NAME.read_only", "Whether tasks may only read the volume."),
                    new Entry(
                            "client.options",
                            "`driver.allowlist` and `driver.denylist` are comma-separated lists of drivers."
                                    + " `driver.raw_exec.enable` and `docker.…` are older forms of the options of"
                                    + " drivers."),
                    new Entry("plugin.NAME.config", "The options of the driver NAME. An unknown option is refused.")));

    private static final Topic SIZE = new Topic(
            "Size",
            "",
            List.of(
                    new Entry(
                            "client.cpu_total_compute",
                            "cores × frequency",
                            "The total MHz, for machines that report a wrong frequency or none."),
                    new Entry("client.memory_total_mb", "detected", "The machine's memory in MiB."),
                    new Entry("client.disk_total_mb", "detected", "The size of the disk in MiB."),
                    new Entry(
                            "client.reservable_cores",
                            "all of the agent's",
                            "The cores that tasks may reserve, such as `\"2-7\"`. The MHz of other cores are not"
                                    + " offered either."),
                    new Entry("client.reserved.cores", "Cores that are withheld from tasks, with their MHz."),
                    new Entry("client.reserved.cpu", "MHz that are withheld from tasks."),
                    new Entry("client.reserved.memory", "MiB of memory that are withheld from tasks."),
                    new Entry("client.reserved.disk", "MiB of disk that are withheld from tasks.")));

    private static final Topic ADDRESSES = new Topic(
            "Addresses of tasks",
            "",
            List.of(
                    new Entry(
                            "client.network_interface",
                            "that of the default route, else the loopback",
                            "Has the address of ports that name no host network. The client does not start if the"
                                    + " interface has no address."),
                    new Entry("client.preferred_address_family", "`ipv4`", "`ipv4` or `ipv6`."),
                    new Entry(
                            "client.min_dynamic_port",
                            "The lowest port that the node assigns. Clients on one machine need separate ranges."),
                    new Entry("client.max_dynamic_port", "The highest port that the node assigns."),
                    new Entry(
                            "client.reserved.reserved_ports",
                            "Ports that are never assigned on any address, such as `\"22,8500-8600\"`."),
                    new Entry(
                            "client.host_network.NAME.cidr",
                            "none",
                            "The host network NAME has the first address that matches its `cidr`, its"
                                    + " `interface`, or both. The name `default` replaces `network_interface`."),
                    new Entry("client.host_network.NAME.interface", "The interface of the host network."),
                    new Entry(
                            "client.host_network.NAME.reserved_ports",
                            "Ports that are never assigned on the host network.")));

    private static final Topic NETWORKS = new Topic(
            "Networks",
            "",
            List.of(
                    new Entry("client.cni_path", "The directories of CNI plugins."),
                    new Entry("client.cni_config_dir", "The directory with the definitions of CNI networks."),
                    new Entry("client.bridge_network_name", "The bridge's interface, of up to 15 characters."),
                    new Entry("client.bridge_network_subnet", "The bridge's IPv4 addresses; the first is the node's."),
                    new Entry(
                            "client.bridge_network_hairpin_mode",
                            "Whether an allocation reaches its own mapped ports."),
                    new Entry(
                            "client.bind_wildcard_default_host_network",
                            "`true`; `false` in a data directory from a release without the setting",
                            "Whether mapped ports are on all addresses.")));

    private static final Topic DISK = new Topic(
            "Disk",
            "A client deletes the files of ended allocations, oldest first.",
            List.of(
                    new Entry(
                            "client.gc_interval",
                            "How often the client checks the disk's usage, and which allocations the servers have"
                                    + " collected."),
                    new Entry(
                            "client.gc_disk_usage_threshold",
                            "Ended allocations are deleted while more than this percentage of the disk is used,"
                                    + " as in `df`."),
                    new Entry("client.gc_inode_usage_threshold", "The same for inodes."),
                    new Entry(
                            "client.gc_max_allocs",
                            "The most ended allocations that are kept. Running allocations do not count."),
                    new Entry("client.gc_parallel_destroys", "How many allocations are deleted at a time."),
                    new Entry(
                            "client.disk_migration_timeout",
                            "An allocation starts without its migrating disk if the other node is unreachable for"
                                    + " this long.")));

    private static final Topic ARTIFACTS = new Topic(
            "Artifacts",
            "0 turns a limit off. A size may have a unit, as in `500MB` or `2GiB`.",
            List.of(
                    new Entry("client.artifact.http_max_size", "The largest download."),
                    new Entry(
                            "client.artifact.http_read_timeout",
                            "The longest time for a whole download. Sixty seconds without data always fail it."),
                    new Entry("client.artifact.git_timeout", "The longest time for fetching with git."),
                    new Entry("client.artifact.decompression_size_limit", "The largest size of an unpacked archive."),
                    new Entry("client.artifact.decompression_file_count_limit", "The most files in an archive."),
                    new Entry(
                            "client.artifact.set_environment_variables",
                            "Further variables of the agent that git gets, separated by commas.")));

    static final List<Topic> ALL = List.of(CLIENT, SIZE, ADDRESSES, NETWORKS, DISK, ARTIFACTS);

    private ClientSettingTopics() {}
}
