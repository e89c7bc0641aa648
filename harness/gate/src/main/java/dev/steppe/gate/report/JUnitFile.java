package dev.steppe.gate.report;

import dev.steppe.gate.compare.GateReport;
import dev.steppe.gate.compare.GateText;
import dev.steppe.gate.compare.MetricName;
import dev.steppe.gate.compare.Verdict;
import java.io.StringWriter;
import java.util.List;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;

/**
 * A report as JUnit's XML, which CI servers show: a test case for each metric and each failure. Unclear metrics are
 * skipped.
 */
final class JUnitFile {
    private JUnitFile() {}

    /** The content of the file. */
    static String text(GateReport report) {
        StringWriter text = new StringWriter();
        try {
            XMLStreamWriter xml = XMLOutputFactory.newInstance().createXMLStreamWriter(text);
            xml.writeStartDocument("UTF-8", "1.0");
            xml.writeCharacters("\n");
            xml.writeStartElement("testsuite");
            xml.writeAttribute("name", "steppe gate");
            List<GateReport.Failure> failures = report.details().failures();
            xml.writeAttribute("tests", String.valueOf(report.metrics().size() + failures.size()));
            xml.writeAttribute("failures", String.valueOf(count(report, Verdict.REGRESSION) + failures.size()));
            xml.writeAttribute("errors", "0");
            xml.writeAttribute("skipped", String.valueOf(count(report, Verdict.UNCLEAR)));
            for (GateReport.Metric metric : report.metrics()) {
                write(metric.name(), metric.verdict(), GateText.change(metric), xml);
            }
            for (GateReport.Failure failure : failures) {
                write(failure.name(), Verdict.REGRESSION, failure.reason(), xml);
            }
            xml.writeCharacters("\n");
            if (!report.reasons().isEmpty()) {
                xml.writeStartElement("system-out");
                xml.writeCharacters(clean(String.join("\n", report.reasons())));
                xml.writeEndElement();
                xml.writeCharacters("\n");
            }
            xml.writeEndElement();
            xml.writeEndDocument();
            xml.close();
        } catch (XMLStreamException fault) {
            throw new IllegalStateException("writing XML to memory failed", fault);
        }
        return text + "\n";
    }

    private static void write(MetricName name, Verdict verdict, String message, XMLStreamWriter xml)
            throws XMLStreamException {
        xml.writeCharacters("\n  ");
        xml.writeStartElement("testcase");
        xml.writeAttribute("classname", clean(name.benchmark()));
        xml.writeAttribute("name", clean(name.part()));
        if (verdict != Verdict.PASS) {
            xml.writeEmptyElement(verdict == Verdict.REGRESSION ? "failure" : "skipped");
            xml.writeAttribute("message", clean(message));
        }
        xml.writeEndElement();
    }

    private static long count(GateReport report, Verdict verdict) {
        return report.metrics().stream()
                .filter(metric -> metric.verdict() == verdict)
                .count();
    }

    /** XML cannot contain some characters, not even escaped. */
    private static String clean(String text) {
        StringBuilder clean = new StringBuilder(text.length());
        text.codePoints()
                .map(codePoint -> {
                    boolean isAllowed = codePoint == '\n'
                            || codePoint == '\t'
                            || (codePoint >= ' ' && codePoint < Character.MIN_SURROGATE)
                            || (codePoint > Character.MAX_SURROGATE && codePoint != 0xFFFE && codePoint != 0xFFFF);
                    return isAllowed ? codePoint : '?';
                })
                .forEach(clean::appendCodePoint);
        return clean.toString();
    }
}
