package dev.steppe.client.artifact;

import static java.net.HttpURLConnection.HTTP_OK;

import dev.steppe.client.archive.ArchiveEntry;
import dev.steppe.client.archive.ArchiveExtractor;
import dev.steppe.client.archive.ArchiveFormat;
import dev.steppe.client.archive.ArchiveReader;
import dev.steppe.client.archive.BoundedInput;
import dev.steppe.client.archive.UnfitContentException;
import dev.steppe.client.files.Owner;
import dev.steppe.client.files.TaskFiles;
import dev.steppe.connect.WebAddresses;
import dev.steppe.download.ResponseStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A file or archive on a web server. */
final class HttpDownload extends ArtifactDownload {
    private static final Set<String> OPTIONS = Set.of("archive", "checksum", "filename");
    private static final String LIST_PREFIX = "file:";
    private static final int LIST_MAX_BYTES = 4 << 20;
    private static final int REDIRECTS_MAX = 10;
    private static final int CHUNK_BYTES = 64 << 10;

    private final ArtifactAddress address;
    private final String subdirectory;
    /** The name of the file that is written, unless the destination or an archive names the file. */
    private final String fileName;

    private final @Nullable ArchiveFormat format;
    private final @Nullable Checksum checksum;
    private final @Nullable ArtifactAddress checksumList;

    HttpDownload(ArtifactRequest request, String source) throws ArtifactFault {
        super(request);
        refuseOtherOptions(OPTIONS);
        Map<String, String> options = new TreeMap<>(request.options());
        ArtifactAddress written = ArtifactAddress.of(source, OPTIONS, options);
        // Elsewhere two slashes are part of the path.
        ArchiveFormat outer = format(options.get("archive"), written.whole());
        boolean hasSubdirectory = outer != null
                && !outer.isSingleFile()
                && ArchiveFormat.ofName(written.fileName()).isEmpty();
        address = hasSubdirectory ? written.whole() : written;
        subdirectory = hasSubdirectory ? written.subdirectory() : "";
        format = format(options.get("archive"), address);
        fileName = options.getOrDefault("filename", unpackedName());
        String sum = options.getOrDefault("checksum", "");
        String list = sum.startsWith(LIST_PREFIX) ? sum.substring(LIST_PREFIX.length()) : "";
        checksumList = isWeb(list) ? ArtifactAddress.of(list, Set.of(), options) : null;
        checksum = sum.isEmpty() || checksumList != null ? null : Checksum.of(sum);
        if (request.mode().equals("dir") && !isTree()) {
            throw ArtifactFault.permanentFault("the artifact " + request + " has the mode dir, but is no archive");
        } else if (fileName.isEmpty() && !isTree() && !namesFile()) {
            throw ArtifactFault.permanentFault("the artifact " + request + " has no file name; use the mode file, and a"
                    + " destination that names the file");
        } else if (fileName.contains("/") || fileName.contains("\0") || fileName.equals("..")) {
            throw ArtifactFault.permanentFault(
                    "the artifact " + request + " has a path as its file name; write a name");
        }
    }

    private static @Nullable ArchiveFormat format(@Nullable String option, ArtifactAddress address)
            throws ArtifactFault {
        if (option == null || option.isEmpty() || option.equals("true")) {
            return ArchiveFormat.ofName(address.fileName()).orElse(null);
        } else if (option.equalsIgnoreCase("false") || option.equals("0")) {
            return null;
        }
        return ArchiveFormat.ofName("." + option)
                .orElseThrow(() -> ArtifactFault.badValue(
                        option,
                        "the option archive is \"" + option + "\"; write false, or one of "
                                + String.join(", ", ArchiveFormat.allEndings())));
    }

    private String unpackedName() {
        String name = address.fileName();
        boolean hasEnding = format != null
                && format.isSingleFile()
                && ArchiveFormat.ofName(name).isPresent();
        return hasEnding ? name.substring(0, name.lastIndexOf('.')) : name;
    }

    private boolean isTree() {
        return format != null && !format.isSingleFile();
    }

    /** Whether the destination is the file rather than its directory. */
    private boolean namesFile() {
        return request.mode().equals("file") && !request.destination().endsWith("/");
    }

    @Override
    void fetch(ArtifactFetcher fetcher, TaskFiles files, Path destination) throws IOException, ArtifactFault {
        Path download = files.temporary();
        download(fetcher, download);
        Path file = namesFile() ? destination : destination.resolve(fileName);
        if (format == null) {
            files.place(download, file, ArchiveReader.DEFAULT_MODE, Owner.NONE);
        } else if (format.isSingleFile() || request.mode().equals("file")) {
            placeOnlyFile(fetcher.limits, format, download, files, file);
        } else {
            files.createDirectories(destination);
            ArchiveExtractor extractor = new ArchiveExtractor(files, destination, subdirectory, false);
            reader(fetcher.limits, extractor).read(download, format, fileName);
            if (extractor.writtenCount() == 0 && !subdirectory.isEmpty()) {
                throw new UnfitContentException("the archive has nothing in " + subdirectory);
            }
        }
        Files.deleteIfExists(download);
    }

