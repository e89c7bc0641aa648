package dev.steppe.client.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.steppe.client.files.TaskFiles;
import dev.steppe.client.health.SelfSignedKeys;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipArchiveOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Artifacts from a server of the test's own. */
@Tag("system")
final class ArtifactDownloadTest {
    @TempDir
    private Path scratch;

    private final Map<String, byte[]> files = new ConcurrentHashMap<>();
    private final AtomicReference<String> authorization = new AtomicReference<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private Path task;
    private ArtifactLimits limits = ArtifactLimits.DEFAULT;
    private Map<String, String> environment = Map.of();

    @BeforeEach
    void serve() throws IOException {
        task = Files.createDirectory(scratch.resolve("task"));
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            requests.add(exchange.getRequestURI() + " "
                    + exchange.getRequestHeaders().getFirst("Proxy-Authorization"));
            byte[] content = files.get(exchange.getRequestURI().getPath());
            if (exchange.getRequestURI().getPath().equals("/moved")) {
                exchange.getResponseHeaders().set("Location", "/tool");
                exchange.sendResponseHeaders(302, -1);
            } else if (exchange.getRequestURI().getPath().equals("/tool")
                    && !Objects.equals(
                            authorization.get(), exchange.getRequestHeaders().getFirst("Authorization"))) {
                exchange.sendResponseHeaders(401, -1);
            } else if (content == null) {
                exchange.sendResponseHeaders(404, -1);
            } else {
                exchange.sendResponseHeaders(200, content.length);
                exchange.getResponseBody().write(content);
            }
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void fetch(String name, String destination, String mode, Map<String, String> options) throws ArtifactFault {
        String address = "http://127.0.0.1:" + server.getAddress().getPort() + "/" + name;
        fetch(of(address, destination, mode, options));
    }

    private static ArtifactDownload of(String source, String destination, String mode, Map<String, String> options)
            throws ArtifactFault {
        return ArtifactDownload.of(new ArtifactRequest(source, destination, mode, options, Map.of(), false));
    }

    private String mode(String path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(task.resolve(path)));
    }

