package dev.steppe.text.table;

import de.siegmar.fastcsv.reader.CloseableIterator;
import de.siegmar.fastcsv.reader.CsvParseException;
import dev.steppe.base.OperatingFault;
import dev.steppe.text.NumberText;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of a table from a text file, optionally compressed with gzip. Values are separated by commas,
 * semicolons, tabs or bars, with or without quotes, and there may be other lines above and below the table. Keeps one
 * row in memory and allocates nothing for a row of plain numbers. The header must be within the first 65,536
 * characters, and a value may have up to 16 Mi characters. Owned by one thread.
 *
 * <p>Empty rows are ignored. Totals, and remarks after an empty row, may follow the table; lines that start with
 * {@code #} may be anywhere. A note counts these lines. Any other line that is not a row is a fault with its line
 * number.
 */
public final class TableReader implements AutoCloseable {
    /**
     * How the first value of a row of totals starts, in the languages of common spreadsheets; see
     * {@link Column#folded}.
     */
    private static final Set<String> TOTALS = Set.of(
            "total",
            "totals",
            "grandtotal",
            "subtotal",
            "sum",
            "average",
            "mean",
            "summe",
            "gesamt",
            "gesamtsumme",
            "mittelwert",
            "somme",
            "moyenne",
            "suma",
            "totale",
            "totaal",
            "合计",
            "合計",
            "总计");

    private static final int SHOWN_MAX = 80;

    private final Path file;
    private final List<Column> columns;
    private final TableOptions options;
    private final TableHeader header;
    private final TableRow row;
    private final CloseableIterator<TableRow> rows;

    private boolean isAfterGap;
    /** The first line that is only valid below the table. */
    private @Nullable String below;

    private @Nullable String firstRemark;
    private int remarkCount;

    /** Converts a row to a value. */
    public interface RowReader<T> {
        /** Converts the current row of {@code row}. */
        T read(TableReader row) throws OperatingFault;
    }

    private TableReader(Path file, List<Column> columns, TableOptions options, TextFile text) throws OperatingFault {
        this.file = file;
        this.columns = List.copyOf(columns);
        this.options = options;
        IOException damage = text.damage();
        try {
            header = TableHeader.find(file, text.head(), this.columns);
        } catch (OperatingFault fault) {
            throw damage == null ? fault : unreadable(file, 0, damage);
        }
        row = new TableRow(header.places(), this.columns.size());
        rows = TableHeader.reader(header.separator(), header.isLoose())
                .build(row, text)
                .iterator();
    }

    /** Opens a file and finds the table with all required {@code columns}. */
    public static TableReader open(Path file, List<Column> columns, TableOptions options)
            throws OperatingFault, IOException {
        TextFile text = TextFile.open(file, CodingErrorAction.REPORT);
        try {
            return new TableReader(file, columns, options, text);
        } catch (OperatingFault fault) {
            text.close();
            throw fault;
        }
    }

    /** Reads all rows of a file, which must have at least one. */
    public static <T> List<T> all(Path file, List<Column> columns, TableOptions options, RowReader<T> reader)
            throws OperatingFault, IOException {
        List<T> values = new ArrayList<>();
        try (TableReader rows = open(file, columns, options)) {
            while (rows.next()) {
                values.add(reader.read(rows));
            }
        }
        if (values.isEmpty()) {
            throw new OperatingFault(file + " has no rows: write one line for each below the names of the columns");
        }
        return values;
    }

    /** Advances to the next row; false if there is none. */
    public boolean next() throws OperatingFault {
        while (advance()) {
            if (row.line() <= header.line()) {
                continue; // The header and lines above it.
            }
            if (row.filledCount() == 0) {
                isAfterGap = true;
            } else if (!isRemark()) {
                check();
                isAfterGap = false;
                return true;
            }
        }
        if (remarkCount > 0) {
            String which = remarkCount == 1 ? "" : remarkCount + " lines that are no rows, the first is ";
            options.notes().accept(file + ": passed over " + which + firstRemark);
            remarkCount = 0;
        }
        return false;
    }

    private boolean isRemark() {
        if (row.filledCount() > 1 && row.beginsWithDigit()) {
            return false;
        }
        String first = row.first();
        boolean isComment = first.startsWith("#") || first.startsWith("```");
        boolean isBelow = (row.filledCount() == 1 && isAfterGap) || TOTALS.contains(Column.folded(first));
        if (!isBelow && !(isComment && row.filledCount() == 1)) {
            return false;
        }
        String remark = "line " + row.line() + ", " + shown(first);
        if (remarkCount++ == 0) {
            firstRemark = remark;
        }
        if (isBelow && below == null) {
            below = remark;
        }
        return true;
    }

    private void check() throws OperatingFault {
        if (below != null) {
            throw new OperatingFault(file + " " + below + ", is no row, and rows follow it; remove or rename it");
        }
        if (row.filledCount() == 1 && columns.size() > 1) {
            throw new OperatingFault(file + " line " + row.line() + " has nothing but " + shown(row.first())
                    + "; complete or remove the line");
        }
        if (row.isBeyond()) {
            throw new OperatingFault(file + " line " + row.line() + " has more values than columns have names; put"
                    + " values that hold a separator in quotes");
        }
        for (int place = row.cellCount(); place < header.places().size(); place++) {
            if (header.places().get(place) >= 0) {
                throw fault(columns.get(header.places().get(place)), "is missing; the line is too short");
            }
        }
    }

    /** The value of a text column without surrounding blanks; empty if the table does not have the column. */
    public String text(Column column) {
        return row.text(indexOf(column));
    }

    /** Whether the row has a value in the column. */
    public boolean has(Column column) {
        return row.length(indexOf(column)) > 0;
    }

    /** The index of the value in {@code words}; -1 if it is not there. Allocates nothing. */
    public int oneOf(Column column, List<String> words) {
        int index = indexOf(column);
        for (int i = 0; i < words.size(); i++) {
            if (row.is(index, words.get(i))) {
                return i;
            }
        }
        return -1;
    }

    /** An integer from {@code least} to {@code most}. */
    public long whole(Column column, long least, long most) throws OperatingFault {
        long digits = row.digits(indexOf(column));
        if (digits >= least && digits <= most && digits >= 0) {
            return digits;
        }
        BigDecimal value = number(column, true);
        if (value != null
                && value.compareTo(BigDecimal.valueOf(least)) >= 0
                && value.compareTo(BigDecimal.valueOf(most)) <= 0
                && value.stripTrailingZeros().scale() <= 0) {
            return value.longValueExact();
        }
        throw refusal(column, "write a whole number from " + least + " to " + most);
    }

    /** A number above 0 and up to {@code most}. */
    public BigDecimal amount(Column column, long most) throws OperatingFault {
        BigDecimal value = number(column, false);
        if (value == null || value.signum() <= 0 || value.compareTo(BigDecimal.valueOf(most)) > 0) {
            throw refusal(column, "write a number above 0, at most " + most);
        }
        return value;
    }

    /** A number from {@code least} to {@code most}. */
    public BigDecimal decimal(Column column, long least, long most) throws OperatingFault {
        BigDecimal value = number(column, false);
        if (value == null
                || value.compareTo(BigDecimal.valueOf(least)) < 0
                || value.compareTo(BigDecimal.valueOf(most)) > 0) {
            throw refusal(column, "write a number from " + least + " to " + most);
        }
        return value;
    }

    /** A fault about a value: {@code what}, preceded by file, line and column. */
    public OperatingFault fault(Column column, String what) {
        return new OperatingFault(file + " line " + row.line() + ": " + column.name() + " " + what);
    }

    /** A fault that quotes the value; {@code remedy} says what to write instead. */
    public OperatingFault refusal(Column column, String remedy) {
        return fault(column, "is " + shown(text(column)) + "; " + remedy);
    }

    private static String shown(String value) {
        StringBuilder shown = new StringBuilder("'");
        value.chars().limit(SHOWN_MAX).forEach(c -> shown.append(Character.isISOControl(c) ? ' ' : (char) c));
        return shown.append(value.length() > SHOWN_MAX ? "…'" : "'").toString();
    }

    public Path file() {
        return file;
    }

    private int indexOf(Column column) {
        for (int i = 0; i < columns.size(); i++) {
            if (columns.get(i).equals(column)) {
                return i;
            }
        }
        throw new IllegalArgumentException(column.name() + " was not asked for when the table was opened");
    }

    /** Null if the value is not a number; a fault if it is ambiguous. */
    private @Nullable BigDecimal number(Column column, boolean isWhole) throws OperatingFault {
        NumberText number = NumberText.of(text(column));
        if (number == null || number.grouped() == null) {
            return number == null ? null : number.value();
        }
        char known = options.decimalMark() == 0 ? header.decimalMark() : options.decimalMark();
        if (known != 0) {
            return known == number.decimalMark() ? number.value() : number.grouped();
        }
        // In a comma-separated file, a point is the decimal mark, and a number with thousands separators is quoted.
        boolean isDefault = header.separator() == ',' && isWhole == (number.decimalMark() == ',');
        if (!isDefault) {
            throw fault(
                    column,
                    "is " + shown(text(column)) + ", which may be "
                            + number.value().toPlainString() + " or "
                            + number.grouped().toPlainString()
                            + "; write it without the mark, or say --decimal-mark");
        }
        return isWhole ? number.grouped() : number.value();
    }

    private boolean advance() throws OperatingFault {
        long lineBefore = row.line();
        try {
            if (rows.hasNext()) {
                rows.next();
                return true;
            }
            return false;
        } catch (CsvParseException fault) {
            throw new OperatingFault(
                    file + " line " + row.line() + " cannot be split into values; look for a quote that does not end,"
                            + " and write quotes inside a value twice",
                    fault);
        } catch (UncheckedIOException fault) {
            throw unreadable(file, lineBefore, Objects.requireNonNull(fault.getCause()));
        }
    }

    static OperatingFault unreadable(Path file, long lineBefore, IOException cause) {
        String after = lineBefore == 0 ? "" : " after line " + lineBefore;
        if (cause instanceof EOFException || cause instanceof ZipException) {
            return new OperatingFault(file + " cannot be unpacked" + after + "; fetch it anew", cause);
        }
        if (cause instanceof CharacterCodingException) {
            return new OperatingFault(file + " is no text in any usual encoding" + after + "; save it as UTF-8", cause);
        }
        return new OperatingFault(file + " cannot be read" + after + " (" + cause.getMessage() + ")", cause);
    }

    @Override
    public void close() throws IOException {
        rows.close();
    }
}
