package dev.steppe.client.artifact;

import dev.steppe.client.files.TaskFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** One artifact whose description was checked; {@link ArtifactFetcher} fetches it. Immutable. */
public abstract sealed class ArtifactDownload permits HttpDownload, GitClone {
    final ArtifactRequest request;

    ArtifactDownload(ArtifactRequest request) {
        this.request = request;
    }

    /** Refuses a description that can never be fetched. Touches neither files nor the network. */
    public static ArtifactDownload of(ArtifactRequest request) throws ArtifactFault {
        try {
            return checked(request);
        } catch (ArtifactFault fault) {
            throw fault.value().isEmpty()
                    ? ArtifactFault.badValue(request.source(), String.valueOf(fault.getMessage()))
                    : fault;
        }
    }

    private static ArtifactDownload checked(ArtifactRequest request) throws ArtifactFault {
        if (!List.of("any", "dir", "file").contains(request.mode())) {
            throw ArtifactFault.badValue(
                    request.mode(), "an artifact has the mode \"" + request.mode() + "\"; write any, dir or file");
        }
        for (Map.Entry<String, String> header : request.headers().entrySet()) {
            // The library's own refusal would quote the value.
            if (header.getKey().isEmpty()
                    || header.getKey().chars().anyMatch(c -> c <= ' ' || c > '~' || c == ':')
                    || header.getValue().chars().anyMatch(c -> c != '\t' && Character.isISOControl(c))) {
                throw ArtifactFault.permanentFault(
                        "a header of the artifact " + request + " has a line break or no valid name; correct it");
            }
        }
        String repository = GitClone.repository(request.source());
        if (!repository.isEmpty()) {
            return new GitClone(request, repository);
        }
        String address = request.source();
        for (String prefix : List.of("http::", "https::")) {
            address = address.startsWith(prefix) ? address.substring(prefix.length()) : address;
        }
        if (!isWeb(address)) {
            throw ArtifactFault.permanentFault(
                    "the artifact \"" + request + "\" cannot be fetched; clients know http://,"
                            + " https:// and git:: only. For S3 or GCS, name a signed https:// address");
        }
        return new HttpDownload(request, address);
    }

    /** Whether a source that begins with {@code start} may be one that clients fetch, whatever follows. */
    public static boolean mayBeginWith(String start) {
        String lower = start.toLowerCase(Locale.ROOT);
        return Stream.concat(
                        Stream.of("http://", "https://", "http::", "https::", "git::", "git://", "git@"),
                        GitClone.FORGES.stream())
                .anyMatch(known -> lower.startsWith(known) || known.startsWith(lower));
    }

    static boolean isWeb(String address) {
        String lower = address.toLowerCase(Locale.ROOT);
        return lower.startsWith("http://") || lower.startsWith("https://");
    }

    void refuseOtherOptions(Set<String> known) throws ArtifactFault {
        for (String option : request.options().keySet()) {
            if (!known.contains(option)) {
                throw ArtifactFault.permanentFault("the artifact " + request + " has no option \"" + option
                        + "\"; it knows " + String.join(", ", new TreeSet<>(known)));
            }
        }
    }

    /** Fetches and checks everything before it writes to {@code destination}, which is a path of {@code files}. */
    abstract void fetch(ArtifactFetcher fetcher, TaskFiles files, Path destination) throws IOException, ArtifactFault;

    /** The source, without what may be a secret. */
    @Override
    public String toString() {
        return request.toString();
    }
}
