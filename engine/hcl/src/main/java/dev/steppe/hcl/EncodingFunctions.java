package dev.steppe.hcl;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import dev.steppe.budget.WorkBudget;
import dev.steppe.hcl.HclValue.Mapping;
import dev.steppe.hcl.HclValue.Sequence;
import dev.steppe.hcl.HclValue.Text;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Functions that write values in other formats and read them back. */
final class EncodingFunctions {
    /** The buffers of a reader. */
    private static final int CSV_READER_STEPS = 1_024;

    private EncodingFunctions() {}

    static void addTo(Functions functions) {
        functions.add(
                "base64encode",
                1,
                1,
                args -> new Text(Base64.getEncoder().encodeToString(args.text(0).getBytes(StandardCharsets.UTF_8))));
        functions.add("base64decode", 1, 1, EncodingFunctions::fromBase64);
        functions.add(
                "urlencode",
                1,
                1,
                args -> new Text(URLEncoder.encode(args.text(0), StandardCharsets.UTF_8)
                        .replace("*", "%2A")
                        .replace("%7E", "~")));
        functions.add("jsonencode", 1, 1, args -> new Text(JsonWriter.text(args.value(0), args.budget())));
        functions.add("jsondecode", 1, 1, args -> {
            try {
                return JsonValues.of(args.text(0), args.budget());
            } catch (JsonValues.Malformed e) {
                throw args.fault(0, "is not JSON: " + e.getMessage());
            }
        });
        functions.add("yamlencode", 1, 1, args -> new Text(YamlWriter.text(args.value(0), args.budget())));
        functions.add("yamldecode", 1, 1, args -> {
            String yaml = args.text(0);
            try {
                return YamlReader.value(yaml, args.budget());
            } catch (HclFault e) {
                throw args.fault(
                        0, "is not YAML: " + e.message() + " (line " + e.place().line() + " of the YAML)");
            }
        });
        functions.add("csvdecode", 1, 1, EncodingFunctions::rows);
    }

    private static HclValue fromBase64(Arguments arguments) throws HclFault {
        try {
            String text = arguments.text(0).replace("\n", "").replace("\r", "");
            if (text.length() % 4 != 0) {
                throw arguments.fault(0, "is not in Base64: its length is no multiple of 4; add = at the end");
            }
            byte[] bytes = Base64.getDecoder().decode(text);
            return new Text(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString());
        } catch (IllegalArgumentException e) {
            throw arguments.fault(0, "is not in Base64; write letters, digits, + and / only");
        } catch (CharacterCodingException e) {
            throw arguments.fault(0, "stands for bytes that are no text in UTF-8; pass it on without decoding");
        }
    }

    /** A map for each line; the first line has the keys. */
    private static HclValue rows(Arguments arguments) throws HclFault {
        long commaCount = arguments.text(0).chars().filter(code -> code == ',').count();
        arguments.budget().spend(CSV_READER_STEPS + WorkBudget.VALUE_STEPS * commaCount);
        List<HclValue> rows = arguments.budget().newList();
        List<String> names = null;
        try (CsvReader<CsvRecord> reader = CsvReader.builder().ofCsvRecord(arguments.text(0))) {
            for (CsvRecord record : reader) {
                if (names == null) {
                    names = record.getFields();
                    if (new HashSet<>(names).size() < names.size()) {
                        throw arguments.fault(0, "has two columns of the same name; rename one");
                    }
                    continue;
                }
                if (record.getFieldCount() != names.size()) {
                    throw arguments.fault(
                            0,
                            "has " + record.getFieldCount() + " fields on line " + record.getStartingLineNumber()
                                    + "; there are " + names.size() + " columns");
                }
                Map<String, HclValue> row = new TreeMap<>();
                for (int i = 0; i < names.size(); i++) {
                    row.put(names.get(i), new Text(record.getField(i)));
                }
                Mapping map = Mapping.of(row);
                arguments.budget().spend(map.weight());
                rows.add(map);
            }
        } catch (CsvParseException | IOException e) {
            throw arguments.fault(0, "is not CSV; check its quotes, and that all lines have the same columns");
        }
        if (names == null) {
            throw arguments.fault(0, "is empty; it needs a line with the names of the columns");
        }
        return Sequence.of(rows);
    }
}
