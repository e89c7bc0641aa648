package dev.steppe.text.table;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import dev.steppe.base.OperatingFault;
import dev.steppe.text.NumberText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where a table starts in a file, and its format. The header is the first line with all required columns; lines above
 * it, such as a title, are skipped unless they look like rows.
 *
 * @param separator between values
 * @param isLoose whether there are blanks between a separator and a quote
 * @param line of the header, from 1
 * @param places for each position in a row, the index of the column; -1 if it is not needed
 * @param decimalMark {@code .} or {@code ,}, as found in the first rows; 0 if they do not show it
 */
record TableHeader(char separator, boolean isLoose, long line, List<Integer> places, char decimalMark) {
    private static final char[] SEPARATORS = {',', ';', '\t', '|'};

    /** Finds the header with {@code columns} in {@code header}, the beginning of {@code file}. */
    static TableHeader find(Path file, String header, List<Column> columns) throws OperatingFault {
        List<String> missing =
                columns.stream().filter(Column::isNeeded).map(Column::name).toList();
        CsvRecord nearest = null;
        for (char separator : SEPARATORS) {
            boolean isLoose = isLoose(header, separator);
            List<CsvRecord> records = records(header, separator, isLoose);
            for (int i = 0; i < records.size(); i++) {
                List<String> left = missing(columns, records.get(i).getFields());
                if (left.isEmpty()) {
                    List<Integer> places = places(file, columns, records.get(i));
                    refuseRowsAbove(file, columns, places, records.subList(0, i + 1));
                    char mark = decimalMark(columns, places, records.subList(i + 1, records.size()));
                    return new TableHeader(separator, isLoose, records.get(i).getStartingLineNumber(), places, mark);
                }
                if (left.size() < missing.size()) {
                    missing = left;
                    nearest = records.get(i);
                }
            }
        }
        throw refusal(file, missing, nearest);
    }

    private static OperatingFault refusal(Path file, List<String> missing, @Nullable CsvRecord nearest) {
        String names = String.join(", ", missing);
        return new OperatingFault(
                nearest == null
                        ? file + " has no line that names its columns: write " + names + " above the values"
                        : file + " line " + nearest.getStartingLineNumber() + ": no column " + names
                                + "; name it in this line, as the others");
    }

    /** A reader for this format that accepts any number of values in a line. */
    static CsvReader.CsvReaderBuilder reader(char separator, boolean isLoose) {
        return CsvReader.builder()
                .fieldSeparator(separator)
                .skipEmptyLines(false)
                .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                .allowUnclosedQuote(false)
                .trimWhitespacesAroundQuotes(isLoose);
    }

    /** The records up to the first line that does not fit the format, without the last line of a truncated head. */
    private static List<CsvRecord> records(String header, char separator, boolean isLoose) {
        List<CsvRecord> records = new ArrayList<>();
        try {
            reader(separator, isLoose).ofCsvRecord(header).forEach(records::add);
        } catch (CsvParseException end) {
            return records;
        }
        if (header.length() == TextFile.HEAD_CHARS) {
            records.remove(records.size() - 1);
        }
        return records;
    }

    private static boolean isLoose(String header, char separator) {
        int quoteAt = header.indexOf('"');
        while (quoteAt >= 0) {
            int at = quoteAt - 1;
            while (at >= 0 && header.charAt(at) == ' ') {
                at--;
            }
            if (at >= 0 && at < quoteAt - 1 && header.charAt(at) == separator) {
                return true;
            }
            quoteAt = header.indexOf('"', quoteAt + 1);
        }
        return false;
    }

    private static List<String> missing(List<Column> columns, List<String> names) {
        return columns.stream()
                .filter(column -> column.isNeeded() && column.placeIn(names) == Column.NOWHERE)
                .map(Column::name)
                .toList();
    }

    private static List<Integer> places(Path file, List<Column> columns, CsvRecord names) throws OperatingFault {
        List<Integer> places = new ArrayList<>(Collections.nCopies(names.getFieldCount(), -1));
        for (int i = 0; i < columns.size(); i++) {
            int place = columns.get(i).placeIn(names.getFields());
            if (place == Column.TWICE) {
                throw new OperatingFault(file + " line " + names.getStartingLineNumber() + ": two columns "
                        + columns.get(i).name() + "; rename or remove one");
            }
            if (place >= 0) {
                places.set(place, i);
            }
        }
        return List.copyOf(places);
    }

    /** A header that was sorted along with the rows ends up between them. */
    private static void refuseRowsAbove(
            Path file, List<Column> columns, List<Integer> places, List<CsvRecord> upToNames) throws OperatingFault {
        CsvRecord names = upToNames.get(upToNames.size() - 1);
        for (CsvRecord record : upToNames) {
            int numberCount = 0;
            boolean isRow = record != names;
            for (int place = 0; place < places.size(); place++) {
                if (places.get(place) >= 0 && columns.get(places.get(place)).isNumber() && isRow) {
                    isRow = place < record.getFieldCount()
                            && NumberText.of(record.getField(place).strip()) != null;
                    numberCount++;
                }
            }
            if (isRow && numberCount > 0) {
                throw new OperatingFault(file + " line " + record.getStartingLineNumber()
                        + ": values above the names of the columns, which are in line " + names.getStartingLineNumber()
                        + "; move the names to the top");
            }
        }
    }

    private static char decimalMark(List<Column> columns, List<Integer> places, List<CsvRecord> rows) {
        char mark = 0;
        for (CsvRecord row : rows) {
            for (int place = 0; place < Math.min(places.size(), row.getFieldCount()); place++) {
                String text = row.getField(place);
                boolean isTelling = places.get(place) >= 0 && (text.indexOf('.') >= 0 || text.indexOf(',') >= 0);
                NumberText number =
                        isTelling && columns.get(places.get(place)).isNumber() ? NumberText.of(text.strip()) : null;
                if (number != null && number.grouped() == null && number.decimalMark() != 0) {
                    if (mark != 0 && mark != number.decimalMark()) {
                        return 0; // Both occur: each number is parsed on its own.
                    }
                    mark = number.decimalMark();
                }
            }
        }
        return mark;
    }
}
