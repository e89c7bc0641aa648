package dev.steppe.replay;

import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.JobRules;
import dev.steppe.replay.SwfLog.BatchJob;
import dev.steppe.replay.SwfLog.Omission;
import dev.steppe.replay.SwfLog.Omitted;
import dev.steppe.replay.SwfWindow.Row;
import dev.steppe.runtime.HeapRoom;
import dev.steppe.text.table.LineReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the Standard Workload Format: a line of 18 numbers for each job, where a negative number is unknown, and
 * comments that begin with a semicolon. Some of the comments describe the machine. Used once, by one thread.
 *
 * <p>Every line is checked and counted, but only the selected jobs are kept. Which jobs are usable depends on the
 * fleet, which is fixed after the first {@link #EARLY_MAX} jobs. A log whose header comes later is read a second time.
 * A pipe cannot be, so it keeps all jobs for as long as the heap has room.
 */
final class SwfReader {
    private static final List<String> FIELDS = List.of(
            "job number",
            "submit time",
            "wait time",
            "run time",
            "allocated processors",
            "processor time",
            "used memory",
            "requested processors",
            "requested time",
            "requested memory",
            "status",
            "user",
            "group",
            "executable",
            "queue",
            "partition",
            "preceding job",
            "think time");

    private static final int JOB_NUMBER = 0;
    private static final int SUBMIT_TIME = 1;
    private static final int RUN_TIME = 3;
    private static final int ALLOCATED_PROCESSORS = 4;
    private static final int REQUESTED_PROCESSORS = 7;
    private static final int REQUESTED_TIME = 8;
    private static final int STATUS = 10;
    private static final int USER = 11;

    // The states from 2 to 4 mark the parts of a job that was interrupted.
    private static final int FIRST_PARTIAL_STATUS = 2;
    private static final int LAST_PARTIAL_STATUS = 4;
    private static final int CANCELED_STATUS = 5;

    /** Admits Unix times, and the largest unsigned int, which some logs have for an estimate without a limit. */
    private static final long VALUE_MAX = 1L << 32;

    private static final long TIME_MAX_S = JobRules.TIME_MAX_MS / 1_000;
    private static final int JOBS_MAX = 20_000_000;
    private static final int EARLY_MAX = 32_768;
    /** The record of a job that is played, and its start. */
    private static final long JOB_LEAST_BYTES = 56;

    private static final int NUMBER_MAX_CHARS = 40;

    private static final int WHOLE_MAX_CHARS = 18;
    private static final Pattern NUMBER = Pattern.compile("[-+]?(\\d++\\.?+\\d*+|\\.\\d++)([eE][-+]?\\d++)?");
    private static final Pattern MACHINE = Pattern.compile(
            "[\\W_]*+Max(Nodes|Procs)\\h*+:\\h*+(\\d++(?:[.,'_]\\d++|\\h\\d{3}\\b)*+)", Pattern.CASE_INSENSITIVE);
    /** A point or a blank before three digits may separate thousands, or end the number. */
    private static final Pattern CLEAR_COUNT = Pattern.compile("\\d++(,\\d{3})*+(\\.0{1,2})?");

    private final Path file;
    private final SwfLog.Selection selection;
    /** The jobs that were read before the {@link #fleet} was fixed. */
    private final List<Row> early = new ArrayList<>();

    private final Map<Omission, Omitted> leftOut = new EnumMap<>(Omission.class);
    private final Matcher numberMatcher = NUMBER.matcher("");
    private long line;

    /** The number of fields in the first job's line; 0 before that line. Some converters add fields of their own. */
    private int fieldCount;

    // 0 = the header does not say.
    private long headerNodeCount;
    private long headerProcessorCount;

    /** Divides the allocated processors of every job that states them; 0 if none does. */
    private long allocatedDivisor;

    private long widestProcessorCount;
    private @Nullable Fleet fleet;
    /** Null once the heap has had no room for it. The rest of the log is then only counted. */
    private @Nullable SwfWindow window;

    private int jobCount;
    private int usableCount;

    /** {@code nodeCount} is 0 if neither options nor header give it. See {@link SwfLog#splitsNodes}. */
    private record Fleet(long nodeCount, int perNode, boolean splitsNodes) {}

    /** A pipe cannot be read again, so nothing is guessed about its order. */
    SwfReader(Path file, SwfLog.Selection selection) {
        this(file, selection, null, Files.isRegularFile(file));
    }

    private SwfReader(Path file, SwfLog.Selection selection, @Nullable Fleet fleet, boolean mayGuess) {
        this.file = file;
        this.selection = selection;
        this.fleet = fleet;
        window = new SwfWindow(selection.skipCount(), selection.jobCountMax(), mayGuess);
    }

    SwfLog read() throws OperatingFault, IOException {
        readLines();
        if (jobCount == 0) {
            throw withoutJobs();
        }
        Fleet last = checked(fleetSoFar());
        boolean isSameFleet = last.equals(fixFleet());
        if (isSameFleet && (window == null || window.isExact())) {
            return select(last);
        } else if (!Files.isRegularFile(file)) {
            throw new OperatingFault(file + " describes its machine only after many jobs, and cannot be read twice:"
                    + " give --nodes and --processors-per-node");
        }
        window = null;
        return new SwfReader(file, selection, last, /* mayGuess= */ !isSameFleet).read();
    }

    private void readLines() throws OperatingFault, IOException {
        try (LineReader lines = LineReader.open(file)) {
            for (String text = lines.next(); text != null; text = lines.next()) {
                line = lines.number();
                List<String> fields = fieldsOf(text);
                if (fields.isEmpty()) {
                    readComment(text);
                } else if (!lines.isTerminated() && isCutOff(fields)) {
                    omit(Omission.CUT_OFF, line);
                } else {
                    readJob(fields);
                }
            }
        }
    }

    /** The words before a comment. */
    private static List<String> fieldsOf(String text) {
        List<String> fields = new ArrayList<>(FIELDS.size());
        int at = 0;
        while (at < text.length() && !beginsComment(text, at)) {
            int start = at;
            // A semicolon directly after an earlier field is a wrong separator, which the message should show.
            boolean mayBeLast = fields.size() >= FIELDS.size() - 1;
            while (at < text.length() && !isBlank(text.charAt(at)) && !(mayBeLast && beginsComment(text, at))) {
                at++;
            }
            if (at > start) {
                fields.add(text.substring(start, at));
            } else {
                at++;
            }
        }
        return fields;
    }

    /** A spreadsheet puts some comments in quotes. */
    private static boolean beginsComment(String text, int at) {
        int mark = text.charAt(at) == '"' ? at + 1 : at;
        return text.startsWith(";", mark) || text.startsWith("#", mark);
    }

    /** Includes the byte order mark of a second file that was appended, and the end-of-file mark of DOS. */
    private static boolean isBlank(char c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c) || c == 0xFEFF || c == 0x1A;
    }

    private void readComment(String text) throws OperatingFault {
        Matcher machine = MACHINE.matcher(text);
        boolean isFleetGiven = selection.nodeCount() != null && selection.processorsPerNode() != null;
        if (isFleetGiven || !machine.lookingAt()) {
            return;
        }
        String setting = "Max" + machine.group(1) + " is " + shown(machine.group(2));
        if (!CLEAR_COUNT.matcher(machine.group(2)).matches()) {
            throw badLine(setting + "; write a whole number with digits alone");
        }
        long count =
                Math.min(VALUE_MAX, (long) Double.parseDouble(machine.group(2).replace(",", "")));
        boolean isNodes = machine.group(1).equalsIgnoreCase("Nodes");
        long before = isNodes ? headerNodeCount : headerProcessorCount;
        if (fieldCount > 0 && before != 0 && before != count) {
            throw badLine(
                    setting + ", and was " + before + " for the jobs above; give --nodes and --processors-per-node");
        } else if (isNodes) {
            headerNodeCount = count;
        } else {
            headerProcessorCount = count;
        }
    }

    /** Whether the fields are the beginning of a line like those before. */
    private boolean isCutOff(List<String> fields) {
        int last = fields.size() - 1;
        boolean isShort = fields.size() < fieldCount || (fields.size() == fieldCount && !isNumber(fields.get(last)));
        return isShort && fields.subList(0, last).stream().allMatch(this::isNumber) && isNumber(fields.get(last) + "0");
    }

    private boolean isNumber(String text) {
        return isWhole(text)
                || (text.length() <= NUMBER_MAX_CHARS
                        && numberMatcher.reset(text).matches());
    }

    /** Whether it is a few digits, perhaps after a minus. Nearly all fields are, and need no regular expression. */
    private static boolean isWhole(String text) {
        int first = text.startsWith("-") ? 1 : 0;
        boolean isWhole = text.length() > first && text.length() <= WHOLE_MAX_CHARS;
        for (int i = first; isWhole && i < text.length(); i++) {
            isWhole = text.charAt(i) >= '0' && text.charAt(i) <= '9';
        }
        return isWhole;
    }

    private void readJob(List<String> fields) throws OperatingFault {
        checkForm(fields);
        long runS = value(fields, RUN_TIME, TIME_MAX_S);
        long estimateS = Math.min(value(fields, REQUESTED_TIME, VALUE_MAX), TIME_MAX_S);
        long limitS = selection.hasExactEstimates() ? runS : estimateS;
        long requested = value(fields, REQUESTED_PROCESSORS, VALUE_MAX);
        long allocated = value(fields, ALLOCATED_PROCESSORS, VALUE_MAX);
        Row row = new Row(
                line,
                value(fields, JOB_NUMBER, Long.MAX_VALUE),
                value(fields, SUBMIT_TIME, VALUE_MAX),
                Math.min(runS, limitS),
                limitS,
                requested > 0 ? requested : allocated,
                value(fields, USER, VALUE_MAX));
        Omission omission = omissionOf(row, runS, value(fields, STATUS, VALUE_MAX));
        if (omission == null) {
            allocatedDivisor = greatestCommonDivisor(allocatedDivisor, Math.max(0, allocated));
            widestProcessorCount = Math.max(widestProcessorCount, row.processorCount());
        }
        if (omission != null) {
            omit(omission, line);
        } else if (jobCount++ == JOBS_MAX) {
            throw badLine("the log has more than " + JOBS_MAX + " jobs; split it");
        } else if (fleet != null) {
            add(row, fleet);
        } else {
            early.add(row);
        }
        if (!early.isEmpty() && early.size() % EARLY_MAX == 0 && !mayKeepEarlyJobs()) {
            fixFleet();
        }
    }

    private static long greatestCommonDivisor(long left, long right) {
        return right == 0 ? left : greatestCommonDivisor(right, left % right);
    }

    private boolean mayKeepEarlyJobs() {
        return !Files.isRegularFile(file) && HeapRoom.has(JOB_LEAST_BYTES * (early.size() + EARLY_MAX));
    }

    private Fleet fixFleet() {
        Fleet fixed = fleet == null ? fleetSoFar() : fleet;
        fleet = fixed;
        early.forEach(row -> add(row, fixed));
        early.clear();
        return fixed;
    }

    private void add(Row row, Fleet on) {
        long width = nodesFor(row.processorCount(), on.perNode);
        if (width > Math.min(on.nodeCount, JobRules.ALL_AT_ONCE_MAX)) {
            omit(width > on.nodeCount ? Omission.WIDER_THAN_FLEET : Omission.WIDER_THAN_GANG, row.line());
            return;
        }
        boolean isCheckDue = ++usableCount % ReplayHeap.ROWS_PER_CHECK == 0;
        if (window != null && isCheckDue && !HeapRoom.has(JOB_LEAST_BYTES * window.selectedCount())) {
            window = null;
        } else if (window != null) {
            try {
                window.add(row);
            } catch (OutOfMemoryError lack) { // Its list grows in leaps.
                window = null;
            }
        }
    }

    private static @Nullable Omission omissionOf(Row row, long runS, long status) {
        if (status >= FIRST_PARTIAL_STATUS && status <= LAST_PARTIAL_STATUS) {
            return Omission.PARTIAL_RUN;
        } else if (runS <= 0) {
            return status == CANCELED_STATUS ? Omission.CANCELED : Omission.NO_RUN_TIME;
        } else if (row.submitS() < 0) {
            return Omission.NO_SUBMIT_TIME;
        } else if (row.processorCount() <= 0) {
            return Omission.NO_PROCESSORS;
        }
        return row.limitS() <= 0 ? Omission.NO_ESTIMATE : null;
    }

    private void checkForm(List<String> fields) throws OperatingFault {
        for (int field = 0; field < Math.min(fields.size(), FIELDS.size()); field++) {
            if (fields.get(field).indexOf(0) >= 0) {
                throw badLine("it has zero bytes; save the log as UTF-8, or fetch it anew");
            } else if (!isNumber(fields.get(field))) {
                throw badField(
                        fields,
                        field,
                        "write numbers such as 12 or 1.5 with blanks between them, -1 if unknown, and ; before a"
                                + " comment");
            }
        }
        if (fields.size() < FIELDS.size()) {
            throw badLine("it has only " + fields.size() + " of the " + FIELDS.size()
                    + " fields; write -1 for each that is unknown");
        }
        fieldCount = fieldCount == 0 ? fields.size() : fieldCount;
        if (fields.size() != fieldCount) {
            throw badLine("it has " + fields.size() + " fields, and the first job has " + fieldCount
                    + "; give each job one line with the same fields");
        }
    }

    /** Without its fraction; -1 = unknown. */
    private long value(List<String> fields, int field, long max) throws OperatingFault {
        String text = fields.get(field);
        double value = isWhole(text) ? (double) Long.parseLong(text) : Double.parseDouble(text);
        if (value > (double) max) {
            throw badField(fields, field, "it may be at most " + max + ", and times are in seconds");
        }
        return value < 0 ? -1 : (long) value;
    }

    private OperatingFault badField(List<String> fields, int field, String remedy) {
        return badLine(
                "field " + (field + 1) + " (" + FIELDS.get(field) + ") is " + shown(fields.get(field)) + "; " + remedy);
    }

    private static String shown(String text) {
        String start = text.length() > NUMBER_MAX_CHARS ? text.substring(0, NUMBER_MAX_CHARS) + "..." : text;
        return '"' + start.replaceAll("\\p{C}", "?") + '"';
    }

    private OperatingFault badLine(String cause) {
        return new OperatingFault(file + ", line " + line + ": " + cause);
    }

    private void omit(Omission omission, long jobLine) {
        leftOut.merge(omission, new Omitted(1, jobLine), Omitted::plus);
    }

    private OperatingFault withoutJobs() {
        String causes = leftOut.entrySet().stream()
                .map(entry -> entry.getValue().jobCount() + " with this cause: "
                        + entry.getKey().text())
                .collect(Collectors.joining("; "));
        return new OperatingFault(
                leftOut.isEmpty()
                        ? file + " has no jobs: name a log in the Standard Workload Format"
                        : "all jobs of " + file + " are left out; " + causes);
    }

    private SwfLog select(Fleet on) throws OperatingFault {
        if (usableCount == 0) {
            throw withoutJobs();
        } else if (selection.skipCount() >= usableCount) {
            throw new OperatingFault(file + " has only " + usableCount + " usable jobs: lower --first");
        }
        if (window != null) {
            try {
                List<Row> rows = window.selected();
                return new SwfLog(
                        (int) on.nodeCount,
                        on.perNode,
                        jobsOf(rows, on.perNode),
                        usableCount,
                        Collections.unmodifiableMap(leftOut),
                        on.splitsNodes,
                        addedLoadPct(rows, on.perNode));
            } catch (OutOfMemoryError lack) {
                window = null;
            }
        }
        int selectedCount = Math.min(usableCount - selection.skipCount(), selection.jobCountMax());
        long keptCount = Math.min(usableCount, (long) selection.skipCount() + selectedCount);
        throw SwfHeap.tooLarge(selectedCount, on.nodeCount, SwfHeap.JOB_AMPLE_BYTES * keptCount);
    }

    private static List<BatchJob> jobsOf(List<Row> rows, int perNode) {
        long zeroS = rows.get(0).submitS();
        return rows.stream()
                .map(row -> new BatchJob(
                        row.line(),
                        row.submitS() - zeroS,
                        row.runS(),
                        row.limitS(),
                        (int) nodesFor(row.processorCount(), perNode),
                        row.user()))
                .toList();
    }

    private static long addedLoadPct(List<Row> rows, int perNode) {
        double neededS = 0;
        double takenS = 0;
        for (Row row : rows) {
            neededS += (double) row.runS() * (double) row.processorCount();
            takenS += (double) row.runS() * (double) nodesFor(row.processorCount(), perNode) * perNode;
        }
        return Math.round(100 * (takenS / neededS - 1));
    }

    private Fleet fleetSoFar() {
        long ofHeader = headerNodeCount == 0 ? 1 : Math.max(1, headerProcessorCount / headerNodeCount);
        if (splitsNodesOf(ofHeader)) {
            return new Fleet(headerProcessorCount, 1, true);
        }
        int perNode =
                Objects.requireNonNullElse(selection.processorsPerNode(), (int) Math.min(ofHeader, Integer.MAX_VALUE));
        Integer given = selection.nodeCount();
        long count = headerProcessorCount == 0 ? headerNodeCount : nodesFor(headerProcessorCount, perNode);
        return new Fleet(given == null ? count : given, perNode, false);
    }

    /** Whether the options leave the fleet open, a job was given a part of a node, and no limit is in the way. */
    private boolean splitsNodesOf(long perNode) {
        if (fleet != null && !Files.isRegularFile(file)) {
            return fleet.splitsNodes; // A pipe cannot be read again for another fleet.
        }
        return selection.nodeCount() == null
                && selection.processorsPerNode() == null
                && allocatedDivisor % perNode != 0
                && headerProcessorCount <= SwfLog.NODES_MAX
                && widestProcessorCount <= JobRules.ALL_AT_ONCE_MAX;
    }

    private Fleet checked(Fleet last) throws OperatingFault {
        if (last.nodeCount == 0) {
            throw new OperatingFault(file + " has neither MaxNodes nor MaxProcs in its header: give --nodes");
        } else if (last.nodeCount > SwfLog.NODES_MAX) {
            throw new OperatingFault("the header of " + file + " describes more than " + SwfLog.NODES_MAX
                    + " nodes: give --nodes, or raise --processors-per-node");
        }
        return last;
    }

    private static long nodesFor(long processorCount, int perNode) {
        return (processorCount + perNode - 1) / perNode;
    }
}
