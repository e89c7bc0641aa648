package dev.steppe.client.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.consul.RecordedConsul;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.provider.ByteText;
import dev.steppe.client.provider.DataQuery;
import dev.steppe.client.provider.Providers;
import dev.steppe.client.session.RecordedCatalog;
import dev.steppe.client.template.Template;
import dev.steppe.client.vault.RecordedVault;
import dev.steppe.jobspec.Jackson;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Renders generated templates from recorded responses of Consul and Vault, and compares the bytes with those that Nomad
 * wrote. {@code src/test/tools/record-templates} makes the recording.
 */
final class RecordedTemplatesTest {
    private static final String FAILS = "fails";
    private static final String ARROW = " => ";

    private record Sources(JsonNode recorded) implements Template.Variables {
        @Override
        public String valueOf(String name) {
            return name.equals("NOMAD_NAMESPACE")
                    ? "default"
                    : recorded.path("env").path(name).asText();
        }

        @Override
        public Map<String, String> items(String path) {
            return Jackson.MAPPER.convertValue(recorded.path("variables").required(path), new TypeReference<>() {});
        }

        @Override
        public @Nullable Object data(String provider, DataQuery query) {
            try {
                return switch (provider) {
                    case Providers.CONSUL -> RecordedConsul.value(query, recorded.path(provider));
                    case Providers.VAULT -> RecordedVault.value(query, recorded.path(provider));
                    default -> RecordedCatalog.value(query, recorded.path(provider));
                };
            } catch (IOException | OperatingFault e) {
                throw new AssertionError(query.toString(), e);
            }
        }
    }

    private static List<String> lines(String resource) throws IOException {
        try (InputStream in = RecordedTemplatesTest.class.getResourceAsStream(resource)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }

    /** In quotes and on one line, with escapes for all but printable ASCII. */
    private static String quoted(byte[] bytes) {
        StringBuilder text = new StringBuilder("\"");
        for (byte next : bytes) {
            text.append(
                    next >= ' ' && next != '\\'
                            ? Character.toString(next)
                            : "\\x" + HexFormat.of().toHexDigits(next));
        }
        return text.append('"').toString();
    }

    private static String ofNomad(JsonNode recording) throws IOException {
        if (recording.has(FAILS)) {
            return FAILS;
        }
        return quoted(
                recording.has("text")
                        ? recording.get("text").asText().getBytes(StandardCharsets.UTF_8)
                        : recording.get("base64").binaryValue());
    }

    private static String ofSteppe(JsonNode recording, Sources sources) {
        try {
            TaskTemplate template =
                    TaskTemplate.parse("out", recording.get("template").asText(), "{{", "}}");
            return quoted(ByteText.bytes(
                    (recording.has("strict") ? template.refusingMissingKeys() : template).render(sources)));
        } catch (DriverFault fault) {
            return fault.isLasting() ? FAILS : "waits";
        }
    }

    @Test
    void writesWhatNomadWritesExceptForTheListedDifferences() throws IOException {
        List<String> recordings = lines("generated-templates.jsonl");
        Sources sources = new Sources(Jackson.MAPPER.readTree(recordings.get(0)));
        List<String> listed = new ArrayList<>(lines("template-differences.txt"));
        listed.removeIf(line -> line.isEmpty() || line.startsWith("#"));
        List<String> unlisted = new ArrayList<>();
        for (String line : recordings.subList(1, recordings.size())) {
            JsonNode recording = Jackson.MAPPER.readTree(line);
            String result = ofSteppe(recording, sources);
            String difference = (recording.has("strict") ? "!" : "")
                    + recording.get("template").asText()
                    + ARROW
                    + result;
            if (!result.equals(ofNomad(recording)) && !listed.remove(difference)) {
                unlisted.add(difference + "\n    Nomad: " + ofNomad(recording));
            }
        }
        assertTrue(recordings.size() > 500);
        assertEquals("", String.join("\n", unlisted));
        assertEquals(List.of(), listed, "these are no differences");
    }
}
