package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.access.TemplateRightsCache;
import dev.steppe.command.Command;
import dev.steppe.command.Command.CreateEvaluations.Asked;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.ChangedServices;
import dev.steppe.gateway.GatewayMessage.ChangedVariables;
import dev.steppe.gateway.GatewayMessage.ReadTaskVariable;
import dev.steppe.gateway.GatewayMessage.ReadVariables;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.Variables;
import dev.steppe.gateway.GatewayMessage.VariablesMark;
import dev.steppe.gateway.GatewayMessage.WatchServices;
import dev.steppe.gateway.GatewayMessage.WatchVariables;
import dev.steppe.gateway.ServiceListing;
import dev.steppe.gateway.VariableReader;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclRule;
import dev.steppe.model.acl.Capability.Scope;
import dev.steppe.model.acl.JobAcl;
import dev.steppe.model.acl.TemplateRights;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.runtime.Mailbox;
import dev.steppe.server.ServerFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a leader lets the templates of job {@code web} on node {@code n1} read. */
final class TemplateRequestsTest {
    private static final JobKey WEB = JobKey.of("web");
    private static final AclRule DENY = AclRule.of(Scope.NAMESPACE, "default", AclRule.DENY);
    private static final ServiceListing OWN = new ServiceListing("default", "db", 0, Opaque.NONE);
    private static final ServiceListing FOREIGN = new ServiceListing("other", "db", 0, Opaque.NONE);
    private static final Answer UNCHANGED = new ChangedServices(7, List.of());

    private final ManualLog log = ManualLog.withNode();
    private final Allocation row = log.place(ServerFixture.job(WEB, 1)).get(0);
    private final ManualServer server = new ManualServer(log);
    private final List<VariableReader.Asked> reads = new ArrayList<>();
    private final List<List<ServiceListing>> watched = new ArrayList<>();
    private Consumer<Answer> ofCatalog;

    @BeforeEach
    void lead() {
        log.register("n2");
        log.pausePlanning(true);
        server.leader.connect(new VariableReader() {
            @Override
            public void read(Asked request, Consumer<Answer> onResponse) {
                reads.add(request);
                onResponse.accept(new Variables(request.requestId(), List.of()));
            }

            @Override
            public List<String> keys(JobKey job, TaskGroup group) {
                return List.of("of/" + job.id());
            }
        });
        server.leader.connectCatalog((request, index, onResponse) -> {
            watched.add(request.known());
            ofCatalog = onResponse;
        });
        server.lead();
    }

    @Test
    void readsVariablesForTheTasksOfALiveAllocationOnly() {
        Answer refused = new Refused(7, Refusal.of(RefusalCode.ALLOCATION_OF_OTHER_CLIENT, row.id()));

        assertEquals(new Variables(7, List.of()), server.ask(new ReadVariables(7, row.id())));
        assertEquals(new Variables(7, List.of()), server.ask(new ReadTaskVariable(7, row.id(), "server", "a")));
        assertEquals(refused, server.ask(new ReadTaskVariable(7, row.id(), "stranger", "a")));
        log.report(row, Allocation.ClientStatus.FAILED);
        assertEquals(refused, server.ask(new ReadVariables(7, row.id())));

        assertEquals(
                List.of("web web  []", "web web server [a]"),
                reads.stream()
                        .map(read ->
                                read.job().id() + " " + read.group().name() + " " + read.task() + " " + read.paths())
                        .toList());
    }

    @Test
    void readsAsTheParentOfAChild() {
        Job child = ServerFixture.job(JobKey.of("web/dispatch-a"), 1);
        Allocation ofChild = log.place(child.withLineage(new Lineage(null, null, "web", false)))
                .get(0);

        assertEquals(WEB, TemplateReader.of(ofChild, log.view()).job());
    }

    @Test
    void tellsOnlyTheNodeOfAnAllocationOfChangedVariables() {
        assertNull(server.ask(new WatchVariables(6, "n2", List.of(new VariablesMark(row.id(), 0)))));
        watchVariables();

        log.write(Write.put("of/web", Opaque.NONE, 0));

        assertEquals(
                7, assertInstanceOf(ChangedVariables.class, server.response()).requestId());
    }

    @Test
    void tellsOfChangedRightsAsOfChangedVariables() {
        watchVariables();

        log.enforce();

        assertEquals(1, ((ChangedVariables) server.response()).changed().size());
    }

