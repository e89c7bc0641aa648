package dev.steppe.client.artifact;

import dev.steppe.client.archive.UnfitContentException;
import dev.steppe.client.files.Owner;
import dev.steppe.client.files.TaskFiles;
import dev.steppe.connect.WebAddresses;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A git repository with its submodules. It is cloned where no task can reach it, and then moved into place. */
final class GitClone extends ArtifactDownload {
    private static final Set<String> OPTIONS = Set.of("depth", "ref", "sshkey");
    private static final String PREFIX = "git::";
    static final List<String> FORGES = List.of("github.com/", "gitlab.com/", "bitbucket.org/");
    /** Marks {@code USER@HOST:PATH}, whose path is relative to the user's home, while it is read as a URI. */
    private static final String SHORT_SSH = "scp";

    private static final int FILE_MODE = 0644;
    private static final int PROGRAM_MODE = 0755;

    private final ArtifactAddress address;
    private final String subdirectory;
    /** A branch, tag or commit; empty = the default branch. */
    private final String ref;
    /** 0 = the whole history. */
    private final int depth;
    /** Empty = none. */
    private final byte[] sshKey;

    /** The address of the repository that a source names, with a scheme; empty if it names none. */
    static String repository(String source) throws ArtifactFault {
        boolean isForced = source.startsWith(PREFIX);
        String address = isForced ? source.substring(PREFIX.length()) : source;
        int colon = address.indexOf(':');
        int slash = address.indexOf('/');
        int at = address.indexOf('@');
        if (FORGES.stream().anyMatch(address::startsWith)) {
            return ofForge(address);
        } else if (address.startsWith("git://") || (isForced && (isWeb(address) || address.startsWith("ssh://")))) {
            return address;
        } else if ((isForced || address.startsWith("git@")) && at > 0 && at < colon && (slash < 0 || colon < slash)) {
            String path = address.substring(colon + 1);
            String host = address.substring(0, colon);
            return path.startsWith("/") ? "ssh://" + host + path : SHORT_SSH + "://" + host + "/" + path;
        } else if (isForced) {
            throw ArtifactFault.permanentFault(
                    "the artifact \"" + ArtifactAddress.redacted(source) + "\" cannot be fetched;"
                            + " git:: is followed by https://, http://, ssh://, git:// or USER@HOST:PATH");
        }
        return "";
    }

    /** {@code HOST/OWNER/NAME}, and a subdirectory after one or two slashes. */
    private static String ofForge(String address) throws ArtifactFault {
        int query = address.contains("?") ? address.indexOf('?') : address.length();
        String path = address.substring(0, query);
        String[] parts = path.contains("//") ? path.split("//", 2) : new String[] {path, ""};
        String[] names = parts[0].split("/", path.contains("//") ? 3 : 4);
        if (names.length < 3 || names[2].isEmpty()) {
            throw ArtifactFault.permanentFault("the artifact \"" + ArtifactAddress.redacted(address)
                    + "\" names no repository; write " + names[0] + "/OWNER/NAME");
        }
        String subdirectory = names.length > 3 ? names[3] : parts[1];
        return "https://" + names[0] + "/" + names[1] + "/" + names[2] + (names[2].endsWith(".git") ? "" : ".git")
                + (subdirectory.isEmpty() ? "" : "//" + subdirectory) + address.substring(query);
    }

    GitClone(ArtifactRequest request, String repository) throws ArtifactFault {
        super(request);
        refuseOtherOptions(OPTIONS);
        Map<String, String> options = new TreeMap<>(request.options());
        ArtifactAddress written = ArtifactAddress.of(repository, OPTIONS, options);
        address = written.whole();
        subdirectory = written.subdirectory();
        ref = options.getOrDefault("ref", "");
        String user = String.valueOf(WebAddresses.userInfo(address.uri()));
        if (ref.startsWith("-") || ref.chars().anyMatch(Character::isISOControl)) {
            throw refusal("has a ref that is no branch, tag or commit");
        } else if (user.startsWith("-")
                || user.contains(":")
                || address.uri().getPath().startsWith("/-")) {
            throw refusal("has a password, or a user or path that begins with a dash; use the option sshkey");
        } else if (address.uri().getRawQuery() != null) {
            throw refusal("has a parameter that is none of depth, ref and sshkey");
        } else if (request.mode().equals("file")) {
            throw refusal("is a repository, but has the mode file; remove the mode");
        }
        try {
            depth = Integer.parseUnsignedInt(options.getOrDefault("depth", "0"));
        } catch (NumberFormatException e) {
            throw refusal("has a depth that is no number");
        }
        try {
            sshKey = Base64.getDecoder()
                    .decode(String.join(
                            "",
                            options.getOrDefault("sshkey", "")
                                    .lines()
                                    .map(String::strip)
                                    .toList()));
        } catch (IllegalArgumentException e) {
            throw refusal("has an sshkey that is not in base64; write base64encode(file(\"KEY\"))");
        }
    }

    private ArtifactFault refusal(String problem) {
        return ArtifactFault.permanentFault("the artifact " + request + " " + problem);
    }

    /** The repository as git is told it. */
    String remote() {
        URI uri = address.uri();
        return uri.getScheme().equals(SHORT_SSH)
                ? uri.getAuthority() + ":" + uri.getPath().substring(1)
                : uri.toString();
    }

    @Override
    void fetch(ArtifactFetcher fetcher, TaskFiles files, Path destination) throws IOException {
        GitProgram git = new GitProgram(fetcher, Files.createDirectory(files.temporary()));
        git.authenticate(address, request, sshKey);
        Path tree = Files.createDirectory(files.temporary());
        // A shallow clone has only the branch or tag that it was told; a whole one also has every commit.
        boolean isCheckedOut = depth > 0 || ref.isEmpty();
        List<String> clone = new ArrayList<>(List.of("clone", "--quiet"));
        List<String> submodules = new ArrayList<>(List.of("submodule", "--quiet", "update", "--init", "--recursive"));
        if (depth > 0) {
            clone.add("--depth=" + depth);
            submodules.add("--depth=" + depth);
        }
        if (!ref.isEmpty()) {
            clone.add(isCheckedOut ? "--branch=" + ref : "--no-checkout");
        }
        clone.addAll(List.of("--", remote(), "."));
        git.run(tree, clone);
        if (!isCheckedOut) {
            git.run(tree, List.of("checkout", "--quiet", ref, "--"));
        }
        if (Files.exists(tree.resolve(".gitmodules"), LinkOption.NOFOLLOW_LINKS)) {
            git.run(tree, submodules);
        }
        Path wanted = tree.resolve(subdirectory);
        if (!Files.isDirectory(wanted) || !wanted.toRealPath().startsWith(tree.toRealPath())) {
            throw new UnfitContentException("the repository has no directory " + subdirectory);
        }
        move(wanted.toRealPath(), files, destination);
    }

    private static void move(Path directory, TaskFiles files, Path destination) throws IOException {
        files.createDirectories(destination);
        List<Path> children;
        try (Stream<Path> listed = Files.list(directory)) {
            children = listed.toList();
        }
        for (Path child : children) {
            Path target = destination.resolve(child.getFileName());
            if (Files.isSymbolicLink(child)) {
                files.createSymbolicLink(target, Files.readSymbolicLink(child));
            } else if (Files.isDirectory(child)) {
                move(child, files, target);
            } else {
                files.place(child, target, Files.isExecutable(child) ? PROGRAM_MODE : FILE_MODE, Owner.NONE);
            }
        }
    }
}
