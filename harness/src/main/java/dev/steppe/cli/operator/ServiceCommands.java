package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiService;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code steppe service}. */
final class ServiceCommands {
    private ServiceCommands() {}

    private static String pathOf(String service) {
        return "/v1/service/" + AgentClient.encoded(service);
    }

    /** {@code steppe service list} */
    @Command(name = "list", description = "Lists services with their tags.")
    static final class All extends RemoteCommand {
        All() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            JsonNode namespaces = agent.read("/v1/services");
            List<List<String>> rows = new ArrayList<>();
            for (ApiService.OfNamespace namespace : ApiJson.readList(namespaces, ApiService.OfNamespace.class)) {
                for (ApiService.Stub service : namespace.services()) {
                    rows.add(List.of(service.serviceName(), namespace.namespace(), String.join(",", service.tags())));
                }
            }
            print(
                    root -> root.set("namespaces", namespaces),
                    text -> text.table(List.of("SERVICE", "NAMESPACE", "TAGS"), rows));
            return 0;
        }
    }

    /** {@code steppe service info} */
    @Command(name = "info", description = "Lists the instances of a service.")
    static final class Info extends RemoteCommand {
        @Parameters(paramLabel = "SERVICE", description = "Name of the service.")
        private String name = "";

        @Option(
                names = {"--filter", "-filter"},
                paramLabel = "EXPRESSION",
                description = "Selects instances, such as 'Health == passing'.")
        private String filter = "";

        @Option(
                names = {"--all-regions", "-all-regions"},
                description = "Read every region. The exit code is 1 if one of them is missing.")
        private boolean isOfAllRegions;

        Info() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            JsonNode response = agent.read(
                    pathOf(name) + (isOfAllRegions ? "/regions" : "") + "?filter=" + AgentClient.encoded(filter));
            JsonNode instances = isOfAllRegions ? response.path("Instances") : response;
            List<ApiService.RegionResult> missing =
                    ApiJson.readList(response.path("Regions"), ApiService.RegionResult.class).stream()
                            .filter(region -> !region.error().isEmpty())
                            .toList();
            missing.forEach(
                    region -> output().warn("warning: region " + region.name() + " is missing: " + region.error()));
            if (instances.isEmpty() && filter.isEmpty() && missing.isEmpty()) {
                throw new OperatingFault("the service \"" + name
                        + "\" has no instance in this namespace: steppe service list shows all");
            }
            List<List<String>> rows = ApiJson.readList(instances, ApiService.class).stream()
                    .map(this::row)
                    .toList();
            print(
                    root -> {
                        root.set("instances", instances);
                        if (isOfAllRegions) {
                            root.set("regions", response.path("Regions"));
                        }
                    },
                    text -> text.table(
                            List.of("ADDRESS", "HEALTH", "REGION", "JOB", "ALLOCATION", "NODE", "TAGS"), rows));
            return missing.isEmpty() ? 0 : 1;
        }

        private List<String> row(ApiService instance) {
            String host = instance.address().contains(":") ? "[" + instance.address() + "]" : instance.address();
            return List.of(
                    instance.port() == 0 ? instance.address() : host + ":" + instance.port(),
                    instance.health(),
                    instance.region(),
                    instance.jobId(),
                    id(instance.allocId()),
                    id(instance.nodeId()),
                    String.join(",", instance.tags()));
        }
    }

    /** {@code steppe service delete} */
    @Command(name = "delete", description = "Removes an instance until its client next reports on the allocation.")
    static final class Delete extends RemoteCommand {
        @Parameters(index = "0", paramLabel = "SERVICE", description = "Name of the service.")
        private String name = "";

        @Parameters(
                index = "1",
                paramLabel = "INSTANCE",
                description = "Id of the registration, or the beginning of its allocation's id.")
        private String instance = "";

        Delete() {}

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            String id = instance.startsWith("_") ? instance : idOfAllocation(agent);
            agent.delete(pathOf(name) + "/" + AgentClient.encoded(id));
            print(root -> root.put("id", id), text -> text.line("registration " + id + " deleted"));
            return 0;
        }

        private String idOfAllocation(AgentClient agent) throws OperatingFault, InterruptedException {
            List<String> ids = ApiJson.readList(agent.read(pathOf(name)), ApiService.class).stream()
                    .filter(row -> !instance.isEmpty() && row.allocId().startsWith(instance))
                    .map(ApiService::id)
                    .toList();
            if (ids.size() != 1) {
                throw new OperatingFault("the service \"" + name + "\" has " + ids.size() + " instances in allocations"
                        + " that begin with \"" + instance + "\": steppe service info --json shows their ids");
            }
            return ids.get(0);
        }
    }
}