    @Test
    void dependsOnThePoliciesThatAreAttachedToTheJobOrItsNamespace() {
        TemplateReader reader = TemplateReader.of(row, log.view());
        String strict = Tables.STRICT_TEMPLATES.storedKey("");
        List<AclPolicy> attached = List.of(
                policy("job", "default", "web"),
                policy("namespace", "default", ""),
                policy("other-job", "default", "db"),
                policy("other-namespace", "other", "web"));

        assertEquals(List.of(), reader.keysOfRights(TemplateRights.OPEN));
        assertEquals(
                List.of(strict, AclTables.POLICIES.storedKey("job"), AclTables.POLICIES.storedKey("namespace")),
                reader.keysOfRights(new TemplateRights(true, false, attached)));
        assertEquals(
                List.of(strict, AclTables.ENABLED.storedKey("")),
                reader.keysOfRights(new TemplateRights(true, false, null)));
    }

    @Test
    void passesOnTheFirstResponseOfTheCatalogToARegisteredNode() {
        assertEquals(new Refused(7, "node n9 is not registered"), server.ask(new WatchServices(7, "n9", List.of())));
        assertNull(watchServices(OWN, FOREIGN));
        log.skip(1);
        assertNull(server.response());

        ofCatalog.accept(new ChangedServices(7, List.of(OWN)));
        ofCatalog.accept(UNCHANGED);

        assertEquals(new ChangedServices(7, List.of(OWN)), server.response());
        assertEquals(List.of(List.of(OWN, FOREIGN)), watched);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void letsAClientAskAgainWhenRightsHaveChanged(boolean hasCatalogResponded) {
        watchServices(OWN);
        if (hasCatalogResponded) {
            ofCatalog.accept(new ChangedServices(7, List.of(OWN)));
        }

        log.enforce();

        assertEquals(UNCHANGED, server.response());
    }

    @Test
    void listsForeignNamespacesOnlyInARegionThatIsNotStrict() {
        log.enforce();
        assertNull(watchServices(OWN, FOREIGN));
        log.write(Tables.STRICT_TEMPLATES.put("", Opaque.NONE, 0));
        server.response();

        ServiceListing refused = onlyListing(watchServices(OWN, FOREIGN));
        assertEquals(new ServiceListing("other", "db", 1, refused.content()), refused);
        assertNull(watchServices(OWN, refused));

        assertEquals(List.of(List.of(OWN, FOREIGN), List.of(OWN)), watched);
    }

    @Test
    void namesTheTasksThatADenyKeepsFromTheServicesOfTheirNamespace() {
        Allocation other = log.place(ServerFixture.job(JobKey.of("db"), 1)).get(0);
        log.enforce(policy("deny", "default", "web"));

        assertEquals("n1", other.nodeId());
        assertEquals(
                reader(row).name(),
                onlyListing(watchServices(OWN, reader(row), reader(other))).name());
    }

    @Test
    void countsAStoppedAllocationOnlyIfItsNodeNamesIt() {
        log.write(new Command.StopJob(WEB));
        log.commit(log.planOf(WEB));
        log.write(Tables.STRICT_TEMPLATES.put("", Opaque.NONE, 0));
        log.enforce();

        assertEquals(OWN.name(), onlyListing(watchServices(OWN)).name());
        assertEquals(
                reader(row).name(),
                onlyListing(server.ask(new WatchServices(7, "n2", List.of(reader(row)))))
                        .name());
        assertNull(watchServices(OWN, reader(row)));
    }

    @Test
    void leavesHalfOfTheMailboxToOtherMessages() {
        Mailbox<LeaderMessage.Internal> inbox = new Mailbox<>(4);
        ServiceRequests services = new ServiceRequests(inbox, new TemplateRightsCache(), log::view);

        IntStream.range(0, 3).forEach(id -> services.handle(new WatchServices(id, "n1", List.of()), response -> {}));

        assertEquals(2, inbox.waitingCount());
    }

    private void watchVariables() {
        Answer first = server.ask(new WatchVariables(7, "n1", List.of(new VariablesMark(row.id(), 0))));
        assertNull(server.ask(new WatchVariables(7, "n1", ((ChangedVariables) first).changed())));
    }

    private Answer watchServices(ServiceListing... known) {
        return server.ask(new WatchServices(7, "n1", List.of(known)));
    }

    private static ServiceListing onlyListing(Answer response) {
        List<ServiceListing> changed = ((ChangedServices) response).changed();
        assertEquals(1, changed.size());
        return changed.get(0);
    }

    private static ServiceListing reader(Allocation allocation) {
        return new ServiceListing("default", ServiceListing.readerName(allocation.id(), "server"), 0, Opaque.NONE);
    }

    private static AclPolicy policy(String name, String namespace, String jobId) {
        return new AclPolicy(name, "", "", List.of(DENY), new JobAcl(namespace, jobId, "", ""));
    }
}