    private static ArchiveReader reader(ArtifactLimits limits, ArchiveReader.Receiver receiver) {
        return new ArchiveReader(limits.unpackedMaxBytes(), limits.unpackedEntriesMax(), receiver);
    }

    /** Places the file that an archive holds; the archive itself if it holds several. */
    private void placeOnlyFile(ArtifactLimits limits, ArchiveFormat kind, Path archive, TaskFiles files, Path file)
            throws IOException {
        Path first = files.temporary();
        List<Integer> modes = new ArrayList<>();
        reader(limits, (entry, content) -> {
                    if (entry.kind() == ArchiveEntry.Kind.FILE && modes.size() < 2) {
                        modes.add(entry.mode());
                        if (modes.size() == 1) {
                            Files.copy(content, first);
                        }
                    }
                })
                .read(archive, kind, fileName);
        if (modes.size() == 1) {
            files.place(first, file, modes.get(0), Owner.NONE);
        } else {
            files.place(archive, file, ArchiveReader.DEFAULT_MODE, Owner.NONE);
        }
    }

    private void download(ArtifactFetcher fetcher, Path file) throws IOException, ArtifactFault {
        Checksum wanted = checksum;
        if (checksumList != null) {
            try (InputStream list = open(fetcher, checksumList)) {
                wanted = Checksum.inList(
                        new String(list.readNBytes(LIST_MAX_BYTES), StandardCharsets.UTF_8), address.fileName());
            }
        }
        MessageDigest digest = wanted == null ? null : wanted.newDigest();
        try (InputStream body = open(fetcher, address);
                OutputStream out = Files.newOutputStream(file)) {
            copy(body, digest == null ? out : new DigestOutputStream(out, digest), fetcher.limits);
        }
        String found = digest == null ? "" : HexFormat.of().formatHex(digest.digest());
        if (wanted != null && !found.equals(wanted.digits())) {
            throw ArtifactFault.transientFault("the artifact " + address + " has the checksum " + found + " instead of "
                    + wanted.digits() + "; it was changed or damaged");
        }
    }

    private static void copy(InputStream body, OutputStream out, ArtifactLimits limits) throws IOException {
        long maxBytes = limits.httpMaxBytes();
        InputStream in =
                new BoundedInput(body, maxBytes, "it has more than " + maxBytes + " bytes, the client's http_max_size");
        long startNs = System.nanoTime();
        byte[] chunk = new byte[CHUNK_BYTES];
        for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
            out.write(chunk, 0, count);
            long tookMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            if (limits.httpTimeoutMs() > 0 && tookMs > limits.httpTimeoutMs()) {
                throw new IOException("it takes longer than the client's http_read_timeout");
            }
        }
    }

    /**
     * Follows redirections, but never from HTTPS to HTTP, and gives headers and credentials only to the host that they
     * are for. Any status may be transient: a file that is missing may be about to be published.
     */
    private InputStream open(ArtifactFetcher fetcher, ArtifactAddress start) throws IOException, ArtifactFault {
        URI at = start.uri();
        for (int i = 0; i <= REDIRECTS_MAX; i++) {
            Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            for (ArtifactAddress owner : List.of(address, start)) {
                if (WebAddresses.host(at).equals(WebAddresses.host(owner.uri()))
                        && !owner.authorization().isEmpty()) {
                    headers.put("Authorization", owner.authorization());
                }
            }
            if (WebAddresses.host(at).equals(WebAddresses.host(address.uri()))) {
                headers.putAll(request.headers());
            }
            ResponseStream response = fetcher.web.get(at, headers, request.isInsecure());
            if (response.status() == HTTP_OK) {
                return response;
            }
            response.close();
            String location = response.header("Location");
            if (response.status() / 100 != 3 || location == null) {
                throw ArtifactFault.transientFault("the artifact " + ArtifactAddress.redacted(at)
                        + " could not be fetched: the server answered " + response.status());
            }
            at = redirected(at, location);
        }
        throw ArtifactFault.permanentFault(
                "the artifact " + start + " is redirected more than " + REDIRECTS_MAX + " times");
    }

    private static URI redirected(URI from, String location) throws ArtifactFault {
        try {
            URI to = WebAddresses.resolve(from, location);
            boolean isWeb = "https".equalsIgnoreCase(to.getScheme())
                    || ("http".equalsIgnoreCase(to.getScheme()) && "http".equalsIgnoreCase(from.getScheme()));
            if (isWeb && !WebAddresses.host(to).isEmpty()) {
                return to;
            }
        } catch (URISyntaxException e) {
            throw ArtifactFault.permanentFault("the artifact " + ArtifactAddress.redacted(from)
                    + " is redirected to an invalid address: " + e.getReason());
        }
        throw ArtifactFault.permanentFault("the artifact " + ArtifactAddress.redacted(from) + " is redirected to "
                + ArtifactAddress.redacted(location) + ", which is not safe");
    }
}
