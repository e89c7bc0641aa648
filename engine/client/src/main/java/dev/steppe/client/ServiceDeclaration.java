package dev.steppe.client;

import dev.steppe.jobspec.GroupSettings;
import dev.steppe.jobspec.GroupSettings.Check;
import dev.steppe.jobspec.GroupSettings.Service;
import dev.steppe.jobspec.ServiceNames;
import dev.steppe.model.job.Job;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A service in its place in a group.
 *
 * @param owner the task that declares it; empty for the group
 */
public record ServiceDeclaration(String owner, Service service) {
    /** The services of the group, then those of its tasks. */
    public static List<ServiceDeclaration> allOf(GroupSettings settings) {
        List<ServiceDeclaration> all = new ArrayList<>();
        settings.services().forEach(service -> all.add(new ServiceDeclaration("", service)));
        settings.tasks()
                .forEach((task, own) ->
                        own.services().forEach(service -> all.add(new ServiceDeclaration(task, service))));
        return all;
    }

    /** The name before the variables of its task are replaced. */
    public String name(Job job, String group) {
        return ServiceNames.of(job, group, owner).service(service.name());
    }

    /** The same for one of its checks. */
    String checkName(Check check, Job job, String group) {
        return ServiceNames.of(job, group, owner).check(check.name(), service.name());
    }

    /** Whether the registration or the output of a check may show the value of a variable. */
    boolean shows(String variable) {
        return Stream.of(
                        List.of(service.name(), service.portLabel(), service.address()),
                        service.labels().tags(),
                        service.labels().meta().values(),
                        service.canaryLabels().tags(),
                        service.canaryLabels().meta().values(),
                        service.checks().stream()
                                .flatMap(check -> Stream.of(
                                        check.name(),
                                        check.portLabel(),
                                        check.request().path()))
                                .toList())
                .flatMap(Collection::stream)
                .anyMatch(text -> text.contains("${" + variable + "}"));
    }

    /**
     * The id that Nomad gives the service, which is added to {@code used}. Nomad refuses a second service of the same
     * name and port; here that gets a number.
     */
    public String id(String allocationId, String group, String name, String portLabel, Set<String> used) {
        String plain = Registration.ID_PREFIX
                + String.join("-", allocationId, owner.isEmpty() ? "group-" + group : owner, name, portLabel);
        String id = plain;
        for (int number = 2; !used.add(id); number++) {
            id = plain + "-" + number;
        }
        return id;
    }
}
