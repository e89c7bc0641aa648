package dev.steppe.agent.config;

import dev.steppe.hcl.NearestName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * The settings of Nomad's agent that Steppe does not act on. Each is ignored with a warning, or refused if an operator
 * would otherwise rely on a protection that is not there. A setting that the agent has read is never judged here.
 */
final class NomadSettings {
    private static final String NO_GOSSIP = "Steppe has no gossip; beyond one machine, TLS encrypts every connection";
    private static final String FIXED = "Steppe has no such setting";
    private static final String STRICT_TLS =
            "with a tls section, every connection uses TLS 1.3, and agents verify each other";

    /** Settings or blocks {@code names} of a section, separated by spaces; their content is not examined. */
    private record Ignored(String section, String names, String reason) {}

    /** A block that is ignored as a whole, with the names that it may contain. */
    private record IgnoredBlock(String path, String names, String reason) {}

    private static final List<Ignored> IGNORED = List.of(
            new Ignored("", "disable_update_check disable_anonymous_signature", "Steppe never looks for updates"),
            new Ignored(
                    "",
                    "enable_syslog syslog_facility log_file log_json log_include_location log_rotate_bytes"
                            + " log_rotate_duration log_rotate_max_files eventlog",
                    "the log goes to standard error, as text"),
            new Ignored("", "leave_on_interrupt leave_on_terminate", "an agent that stops remains a member"),
            new Ignored("", "plugin_dir", "plugins are jars on STEPPE_CLASS_PATH"),
            new Ignored("", "enable_debug http_api_response_headers rpc reporting sentinel", FIXED),
            new Ignored("limits", "https_handshake_timeout rpc_handshake_timeout", FIXED),
            new Ignored(
                    "tls",
                    "verify_server_hostname rpc_upgrade_mode tls_min_version tls_cipher_suites"
                            + " tls_prefer_server_cipher_suites",
                    STRICT_TLS),
            new Ignored("server", "encrypt rejoin_after_leave", NO_GOSSIP),
            new Ignored(
                    "server", "default_scheduler_config", "set it with steppe operator scheduler set-config instead"),
            new Ignored(
                    "server",
                    "data_dir enabled_schedulers"
                            + " csi_volume_claim_gc_interval"
                            + " csi_volume_claim_gc_threshold csi_plugin_gc_threshold"
                            + " license_path redundancy_zone upgrade_version plan_rejection_tracker"
                            + " raft_boltdb raft_protocol raft_multiplier raft_snapshot_threshold"
                            + " raft_snapshot_interval raft_trailing_logs"
                            + " search job_max_priority job_default_priority job_max_count"
                            + " job_max_source_size job_tracked_versions start_timeout"
                            + " deploy_query_rate_limit client_introduction",
                    FIXED),
            new Ignored("client", "state_dir alloc_dir alloc_mounts_dir", "a client keeps everything in data_dir"),
            new Ignored("client", "drain_on_shutdown", "a client may not drain itself; run steppe node drain first"),
            new Ignored("client", "no_host_uuid", "the id of a node is always random"),
            new Ignored("client", "bridge_network_subnet_ipv6", "the bridge has only IPv4; define a CNI network"),
            new Ignored(
                    "client",
                    "network_speed cpu_disable_dmidecode disk_free_mb cgroup_parent"
                            + " gc_volumes_on_node_gc host_volumes_dir host_volume_plugin_dir"
                            + " common_plugin_dir node_max_allocs nomad_service_discovery users template"
                            + " fingerprint",
                    FIXED));

    private static final List<IgnoredBlock> IGNORED_BLOCKS = List.of(
            new IgnoredBlock(
                    "autopilot",
                    "cleanup_dead_servers last_contact_threshold max_trailing_logs min_quorum"
                            + " server_stabilization_time enable_redundancy_zones disable_upgrade_migration"
                            + " enable_custom_upgrades",
                    "set it with steppe operator autopilot set-config instead"),
            new IgnoredBlock(
                    "telemetry",
                    "collection_interval disable_hostname use_node_name publish_allocation_metrics"
                            + " publish_node_metrics include_alloc_metadata_in_metrics allowed_metadata_keys_in_metrics"
                            + " filter_default prefix_filter disable_dispatched_job_summary_metrics"
                            + " disable_quota_utilization_metrics disable_rpc_rate_metrics_labels"
                            + " disable_allocation_hook_metrics in_memory_collection_interval"
                            + " in_memory_retention_period statsite_address statsd_address datadog_address datadog_tags"
                            + " prometheus_metrics circonus_api_token circonus_api_app circonus_api_url"
                            + " circonus_submission_interval circonus_submission_url circonus_check_id"
                            + " circonus_check_force_metric_activation circonus_check_instance_id"
                            + " circonus_check_search_tag circonus_check_tags circonus_check_display_name"
                            + " circonus_broker_id circonus_broker_select_tag",
                    "metrics are always at /v1/metrics, and are sent nowhere"));

