package dev.steppe.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.client.files.Owner;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.processes.StartsProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a real process finds in its directory. */
@StartsProcesses
final class TaskDirectoryTest {
    @TempDir
    private Path directory;

    private String output(String script, String fields) throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(
                    ClientFixture.job("batch", ClientFixture.script("main", script, fields)), "web", Held.NONE);
            fixture.await(id, ClientStatus.COMPLETE);
            return fixture.output(id, "main");
        }
    }

    @Test
    void findsTemplatesInTheSharedDirectory() throws Exception {
        String templates = """
                , 'Templates': [{'DestPath': 'alloc/a', 'EmbeddedTmpl': 'a'},
                {'DestPath': '${NOMAD_ALLOC_DIR}/data/b', 'EmbeddedTmpl': 'b'},
                {'DestPath': '/local/c', 'SourcePath': '../alloc/a'}]""";
        assertEquals("aaba", output("cat alloc/a $NOMAD_ALLOC_DIR/a $NOMAD_ALLOC_DIR/data/b local/c", templates));
    }

    @Test
    void ownsItsFilesAndKnowsItsUser() throws Exception {
        assumeTrue(Owner.of(directory).uid() == 0, "only root changes users");
        Files.setAttribute(directory, "unix:mode", 0755);
        String fields = """
                , 'User': 'nobody', 'Templates': [{'DestPath': 'secrets/new/a', 'EmbeddedTmpl': 'a ', 'Perms': '600'},
                {'DestPath': 'local/b', 'EmbeddedTmpl': 'b', 'Perms': '0440', 'Uid': 0, 'Gid': 7}]""";
        String script =
                "touch here secrets/new/b; cat secrets/new/a; test -d $HOME && echo $USER $LOGNAME; ls here; stat -c '%u %g %a' local/b";
        assertEquals("a nobody nobody\nhere\n0 7 440\n", output(script, fields));
    }
}
