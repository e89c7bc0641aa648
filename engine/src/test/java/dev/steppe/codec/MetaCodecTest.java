package dev.steppe.codec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.Meta;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.SampleSettings;
import dev.steppe.model.job.Setting;
import dev.steppe.model.job.SettingSet;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class MetaCodecTest {
    private static final Job WITH_SETTINGS = Job.batch(
                    "film",
                    TaskGroup.of(
                                    "frames",
                                    2,
                                    Task.of("run", Resources.cores(1).memoryGib(1))
                                            .withAmount("mbit", 5)
                                            .withLimit("seats", 1))
                            .withMaxLosses(3)
                            .withScoredDisk(100))
            .withMeta(new TreeMap<>(Map.of("team", "a")))
            .withAllAtOnce(true)
            .withMemberLoss(MemberLoss.RESTART)
            .withTopology(Topology.require("${meta.rack}"))
            .afterSuccessOf("assets", "sound")
            .afterEndOf("lint");

    static Stream<Setting<?>> settings() {
        return Stream.of(SpecSettings.JOB, SpecSettings.GROUP, SpecSettings.TASK, SpecSettings.NODE)
                .flatMap(set -> set.all().stream());
    }

    @ParameterizedTest
    @MethodSource("settings")
    void everySettingHasItsGoldenBytes(Setting<?> setting) throws IOException, MalformedBytes {
        List<String[]> lines;
        try (InputStream file = getClass().getResourceAsStream("settings.golden")) {
            lines = new String(file.readAllBytes(), UTF_8)
                    .lines()
                    .map(line -> line.split(" +", -1))
                    .filter(words -> words[0].equals(setting.set().record()) && setting.hasKey(words[1]))
                    .toList();
        }

        assertFalse(lines.isEmpty(), "add a line for " + setting + " to settings.golden");
        for (String[] words : lines) {
            Meta meta = setting.set().read("meta", new TreeMap<>(Map.of(words[1], words[2])));
            assertTrue(meta.fields().has(setting.field()));
            assertEquals(
                    words[3],
                    hexOf(setting.set(), meta, Math.max(5, setting.field().level())));
            assertEquals(meta, take(setting.set(), words[3]));
            assertEquals(meta.fields(), take(setting.set(), words[3]).fields());
        }
    }

    @Test
    void fromLevel5OnNoSettingIsStoredAsMeta() throws MalformedBytes {
        assertTrue(textOf(WITH_SETTINGS, 4).contains("steppe_max_losses"));
        assertFalse(textOf(WITH_SETTINGS, 5).contains("steppe_"));
        assertEquals(WITH_SETTINGS, decode(new JobCodec(), WITH_SETTINGS, 4));
        assertEquals(WITH_SETTINGS, decode(new JobCodec(), WITH_SETTINGS, 5));
    }

    @Test
    void aJobWithoutSettingsHasTheSameBytesAtEveryLevel() {
        Job job = Job.of("web", TaskGroup.of("g", 1)).withMeta(new TreeMap<>(Map.of("zone", "a")));

        assertEquals(textOf(job, 4), textOf(job, 5));
    }

    @Test
    void aJobHasOneHashAtEveryLevel() {
        byte[] tagged = textOf(WITH_SETTINGS, 5).getBytes(ISO_8859_1);

        assertEquals(
                new JobCodec().specHash(WITH_SETTINGS),
                new JobCodec().specHash(WITH_SETTINGS, new UnsafeBuffer(tagged), 0, tagged.length));
    }

    @Test
    void jobsOfOneTemplateKeepTheirOwnSettings() throws MalformedBytes {
        JobCodec codec = new JobCodec();
        Job other = WITH_SETTINGS.afterSuccessOf("titles").withTopology(Topology.NONE);

        Job first = decode(codec, WITH_SETTINGS, 5);
        Job second = decode(codec, other, 5);

        assertEquals(other, second);
        assertTrue(second.hasTemplateOf(first));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "steppe_after_end|a, b",
                "steppe_after_end|a,a",
                "steppe_on_member_loss|replace",
                "steppe_on_member_loss|odd"
            })
    void showsASpellingAgainAsItWasWritten(String key, String text) throws MalformedBytes {
        Job job = WITH_SETTINGS.withMeta(new TreeMap<>(Map.of(key, text)));

        Job read = decode(new JobCodec(), job, 5);

        assertEquals(job, read);
        assertEquals(text, read.meta().get(key));
    }

    @Test
    void aLaterSettingIsAFieldInTheFormThatIsHashed() throws MalformedBytes {
        SettingSet set = SampleSettings.SET;
        Meta released = set.read("meta", new TreeMap<>(Map.of("steppe_released", "2")));
        Meta later = released.with(SampleSettings.WIDTH, 3);

        assertNotEquals(hexOf(set, released, 4), hexOf(set, later, 4));
        assertEquals(later, take(set, hexOf(set, later, 4)));
        assertEquals(later, take(set, hexOf(set, later, 5)));
    }

    @ParameterizedTest
    @CsvSource({
        "0100, none follows",
        "0102020214, released has an invalid value",
        "031e7374657070655f72656c6561736564023202020204, both a field and a label",
        "7f00, a count of -64"
    })
    void refusesBytesThatItDoesNotWrite(String hex, String reason) {
        String message = assertThrows(MalformedBytes.class, () -> take(SampleSettings.SET, hex))
                .getMessage();

        assertTrue(message.contains(reason), message);
    }

    private static String textOf(Job job, int level) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        int lengthBytes = new JobCodec().encode(job, level, buffer, 0);
        return new String(buffer.byteArray(), 0, lengthBytes, ISO_8859_1);
    }

    private static Job decode(JobCodec codec, Job job, int level) throws MalformedBytes {
        byte[] bytes = textOf(job, level).getBytes(ISO_8859_1);
        return codec.decode(new UnsafeBuffer(bytes), 0, bytes.length);
    }

    private static String hexOf(SettingSet set, Meta meta, int level) {
        WireWriter out = new WireWriter(new ExpandableArrayBuffer()).forLevel(level);
        new MetaCodec(set).put(meta, out);
        return HexFormat.of().formatHex(out.writtenSince(0));
    }

    private static Meta take(SettingSet set, String hex) throws MalformedBytes {
        UnsafeBuffer bytes = new UnsafeBuffer(HexFormat.of().parseHex(hex));
        return new MetaCodec(set).take(new WireReader(bytes).begin(bytes, 0, bytes.capacity()));
    }
}