    private static final String PROCESS_OPTIONS = "no_pivot_root no_cgroups default_pid_mode default_ipc_mode"
            + " allow_caps denied_envvars denied_host_uids denied_host_gids";
    /** Options of each driver; a name also stands for a block of that name. */
    private static final Map<String, String> DRIVER_OPTIONS = Map.of(
            "exec",
            PROCESS_OPTIONS,
            "java",
            PROCESS_OPTIONS,
            "raw_exec",
            PROCESS_OPTIONS,
            "docker",
            "auth.helper_soft_fail tls.cert tls.key tls.ca gc.dangling_containers.creation_grace infra_image"
                    + " infra_image_pull_timeout disable_log_collection container_exists_attempts nvidia_runtime"
                    + " windows_allow_insecure_container_admin",
            "podman",
            "recover_stopped disable_log_collection client_http_timeout networking");

    private static final List<String> PLUGINS = words("nvidia nvidia-gpu containerd-driver exec2 virt lxc"
            + " rkt singularity firecracker-task-driver pot iis win_iis nspawn usb");

    private NomadSettings() {}

    private static List<String> words(String text) {
        return List.of(text.split(" ", -1));
    }

    static List<SettingTable.Unused> unused() {
        List<SettingTable.Unused> unused = new ArrayList<>();
        for (Ignored ignored : IGNORED) {
            String prefix = ignored.section().isEmpty() ? "" : ignored.section() + ".";
            unused.add(new SettingTable.Unused(
                    words(ignored.names()).stream().map(prefix::concat).toList(), ignored.reason()));
        }
        IGNORED_BLOCKS.forEach(block -> unused.add(new SettingTable.Unused(List.of(block.path()), block.reason())));
        return unused;
    }

    /** Judges what the files have of these settings; after the agent has read its own. */
    static void judge(ConfigSection root) {
        root.labelled("keyring").forEach((provider, keyring) -> {
            keyring.skipContent();
            if (provider.equals("aead")) {
                keyring.warn("is ignored: the keys of variables are in server.variables_key_file");
            } else {
                keyring.problem("cannot be honoured: the keys of variables are in a plain file. Put"
                        + " server.variables_key_file on storage that you trust, and remove the block");
            }
        });
        for (Ignored ignored : IGNORED) {
            ConfigSection section = root.parentOf(ignored.section() + ".");
            words(ignored.names()).forEach(name -> section.ignore(name, ignored.reason()));
        }
        for (IgnoredBlock block : IGNORED_BLOCKS) {
            if (root.ignore(block.path(), block.reason())) {
                words(block.names()).forEach(root.section(block.path())::isUnread);
            }
        }
    }

    /** Whether {@code label} names a plugin that is made for Nomad. */
    static boolean isPlugin(String label) {
        return label.startsWith("nomad-") || PLUGINS.contains(label);
    }

    /** Judges an option in the setting {@code name} that {@code driver} does not have among {@code known}. */
    static void judgeDriverOption(
            ConfigSection section, String name, String driver, Map.Entry<String, String> option, List<String> known) {
        String key = option.getKey();
        List<String> nomads = words(DRIVER_OPTIONS.getOrDefault(driver, ""));
        if (nomads.stream().noneMatch(other -> key.equals(other) || key.startsWith(other + "."))) {
            List<String> names = new ArrayList<>(known);
            names.addAll(nomads);
            section.problem(name, "has no option " + key + NearestName.advice(key, names, "remove it"));
        } else if (restricts(key, option.getValue())) {
            section.problem(name, "has " + key + ", a restriction that " + driver + " does not enforce: remove it");
        } else {
            section.warn(name, "has " + key + ", which is ignored: " + driver + " has no such option in Steppe");
        }
    }

    private static boolean restricts(String option, String value) {
        return !value.isEmpty() && option.startsWith("denied_host_");
    }

    /** Judges a key of {@code client.options} that is not among {@code known}. Nomad takes any key there. */
    static void judgeClientOption(ConfigSection client, String key, List<String> values, Collection<String> known) {
        boolean deniesUsers = key.equals("user.denylist") || key.equals("user.blacklist");
        if (deniesUsers && !List.of("root", "Administrator").containsAll(values)) {
            client.problem("options", "has " + key + ", but Steppe denies tasks of exec no user but root: remove it");
        } else {
            client.warn("options", "has " + key + ", which is ignored" + NearestName.advice(key, known, "remove it"));
        }
    }
}
