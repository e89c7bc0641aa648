package dev.steppe.jobfile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.steppe.hcl.Functions;
import dev.steppe.hcl.HclProblem;
import dev.steppe.jobspec.JobBody;
import dev.steppe.jobspec.JobReading;
import dev.steppe.jobspec.JobRequestReader;
import dev.steppe.jobspec.StoredSpelling;
import dev.steppe.model.job.Coordination;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.job.UnknownSettings;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The blocks for dependencies, member loss, topology, scored disk, amounts and limits, and their spelling in meta. */
final class SettingBlocksTest {
    private static final String GANG = "type = \"batch\"\nall_at_once = true\n";
    private static final String BLOCKS = file(
            GANG + "on_member_loss = \"restart\"\nafter {\nsuccess = [\"left\", \"right\"]\nend = [\"old\"]\n}",
            "ephemeral_disk { scored = true }",
            "resources {\namounts { mbit = 150 }\nlimits = { renderer = 1 }\n}\nmeta { team = \"film\" }");
    private static final String META = file(
            GANG + "meta {\nsteppe_on_member_loss = \"restart\"\nsteppe_after_success = \"left, right\"\n"
                    + "steppe_after_end = \"old\"\n}",
            "meta { steppe_score_disk = true }",
            "meta {\nsteppe_amount_mbit = \"0150\"\nsteppe_limit_renderer = 1\nteam = \"film\"\n}");
    private static final String JSON = """
            {"Job": {"ID": "j", "Type": "batch", "AllAtOnce": true, "onMemberLoss": "restart",
              "After": {"Success": ["left", "right"], "End": ["old"]},
              "TaskGroups": [{"Name": "g", "EphemeralDisk": {"Scored": true}, "Tasks": [{"Name": "t", "Driver": "exec",
                "meta": {"team": "film"}, "Resources": {"Amounts": {"mbit": 150}, "limits": {"renderer": 1}}}]}]}}
            """;

    private static String file(String job, String group, String task) {
        return "job \"j\" {\n%s\ngroup \"g\" {\n%s\ntask \"t\" {\ndriver = \"exec\"\n%s\n}\n}\n}\n"
                .formatted(job, group, task);
    }

    private static JobFileReading read(String file) {
        return JobFileReader.read(
                "job", file.getBytes(StandardCharsets.UTF_8), JobVariables.NONE, Functions.withoutFiles());
    }

    private static JobFileReading.Accepted accepted(String file) {
        JobFileReading reading = read(file);
        return assertInstanceOf(JobFileReading.Accepted.class, reading, reading::toString);
    }

    private static Job received(JobRequestReader reader, String body) throws Exception {
        JobReading reading = reader.read(JobBody.of(body.getBytes(StandardCharsets.UTF_8)), "")
                .reading();
        return assertInstanceOf(JobReading.Accepted.class, reading).job();
    }

    @Test
    void blocksJsonAndMetaGiveTheSameSettings() {
        for (String file : List.of(BLOCKS, JSON, META)) {
            Job job = accepted(file).job();
            TaskGroup group = job.groups().get(0);
            assertEquals(
                    List.of(
                            Coordination.of(List.of("left", "right"), List.of("old"), MemberLoss.RESTART),
                            true,
                            NamedAmounts.of("mbit", 150),
                            NamedAmounts.of("renderer", 1)),
                    List.of(job.coordination(), group.scoresDisk(), group.amounts(), group.limits()));
        }
        assertEquals(accepted(BLOCKS).job(), accepted(JSON).job());
    }

    /** A server of an earlier release would ignore the fields, and run the job at once. */
    @Test
    void aFileIsSentWithTheSpellingInMeta() throws Exception {
        for (String file : List.of(BLOCKS, JSON)) {
            String sent = accepted(file).document();
            assertFalse(sent.matches("(?is).*\"(After|OnMemberLoss|Scored|Amounts|Limits)\".*"), sent);
            assertEquals(accepted(file).job(), received(new JobRequestReader(), sent));
        }
    }

    @Test
    void maxLossesIsAFieldOfTheGroupThatIsSentAsMeta() throws Exception {
        JobFileReading.Accepted bounded = accepted(file("", "max_losses = 3", ""));
        assertEquals(3, bounded.job().groups().get(0).maxLosses());
        assertEquals(
                bounded.job(),
                accepted(file("", "meta { steppe_max_losses = 3 }", "")).job());
        assertFalse(bounded.document().contains("MaxLosses"), bounded.document());
        assertEquals(bounded.job(), received(new JobRequestReader(), bounded.document()));
        assertEquals(List.of(), UnknownSettings.of(bounded.job()));
        for (String wrong : List.of("0", "1000001", "3\nmeta { steppe_max_losses = 2 }")) {
            JobFileReading.Refused refused =
                    assertInstanceOf(JobFileReading.Refused.class, read(file("", "max_losses = " + wrong, "")));
            assertEquals(
                    List.of("group.g.max_losses"),
                    refused.problems().stream()
                            .map(problem -> problem.message().split(" ", 2)[0])
                            .toList());
        }
    }