    private void fetch(ArtifactDownload download) throws ArtifactFault {
        try (TaskFiles taskFiles = new TaskFiles(task);
                ArtifactFetcher fetcher = new ArtifactFetcher(limits, environment)) {
            fetcher.fetch(download, taskFiles);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void fetchAs(String userInfo, String name) throws ArtifactFault {
        String address =
                "http://" + userInfo + "@127.0.0.1:" + server.getAddress().getPort() + "/" + name;
        fetch(of(address, "local/file", "file", Map.of()));
    }

    /** An archive made by the system's tar. */
    private byte[] tar(String script) throws IOException, InterruptedException {
        Path source = Files.createTempDirectory(scratch, "source");
        Process tar = new ProcessBuilder("sh", "-c", script)
                .directory(source.toFile())
                .start();
        byte[] bytes = tar.getInputStream().readAllBytes();
        assertEquals(0, tar.waitFor());
        return bytes;
    }

    private static String refusal(ArtifactCall call) {
        return assertThrows(ArtifactFault.class, call::run).getMessage();
    }

    private interface ArtifactCall {
        void run() throws ArtifactFault;
    }

    @Test
    void fetchesASourceThatIsNoUri() throws Exception {
        files.put("/a{b}|c d", "content".getBytes(StandardCharsets.UTF_8));
        fetch("a{b}|c d?e={f}|[g]", "local/", "any", Map.of());
        assertEquals("content", Files.readString(task.resolve("local/a{b}|c d")));
    }

    @Test
    void aFileKeepsItsNameAndMayBeRun() throws Exception {
        files.put("/tool", "#!/bin/sh\n".getBytes(StandardCharsets.UTF_8));
        String sha256 =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(files.get("/tool")));
        fetch("tool?checksum=sha256:" + sha256, "local/", "any", Map.of());
        assertTrue(Files.isExecutable(task.resolve("local/tool")));
        fetch("moved", "local/other", "file", Map.of("checksum", sha256));
        assertEquals("#!/bin/sh\n", Files.readString(task.resolve("local/other")));
        String wrong = refusal(() -> fetch("tool", "local/", "any", Map.of("checksum", "md5:" + "0".repeat(32))));
        assertTrue(wrong.contains("instead of 000"), wrong);
        assertTrue(refusal(() -> fetch("absent", "local/", "any", Map.of())).endsWith("the server answered 404"));
    }

    @Test
    void sendsTheCredentialsOfItsAddressThroughARedirect() throws Exception {
        files.put("/tool", new byte[1]);
        authorization.set(
                "Basic " + Base64.getEncoder().encodeToString("reader:a/b+c@d".getBytes(StandardCharsets.UTF_8)));
        fetchAs("reader:a%2Fb+c@d", "moved");
        assertEquals(1, Files.size(task.resolve("local/file")));
    }

    @Test
    void showsNoSecretOfItsAddress() {
        for (String password : new String[] {"swordfish", "swordfish%", "swordfish/ a", "swordfish? a", "swordfish#"}) {
            String refusal = refusal(() -> fetchAs("reader:" + password, "tool?token=swordfish"));
            assertFalse(refusal.contains("swordfish"), refusal);
        }
    }

    @Test
    void leavesAMissingFileToTheRestartPolicy() {
        assertFalse(assertThrows(ArtifactFault.class, () -> fetch("absent", "local/", "any", Map.of()))
                .isPermanent());
    }

    @Test
    void aTarKeepsNamesLinksAndPermissions() throws Exception {
        String deep = "d".repeat(90) + "/" + "e".repeat(90);
        files.put(
                "/app.tar.gz",
                tar("mkdir -p bin " + deep + "; echo run > bin/app; chmod 750 bin/app; ln -s app bin/link;"
                        + " ln bin/app bin/same; echo deep > " + deep + "/file; tar --format=gnu -cz ."));
        fetch("app.tar.gz", "local", "any", Map.of());
        Path local = task.resolve("local");
        assertEquals("run\n", Files.readString(local.resolve("bin/link")));
        assertEquals("run\n", Files.readString(local.resolve("bin/same")));
        assertEquals("deep\n", Files.readString(local.resolve(deep).resolve("file")));
        assertEquals(
                "rwxr-x---", PosixFilePermissions.toString(Files.getPosixFilePermissions(local.resolve("bin/app"))));
    }

    @Test
    void namesInThePosixFormatAreReadToo() throws Exception {
        String name = "ü".repeat(120);
        files.put("/app.tgz", tar("echo long > " + name + "; tar --format=pax -cz " + name));
        fetch("app.tgz", "local", "any", Map.of());
        assertEquals("long\n", Files.readString(task.resolve("local").resolve(name)));
    }

    @Test
    void aZipIsUnpackedUnlessTheJobSaysNo() throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            zip.putNextEntry(new ZipEntry("web/index.html"));
            zip.write("page".getBytes(StandardCharsets.UTF_8));
        }
        files.put("/site.zip", bytes.toByteArray());
        fetch("site.zip", "local", "dir", Map.of());
        assertEquals("page", Files.readString(task.resolve("local/web/index.html")));
        fetch("site.zip?archive=false", "local", "any", Map.of());
        assertTrue(Files.isRegularFile(task.resolve("local/site.zip")));
    }

    @Test
    void noPathLeavesTheTask() throws Exception {
        files.put("/up.tar", tar("echo x > x; tar -cP --transform='s,^,../../,' x"));
        assertEquals(
                "the path \"../../x\" leads out of the task's directory",
                refusal(() -> fetch("up.tar", "local", "any", Map.of())));
        assertFalse(Files.exists(scratch.resolve("x")));
        assertTrue(refusal(() -> fetch("up.tar", "../other", "any", Map.of())).contains("leads out"));
    }

    @Test
    void noLinkLeavesTheTask() throws Exception {
        files.put("/link.tar", tar("ln -s '" + scratch + "' out; echo x > x; tar -c --transform='s,^x,out/x,' out x"));
        assertTrue(refusal(() -> fetch("link.tar", "local", "any", Map.of())).contains("leads out"));
        assertEquals(scratch, Files.readSymbolicLink(task.resolve("local/out")));
        assertFalse(Files.exists(scratch.resolve("x")));
        Files.createSymbolicLink(task.resolve("escape"), scratch);
        files.put("/tool", new byte[1]);
        assertTrue(
                refusal(() -> fetch("tool", "escape/deeper/", "any", Map.of())).contains("leads out"));
    }

    @Test
    void aDamagedArchiveIsRefused() throws Exception {
        byte[] whole = tar("seq 10000 > x; tar -c x");
        files.put("/cut.tar", Arrays.copyOf(whole, 5_000));
        assertTrue(refusal(() -> fetch("cut.tar", "local", "any", Map.of())).contains("Truncated"));
        whole[3]++;
        files.put("/odd.tar", whole);
        assertTrue(refusal(() -> fetch("odd.tar", "local", "any", Map.of())).contains("damaged"));
    }

    @Test
    void unpacksEveryCompression() throws Exception {
        for (String kind : List.of("gzip gz", "bzip2 bz2", "xz xz", "zstd zst")) {
            String program = kind.substring(0, kind.indexOf(' '));
            String ending = kind.substring(kind.indexOf(' ') + 1);
            files.put("/a.tar." + ending, tar("seq 50000 > " + program + "; tar -c " + program + " | " + program));
            files.put("/single." + ending, tar("echo " + program + " | " + program));
            fetch("a.tar." + ending, "local", "any", Map.of());
            fetch("single." + ending, "local", "any", Map.of());
            assertEquals(
                    50_000, Files.readAllLines(task.resolve("local/" + program)).size());
            assertEquals(program + "\n", Files.readString(task.resolve("local/single")));
        }
    }

    @Test
    void aStreamedZipKeepsModesAndLinks() throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipArchiveOutputStream zip = new ZipArchiveOutputStream(bytes)) {
            for (int mode : new int[] {0100640, 0104750, 0120777}) {
                ZipArchiveEntry entry = new ZipArchiveEntry(Integer.toOctalString(mode));
                entry.setUnixMode(mode);
                zip.putArchiveEntry(entry);
                zip.write(scratch.toString().getBytes(StandardCharsets.UTF_8));
                zip.closeArchiveEntry();
            }
        }
        files.put("/download", bytes.toByteArray());
        fetch("download?archive=zip", "local", "any", Map.of());
        assertEquals("rw-r-----", mode("local/100640"));
        assertEquals(0100750, Files.getAttribute(task.resolve("local/104750"), "unix:mode"), "without setuid");
        assertEquals(scratch, Files.readSymbolicLink(task.resolve("local/120777")));
    }

    @Test
    void takesASubdirectoryOrTheOnlyFileOfAnArchive() throws Exception {
        files.put(
                "/app.tgz", tar("mkdir -p app-1/bin; mkdir -m 700 app-1/key; echo run > app-1/bin/app; tar -cz app-1"));
        fetch("app.tgz//*", "local", "any", Map.of());
        assertEquals("run\n", Files.readString(task.resolve("local/bin/app")));
        assertEquals("rwx------", mode("local/key"));
        fetch("app.tgz", "local/program", "file", Map.of());
        assertEquals("run\n", Files.readString(task.resolve("local/program")));
        assertTrue(
                refusal(() -> fetch("app.tgz//other", "local", "any", Map.of())).endsWith("nothing in other"));
    }

    @Test
    void findsAChecksumInAList() throws Exception {
        files.put("/tool", "a\n".getBytes(StandardCharsets.UTF_8));
        files.put("/gnu", tar("echo a > tool; echo b > my-tool; sha256sum my-tool tool"));
        files.put("/bsd", tar("echo a > tool; sha512sum --tag tool"));
        files.put("/old", tar("echo b > tool; md5sum tool"));
        String list = "file:http://127.0.0.1:" + server.getAddress().getPort();
        fetch("tool", "local/", "file", Map.of("checksum", list + "/gnu"));
        fetch("tool", "local/", "any", Map.of("checksum", list + "/bsd", "filename", "renamed"));
        assertEquals(-1, Files.mismatch(task.resolve("local/tool"), task.resolve("local/renamed")));
        assertTrue(refusal(() -> fetch("tool", "local/", "any", Map.of("checksum", list + "/old")))
                .contains("instead of"));
    }

    @Test
    void keepsToTheLimitsOfTheClient() throws Exception {
        limits = new ArtifactLimits(0, 20_000, 0, 100_000, 3, List.of());
        files.put("/large", new byte[20_001]);
        files.put("/bomb.tgz", tar("head -c 60000 /dev/zero | tee a > b; tar -cz a b"));
        files.put("/many.tgz", tar("touch a b c d; tar -cz a b c d"));
        assertTrue(refusal(() -> fetch("large", "local", "any", Map.of())).endsWith("http_max_size"));
        assertTrue(refusal(() -> fetch("bomb.tgz", "local", "any", Map.of())).contains("more than 100000 bytes"));
        assertTrue(refusal(() -> fetch("many.tgz", "local", "any", Map.of())).contains("more than 3 entries"));
    }

    @Test
    void anEndlessDownloadEndsAtTheTimeout() {
        limits = new ArtifactLimits(1, Long.MAX_VALUE, 0, 1, 1, List.of());
        server.createContext("/endless", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            while (true) { // until the client hangs up
                exchange.getResponseBody().write(new byte[4_096]);
            }
        });
        assertTrue(refusal(() -> fetch("endless", "local", "any", Map.of())).endsWith("http_read_timeout"));
    }

    @Test
    void goesThroughTheProxyOfTheEnvironment() throws Exception {
        files.put("/file", new byte[3]);
        environment = Map.of(
                "http_proxy", "http://a:b@127.0.0.1:" + server.getAddress().getPort());
        fetch(of("http://files.invalid:81/file?v=1", "local/", "any", Map.of()));
        assertEquals(List.of("http://files.invalid:81/file?v=1 Basic YTpi"), requests);
        assertEquals(3, Files.size(task.resolve("local/file")));
    }

    @Test
    void anInsecureArtifactDoesNotMakeTheNextOneInsecure() throws Exception {
        HttpsServer secure = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        secure.setHttpsConfigurator(new HttpsConfigurator(SelfSignedKeys.context(scratch.resolve("keys.p12"))));
        secure.createContext("/", exchange -> {
            byte[] page = "page".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, page.length);
            exchange.getResponseBody().write(page);
            exchange.close();
        });
        secure.start();
        try (TaskFiles taskFiles = new TaskFiles(task);
                ArtifactFetcher fetcher = new ArtifactFetcher(limits, environment)) {
            String source = "https://127.0.0.1:" + secure.getAddress().getPort() + "/page";
            fetcher.fetch(
                    ArtifactDownload.of(new ArtifactRequest(source, "local/", "any", Map.of(), Map.of(), true)),
                    taskFiles);
            assertEquals("page", Files.readString(task.resolve("local/page")));
            String refusal = refusal(() -> fetcher.fetch(of(source, "local/", "any", Map.of()), taskFiles));
            assertTrue(refusal.contains("certification path"), refusal);
        } finally {
            secure.stop(0);
        }
    }

    @Test
    void otherSourcesAreRefusedAtOnce() {
        for (String source : List.of("s3::https://files.invalid/a", "gcs::https://files.invalid/a", "s3://a/b", "/a")) {
            String refusal = refusal(() -> of(source, "local", "any", Map.of()));
            assertTrue(refusal.contains("clients know http://, https:// and git:: only"), refusal);
        }
        String packed = refusal(() -> of("https://a/b", "local", "any", Map.of("archive", "rar")));
        assertTrue(packed.contains("write false, or one of tar, tar.gz"), packed);
    }
}
