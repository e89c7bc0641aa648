package dev.steppe.gate;

import java.io.StringWriter;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;

/** A report as JUnit's XML, which CI servers show: a test case for each metric; those that are unclear are skipped. */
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
            xml.writeAttribute("tests", String.valueOf(report.metrics().size()));
            xml.writeAttribute("failures", count(report, Verdict.REGRESSION));
            xml.writeAttribute("errors", "0");
            xml.writeAttribute("skipped", count(report, Verdict.UNCLEAR));
            for (GateReport.Metric metric : report.metrics()) {
                write(metric, xml);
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

    private static void write(GateReport.Metric metric, XMLStreamWriter xml) throws XMLStreamException {
        xml.writeCharacters("\n  ");
        xml.writeStartElement("testcase");
        xml.writeAttribute("classname", clean(metric.name().benchmark()));
        xml.writeAttribute("name", clean(metric.name().part()));
        if (metric.verdict() != Verdict.PASS) {
            xml.writeEmptyElement(metric.verdict() == Verdict.REGRESSION ? "failure" : "skipped");
            xml.writeAttribute("message", clean(GateText.change(metric)));
        }
        xml.writeEndElement();
    }

    private static String count(GateReport report, Verdict verdict) {
        return String.valueOf(report.metrics().stream()
                .filter(metric -> metric.verdict() == verdict)
                .count());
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
