package dev.steppe.client.artifact;

import dev.steppe.client.files.EscapingPathException;
import dev.steppe.client.files.TaskFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;

/** Fetches one artifact into a directory. */
public final class ArtifactDownload {
    private static final long MAX_BYTES = 16L << 30;
    private static final int CONNECT_MAX_MS = 10_000;
    private static final int READ_MAX_MS = 60_000;
    private static final int REDIRECTS_MAX = 10;
    private static final int FILE_MODE = 0755; // A single file may be a program, and HTTP does not tell.

    private final ArtifactSource source;
    private final String mode;
    private final String destination;
    private final Map<String, String> headers;

    private ArtifactDownload(ArtifactSource source, String mode, String destination, Map<String, String> headers) {
        this.source = source;
        this.mode = mode;
        this.destination = destination;
        this.headers = headers;
    }

    /**
     * Checks the description of an artifact.
     *
     * @param address {@code http://…} or {@code https://…}
     * @param destination as the job names it; the file itself in the mode {@code file}, else its directory
     * @param mode {@code any}, {@code file} or {@code dir}
     * @param options {@code checksum} and {@code archive}
     */
    public static ArtifactDownload of(
            String address, String destination, String mode, Map<String, String> options, Map<String, String> headers)
            throws ArtifactFault {
        ArtifactSource source = ArtifactSource.of(address, options);
        boolean isArchive = source.archive() != ArchiveKind.NONE;
        if (mode.equals("dir") && !isArchive) {
            throw ArtifactFault.lasting("the artifact " + source + " has the mode dir, but is no archive");
        } else if (!mode.equals("any") && !mode.equals("dir") && !mode.equals("file")) {
            throw ArtifactFault.lasting("an artifact has the mode \"" + mode + "\"; write any, dir or file");
        } else if (mode.equals("any") && !isArchive && source.fileName().isEmpty()) {
            throw ArtifactFault.lasting("the artifact " + source + " has no file name; use the mode file, and a"
                    + " destination that names the file");
        }
        for (Map.Entry<String, String> header : headers.entrySet()) {
            // The JDK's own refusal would quote the value.
            if ((header.getKey() + header.getValue()).chars().anyMatch(c -> c == '\n' || c == '\r')) {
                throw ArtifactFault.lasting("a header of the artifact " + source + " has a line break; remove it");
            }
        }
        return new ArtifactDownload(source, mode, destination, Map.copyOf(headers));
    }

    /** Downloads and checks it, and only then places it. An archive is unpacked, unless the job wants a file. */
    public void into(TaskFiles files) throws ArtifactFault {
        try {
            Path target = files.resolve(destination);
            Path file = files.temporary();
            download(file);
            if (source.archive() != ArchiveKind.NONE && !mode.equals("file")) {
                files.createDirectories(target);
                new ArchiveExtractor(files, target).extract(file, source.archive());
                Files.delete(file);
            } else {
                files.place(file, mode.equals("file") ? target : target.resolve(source.fileName()), FILE_MODE);
            }
        } catch (EscapingPathException e) {
            throw ArtifactFault.lasting(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw ArtifactFault.passing("the artifact " + source + " could not be fetched: " + e);
        }
    }

    private void download(Path file) throws IOException, ArtifactFault {
        HttpURLConnection connection = connected();
        MessageDigest digest = digest();
        try (InputStream in = connection.getInputStream();
                OutputStream out = new DigestOutputStream(Files.newOutputStream(file), digest)) {
            BoundedCopy.copy(in, out, MAX_BYTES);
        } finally {
            connection.disconnect();
        }
        String found = HexFormat.of().formatHex(digest.digest());
        if (!source.algorithm().isEmpty() && !found.equals(source.checksum())) {
            throw ArtifactFault.passing("the artifact " + source + " has the checksum " + found + " instead of "
                    + source.checksum() + "; it was changed or damaged");
        }
    }

    private MessageDigest digest() throws ArtifactFault {
        try {
            return MessageDigest.getInstance(source.algorithm().isEmpty() ? "SHA-256" : source.algorithm());
        } catch (NoSuchAlgorithmException e) {
            throw ArtifactFault.lasting("this Java cannot compute " + source.algorithm());
        }
    }

    /**
     * Follows redirections, but never from HTTPS to HTTP, and gives headers and credentials only to the host that they
     * are for. Any status may be transient: a file that is missing may be about to be published.
     */
    private HttpURLConnection connected() throws IOException, ArtifactFault {
        URI at = source.address();
        for (int i = 0; i <= REDIRECTS_MAX; i++) {
            HttpURLConnection connection = (HttpURLConnection) at.toURL().openConnection();
            connection.setConnectTimeout(CONNECT_MAX_MS);
            connection.setReadTimeout(READ_MAX_MS);
            connection.setInstanceFollowRedirects(false);
            if (at.getHost().equals(source.address().getHost())) {
                if (!source.authorization().isEmpty()) {
                    connection.setRequestProperty("Authorization", source.authorization());
                }
                headers.forEach(connection::setRequestProperty);
            }
            int status = connection.getResponseCode();
            String location = connection.getHeaderField("Location");
            if (status == HttpURLConnection.HTTP_OK) {
                return connection;
            }
            connection.disconnect();
            if (status < 300 || status >= 400 || location == null) {
                throw ArtifactFault.passing("the artifact " + ArtifactSource.redacted(at)
                        + " could not be fetched: the server answered " + status);
            }
            at = redirected(at, location);
        }
        throw ArtifactFault.lasting("the artifact " + source + " is redirected more than " + REDIRECTS_MAX + " times");
    }

    private static URI redirected(URI from, String location) throws ArtifactFault {
        try {
            URI to = from.resolve(new URI(location));
            boolean isWeb = "https".equalsIgnoreCase(to.getScheme())
                    || ("http".equalsIgnoreCase(to.getScheme()) && "http".equalsIgnoreCase(from.getScheme()));
            if (isWeb && to.getHost() != null) {
                return to;
            }
        } catch (URISyntaxException e) {
            throw ArtifactFault.lasting("the artifact " + ArtifactSource.redacted(from)
                    + " is redirected to an invalid address: " + e.getReason());
        }
        throw ArtifactFault.lasting("the artifact " + ArtifactSource.redacted(from) + " is redirected to "
                + ArtifactSource.redacted(location) + ", which is not safe");
    }
}