    @Test
    void topologyIsABlockOfTheJobThatIsSentAsMeta() throws Exception {
        JobFileReading.Accepted racked = accepted(file(GANG + "topology { require = \"${meta.rack}\" }", "", ""));
        assertEquals(Topology.require("${meta.rack}"), Topology.of(racked.job()));
        assertEquals(
                racked.job(),
                accepted(file(GANG + "meta { steppe_topology_require = \"${meta.rack}\" }", "", ""))
                        .job());
        assertFalse(racked.document().contains("Topology"), racked.document());
        assertEquals(racked.job(), received(new JobRequestReader(), racked.document()));
        assertEquals(List.of(), UnknownSettings.of(racked.job()));
        String json = JSON.replace("\"After\"", "\"Topology\": {\"Prefer\": \"${node.datacenter}\"}, \"After\"");
        assertEquals(Topology.prefer("${node.datacenter}"), Topology.of(received(new JobRequestReader(), json)));
    }

    @Test
    void aFileThatMovesFromMetaToBlocksIsNoNewVersion() {
        Job stored = accepted(META).job();
        assertEquals(stored, StoredSpelling.of(accepted(BLOCKS).job(), stored));
        for (String edit : List.of("150", "film", "left")) {
            Job edited = accepted(BLOCKS.replace(edit, edit + "0")).job();
            assertNotEquals(stored, StoredSpelling.of(edited, stored));
        }
    }

    @Test
    void aRequestKeepsItsOwnDependenciesWhateverItsTemplateHad() throws Exception {
        JobRequestReader reader = new JobRequestReader();
        assertEquals(received(reader, JSON), received(reader, JSON));
        String spelled = accepted(BLOCKS).document();
        received(reader, spelled);
        Job other = received(reader, spelled.replace("steppe_after_success", "note"));
        assertEquals(List.of(), other.coordination().afterSuccess());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            after { success = ["a"] } | | after has dependencies, which are for batch jobs of one region that are neither periodic nor parameterized; remove them
            type = "batch"~after { end = ["j"] } | | after lets the job await itself, which is a cycle; name other jobs
            type = "batch"~after { end = ["a,b"] } | | after.end has an id that is blank or has a comma; write each id as an item of the list
            type = "batch"~after { sucess = ["a"] } | | after has no attribute sucess; did you mean success?
            type = "batch"~after { end = ["a"] }~meta { steppe_after_end = "b" } | | after.end contradicts steppe_after_end in meta; keep one of them
            | after { success = ["a"] } | group.g.task.t has no block after; move it to the job
            | limits { a = 1 } | group.g.task.t has no block limits; move it to the resources of a task
            on_member_loss = "restart" | | on_member_loss is set, which needs all_at_once; set all_at_once = true, or remove it
            topology { prefer = "${meta.rack}" } | | topology is set, which needs all_at_once; set all_at_once = true, or remove it
            all_at_once = true~topology {} | | topology must either require or prefer an attribute, such as ${meta.rack}
            all_at_once = true~topology { require = "${metta.rack}" } | | topology.require is ${metta.rack}, which no node has; write ${meta.rack}, or another one of ${node.unique.id}, ${node.unique.name}, ${node.datacenter}, ${node.class}, ${node.pool}, ${attr.NAME} and ${meta.NAME}
            all_at_once = true~topology { require = "${meta.a}" }~meta { steppe_topology_prefer = "${meta.a}" } | | topology.require contradicts steppe_topology_prefer in meta; keep one of them
            all_at_once = true~on_member_loss = "stop" | | on_member_loss is stop; write replace or restart
            | resources { amounts { mbit = -1 } } | group.g.task.t.resources.amounts.mbit is -1; it must be 0 or more
            | resources { amounts { cpu = 1 } } | group.g.task.t.resources.amounts.cpu is invalid: cpu is built in; choose another name
            | resources { limits { a = 1 } }~meta { steppe_limit_a = 2 } | group.g.task.t.resources.limits.a contradicts steppe_limit_a in meta; keep one of them
            type = "system" | resources { limits { a = 1 } } | group.g.task.t.resources.limits is for jobs of type service and batch only; remove it
            """)
    void aWrongBlockIsNamedInTheWordsOfTheFile(String job, String task, String message) {
        String file = file(job == null ? "" : job, "", task == null ? "" : task).replace('~', '\n');
        JobFileReading.Refused refused = assertInstanceOf(JobFileReading.Refused.class, read(file));
        assertEquals(
                List.of(message),
                refused.problems().stream().map(HclProblem::message).toList());
    }
}
