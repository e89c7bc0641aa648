package dev.steppe.client.jobcheck;

import dev.steppe.client.consul.ConsulQuery;
import dev.steppe.client.jobcheck.JobCheck.Findings;
import dev.steppe.client.provider.DataQuery;
import dev.steppe.client.provider.Providers;
import dev.steppe.client.template.TemplateUses;
import dev.steppe.jobspec.GroupSettings.Service;
import dev.steppe.jobspec.JobFinding.Severity;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The part of {@link JobCheck} that finds what a job expects of Consul. */
final class ConsulUses {
    private static final String ABSENT = "no node has a Consul agent";
    private static final Set<String> ATTRIBUTES = Set.of(
            "attr.consul.version",
            "attr.consul.sku",
            "attr.consul.revision",
            "attr.consul.datacenter",
            "attr.consul.server",
            "attr.unique.consul.name");
    /** The query that each function makes. */
    private static final Map<String, String> QUERIES = new TreeMap<>(Map.ofEntries(
            Map.entry("service", "service"),
            Map.entry("services", "services"),
            Map.entry("node", "node"),
            Map.entry("nodes", "nodes"),
            Map.entry("datacenters", "datacenters"),
            Map.entry("key", "key"),
            Map.entry("keyExists", "key"),
            Map.entry("keyOrDefault", "key"),
            Map.entry("ls", "ls"),
            Map.entry("safeLs", "ls"),
            Map.entry("tree", "tree"),
            Map.entry("safeTree", "tree")));

    private ConsulUses() {}

    static void service(String field, Service service, Findings findings) {
        if (service.provider().equals(Providers.CONSUL)) {
            findings.add(
                    Severity.NEEDS_CONSUL,
                    field + ".Provider",
                    "is consul, but " + ABSENT + ", so the service is not registered; run one, or write nomad");
        }
    }

    static void template(String field, TemplateUses uses, Findings findings) {
        QUERIES.keySet().stream()
                .filter(uses::calls)
                .findFirst()
                .ifPresent(function -> findings.add(
                        Severity.NEEDS_CONSUL,
                        field,
                        "calls " + function + ", but " + ABSENT + ": the task cannot start"));
        QUERIES.forEach((function, query) -> {
            for (TemplateUses.Call call : uses.callsOf(function)) {
                try {
                    ConsulQuery.parse(new DataQuery(query, List.of(call.argument())));
                } catch (ConsulQuery.MalformedException e) {
                    findings.add(
                            call.isConditional() ? Severity.IGNORED : Severity.UNSUPPORTED,
                            field,
                            "calls " + function + " \"" + call.argument() + "\", but " + e.getMessage());
                }
            }
        });
    }

    /** Reports a target that is one of Consul's attributes, and returns whether it is. */
    static boolean target(String field, String target, Findings findings) {
        if (ATTRIBUTES.contains(target)) {
            findings.add(Severity.NEEDS_CONSUL, field, "uses " + target + ", but " + ABSENT);
        }
        return ATTRIBUTES.contains(target);
    }

    /** Reports names that Consul's DNS resolves. */
    static void text(String field, String text, Findings findings) {
        if (text.contains(".service.consul")) {
            findings.add(Severity.NEEDS_CONSUL, field, "looks up services in Consul, but " + ABSENT);
        }
    }
}
