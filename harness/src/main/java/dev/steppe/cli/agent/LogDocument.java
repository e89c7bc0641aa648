package dev.steppe.cli.agent;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.raft.log.FilePosition;
import dev.steppe.raft.log.LogInspection;
import java.util.Locale;

/** The inspection of a data directory as a JSON document; see {@code engine/docs/reference/commands.md#log}. */
final class LogDocument {
    private LogDocument() {}

    /** The document, with fields in the documented order; absent values are null. */
    static String text(LogInspection inspection) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        root.put("schema", "steppe/log/v1");
        root.put("verdict", inspection.verdict().name().toLowerCase(Locale.ROOT).replace('_', '-'));
        FilePosition filePosition = inspection.filePosition();
        if (filePosition == null) {
            root.putNull("place");
        } else {
            ObjectNode node = root.putObject("place");
            node.put("file", filePosition.fileName());
            put(node, "offset", filePosition.offset(), filePosition.offset() != FilePosition.WHOLE_FILE);
            put(node, "index", filePosition.index(), filePosition.index() != 0);
        }
        root.put(
                "reason",
                inspection.reason() == null ? null : inspection.reason().name());
        boolean isRead = inspection.firstIndex() != 0;
        put(root, "firstIndex", inspection.firstIndex(), isRead);
        put(root, "lastIndex", inspection.lastIndex(), isRead);
        ObjectNode watermark = root.putObject("watermark");
        watermark.put("term", inspection.watermark().term());
        watermark.put("index", inspection.watermark().index());
        LogInspection.HardState hardState = inspection.hardState();
        put(root, "term", hardState == null ? 0 : hardState.term(), hardState != null);
        put(root, "vote", hardState == null ? 0 : hardState.votedFor(), hardState != null && hardState.votedFor() >= 0);
        root.put("quarantine", hardState == null ? null : hardState.quarantine().toLowerCase(Locale.ROOT));
        root.put("formatVersion", LogInspection.formatVersion());
        ArrayNode segments = root.putArray("segments");
        for (LogInspection.Segment segment : inspection.segments()) {
            ObjectNode node = segments.addObject();
            node.put("file", segment.fileName());
            node.put("generation", segment.generation());
            put(node, "firstIndex", segment.firstIndex(), segment.firstIndex() != 0);
            put(node, "lastIndex", segment.lastIndex(), segment.firstIndex() != 0);
            node.put("bytes", segment.lengthBytes());
        }
        ArrayNode copies = root.putArray("damagedCopies");
        for (LogInspection.DamagedCopy copy : inspection.damagedCopies()) {
            ObjectNode node = copies.addObject();
            node.put("file", copy.fileName());
            node.put("offset", copy.fileOffset());
        }
        return root.toPrettyString();
    }

    private static void put(ObjectNode node, String name, long value, boolean isThere) {
        if (isThere) {
            node.put(name, value);
        } else {
            node.putNull(name);
        }
    }
}
