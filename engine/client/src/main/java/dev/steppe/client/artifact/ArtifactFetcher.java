package dev.steppe.client.artifact;

import dev.steppe.client.archive.UnfitContentException;
import dev.steppe.client.files.EscapingPathException;
import dev.steppe.client.files.TaskFiles;
import dev.steppe.download.WebClient;
import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.file.FileSystemException;
import java.util.Map;

/** Fetches the artifacts of one client. Any thread. */
public final class ArtifactFetcher implements AutoCloseable {
    final ArtifactLimits limits;
    final Map<String, String> environment;
    final WebClient web;

    /** {@code environment} is the agent's: it names proxies, and git gets a part of it. */
    public ArtifactFetcher(ArtifactLimits limits, Map<String, String> environment) {
        this.limits = limits;
        this.environment = Map.copyOf(environment);
        web = new WebClient(environment);
    }

    /** Places one artifact among the files of a task. */
    public void fetch(ArtifactDownload artifact, TaskFiles files) throws ArtifactFault {
        String failed = "the artifact " + artifact + " could not be fetched: ";
        try {
            artifact.fetch(this, files, files.resolve(artifact.request.destination()));
        } catch (EscapingPathException e) {
            throw ArtifactFault.permanentFault(String.valueOf(e.getMessage()));
        } catch (UnfitContentException e) {
            throw ArtifactFault.permanentFault(failed + e.getMessage());
        } catch (IOException e) {
            boolean isTerse = e instanceof FileSystemException || e instanceof UnknownHostException;
            throw ArtifactFault.transientFault(failed + (isTerse || e.getMessage() == null ? e : e.getMessage()));
        }
    }

    /** Ends the downloads that are under way. */
    @Override
    public void close() {
        web.close();
    }
}
